using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace DynaCluster.Conformance.Tests.Http;

/// <summary>Sends the requests of one case of exchanges.txt, and creates and deletes the tables that they name.
/// </summary>
internal sealed partial class ExchangeSession(HttpClient http, string endpoint) : IAsyncDisposable
{
    private static readonly string[] s_streamOperations =
        ["ListStreams", "DescribeStream", "GetShardIterator", "GetRecords"];

    private readonly Dictionary<string, string> _tables = [];

    [GeneratedRegex(@"\$([a-z]+)([0-9]*)")]
    private static partial Regex Variable { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <returns>The response, after the table that the request changed is ACTIVE again.</returns>
    public async Task<JsonNode> RunAsync(string operation, string template)
    {
        string body = await ExpandAsync(template);
        JsonNode response = await CallAsync(operation, body);
        if (operation is "CreateTable" or "UpdateTable" && response["__type"] is null)
        {
            await WaitForActiveAsync((string)JsonNode.Parse(body)!["TableName"]!);
        }

        return response;
    }

    public async Task<string> ExpandAsync(string text)
    {
        Dictionary<string, string> values = [];
        foreach (Match variable in Variable.Matches(text))
        {
            int count = int.Parse("0" + variable.Groups[2].Value, provider: null);
            values[variable.Value] = await ValueOfAsync(variable.Groups[1].Value, count);
        }

        return Variable.Replace(text, variable => values[variable.Value]);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string table in _tables.Values)
        {
            await CallAsync("DeleteTable", $$"""{"TableName":"{{table}}"}""");
        }
    }

    private static string Join(int count, Func<int, string> element)
        => string.Join(",", Enumerable.Range(0, count).Select(element));

    private async Task<string> ValueOfAsync(string name, int count) => name switch
    {
        "text" => new string('x', count),
        "nested" => string.Concat(Enumerable.Repeat("""{"L":[""", count - 1)) + """{"S":"a"}"""
            + string.Concat(Enumerable.Repeat("]}", count - 1)),
        "tags" => Join(count, static n => $$"""{"Key":"k{{n}}","Value":""}"""),
        "values" => Join(count, static n => $$"""{"S":"k{{n}}"}"""),
        "keys" => Join(count, static n => $"'k{n}'"),
        "statements" => Join(count, static _ => """{"Statement":"SELECT * FROM t"}"""),
        "puts" => await ExpandAsync(Join(count, static n
            => $$$$"""{"Put":{"TableName":"$users","Item":{"id":{"S":"k{{{{n}}}}"},"v":{"S":"$text400000"}}} }""")),
        "gets" => await ExpandAsync(Join(count, static n
            => $$$$"""{"Get":{"TableName":"$users","Key":{"id":{"S":"k{{{{n}}}}"}}} }""")),
        "id" => """
            "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
            "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"}]
            """,
        "index" => """
            "AttributeDefinitions":[{"AttributeName":"g","AttributeType":"S"}],"GlobalSecondaryIndexUpdates":[{"Create":
            {"IndexName":"by-g","KeySchema":[{"AttributeName":"g","KeyType":"HASH"}],
            "Projection":{"ProjectionType":"ALL"}}}]
            """,
        "ones" => Join(count, static _ => """{"N":"1"}"""),
        "unit" => """[{"N":"1"},{"N":"0"},{"N":"0"}]""",
        "terms" => string.Join(" AND ", Enumerable.Repeat("cat <> :c", count)),
        "cosine" => """ "DistanceFunction":"COSINE" """,
        "keysonly" => """ "Projection":{"ProjectionType":"KEYS_ONLY"} """,
        "streamed" => """ "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"KEYS_ONLY"} """,
        "arn" => (string)(await DescribeAsync(await TableAsync("users")))["TableArn"]!,
        "stream" => (string)(await DescribeAsync(await TableAsync("users")))["LatestStreamArn"]!,
        _ => await TableAsync(name),
    };

    private async Task<string> TableAsync(string kind)
    {
        if (_tables.TryGetValue(kind, out string? known))
        {
            return known;
        }

        string table = _tables[kind] = $"{kind}-{RandomNumberGenerator.GetHexString(16)}";
        string? keys = kind switch
        {
            "users" => "$id",
            "orders" => """
                "KeySchema":[{"AttributeName":"shop","KeyType":"HASH"},{"AttributeName":"d","KeyType":"RANGE"}],
                "AttributeDefinitions":[{"AttributeName":"shop","AttributeType":"S"},
                {"AttributeName":"d","AttributeType":"S"}]
                """,
            "places" => $$"""
                "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
                {{Join(4, static n => $$"""{"AttributeName":"{{(char)('a' + n)}}","AttributeType":"S"}""")}}],
                "GlobalSecondaryIndexes":[{"IndexName":"abcd","Projection":{"ProjectionType":"ALL"},"KeySchema":[
                {"AttributeName":"a","KeyType":"HASH"},{"AttributeName":"b","KeyType":"HASH"},
                {"AttributeName":"c","KeyType":"RANGE"},{"AttributeName":"d","KeyType":"RANGE"}]}]
                """,
            "ranked" => """
                "KeySchema":[{"AttributeName":"id","KeyType":"HASH"},{"AttributeName":"r","KeyType":"RANGE"}],
                "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
                {"AttributeName":"r","AttributeType":"S"},{"AttributeName":"l","AttributeType":"S"}],
                "LocalSecondaryIndexes":[{"IndexName":"by-l","KeySchema":[{"AttributeName":"id","KeyType":"HASH"},
                {"AttributeName":"l","KeyType":"RANGE"}],
                "Projection":{"ProjectionType":"INCLUDE","NonKeyAttributes":["shown"]}}],
                "GlobalSecondaryIndexes":[{"IndexName":"global","KeySchema":[{"AttributeName":"l","KeyType":"HASH"}],
                "Projection":{"ProjectionType":"KEYS_ONLY"}}]
                """,
            "shop" => """
                "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
                "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
                    {"AttributeName":"tenant","AttributeType":"S"},{"AttributeName":"cat","AttributeType":"S"},
                    {"AttributeName":"price","AttributeType":"N"}],
                "VectorIndexes":[
                    {"IndexName":"plain","VectorAttribute":{"AttributeName":"emb"},"Dimensions":3,$cosine,$keysonly},
                    {"IndexName":"tenants","VectorAttribute":{"AttributeName":"emb"},"Dimensions":3,$cosine,$keysonly,
                    "SearchSchema":[{"AttributeName":"tenant","SearchSchemaElementType":"HASH"},
                        {"AttributeName":"cat","SearchSchemaElementType":"INLINE_FILTER"},
                        {"AttributeName":"price","SearchSchemaElementType":"INLINE_FILTER"}]}]
                """,
            "new" => null,
            _ => throw new ArgumentException($"exchanges.txt has the unknown variable {kind}"),
        };
        if (keys is not null)
        {
            string request = $$"""{"TableName":"{{table}}","BillingMode":"PAY_PER_REQUEST",{{keys}}}""";
            Assert.Null((await RunAsync("CreateTable", request))["__type"]);
        }

        foreach (char day in kind == "orders" ? "abcde" : "")
        {
            await CallAsync(
                "PutItem", $$$"""{"TableName":"{{{table}}}","Item":{"shop":{"S":"s"},"d":{"S":"{{{day}}}"}} }""");
        }

        return table;
    }

    private async Task<JsonNode> DescribeAsync(string table)
        => (await CallAsync("DescribeTable", $$"""{"TableName":"{{table}}"}"""))["Table"]!;

    private async Task WaitForActiveAsync(string table)
    {
        for (int attempt = 0; attempt < 3000; attempt++)
        {
            if (!(await DescribeAsync(table)).ToJsonString().Contains("ING\"", StringComparison.Ordinal))
            {
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, Token);
        }

        Assert.Fail($"{table} or an index of it did not become ACTIVE.");
    }

    private async Task<JsonNode> CallAsync(string operation, string body)
    {
        string service = s_streamOperations.Contains(operation) ? "DynamoDBStreams" : "DynamoDB";
        using HttpRequestMessage request = new(HttpMethod.Post, endpoint)
        {
            Content = new StringContent(body, new MediaTypeHeaderValue("application/x-amz-json-1.0")),
            Headers = { { "X-Amz-Target", $"{service}_20120810.{operation}" } },
        };
        using HttpResponseMessage response = await http.SendAsync(request, Token);
        string text = await response.Content.ReadAsStringAsync(Token);
        return JsonNode.Parse(text.Length == 0 ? "{}" : text)!;
    }
}
