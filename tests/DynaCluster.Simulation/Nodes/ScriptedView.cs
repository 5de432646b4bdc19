using DynaCluster.Model;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The view of a process that is no cluster member. It knows a map, and whatever a scenario adds.</summary>
public sealed record ScriptedView(Func<PartitionMap?> FindMap) : IClusterView
{
    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    public PartitionMap? Map => FindMap();

    public bool HasSafeguards { get; init; }

    public bool IsIsolated => false;

    public Func<string, TableDefinition?> Tables { get; init; } = static _ => null;

    public Func<uint, uint> SchemaVersions { get; init; } = static _ => 0;

    public Func<long, CancellationToken, Task> Follow { get; init; } = static (_, _) => Task.CompletedTask;

    public Func<uint, bool> Leading { get; init; } = static _ => false;

    public Func<uint, ulong> Leaders { get; init; } = static _ => 0;

    public Func<ulong, bool> Unreachable { get; init; } = static _ => false;

    public static ScriptedView Of(CatalogView catalog) => new(() => catalog.Current.Map)
    {
        Tables = name => catalog.Current.Find(name)?.Definition,
        SchemaVersions = table => catalog.Current.Find(table)?.Schema.Version ?? 0,
        Follow = catalog.WaitForAsync,
    };

    public TableDefinition? FindTable(string name) => Tables(name);

    public uint SchemaVersionOf(uint table) => SchemaVersions(table);

    public Task WaitForRevisionAsync(long revision, CancellationToken token) => Follow(revision, token);

    public bool Leads(uint group) => Leading(group);

    public ulong LeaderOf(uint group) => Leaders(group);

    public bool IsUnreachable(ulong node, TimeSpan duration) => Unreachable(node);

    public IPartitionChannel? ChannelTo(ulong node) => null;
}
