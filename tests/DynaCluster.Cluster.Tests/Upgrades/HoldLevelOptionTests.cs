using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Upgrades;

public sealed class HoldLevelOptionTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardR35_Nodes_restart_and_join_with_hold_level_in_a_cluster_that_requires_credentials()
    {
        using SecureSite site = new();
        await (await site.StartAsync()).DisposeAsync();
        await using ServerProcess restarted = await site.StartAsync("--hold-level");
        using AdminClient admin = site.Operate(restarted);
        string seed = (await admin.StatusAsync(Token)).Nodes[0].Definition.NodeAddress;
        await using ServerProcess joined = await ServerProcess.StartAsync(
            site.At("second"),
            [.. site.Options, "--auth", "on", "--disk-reserve", "0", "--hold-level", "--zone", "b", "--join", seed]);
        Assert.Equal(
            [FeatureLevels.Supported, FeatureLevels.Supported],
            (await admin.StatusAsync(Token)).Nodes.Select(static node => node.Definition.Level));
    }
}
