using System.Globalization;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>A test's own table at one endpoint. The keys are pk and sk, and the GSI has the key g.</summary>
internal sealed class CapacityTable(string endpoint, string name) : IDisposable
{
    public const string Gsi = "by-g";
    public const string ModeTag = "dynacluster:throughput";
    public const string RefuseTag = "dynacluster:refuse-every";

    /// <summary>One write of so many bytes puts a table with one unit into debt for five minutes, and one consistent
    /// read for a minute and a half. So no test has to outrun a rate.</summary>
    public const int LargeBytes = 390_000;

    private static int s_tables;

    public AmazonDynamoDBClient Sdk { get; } = Clients.Create(endpoint);

    public string Name => name;

    public string Arn => $"arn:aws:dynamodb:us-east-1:000000000000:table/{name}";

    public string IndexArn => $"{Arn}/index/{Gsi}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Creates a table whose limits are one unit of each kind, with a GSI whose limits are never reached.
    /// </summary>
    public static async Task<CapacityTable> CreateAsync(
        string endpoint, bool isOnDemand = false, Action<CreateTableRequest>? refine = null)
    {
        CapacityTable table = new(endpoint, $"capacity-{Interlocked.Increment(ref s_tables)}");
        CreateTableRequest request = table.Define(isOnDemand);
        refine?.Invoke(request);
        await table.CreateAsync(request);
        return table;
    }

    /// <summary>Gives the table the GSI's limits, and the GSI those of the table.</summary>
    public static void LimitIndex(CreateTableRequest table)
    {
        GlobalSecondaryIndex index = table.GlobalSecondaryIndexes[0];
        (table.ProvisionedThroughput, index.ProvisionedThroughput) =
            (index.ProvisionedThroughput, table.ProvisionedThroughput);
        (table.OnDemandThroughput, index.OnDemandThroughput) = (index.OnDemandThroughput, table.OnDemandThroughput);
    }

    public static Dictionary<string, AttributeValue> Key(string pk, int sk = 1)
        => new() { ["pk"] = new(pk), ["sk"] = new() { N = sk.ToString(CultureInfo.InvariantCulture) } };

    public static Dictionary<string, AttributeValue> Item(string pk, int sk = 1, int bytes = 0, bool isIndexed = false)
        => new(Key(pk, sk)) { ["pad"] = new(new string('x', bytes)), [isIndexed ? "g" : "h"] = new("all") };

    /// <returns>The exception, its reason and the resource; null if the request succeeds.</returns>
    public static async Task<(string Error, string Reason, string Resource)?> ThrottlingOfAsync(Task request)
    {
        try
        {
            await request;
            return null;
        }
        catch (AmazonDynamoDBException e) when (ReasonsOf(e) is { } reasons)
        {
            ThrottlingReason only = Assert.Single(reasons);
            return (e.GetType().Name, only.Reason, only.Resource);
        }
    }

    public static async Task<string> FailsAsync(string error, Task request)
    {
        AmazonDynamoDBException e = await Assert.ThrowsAnyAsync<AmazonDynamoDBException>(() => request);
        Assert.True(e.ErrorCode == error, $"{e.ErrorCode}: {e.Message}");
        return e.Message;
    }

    public CreateTableRequest Define(bool isOnDemand = false) => new()
    {
        TableName = name,
        AttributeDefinitions = [new("pk", "S"), new("sk", "N"), new("g", "S")],
        KeySchema = [new("pk", KeyType.HASH), new("sk", KeyType.RANGE)],
        BillingMode = isOnDemand ? BillingMode.PAY_PER_REQUEST : BillingMode.PROVISIONED,
        ProvisionedThroughput = isOnDemand ? null : new(1, 1),
        OnDemandThroughput = isOnDemand ? new() { MaxReadRequestUnits = 1, MaxWriteRequestUnits = 1 } : null,
        GlobalSecondaryIndexes =
        [
            new()
            {
                IndexName = Gsi,
                KeySchema = [new("g", KeyType.HASH)],
                Projection = new() { ProjectionType = ProjectionType.ALL },
                ProvisionedThroughput = isOnDemand ? null : new(30_000, 30_000),
            },
        ],
    };

    public async Task CreateAsync(CreateTableRequest request)
    {
        await Sdk.CreateTableAsync(request, Token);
        await Clients.WaitForActiveAsync(Sdk, name);
    }

    public async Task DeleteAsync()
    {
        await Sdk.DeleteTableAsync(name, Token);
        await Eventually.IsSoAsync($"{name} is deleted", async () => await Record.ExceptionAsync(DescribeAsync)
            is ResourceNotFoundException);
    }

    public async Task UpdateAsync(UpdateTableRequest request)
    {
        request.TableName = name;
        await Sdk.UpdateTableAsync(request, Token);
        await Eventually.IsSoAsync($"{name} and its indexes are ACTIVE", async ()
            => await DescribeAsync() is { TableStatus.Value: "ACTIVE" } table
                && (table.GlobalSecondaryIndexes ?? []).All(static one => one.IndexStatus == IndexStatus.ACTIVE));
    }

    public Task ProvisionAsync(long read, long write)
        => UpdateAsync(new() { BillingMode = BillingMode.PROVISIONED, ProvisionedThroughput = new(read, write) });

    public async Task<TableDescription> DescribeAsync() => (await Sdk.DescribeTableAsync(name, Token)).Table;

    public Task TagAsync(string key, string value)
        => Sdk.TagResourceAsync(new() { ResourceArn = Arn, Tags = [new() { Key = key, Value = value }] }, Token);

    public Task UntagAsync(string key) => Sdk.UntagResourceAsync(new() { ResourceArn = Arn, TagKeys = [key] }, Token);

    public Task EnforceAsync(string mode = "on") => TagAsync(ModeTag, mode);

    /// <summary>Enforces the limits and overdraws the write capacity.</summary>
    public async Task ExhaustWritesAsync(bool isIndexed = false)
    {
        await EnforceAsync();
        await PutAsync("large", LargeBytes, isIndexed);
    }

    /// <summary>Enforces the limits and overdraws the read capacity.</summary>
    public async Task ExhaustReadsAsync()
    {
        await PutAsync("large", LargeBytes);
        await EnforceAsync();
        await GetAsync("large");
    }

    public Task<PutItemResponse> PutAsync(string pk, int bytes = 0, bool isIndexed = false)
        => Sdk.PutItemAsync(name, Item(pk, 1, bytes, isIndexed), Token);

    public Task<GetItemResponse> GetAsync(string pk) => Sdk.GetItemAsync(name, Key(pk), consistentRead: true, Token);

    public QueryRequest Query(string pk, string? index = null) => new(name)
    {
        IndexName = index,
        KeyConditionExpression = index == Gsi ? "g = :k" : "pk = :k",
        ExpressionAttributeValues = new() { [":k"] = new(pk) },
    };

    public TransactWriteItem PutAction(string pk, int sk = 1, bool isIndexed = false)
        => new() { Put = new() { TableName = name, Item = Item(pk, sk, 0, isIndexed) } };

    public void Dispose() => Sdk.Dispose();

    private static List<ThrottlingReason>? ReasonsOf(AmazonDynamoDBException error) => error switch
    {
        ProvisionedThroughputExceededException e => e.ThrottlingReasons,
        ThrottlingException e => e.ThrottlingReasons,
        RequestLimitExceededException e => e.ThrottlingReasons,
        _ => null,
    };
}
