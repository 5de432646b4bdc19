using DynaCluster.Model;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Control;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Node.Cluster;

/// <summary>A member's view of its cluster, from its catalog, its replicas and its polls of the other nodes.</summary>
/// <param name="own">Serves requests from the member's replicas.</param>
internal sealed class MemberView(
    MemberContext member, NodeDirectory directory, FitnessMonitor fitness, IPartitionChannel own)
    : IClusterView
{
    /// <summary>The channel to the leaders of all groups.</summary>
    public ClusterPartitions Partitions { get; } =
        new(() => directory.Table, node => member.Environment.LinkTo(node, fitness.Reach.RelayFor(node)), own)
        {
            Learn = member.Catalog.Learn,
            Heard = member.Replicas.LeaderOf,
        };

    public ClusterTiming Timing => member.Groups.Timing;

    public PartitionMap? Map => member.Catalog.Current.Map;

    public bool HasSafeguards => member.Catalog.Current.HasSafeguards;

    public bool IsIsolated => fitness.Reach.IsIsolated;

    public TableDefinition? FindTable(string name) => member.Catalog.Current.Find(name)?.Definition;

    public uint SchemaVersionOf(uint table) => member.Catalog.Current.Find(table)?.Schema.Version ?? 0;

    public Task WaitForRevisionAsync(long revision, CancellationToken token)
        => member.Catalog.WaitForAsync(revision, token);

    public bool Leads(uint group) => member.Replicas.Leads(group);

    public ulong LeaderOf(uint group)
        => member.Replicas.LeaderOf(group) is var heard and not 0 ? heard : Partitions.LeaderOf(group);

    public bool IsUnreachable(ulong node, TimeSpan duration)
        => node != member.Self.Id && fitness.Heard.SilenceOf(node) >= duration;

    public IPartitionChannel? ChannelTo(ulong node) => Partitions.To(node);
}
