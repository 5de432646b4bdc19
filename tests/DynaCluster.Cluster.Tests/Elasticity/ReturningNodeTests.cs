using System.Globalization;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Cluster.Tests.Elasticity;

[Trait("Suite", "elasticity")]
public sealed class ReturningNodeTests
{
    /// <summary>More than the short tail of 64 MiB and the unflushed log together.</summary>
    private const int MissedMebibytes = 120;

    [Fact(Explicit = true)]
    public async Task A_node_that_missed_a_fifth_of_its_group_catches_up_from_the_log_which_is_then_freed()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1);
        await RoundTable.CreateBulkAsync(cluster.Sdk, "old", 4 * MissedMebibytes);
        await Task.WhenAll(cluster.StartNodeAsync(1), cluster.StartNodeAsync(2));
        await cluster.Operator.UntilSteadyAsync(replicas: 3);

        // A restart ends the holds that the joining replicas had on the log.
        foreach (int node in new[] { 0, 1, 2 })
        {
            Assert.True(await cluster.Nodes.TerminateAsync(node));
        }

        File.Delete(cluster.Nodes.Places[2].Log);
        await Task.WhenAll(cluster.StartNodeAsync(0), cluster.StartNodeAsync(1));
        await RoundTable.CreateBulkAsync(cluster.Sdk, "new", MissedMebibytes);
        await cluster.StartNodeAsync(2);
        await cluster.UntilCaughtUpAsync();

        Assert.False(cluster.HasLogged(2, "StateReplaced"));
        using HttpClient http = new();
        Uri metrics = new($"http://{cluster.First.Host}:{cluster.First.AdminPort}/metrics");
        await Eventually.IsSoAsync("the log has shrunk without further writes", async () => double.Parse(
            (await http.GetStringAsync(metrics, TestContext.Current.CancellationToken)).Split('\n')
                .Single(static line => line.StartsWith($"{StorageMetricList.LogRetained}", StringComparison.Ordinal))
                .Split(' ')[1],
            CultureInfo.InvariantCulture) < 64 << 20);
    }
}
