using System.Text;
using DynaCluster.Protocol.Api;
using Google.Protobuf;

namespace DynaCluster.Cluster.Tests.Router;

/// <summary>The valid requests that read or write the most, on a table of the largest items.</summary>
/// <param name="value">The attribute value that fills an item.</param>
internal sealed class LargestRequests(string table, string value)
{
    public const int Items = 100;

    /// <summary>One long text.</summary>
    public static LargestRequests Texts { get; } = new("texts", $"{{\"S\":\"{new string('x', 400_000)}\"}}");

    /// <summary>Values that are seven times as long in JSON, and thirty times as long as objects.</summary>
    public static LargestRequests Lists { get; } =
        new("lists", $"{{\"L\":[{string.Join(',', Enumerable.Repeat("{\"NULL\":true}", 200_000))}]}}");

    public string Table => table;

    public byte[] Put(int key) => Encoding.UTF8.GetBytes($"{{\"TableName\":\"{table}\",\"Item\":{Item(key)}}}");

    public IEnumerable<HostileRequest> All()
    {
        const string add = """ "UpdateExpression":"ADD n :n","ExpressionAttributeValues":{":n":{"N":"1"}} """;
        const string fail =
            """ "ConditionExpression":"attribute_not_exists(pk)","ReturnValuesOnConditionCheckFailure":"ALL_OLD" """;
        int puts = Math.Min(25, 15_000_000 / value.Length);
        yield return Http("GetItem", Named(0));
        yield return Http("PutItem", $"\"TableName\":\"{table}\",\"ReturnValues\":\"ALL_OLD\",\"Item\":{Item(1)}");
        yield return Http("UpdateItem", $"{Named(2)},{add},\"ReturnValues\":\"ALL_NEW\"");
        yield return Http("DeleteItem", $"{Named(3)},{fail}");
        yield return Http("Scan", $"\"TableName\":\"{table}\"");
        yield return Http("BatchGetItem", $"\"RequestItems\":{{\"{table}\":{{\"Keys\":{List(100, Key)}}}}}");
        yield return Http(
            "BatchWriteItem",
            $"\"RequestItems\":{{\"{table}\":{List(puts, i => $"{{\"PutRequest\":{{\"Item\":{Item(i)}}}}}")}}}");
        foreach (int count in new[] { 10, 100 })
        {
            yield return Transact("Get", count, i => $"{{\"Get\":{{{Named(i)}}}}}");
            yield return Transact("Write", count, i => $"{{\"Update\":{{{Named(i)},{add}}}}}");
            yield return Transact("Write", count, i => $"{{\"ConditionCheck\":{{{Named(i)},{fail}}}}}");
        }

        yield return Http("ExecuteStatement", $"\"Statement\":\"SELECT * FROM {table}\"");
        yield return Http("BatchExecuteStatement", $"\"Statements\":{List(25, Select)}");
        yield return Http("ExecuteTransaction", $"\"TransactStatements\":{List(10, Select)}");
        yield return Grpc("GetItem", Get(0));
        yield return Grpc("Scan", new ScanRequest { TableName = table });
        yield return Grpc(
            "TransactGetItems",
            new TransactGetItemsRequest { TransactItems = { Enumerable.Range(0, 10).Select(Get) } });
        yield return Grpc("BatchGetItem", new BatchGetItemRequest
        {
            RequestItems = { [table] = new() { Keys = { Enumerable.Range(0, 100).Select(i => Get(i).Key) } } },
        });
    }

    private static string Key(int key) => $"{{\"pk\":{{\"S\":\"k{key}\"}}}}";

    private static string List(int count, Func<int, string> element)
        => $"[{string.Join(',', Enumerable.Range(0, count).Select(element))}]";

    private GetItemRequest Get(int key)
        => new() { TableName = table, Key = new() { Values = { ["pk"] = new() { S = $"k{key}" } } } };

    private string Item(int key) => $"{{\"pk\":{{\"S\":\"k{key}\"}},\"v\":{value}}}";

    private string Named(int key) => $"\"TableName\":\"{table}\",\"Key\":{Key(key)}";

    private string Select(int key) => $"{{\"Statement\":\"SELECT * FROM {table} WHERE pk = 'k{key}'\"}}";

    private HostileRequest Transact(string kind, int count, Func<int, string> action)
        => Http($"Transact{kind}Items", $"\"TransactItems\":{List(count, action)}") with
        {
            Member = $"{table} {count} {action(0)[..12]}",
        };

    private HostileRequest Http(string operation, string members)
        => new($"DynamoDB_20120810.{operation}", table, 1, _ => Encoding.UTF8.GetBytes($"{{{members}}}"));

    private HostileRequest Grpc(string method, IMessage request)
        => new($"/{Protocol.Api.Items.Descriptor.FullName}/{method}", table, 1, _ => request.ToByteArray());
}
