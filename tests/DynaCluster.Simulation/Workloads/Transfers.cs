using System.Buffers.Binary;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Items;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>
/// Amounts move between rows of all groups, each by a transaction that is sent again under its token until its outcome
/// is known. Whoever reads all rows at one moment finds that nothing came or went; in the end every amount was moved
/// once.
/// </summary>
public sealed class Transfers(SimulatedWorld world, RowTable table, NodeForms forms, RunReport report)
{
    private const int RowCount = 5;
    private const int AmountMax = 100;

    private static readonly ulong[] s_hashes
        = [.. Enumerable.Range(0, RowCount).Select(row => RowTable.HashOf(KeyOf(row).Partition))];

    private readonly long[] _balances = new long[RowCount];
    private long _tokens;

    public async Task WorkAsync(Connection connection, int operations)
    {
        IItemStore client = connection.Items();
        for (int at = 0; at < operations; at++)
        {
            await connection.PauseAsync();
            if (world.Random.Next(3) > 0)
            {
                await MoveAsync(connection, client);
            }
            else if (await ReadAsync(connection, client) is { } balances)
            {
                Check(balances.Sum() == 0, $"the balances are {string.Join(' ', balances)}");
            }

            report.OperationCount++;
        }
    }

    public async Task CheckAllAsync(Connection connection)
    {
        IItemStore client = connection.Items();
        long[]? balances;
        while ((balances = await ReadAsync(connection, client)) is null)
        {
            await connection.PauseAsync();
        }

        Check(balances.AsSpan().SequenceEqual(_balances),
            $"the balances are {string.Join(' ', balances)}, by what was moved {string.Join(' ', _balances)}");
    }

    /// <returns>What is wrong with the rows of a restored table; null if nothing is.</returns>
    public string? CheckSnapshot(Func<RowKey, ByteString> items)
    {
        long[] balances = [.. _balances.Select((_, row) => RowTable.RowOf(items(KeyOf(row)))?.Count ?? 0)];
        return balances.Sum() == 0 ? null : $"the balances are {string.Join(' ', balances)}";
    }

    private static RowKey KeyOf(int row) => new($"balance-{(char)('a' + row)}", 0);

    private async Task MoveAsync(Connection connection, IItemStore client)
    {
        int from = world.Random.Next(RowCount);
        int to = (from + world.Random.Next(1, RowCount)) % RowCount;
        int amount = world.Random.Next(1, AmountMax);
        TransactRequest request = new()
        {
            Token = NewToken(),
            Actions = { Add(from, -amount), Add(to, amount) },
        };
        await CheckThrottledAsync(client, request, [s_hashes[from], s_hashes[to]], TransactVerdict.Refused);
        while (true)
        {
            Outcome<TransactResponse> outcome = await client.TransactAsync(
                request, [s_hashes[from], s_hashes[to]], CancellationToken.None);
            if (outcome.Error is { Status: < 500 } error && error.Type != ApiErrors.TransactionInProgress.Type)
            {
                report.Find(Checker.None, $"transfers: one was refused: {error.Type} {error.Message}");
                return;
            }

            if (outcome.Error is null && outcome.Value.Verdict is TransactVerdict.Done or TransactVerdict.Repeated)
            {
                break;
            }

            report.UnknownCount += outcome.Error is null ? 0 : 1;
            await connection.PauseAsync();
            request.Token = forms.RenewsTokens ? NewToken() : request.Token;
        }

        report.AcknowledgedCount++;
        _balances[from] -= amount;
        _balances[to] += amount;
        await CheckThrottledAsync(client, request, [s_hashes[from], s_hashes[to]], TransactVerdict.Repeated);
    }

    /// <summary>A throttled transaction changes nothing, and is cancelled only if it has not been committed.</summary>
    private async Task CheckThrottledAsync(
        IItemStore client, TransactRequest request, ulong[] hashes, TransactVerdict expected)
    {
        if (!forms.ThrottlesTransfers)
        {
            return;
        }

        TransactRequest throttled = new() { Token = request.Token };
        throttled.Actions.Add(request.Actions.Select(static one => new WriteRequest(one) { IsThrottled = true }));
        Outcome<TransactResponse> outcome = await client.TransactAsync(throttled, hashes, CancellationToken.None);
        Check(outcome.Error is not null || outcome.Value.Verdict == expected, $"a throttled one is not {expected}");
    }

    /// <returns>Null: transactions were in the way all the time.</returns>
    private async Task<long[]?> ReadAsync(Connection connection, IItemStore client)
    {
        GetRequest[] rows = [.. Enumerable.Range(0, RowCount).Select(row => table.Get(KeyOf(row)))];
        List<GetResponse> found = [];
        if (forms.ReadsApart)
        {
            foreach (GetRequest row in rows)
            {
                found.Add(await connection.GetAsync(row));
            }
        }
        else
        {
            Outcome<IReadOnlyList<GetResponse>> answer =
                await client.TransactReadAsync(rows, s_hashes, CancellationToken.None);
            if (answer.Error is not null)
            {
                return null;
            }

            found.AddRange(answer.Value);
        }

        return [.. found.Select(static row => RowTable.RowOf(row.Item)?.Count ?? 0)];
    }

    private ByteString NewToken()
    {
        byte[] token = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(token, ++_tokens);
        return ByteString.CopyFrom(token);
    }

    private WriteRequest Add(int row, long amount) => table.Add(KeyOf(row), value: 1, amount);

    private void Check(bool isRight, string what)
    {
        if (!isRight)
        {
            report.Find(Checker.Transfers, what);
        }
    }
}
