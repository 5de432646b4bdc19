using System.Text;
using CsCheck;

namespace DynaCluster.Tests.Router.Http;

/// <summary>No body makes the door answer with a server error.</summary>
public sealed class BodyFuzzTests
{
    private const string Table =
        "{\"TableName\":\"tab\",\"BillingMode\":\"PROVISIONED\",\"AttributeDefinitions\":[{\"AttributeName\":\"a\","
        + "\"AttributeType\":\"S\"},{\"AttributeName\":\"b\",\"AttributeType\":\"N\"}],\"KeySchema\":"
        + "[{\"AttributeName\":\"a\",\"KeyType\":\"HASH\"},{\"AttributeName\":\"b\",\"KeyType\":\"RANGE\"}],"
        + "\"LocalSecondaryIndexes\":[{\"IndexName\":\"ind\",\"KeySchema\":[{\"AttributeName\":\"a\","
        + "\"KeyType\":\"HASH\"},{\"AttributeName\":\"b\",\"KeyType\":\"RANGE\"}],\"Projection\":"
        + "{\"ProjectionType\":\"INCLUDE\",\"NonKeyAttributes\":[\"z\"]}}],\"ProvisionedThroughput\":"
        + "{\"ReadCapacityUnits\":5,\"WriteCapacityUnits\":6},\"Limit\":1,\"DeletionProtectionEnabled\":false,"
        + "\"ResourceArn\":\"arn:aws:dynamodb:us-east-1:000000000000:table/tab\",\"Tags\":[],"
        + "\"ExclusiveStartTableName\":\"aaa\",\"TableClass\":\"STANDARD\",\"TagKeys\":[\"t\"],"
        + "\"PointInTimeRecoverySpecification\":{\"PointInTimeRecoveryEnabled\":true},"
        + "\"GlobalTableName\":\"tab\",\"ReplicationGroup\":[{\"RegionName\":\"us-east-1\"}],"
        + "\"ReplicaUpdates\":[{\"Create\":{\"RegionName\":\"eu-west-1\"}}]}";

    private const string Key = "{\"a\":{\"S\":\"x\"},\"b\":{\"N\":\"1.5e1\"}}";

    private const string Substitutions =
        "\"ExpressionAttributeNames\":{\"#n\":\"a\",\"#m\":\"b\"},"
        + "\"ExpressionAttributeValues\":{\":v\":{\"S\":\"x\"},\":w\":{\"N\":\"2\"}},"
        + "\"ReturnConsumedCapacity\":\"INDEXES\"";

    private const string Write =
        "\"ReturnValues\":\"ALL_OLD\",\"ReturnItemCollectionMetrics\":\"SIZE\","
        + "\"ReturnValuesOnConditionCheckFailure\":\"ALL_OLD\",\"ConditionExpression\":"
        + "\"attribute_not_exists(#n) OR m.l[0] = :v AND #m BETWEEN :w AND :w\"";

    private const string Item =
        "{\"a\":{\"S\":\"x\"},\"b\":{\"N\":\"1.5\"},\"m\":{\"M\":{\"l\":{\"L\":[{\"BOOL\":true},{\"NULL\":true},"
        + "{\"NS\":[\"1\",\"2\"]},{\"B\":\"AAEC\"},{\"SS\":[\"p\",\"q\"]},{\"BS\":[\"AA==\"]}]}}}}";

    private const string Read =
        "\"ConsistentRead\":true,\"ProjectionExpression\":\"#n, #m, m.l[1]\","
        + "\"FilterExpression\":\"size(m) > :w OR c = :v\"";

    /// <summary>The parameters from before expressions.</summary>
    private const string Legacy =
        "{\"TableName\":\"tab\",\"AttributesToGet\":[\"a\",\"m\"],\"ConditionalOperator\":\"OR\","
        + "\"Expected\":{\"c\":{\"ComparisonOperator\":\"BETWEEN\",\"AttributeValueList\":[{\"N\":\"1\"},"
        + "{\"N\":\"2\"}]},\"d\":{\"Exists\":false},\"e\":{\"Value\":{\"S\":\"x\"}}},"
        + "\"AttributeUpdates\":{\"c\":{\"Action\":\"ADD\",\"Value\":{\"N\":\"1\"}},\"d\":{\"Action\":\"DELETE\"}},"
        + "\"KeyConditions\":{\"a\":{\"ComparisonOperator\":\"EQ\",\"AttributeValueList\":[{\"S\":\"x\"}]}},";

    private const string LegacyFilter =
        "Filter\":{\"c\":{\"ComparisonOperator\":\"IN\",\"AttributeValueList\":[{\"N\":\"1\"},{\"N\":\"2\"}]},"
        + "\"d\":{\"ComparisonOperator\":\"NOT_NULL\"}}}";

    private static readonly (string Operation, string Seed)[] s_seeds =
    [
        .. new[]
        {
            "CreateTable", "DescribeTable", "ListTables", "UpdateTable", "DescribeLimits", "DescribeEndpoints",
            "DescribeTimeToLive", "UpdateTimeToLive", "DescribeContinuousBackups", "UpdateContinuousBackups",
            "ListTagsOfResource", "TagResource", "UntagResource", "ListBackups", "CreateGlobalTable",
            "UpdateGlobalTable", "DescribeGlobalTableSettings", "UpdateGlobalTableSettings",
        }.Select(operation => (operation, Table)),
        ("PutItem", $"{{\"TableName\":\"tab\",\"Item\":{Item},{Write},{Substitutions}}}"),
        ("DeleteItem", $"{{\"TableName\":\"tab\",\"Key\":{Key},{Write},{Substitutions}}}"),
        ("UpdateItem", $"{{\"TableName\":\"tab\",\"Key\":{Key},{Write},{Substitutions},\"UpdateExpression\":"
            + "\"SET c = if_not_exists(d, :w) + :w, e.f = list_append(g, :v) REMOVE h[3] ADD i :w\"}"),
        ("GetItem", $"{{\"TableName\":\"tab\",\"Key\":{Key},{Read},{Substitutions}}}"),
        ("Query", $"{{\"TableName\":\"tab\",\"KeyConditionExpression\":\"#n = :v AND #m > :w\",{Read},{Substitutions},"
            + $"\"IndexName\":\"ind\",\"ScanIndexForward\":false,\"Limit\":3,\"ExclusiveStartKey\":{Key},"
            + "\"Select\":\"SPECIFIC_ATTRIBUTES\"}"),
        ("Scan", $"{{\"TableName\":\"tab\",{Read},{Substitutions},\"Segment\":1,\"TotalSegments\":3,\"Limit\":3,"
            + $"\"ExclusiveStartKey\":{Key},\"Select\":\"SPECIFIC_ATTRIBUTES\"}}"),
        ("PutItem", $"{Legacy}\"Item\":{Item}}}"),
        ("UpdateItem", $"{Legacy}\"Key\":{Key}}}"),
        ("DeleteItem", $"{Legacy}\"Key\":{Key}}}"),
        ("GetItem", $"{Legacy}\"Key\":{Key}}}"),
        ("Query", $"{Legacy}\"Query{LegacyFilter}"),
        ("Scan", $"{Legacy}\"Scan{LegacyFilter}"),
        ("TransactWriteItems", $"{{\"ClientRequestToken\":\"t\",\"TransactItems\":[{{\"Put\":{{\"TableName\":\"tab\","
            + $"\"Item\":{Item},{Write},{Substitutions}}}}},{{\"Update\":{{\"TableName\":\"tab\",\"Key\":{Key},"
            + "\"UpdateExpression\":\"REMOVE c\"}},{\"ConditionCheck\":{\"ConditionExpression\":\"a = b\"}}]}"),
        ("TransactGetItems", $"{{\"TransactItems\":[{{\"Get\":{{\"TableName\":\"tab\",\"Key\":{Key}}}}}]}}"),
        ("ExecuteStatement", "{\"Statement\":\"SELECT * FROM tab WHERE a = ? AND b > 1\",\"Limit\":3,"
            + "\"Parameters\":[{\"S\":\"a\"}],\"NextToken\":\"CgA\",\"ConsistentRead\":true}"),
        ("BatchExecuteStatement", "{\"Statements\":[{\"Statement\":\"DELETE FROM tab WHERE a = ?\","
            + "\"Parameters\":[{\"S\":\"a\"}]},{\"Statement\":\"INSERT INTO tab VALUE {'a': 'b'}\"}]}"),
        ("ExecuteTransaction", "{\"TransactStatements\":[{\"Statement\":\"UPDATE tab SET c = ? WHERE a = 'b'\","
            + "\"Parameters\":[{\"L\":[{\"N\":\"1\"}]}]}],\"ClientRequestToken\":\"t\"}"),
        ("BatchGetItem", $"{{\"RequestItems\":{{\"tab\":{{\"Keys\":[{Key}],\"ConsistentRead\":true,"
            + "\"ProjectionExpression\":\"#n\",\"ExpressionAttributeNames\":{\"#n\":\"a\"}}}}"),
        ("BatchWriteItem", $"{{\"RequestItems\":{{\"tab\":[{{\"PutRequest\":{{\"Item\":{Item}}}}},"
            + $"{{\"DeleteRequest\":{{\"Key\":{Key}}}}}]}},\"ReturnConsumedCapacity\":\"TOTAL\"}}"),
    ];

    private static readonly string[] s_pieces =
    [
        "null", "true", "\"\"", "[]", "{}", "-1", "1e400", "0.5", "99999999999999999999", "[[[[", "\\ud800", "\\u0000",
        "\"", "{", "}", "]", ",", ":", "\"TableName\":", "\"S\"", "\u00e9", "/*", "NaN", "\n", "(", ")",
        " AND ", "#", ":v",
    ];

    private static readonly Gen<(int, int, string)[]> s_changes =
        Gen.Select(Gen.Int[0, Table.Length], Gen.Int[0, 12], Gen.OneOf(s_pieces)).Array[0, 4];

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void No_body_is_answered_with_a_server_error()
    {
        RouterHost host = HostWithTable();
        FuzzInputs.Run(
            Gen.Select(Gen.Int[0, s_seeds.Length - 1], s_changes),
            input => IsAnswered(
                host,
                s_seeds[input.Item1].Operation,
                Encoding.UTF8.GetBytes(input.Item2.Aggregate(s_seeds[input.Item1].Seed, Change))));
    }

    [Fact]
    public void No_bytes_are_answered_with_a_server_error()
    {
        RouterHost host = HostWithTable();
        FuzzInputs.Run(
            Gen.Select(Gen.Int[0, s_seeds.Length - 1], Gen.Byte.Array[0, 64]),
            input => IsAnswered(host, s_seeds[input.Item1].Operation, input.Item2));
    }

    private static RouterHost HostWithTable()
    {
        var host = new RouterHost();
        Assert.True(IsAnswered(host, "CreateTable", Encoding.UTF8.GetBytes(Table)));
        return host;
    }

    private static bool IsAnswered(RouterHost host, string operation, byte[] body)
    {
        lock (host)
        {
            // The double completes at once, so nothing is waited for.
            return host.CallAsync(operation, body).GetAwaiter().GetResult().Status is 200 or 400;
        }
    }

    private static string Change(string text, (int At, int Removed, string Put) change)
    {
        int at = change.At % (text.Length + 1);
        int removed = Math.Min(change.Removed, text.Length - at);
        return string.Concat(text.AsSpan(0, at), change.Put, text.AsSpan(at + removed));
    }
}
