using System.Collections.Frozen;
using DynaCluster.Consensus;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Node;

/// <summary>Node 3, in a cluster of the groups 0 and 1.</summary>
public sealed class CatchUpWatchTests : IAsyncDisposable
{
    private readonly CatalogView _view = new();
    private readonly CatchUpWatch _watch;
    private ReplicaStatus[] _replicas = [];

    public CatchUpWatchTests()
        => _watch = new CatchUpWatch(3, _view, () => _replicas, new FakeTimeProvider(), static fault => throw fault);

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    [Fact]
    public void HazardU14_Each_replica_has_to_vote_and_to_have_caught_up_once()
    {
        PlaceOn(1, 2, 3);
        Assert.Equal([0u, 1], _watch.FindAwaited());
        _replicas = [Replica(0) with { IsFresh = false }, Replica(1) with { Voters = [11, 12] }];
        Assert.Equal([0u, 1], _watch.FindAwaited());
        _replicas = [Replica(0), Replica(1) with { IsFresh = false }];
        Assert.Equal([1u], _watch.FindAwaited());
        _replicas = [Replica(0) with { IsFresh = false }, Replica(1)];
        Assert.Empty(_watch.FindAwaited());
        Assert.Equal([(0u, true), (1u, false)], _watch.Look().Order());
    }

    [Fact]
    public void HazardU14_An_empty_node_waits_for_the_replicas_that_it_is_about_to_get()
    {
        PlaceOn(1);
        Assert.Equal([0u], _watch.FindAwaited());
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
