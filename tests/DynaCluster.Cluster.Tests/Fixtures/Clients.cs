using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>SDK clients that hide nothing: no retries, short time-outs.</summary>
internal static class Clients
{
    /// <summary>No test connects a region of this name, so every server without access keys accepts it.</summary>
    public const string AnyRegion = "local";

    public static AmazonDynamoDBClient Create(
        string endpoint, TimeSpan? timeout = null, string region = AnyRegion) => new(
        new BasicAWSCredentials("local", "local"),
        new AmazonDynamoDBConfig
        {
            ServiceURL = endpoint,
            AuthenticationRegion = region,
            MaxErrorRetry = 0,
            Timeout = timeout ?? TimeSpan.FromSeconds(15),
        });

    /// <summary>What the SDK throws when a request has failed in the end: refused, or no answer.</summary>
    public static bool IsFailure(Exception e) => e is AmazonDynamoDBException or AmazonClientException
        or HttpRequestException or OperationCanceledException or IOException or TimeoutException
        or System.Net.Sockets.SocketException;

    public static async Task CreateTableAsync(AmazonDynamoDBClient client, string table)
    {
        await client.CreateTableAsync(new CreateTableRequest
        {
            TableName = table,
            AttributeDefinitions = [new("pk", ScalarAttributeType.S)],
            KeySchema = [new("pk", KeyType.HASH)],
            BillingMode = BillingMode.PAY_PER_REQUEST,
        });
        await WaitForActiveAsync(client, table);
    }

    /// <summary>Until each node's own copy of the catalog has it.</summary>
    public static async Task WaitForActiveAsync(LocalCluster cluster, string table)
    {
        foreach (NodeSetup place in cluster.Places)
        {
            using AmazonDynamoDBClient client = Create(place.Door.ToString());
            await WaitForActiveAsync(client, table);
        }
    }

    public static Task WaitForActiveAsync(AmazonDynamoDBClient client, string table) => Eventually.IsSoAsync(
        $"{table} is ACTIVE",
        async () => (await client.DescribeTableAsync(table)).Table.TableStatus == TableStatus.ACTIVE);
}
