using System.Globalization;
using DynaCluster.Linearizability.Transactions;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Runs;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Workloads;

/// <summary>Transactions and single writes append to lists in all groups, some only if another list is as long as it
/// was seen; others read several lists at one moment. There must be an order that explains all of it.</summary>
public sealed class Appends(SimulatedWorld world, RowTable table, RunReport report)
{
    private const int ListCount = 4;

    private static readonly string[] s_names =
        [.. Enumerable.Range(0, ListCount).Select(static list => $"list-{list}")];

    private readonly List<ListTransaction> _transactions = [];
    private readonly Dictionary<string, int> _lengths = [];
    private long _now;
    private long _elements;

    public async Task WorkAsync(Connection connection, int client, int operations)
    {
        TransactionClient transactions = connection.Transactions();
        for (int at = 0; at < operations; at++)
        {
            await connection.PauseAsync();
            string[] lists = [.. s_names.OrderBy(_ => world.Random.Next()).Take(world.Random.Next(2, ListCount + 1))];
            await (world.Random.Next(8) switch
            {
                < 3 => AppendAsync(transactions, client, lists),
                < 6 => ReadAsync(transactions, client, lists),
                6 => AppendAloneAsync(connection, client, lists[0]),
                _ => ReadAloneAsync(connection, client, lists[0]),
            });
            report.OperationCount++;
        }
    }

    public async Task CheckAllAsync(Connection connection)
    {
        TransactionClient transactions = connection.Transactions();
        while (!await ReadAsync(transactions, client: 0, s_names))
        {
            await connection.PauseAsync();
        }

        foreach (string wrong in SerializabilityChecker.Check(_transactions))
        {
            report.Find(Checker.Appends, wrong);
        }
    }

    /// <summary>Each list of a restored table must be a prefix of the final one. A transaction must be in all of its
    /// lists or in none, and with it everything that its condition saw.</summary>
    /// <returns>What is wrong; null if nothing is.</returns>
    public string? CheckSnapshot(Func<RowKey, ByteString> items, Func<RowKey, ByteString> final)
    {
        Dictionary<string, IReadOnlyList<string>> lists
            = s_names.ToDictionary(static list => list, list => RowTable.ListOf(items(KeyOf(list))));
        foreach ((string list, IReadOnlyList<string> elements) in lists)
        {
            if (!elements.SequenceEqual(RowTable.ListOf(final(KeyOf(list))).Take(elements.Count)))
            {
                return $"{list} never was {string.Join(' ', elements)}";
            }
        }

        foreach (ListTransaction transaction in _transactions)
        {
            int found = transaction.Appended.Count(one => lists[one.Key].Contains(one.Value));
            if (found > 0 && (found < transaction.Appended.Count
                || transaction.Seen.Any(sight => lists[sight.List].Count < sight.Length)))
            {
                return $"it has only a part of this transaction and of what it read: {transaction}";
            }
        }

        return null;
    }

    private static RowKey KeyOf(string list) => new(list, 0);

    /// <summary>To all but the last list, whose length is a condition.</summary>
    private async Task AppendAsync(TransactionClient transactions, int client, string[] lists)
    {
        string[] changed = lists[..^1];
        string looked = lists[^1];
        int length = _lengths.GetValueOrDefault(looked);
        ListTransaction open = Open(client) with
        {
            Appended = changed.ToDictionary(static list => list, _ => NewElement()),
            Seen = [new Sight(looked, length)],
        };
        TransactRequest request = new()
        {
            Token = ByteString.CopyFromUtf8($"append {_elements}"),
            Actions =
            {
                open.Appended.Select(one => table.Append(KeyOf(one.Key), one.Value)),
                table.CheckLength(KeyOf(looked), length),
            },
        };
        Outcome<TransactResponse> outcome = await transactions.WriteAsync(
            request, [.. lists.Select(RowTable.HashOf)], CancellationToken.None);
        bool isUnknown = outcome.Error is { Status: >= 500 } || outcome.Error == ApiErrors.TransactionInProgress;
        bool isDone = outcome.Error is null
            && outcome.Value.Verdict is TransactVerdict.Done or TransactVerdict.Repeated;
        Close(open, isUnknown, isDone);
    }

    private async Task AppendAloneAsync(Connection connection, int client, string list)
    {
        ListTransaction open = Open(client) with
        {
            Appended = new Dictionary<string, string> { [list] = NewElement() },
        };
        WriteResponse? response = await connection.WriteAsync(table.Append(KeyOf(list), open.Appended[list]));
        Close(open, response is null, response is { Error: null });
    }

    private async Task<bool> ReadAsync(TransactionClient transactions, int client, string[] lists)
    {
        ListTransaction open = Open(client);
        Outcome<IReadOnlyList<GetResponse>> read = await transactions.ReadAsync(
            [.. lists.Select(list => table.Get(KeyOf(list)))], [.. lists.Select(RowTable.HashOf)],
            CancellationToken.None);
        if (read.Error is not null)
        {
            return false;
        }

        Close(open with { Seen = [.. lists.Zip(read.Value, See)] }, isUnknown: false, isDone: true);
        return true;
    }

    /// <summary>It may show a transaction in one group before another one does: so it keeps no time.</summary>
    private async Task ReadAloneAsync(Connection connection, int client, string list)
    {
        ListTransaction open = Open(client) with { KeepsTime = false };
        GetResponse read = await connection.GetAsync(table.Get(KeyOf(list)));
        Close(open with { Seen = [See(list, read)] }, isUnknown: false, isDone: true);
    }

    private Sight See(string list, GetResponse read)
    {
        IReadOnlyList<string> elements = RowTable.ListOf(read.Item);
        _lengths[list] = elements.Count;
        return Sight.Of(list, elements);
    }

    private ListTransaction Open(int client) => new() { Client = client, Called = _now++ };

    private void Close(ListTransaction open, bool isUnknown, bool isDone)
    {
        if (isUnknown || isDone)
        {
            _transactions.Add(open with { Returned = isDone ? _now++ : null });
        }
    }

    private string NewElement() => (++_elements).ToString(CultureInfo.InvariantCulture);
}
