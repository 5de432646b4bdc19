using DynaCluster.Capacity.Metering;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Tests.Router.Identity;

namespace DynaCluster.Tests.Router.Requests;

/// <summary>Most requests here are invalid, so a throttling error shows that they were not parsed.</summary>
public sealed class EarlyThrottleTests : IDisposable
{
    private const string Throttled = "ThrottlingException";
    private const string Invalid = "ValidationException";
    private const string Get = """{"TableName":"closed","Key":{"k":{"S":"a"}}}""";

    private readonly GateBed _bed = new();

    private TableMeters Meters => _bed.Router.Context.Capacity.Meters;

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData("GetItem", """{"TableName":"closed"}""", Throttled)]
    [InlineData("GetItem", """{"TableName":"open"}""", Invalid)]
    [InlineData("GetItem", """{"TableName":"clos\u0065d"}""", Invalid)]
    [InlineData("GetItem", """{"Other":{"TableName":"closed"}}""", Invalid)]
    [InlineData("GetItem", """{"Key":{,"TableName":"closed"}""", "SerializationException")]
    [InlineData("PutItem", """{"Item":{"k":{}},"TableName":"closed"}""", Throttled)]
    [InlineData("UpdateItem", """{"TableName":"closed"}""", Throttled)]
    [InlineData("DeleteItem", """{"TableName":"closed"}""", Throttled)]
    [InlineData("Query", """{"TableName":"closed"}""", Throttled)]
    [InlineData("Scan", """{"TableName":"closed","IndexName":"absent"}""", Invalid)]
    [InlineData("BatchGetItem", """{"RequestItems":{"closed":{}}}""", Throttled)]
    [InlineData("BatchWriteItem", """{"RequestItems":{"closed":[]}}""", Throttled)]
    [InlineData("BatchWriteItem", """{"RequestItems":{"closed":[],"open":[]}}""", Invalid)]
    [InlineData("TransactGetItems", """{"TransactItems":[{"Get":{"TableName":"closed"}}]}""", Throttled)]
    [InlineData("TransactWriteItems", """{"TransactItems":[{"Get":{"TableName":"closed"}}]}""", Invalid)]
    [InlineData("TransactWriteItems", """{"TransactItems":[{"Put":{"TableName":"open"}}]}""", Invalid)]
    [InlineData("TransactWriteItems", """{"TransactItems":[{"Put":{"A":{"TableName":"closed"}}}]}""", Invalid)]
    [InlineData("TransactWriteItems", """
        {"TransactItems":[{"Update":{"Key":{},"TableName":"closed"}},{"ConditionCheck":{"TableName":"open"}}]}
        """, Throttled)]
    public async Task Only_a_request_for_closed_tables_is_throttled_unparsed(string action, string body, string error)
    {
        await CloseAsync();
        Assert.Equal(error, (await _bed.SendAsync(_bed.Request(_bed.Writer, action, body))).Error);
    }

    [Theory]
    [InlineData("GetItem", Get)]
    [InlineData("DeleteItem", Get)]
    [InlineData("Scan", """{"TableName":"closed","IndexName":"by-g"}""")]
    [InlineData("BatchGetItem", """{"RequestItems":{"closed":{"Keys":[{"k":{"S":"a"}}]}}}""")]
    [InlineData("BatchGetItem", """
        {"RequestItems":{"closed":{"ExpressionAttributeNames":{"#k":"k"},"ProjectionExpression":"#k",
         "Keys":[{"k":{"S":"a"}},{"k":{"S":"b"}}]}}}
        """)]
    [InlineData("BatchWriteItem", """
        {"RequestItems":{"closed":[{"DeleteRequest":{"Key":{"k":{"S":"a"}}}},{"PutRequest":{"Item":{"k":{"S":"b"}}}}]}}
        """)]
    [InlineData("TransactGetItems", $$"""{"TransactItems":[{"Get":{{Get}} }]}""")]
    [InlineData("TransactWriteItems", """
        {"TransactItems":[{"Put":{"TableName":"closed","Item":{"k":{"S":"a"}}}},
         {"Delete":{"TableName":"closed","Key":{"k":{"S":"b"}}}},{"Put":{"TableName":"open","Item":{"k":{"S":"a"}}}}]}
        """)]
    public async Task The_error_and_the_count_are_those_of_a_parsed_request(string operation, string body)
    {
        await CloseAsync();
        long Count() => Meters.All.SelectMany(meter => meter.Resources)
            .Sum(one => one.Cells.Sum(Slots.Throttled(Enum.Parse<MeteredOperation>(operation))));
        DoorAnswer early = await _bed.SendAsync(_bed.Request(_bed.Writer, operation, body));
        long counted = Count();
        Meters.IsShedding = false;
        DoorAnswer late = await _bed.SendAsync(_bed.Request(_bed.Writer, operation, body));
        Assert.Equal((Throttled, late.Text, Count() - counted), (early.Error, early.Text, counted));
    }

    [Fact]
    public async Task A_batch_with_too_many_tables_is_left_to_the_operation()
    {
        await CloseAsync();
        string body = $"{{\"RequestItems\":{{{string.Join(',', Enumerable.Repeat("\"closed\":{}", 101))}}}}}";
        Assert.Equal(Invalid, (await _bed.SendAsync(_bed.Request(_bed.Writer, "BatchGetItem", body))).Error);
    }

    [Theory]
    [InlineData("DeleteItem", Get)]
    [InlineData("TransactWriteItems", $$"""{"TransactItems":[{"Delete":{{Get}} }]}""")]
    public async Task A_caller_who_may_not_make_the_request_is_denied(string operation, string body)
    {
        await CloseAsync();
        AccessRecord user = new() { Kind = AccessKind.User, Name = "ann" };
        user.InlinePolicies["own"] = """
            {"Statement":{"Effect":"Allow","Action":"dynamodb:*","Resource":"*",
             "Condition":{"ForAllValues:StringEquals":{"dynamodb:LeadingKeys":"b"}}}}
            """;
        Assert.Null(_bed.Change(new IdentityChange
        {
            Access = new() { Changes = { new AccessChange { Action = AccessAction.Create, Record = user } } },
        }));
        foreach (AccessCredentials key in (AccessCredentials[])[_bed.Reader, _bed.Add("ann", "")])
        {
            Assert.Equal("AccessDeniedException", (await _bed.SendAsync(_bed.Request(key, operation, body))).Error);
        }
    }

    private async Task CloseAsync()
    {
        foreach (string name in (string[])["closed", "open"])
        {
            DoorAnswer created = await _bed.Router.CallAsync("CreateTable", $$$"""
                {"TableName":"{{{name}}}","BillingMode":"PAY_PER_REQUEST",
                 "KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
                 "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"},
                    {"AttributeName":"g","AttributeType":"S"}],
                 "GlobalSecondaryIndexes":[{"IndexName":"by-g","Projection":{"ProjectionType":"ALL"},
                    "KeySchema":[{"AttributeName":"g","KeyType":"HASH"}]}]}
                """);
            Assert.Equal(200, created.Status);
        }

        Meters.IsShedding = Meters.Of(_bed.State.Catalog.Current.Find("closed")!.Schema).IsShed = true;
    }
}
