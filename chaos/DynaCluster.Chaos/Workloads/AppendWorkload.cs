using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Chaos.Clients;
using DynaCluster.Linearizability.Transactions;

namespace DynaCluster.Chaos.Workloads;

/// <summary>Transactions append to lists in all groups, if another list is as long as it was seen; others read several
/// lists at one moment; single requests do both. There must be an order that explains all of it.</summary>
internal sealed class AppendWorkload(ClientField field, double generationSeconds) : IWorkload
{
    private const int Slots = 8;
    private const int ListsMax = 3;

    private readonly Generations _keys = new("l", generationSeconds, field);
    private readonly Lock _lock = new();
    private readonly List<ListTransaction> _transactions = [];
    private readonly Dictionary<string, int> _lengths = [];
    private long _now;

    public string Name => "appends";

    public int Clients => 4;

    public TimeSpan Pause => TimeSpan.FromMilliseconds(25);

    public string Deeds => string.Create(
        CultureInfo.InvariantCulture,
        $"{_transactions.Count} transactions and single-item requests on lists checked for serializability");

    public Task StepAsync(WorkloadClient client, CancellationToken token)
    {
        int first = client.Random.Next(Slots);
        string[] lists = [.. Enumerable.Range(0, client.Random.Next(2, ListsMax + 1))
            .Select(step => _keys.Key((first + (step * 3)) % Slots))]; // 3 and 8 have no common divisor
        return client.Random.Next(8) switch
        {
            < 3 => AppendAsync(client, lists, token),
            < 6 => ReadAsync(client, lists, token),
            6 => AppendAloneAsync(client, lists[0], token),
            _ => ReadAloneAsync(client, lists[0], token),
        };
    }

    public async Task<IReadOnlyList<string>> FinishAsync(CancellationToken token)
    {
        foreach (string list in _keys.Used)
        {
            ListTransaction open = Open(client: -1) with { KeepsTime = false };
            Answer answer = await field.InsistAsync("GetItem", ItemAccess.GetJson(list), token);
            if (answer.Fate != Fate.Done)
            {
                return [$"the last read of {list} failed: {answer.Text}"];
            }

            Close(open with { Seen = [See(list, answer.Member("Item"))] }, Fate.Done);
        }

        return SerializabilityChecker.Check(_transactions);
    }

    private static JsonObject Element(string text) => new()
    {
        [":none"] = new JsonObject { ["L"] = new JsonArray() },
        [":one"] = new JsonObject { ["L"] = new JsonArray(new JsonObject { ["S"] = text }) },
    };

    private async Task AppendAsync(WorkloadClient client, string[] lists, CancellationToken token)
    {
        string looked = lists[^1];
        int length = LengthOf(looked);
        ListTransaction open = Open(client.Id) with
        {
            Appended = lists[..^1].ToDictionary(static list => list, _ => field.NewValue()),
            Seen = [new Sight(looked, length)],
        };
        JsonObject check = length == 0
            ? TransactionJson.Check(looked, "attribute_not_exists(pk)", null)
            : TransactionJson.Check(looked, "size(l) = :n", new() { [":n"] = TransactionJson.Number(length) });
        string body = TransactionJson.Write(
            [.. open.Appended.Select(static one => TransactionJson.Update(
                one.Key, "SET l = list_append(if_not_exists(l, :none), :one)", Element(one.Value))), check]);
        Close(open, (await CallAsync(client, "TransactWriteItems", body, token)).Fate);
    }

    private async Task AppendAloneAsync(WorkloadClient client, string list, CancellationToken token)
    {
        string element = field.NewValue();
        ListTransaction open = Open(client.Id) with
        {
            Appended = new Dictionary<string, string> { [list] = element },
        };
        JsonObject update = TransactionJson.Update(
            list, "SET l = list_append(if_not_exists(l, :none), :one)", Element(element));
        string body = update["Update"]!.ToJsonString(); // it has one
        Close(open, (await CallAsync(client, "UpdateItem", body, token)).Fate);
    }

    private async Task ReadAsync(WorkloadClient client, string[] lists, CancellationToken token)
    {
        ListTransaction open = Open(client.Id);
        Answer answer = await CallAsync(client, "TransactGetItems", TransactionJson.Read(lists), token);
        if (answer.Fate == Fate.Done)
        {
            Close(open with { Seen = [.. lists.Zip(TransactionJson.ItemsOf(answer), See)] }, Fate.Done);
        }
    }

    private async Task ReadAloneAsync(WorkloadClient client, string list, CancellationToken token)
    {
        ListTransaction open = Open(client.Id) with { KeepsTime = false };
        Answer answer = await CallAsync(client, "GetItem", ItemAccess.GetJson(list), token);
        if (answer.Fate == Fate.Done)
        {
            Close(open with { Seen = [See(list, answer.Member("Item"))] }, Fate.Done);
        }
    }

    private async Task<Answer> CallAsync(WorkloadClient client, string operation, string body, CancellationToken token)
    {
        int node = client.Route.Next();
        Answer answer = await field.CallAsync(node, operation, null, body, token);
        client.Route.Learn(node, answer.Fate);
        return answer;
    }

    private Sight See(string list, JsonElement? item)
    {
        string[] elements = item is { ValueKind: JsonValueKind.Object } some
            && some.TryGetProperty("l", out JsonElement found)
            ? [.. found.GetProperty("L").EnumerateArray().Select(static one => one.GetProperty("S").GetString() ?? "")]
            : [];
        lock (_lock)
        {
            _lengths[list] = elements.Length;
        }

        return Sight.Of(list, elements);
    }

    private int LengthOf(string list)
    {
        lock (_lock)
        {
            return _lengths.GetValueOrDefault(list);
        }
    }

    private ListTransaction Open(int client) => new() { Client = client, Called = Interlocked.Increment(ref _now) };

    /// <summary>What was refused or not applied is no part of the operation history.</summary>
    private void Close(ListTransaction open, Fate fate)
    {
        if (fate is not (Fate.Done or Fate.Unknown))
        {
            return;
        }

        lock (_lock)
        {
            _transactions.Add(open with { Returned = fate == Fate.Done ? Interlocked.Increment(ref _now) : null });
        }
    }
}
