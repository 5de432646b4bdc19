using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>Splits without a command. A group counts as hot only while its machine's CPU use is below 80 %, so the
/// tests of heat need an otherwise idle machine.</summary>
[Trait("Suite", "elasticity")]
public sealed class AutomaticSplitTests
{
    private const string Table = "items";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardE24_A_large_group_splits_and_the_disk_space_comes_back()
    {
        const int Mebibytes = 44; // only flushed files count, and a group flushes after 32 MiB at the latest
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1, "--split-size", "28MiB");
        await RoundTable.CreateBulkAsync(cluster.Sdk, Table, Mebibytes);

        Assert.Equal(SplitCause.Size, (await UntilSplitAsync(cluster)).Cause);
        await cluster.VerifyAsync();

        // A file that both halves still link to counts twice.
        await Eventually.IsSoAsync("the stores hold each item once", () => Task.FromResult(
            ReplicaFolders.BytesIn(Path.Combine(cluster.First.Data, "groups")) < 1.15 * Mebibytes * 1024 * 1024));
        Assert.Single((await cluster.Admin.StatusAsync(Token)).Tasks);
        ScanRequest scan = new(Table) { ConsistentRead = true, Select = "COUNT" };
        List<ScanResponse> pages = await cluster.Sdk.Paginators.Scan(scan).Responses.ToListAsync(Token);
        Assert.Equal(16 * Mebibytes, pages.Sum(static page => page.Count));
    }

    [Fact(Explicit = true)]
    public async Task A_hot_group_splits()
    {
        await using ElasticCluster cluster = await StartSensitiveAsync();
        Task<ClusterTask> split = UntilSplitAsync(cluster);
        await HeatAsync(cluster, keys: 32, split);

        Assert.Equal(SplitCause.Heat, (await split).Cause);
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task HazardE37_A_single_hot_key_is_reported_and_not_split()
    {
        await using ElasticCluster cluster = await StartSensitiveAsync();
        await HeatAsync(
            cluster, keys: 1, cluster.Operator.UntilAsync("HotKey is logged", _ => cluster.HasLogged(0, "HotKey")));
        await HeatAsync(cluster, keys: 1, Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System, Token));

        Assert.Empty((await cluster.Admin.StatusAsync(Token)).Tasks);
    }

    private static async Task<ClusterTask> UntilSplitAsync(ElasticCluster cluster)
        => await cluster.Operator.CompleteAsync(
            (await cluster.Operator.UntilAsync("a split begins", static status => status.Tasks.Count > 0))
                .Tasks[0].Task);

    private static Task<ElasticCluster> StartSensitiveAsync() => ElasticCluster.StartAsync(1, static place => place with
    {
        Options = ["--split-busy", "1", "--split-after", "2s"],
        Environment = new() { ["DOTNET_PROCESSOR_COUNT"] = "4" },
    });

    /// <summary>Sends few updates with an expensive condition, which load the sequencer but not the machine.</summary>
    private static async Task HeatAsync(ElasticCluster cluster, int keys, Task until)
    {
        if ((await cluster.Sdk.ListTablesAsync(Token)).TableNames is not [Table])
        {
            await Clients.CreateTableAsync(cluster.Sdk, Table);
            AttributeValue numbers = new() { L = [.. Enumerable.Repeat(BackupClient.Number(2), 1000)] };
            await Task.WhenAll(Enumerable.Range(0, keys).Select(key =>
                cluster.Sdk.PutItemAsync(Table, new(RoundTable.KeyOf(key)) { ["numbers"] = numbers }, Token)));
        }

        string condition = string.Join(" AND ", Enumerable.Repeat("NOT contains(numbers, :one)", 50));
        for (int update = 0; !until.IsCompleted; update++)
        {
            await cluster.Sdk.UpdateItemAsync(
                new()
                {
                    TableName = Table,
                    Key = RoundTable.KeyOf(update % keys),
                    UpdateExpression = "ADD amount :one",
                    ConditionExpression = condition,
                    ExpressionAttributeValues = new() { [":one"] = BackupClient.Number(1) },
                },
                Token);
            await Task.Delay(TimeSpan.FromMilliseconds(3), TimeProvider.System, Token);
        }

        await until;
    }
}
