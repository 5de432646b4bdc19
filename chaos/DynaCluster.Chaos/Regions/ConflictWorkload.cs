using System.Globalization;
using DynaCluster.Chaos.Clients;
using DynaCluster.Chaos.Workloads;

namespace DynaCluster.Chaos.Regions;

/// <summary>Puts, updates, deletes and reads of keys that the clients of all regions write at the same time.</summary>
/// <param name="region">From 0 on.</param>
internal sealed class ConflictWorkload(ClientField field, int region, SharedOperations shared, double generationSeconds)
    : IWorkload
{
    private const int Slots = 8;

    public string Name => "conflict";

    public int Clients => 6;

    public async Task StepAsync(WorkloadClient client, CancellationToken token)
    {
        int generation = (int)(field.Tally.Now / generationSeconds);
        string key = string.Create(CultureInfo.InvariantCulture, $"shared{generation}-{client.Random.Next(Slots)}");
        int choice = client.Random.Next(10);
        if (choice < 3)
        {
            await ReadAsync(client, key, token);
            return;
        }

        string? value = choice == 3 ? null : field.NewValue();
        string begin = $$"""{"TableName":"{{ClientField.ItemTable}}",""";
        string written = ItemAccess.Quote(value ?? "");
        (string operation, string body) = choice switch
        {
            3 => ("DeleteItem", begin + "\"Key\":" + ItemAccess.KeyJson(key) + "}"),
            < 7 => ("PutItem", begin + "\"Item\":{\"pk\":{\"S\":" + ItemAccess.Quote(key)
                + "},\"v\":{\"S\":" + written + "}}}"),
            _ => ("UpdateItem", begin + "\"Key\":" + ItemAccess.KeyJson(key)
                + ",\"UpdateExpression\":\"SET v = :v\","
                + "\"ExpressionAttributeValues\":{\":v\":{\"S\":" + written + "}}}"),
        };
        int node = client.Route.Next();
        double began = field.Tally.Now;
        Answer answer = await field.CallAsync(node, operation, key, body, token);
        client.Route.Learn(node, answer.Fate);
        if (answer.Fate is Fate.Done or Fate.Unknown)
        {
            shared.Add(new SharedWrite(
                region, key, value, began, answer.Fate == Fate.Done ? field.Tally.Now : null));
        }
    }

    /// <summary>It is judged with what the other regions have.</summary>
    public Task<IReadOnlyList<string>> FinishAsync(CancellationToken token)
        => Task.FromResult<IReadOnlyList<string>>([]);

    private async Task ReadAsync(WorkloadClient client, string key, CancellationToken token)
    {
        int node = client.Route.Next();
        Answer answer = await field.CallAsync(node, "GetItem", key, ItemAccess.GetJson(key), token);
        client.Route.Learn(node, answer.Fate);
        if (answer.Fate == Fate.Done)
        {
            shared.Add(new SharedRead(region, key, ItemAccess.TextOf(answer.Member("Item")), field.Tally.Now));
        }
    }
}
