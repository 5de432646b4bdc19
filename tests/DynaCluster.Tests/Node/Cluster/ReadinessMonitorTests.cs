using System.Collections.Frozen;
using DynaCluster.Consensus;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node.Cluster;

/// <summary>Node 3, in a cluster of the groups 0 and 1.</summary>
public sealed class ReadinessMonitorTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly CatalogView _view = new();
    private readonly ReadinessMonitor _watch;
    private ReplicaStatus[] _replicas = [];
    private bool _isUnreached;

    public ReadinessMonitorTests() => _watch = new(3, _view, () => _replicas, _time, static fault => throw fault)
    {
        IsUnreached = () => _isUnreached,
    };

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    [Fact]
    public void HazardU14_Each_replica_has_to_vote_and_to_have_caught_up_once()
    {
        PlaceOn(1, 2, 3);
        Assert.EndsWith("groups 0, 1", _watch.WhyNotReady());
        _replicas = [Replica(0) with { IsFresh = false }, Replica(1) with { Voters = [11, 12] }];
        Assert.EndsWith("groups 0, 1", _watch.WhyNotReady());
        _replicas = [Replica(0), Replica(1) with { IsFresh = false }];
        Assert.EndsWith("groups 1", _watch.WhyNotReady());
        _replicas = [Replica(0) with { IsFresh = false }, Replica(1)];
        Assert.Null(_watch.WhyNotReady());
        Assert.Equal([(0u, true), (1u, false)], _watch.Replicas().Order());
    }

    [Fact]
    public void HazardU14_An_empty_node_waits_for_the_replicas_that_it_is_about_to_get()
    {
        PlaceOn(1);
        Assert.EndsWith("groups 0", _watch.WhyNotReady());
    }

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(true, 59, false)]
    [InlineData(true, 60, true)]
    public void It_waits_a_minute_at_most_for_a_node_that_does_not_reach_it(bool staysSo, int seconds, bool isReady)
    {
        PlaceOn(1, 2, 3);
        (_replicas, _isUnreached) = ([Replica(0), Replica(1)], true);
        Assert.Contains("cannot reach", _watch.WhyNotReady());
        _isUnreached = staysSo;
        _time.Advance(TimeSpan.FromSeconds(seconds));
        Assert.Equal((isReady, isReady), (_watch.WhyNotReady() is null, _watch.IsReady));
    }

    private static ReplicaStatus Replica(uint group) => new()
    {
        Identity = new ReplicaIdentity(Guid.Empty, group, (group * 10) + 3),
        Voters = [(group * 10) + 3],
        IsFresh = true,
    };

    private void PlaceOn(params ulong[] nodes) => _view.Advance(new CatalogSnapshot
    {
        Revision = 1,
        Cluster = new ClusterDefinition(),
        Nodes = Enumerable.Range(1, 3).ToFrozenDictionary(
            static id => (ulong)id,
            id => new NodeDefinition { Id = (ulong)id, Zone = $"z{id}", State = NodeState.Active, Storage = true }),
        Placements = Enumerable.Range(0, 2).ToFrozenDictionary(static group => (uint)group, group => new GroupPlacement
        {
            Group = (uint)group,
            Replicas = { nodes.Select(node => new PlacedReplica { Node = node, Replica = ((uint)group * 10) + node }) },
        }),
    });
}
