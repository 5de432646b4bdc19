using DynaCluster.Chaos.Clusters;
using DynaCluster.Client.Admin;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Elasticity;

/// <summary>Nodes that die, return, or are drained.</summary>
[Trait("Suite", "elasticity")]
public sealed class NodeChangeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_dead_node_is_replaced_without_an_operator_and_may_return()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, "--replace-after", "5s");
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        (ulong dead, ulong spare) = (await cluster.IdOfAsync(2), await cluster.StartNodeAsync(5));
        await cluster.UntilBalancedAsync();

        await cluster.Nodes.KillAsync(2);
        await table.WriteDuringAsync(cluster.Operator.UntilAsync("the repair is done", status => status.Tasks.Any(one =>
            one.Task is { Kind: ClusterTaskKind.Repair, State: ClusterTaskState.Done } && one.Task.Node == dead)));
        ClusterStatusResponse repaired = await cluster.UntilSteadyAsync();
        Assert.Equal((Evacuation.Away, 0), StandingOf(repaired, dead));
        Assert.Equal((Evacuation.None, 2), StandingOf(repaired, spare));
        await cluster.VerifyAsync();

        await cluster.StartNodeAsync(2);
        await cluster.Operator.UntilAsync("it is back", status => StandingOf(status, dead) is (Evacuation.None, _));
        await table.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task HazardE28_A_zone_that_leaves_and_returns_causes_no_rebalancing()
    {
        // The fourth zone could take over the replicas of the third, which has the nodes 2 and 5.
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, static place =>
            place with { Options = ["--replace-after", "10s"], Zone = place.Index == 3 ? "z4" : place.Zone });
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await cluster.StartNodeAsync(5);
        await cluster.UntilBalancedAsync();
        ulong spare = await cluster.StartNodeAsync(3);
        ClusterStatusResponse before = await cluster.Operator.UntilAsync("the fourth zone has its share", status =>
            ClusterOperator.IsSteady(status, 3) && ClusterOperator.ReplicasOn(status, spare) == 1);

        await Task.WhenAll(cluster.Nodes.KillAsync(2), cluster.Nodes.KillAsync(5));
        await table.WriteDuringAsync(Task.Delay(TimeSpan.FromSeconds(20), TimeProvider.System, Token));
        await Task.WhenAll(cluster.StartNodeAsync(2), cluster.StartNodeAsync(5));
        await table.WriteDuringAsync(Task.Delay(TimeSpan.FromSeconds(5), TimeProvider.System, Token));

        ClusterStatusResponse after = await cluster.UntilSteadyAsync();
        Assert.Empty(after.Tasks);
        Assert.Equal(before.Groups.Select(static one => one.Epoch), after.Groups.Select(static one => one.Epoch));
        await table.CheckAsync();
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_node_is_drained_takes_replicas_again_after_a_cancel_and_replaces_another()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        ulong old = await cluster.IdOfAsync(2);
        AdminException rejected = await Assert.ThrowsAsync<AdminException>(() => cluster.Operator.DrainAsync(old));
        Assert.Contains("add a storage node in z3", rejected.Message, StringComparison.Ordinal);
        ulong added = await cluster.StartNodeAsync(5);

        Task<ClusterTask> drain = cluster.Operator.DrainAsync(old);
        await table.WriteDuringAsync(drain);
        Assert.Equal((Evacuation.Draining, 0), StandingOf(await cluster.UntilSteadyAsync(), old));

        Assert.Equal(ClusterTaskState.Cancelled, (await cluster.Admin.CancelTaskAsync((await drain).Id, Token)).State);
        await table.WriteDuringAsync(cluster.UntilBalancedAsync());

        await table.WriteDuringAsync(cluster.Operator.DrainAsync(added, replacement: old));
        await cluster.Nodes.KillAsync(5);
        Assert.Equal((Evacuation.None, 2), StandingOf(await cluster.UntilSteadyAsync(), old));
        await table.CheckAsync();
        await cluster.VerifyAsync();
    }

    private static (Evacuation Evacuation, int Replicas) StandingOf(ClusterStatusResponse status, ulong node) => (
        status.Nodes.Single(one => one.Definition.Id == node).Definition.Evacuation,
        ClusterOperator.ReplicasOn(status, node));
}
