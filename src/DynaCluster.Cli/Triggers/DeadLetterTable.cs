using System.Text.Json;
using DynaCluster.Cli.Moving;
using DynaCluster.Client;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cli.Triggers;

/// <summary>
/// Stores dead letters in a table. A record with two images can exceed the item size limit, so its JSON is split into
/// parts. The keys depend only on the record, so a repeated write replaces the first one.
/// </summary>
/// <param name="source">The partition key, which separates the triggers that share the table.</param>
internal sealed class DeadLetterTable(DynaClient client, string table, string source, TimeProvider time)
    : IDeadLetterStore
{
    /// <summary>At most 300 KB. The JSON writer escapes surrogates, so a split never falls within a pair.</summary>
    private const int PartLength = 100_000;

    public string Name => $"the table {table}";

    public async Task CreateAsync(CancellationToken token)
    {
        if (await TriggerTables.CreateAsync(client, table, ("source", "id"), TriggerTag.DeadLetters, token)
            is not { KeySchema: [{ AttributeName: "source" }, { AttributeName: "id" }] })
        {
            throw new CliException($"{table} is not a dead-letter table. Name a new one with --dead-letter-table.");
        }
    }

    public Task AddAsync(IEnumerable<JsonElement> records, string reason, CancellationToken token)
        => client.BatchWriteAsync(table, records.SelectMany(record => PartsOf(record, reason)), token);

    public async Task DrainAsync(Func<JsonElement, Task<bool>> deliver, CancellationToken token)
    {
        QueryRequest query = new()
        {
            TableName = table,
            ConsistentRead = true,
            KeyConditionExpression = "#s = :s",
            ExpressionAttributeNames = { ["#s"] = "source" },
            ExpressionAttributeValues = { [":s"] = source },
        };
        List<AttributeMap> parts = [];
        await foreach (AttributeMap item in client.QueryAsync(query, token))
        {
            // An incomplete record is skipped: either no checkpoint has passed it, or it was delivered already.
            parts.RemoveAll(part => part["eventID"].S != item["eventID"].S);
            parts.Add(item);
            if (item["parts"].N == $"{parts.Count}" && await deliver(
                JsonElement.Parse(string.Concat(parts.Select(static part => part["record"].S)), LambdaEvent.Reading)))
            {
                await client.BatchWriteAsync(
                    table,
                    parts.Select(one => new BatchWrite { Delete = new() { ["source"] = source, ["id"] = one["id"] } }),
                    CancellationToken.None);
            }
        }
    }

    private IEnumerable<BatchWrite> PartsOf(JsonElement record, string reason)
    {
        // Stream ARNs sort by creation time, and sequence numbers grow from a shard to its children.
        string order = $"{record.Text("eventSourceARN")}/{record.At("dynamodb").Text("SequenceNumber")}";
        string id = record.At("eventID").ToString();
        char[][] parts = [.. record.GetRawText().Chunk(PartLength)];
        return parts.Select((part, index) => new BatchWrite
        {
            Put = new AttributeMap
            {
                ["source"] = source,
                ["id"] = $"{order}/{id}/{index:D3}",
                ["eventID"] = id,
                ["failedAt"] = $"{time.GetUtcNow():s}Z",
                ["reason"] = reason,
                ["parts"] = parts.Length,
                ["record"] = new string(part),
            },
        });
    }
}
