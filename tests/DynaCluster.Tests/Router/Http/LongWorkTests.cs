using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Router.Http;

/// <summary>Conditions and filters can take long on large items, which a short request does not show.</summary>
public sealed class LongWorkTests
{
    private const string Query =
        """ "KeyConditionExpression": "pk = :a", "ExpressionAttributeValues": {":a": {"S": "a"}} """;

    private const string Key = """ "Key": {"pk": {"S": "a"}} """;

    [Theory]
    [InlineData("Query", Query, true)]
    [InlineData("Query", Query + """, "FilterExpression": "contains(v, :a)" """, false)]
    [InlineData("DeleteItem", Key, true)]
    [InlineData("DeleteItem", Key + """, "ConditionExpression": "contains(v, w)" """, false)]
    public async Task Only_a_request_without_a_condition_stays_on_a_socket_loop(
        string operation, string members, bool stays)
    {
        RouterHost host = new();
        await host.CallAsync("CreateTable", """
            {"TableName": "Tunes", "BillingMode": "PAY_PER_REQUEST",
             "AttributeDefinitions": [{"AttributeName": "pk", "AttributeType": "S"}],
             "KeySchema": [{"AttributeName": "pk", "KeyType": "HASH"}]}
            """);
        List<bool> wasOnLoop = [];
        T Note<T>(T response)
        {
            wasOnLoop.Add(SocketThreads.IsCurrent);
            return response;
        }

        host.Partitions.OnRange = _ => Note(new RangeResponse());
        host.Partitions.OnWrite = _ => Note(new WriteResponse());
        Task<DoorAnswer>? call = null;
        Thread loop = new(() =>
        {
            SocketThreads.IsCurrent = true;
            call = host.CallAsync(operation, $$"""{"TableName": "Tunes", {{members}} }""");
        });
        loop.Start();
        loop.Join();
        Assert.Equal(200, (await call!).Status);
        Assert.Equal([stays], wasOnLoop);
    }
}
