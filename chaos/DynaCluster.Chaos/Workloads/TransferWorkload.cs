using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Chaos.Clients;
using DynaCluster.Client.Admin;

namespace DynaCluster.Chaos.Workloads;

/// <summary>
/// Amounts move between accounts of all groups, each by a transaction that is repeated under its token at one node
/// after the other until it is done. Whoever reads all accounts at one moment finds that nothing came or went; at the
/// end every amount was moved once, and no transaction holds anything.
/// </summary>
internal sealed class TransferWorkload(ClientField field) : IWorkload
{
    private const int Accounts = 100;
    private const int AmountMax = 100;

    private static readonly TimeSpan s_lockPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly long[] _balances = new long[Accounts];
    private readonly List<string> _wrong = [];
    private long _tokens;
    private long _moved;
    private long _looks;

    public string Name => "transfers";

    public int Clients => 4;

    public string Deeds => string.Create(
        CultureInfo.InvariantCulture, $"{_moved} transfers, {_looks} transactional reads of all {Accounts} accounts");

    public Task StepAsync(WorkloadClient client, CancellationToken token)
        => client.Random.Next(4) == 0 ? LookAsync(client, token) : MoveAsync(client, token);

    public async Task<IReadOnlyList<string>> FinishAsync(CancellationToken token)
    {
        Answer answer = await field.InsistAsync("TransactGetItems", ReadAll(), token);
        if (answer.Fate != Fate.Done)
        {
            return [$"the last read failed: {answer.Text}"];
        }

        long[] found = BalancesOf(answer);
        lock (_lock)
        {
            _wrong.AddRange(Enumerable.Range(0, Accounts).Where(account => found[account] != _balances[account])
                .Select(account => string.Create(
                    CultureInfo.InvariantCulture,
                    $"account {account} has {found[account]}, but its transfers sum to {_balances[account]}")));
        }

        try
        {
            await FindLocksAsync(token);
        }
        catch (AdminException unreachable)
        {
            _wrong.Add($"the locks could not be listed: {unreachable.Message}");
        }

        return _wrong;
    }

    private static long[] BalancesOf(Answer answer) => [.. TransactionJson.ItemsOf(answer).Select(BalanceOf)];

    private static long BalanceOf(JsonElement? account) => account is { } some
        ? long.Parse(some.GetProperty("n").GetProperty("N").GetString() ?? "", CultureInfo.InvariantCulture)
        : 0;

    private string KeyOf(int account) => field.KeyOf("account", account);

    private string ReadAll() => TransactionJson.Read(Enumerable.Range(0, Accounts).Select(KeyOf));

    private async Task LookAsync(WorkloadClient client, CancellationToken token)
    {
        int node = client.Route.Next();
        Answer answer = await field.CallAsync(node, "TransactGetItems", null, ReadAll(), token);
        client.Route.Learn(node, answer.Fate);
        if (answer.Fate != Fate.Done)
        {
            return;
        }

        Interlocked.Increment(ref _looks);
        if (BalancesOf(answer).Sum() is not 0 and long sum)
        {
            lock (_lock)
            {
                _wrong.Add(string.Create(
                    CultureInfo.InvariantCulture, $"a transactional read saw a total balance of {sum} instead of 0"));
            }
        }
    }

    private async Task MoveAsync(WorkloadClient client, CancellationToken token)
    {
        int from = client.Random.Next(Accounts);
        int to = (from + client.Random.Next(1, Accounts)) % Accounts;
        int amount = client.Random.Next(1, AmountMax);
        string name = string.Create(CultureInfo.InvariantCulture, $"transfer {Interlocked.Increment(ref _tokens)}");
        string body = TransactionJson.Write([Add(from, -amount), Add(to, amount)], name);
        while (true)
        {
            int node = client.Route.Next();
            Answer answer = await field.CallAsync(node, "TransactWriteItems", null, body, token);
            client.Route.Learn(node, answer.Fate);
            if (answer.Fate == Fate.Done)
            {
                break;
            }

            if (answer.Fate == Fate.Fault)
            {
                return; // it is told as one
            }

            await Task.Delay(s_pause, TimeProvider.System, token);
        }

        lock (_lock)
        {
            _moved++;
            _balances[from] -= amount;
            _balances[to] += amount;
        }
    }

    private JsonObject Add(int account, long amount)
        => TransactionJson.Update(KeyOf(account), "ADD n :a", new() { [":a"] = TransactionJson.Number(amount) });

    private async Task FindLocksAsync(CancellationToken token)
    {
        using AdminClient admin = field.Operate();
        long begun = TimeProvider.System.GetTimestamp();
        uint count;
        while ((count = (await admin.ListTransactionsAsync(token)).Count) > 0
            && TimeProvider.System.GetElapsedTime(begun) < s_lockPatience)
        {
            await Task.Delay(s_pause, TimeProvider.System, token);
        }

        if (count > 0)
        {
            _wrong.Add(string.Create(
                CultureInfo.InvariantCulture,
                $"{count} transactions still hold locks {s_lockPatience} after all faults ended"));
        }
    }
}
