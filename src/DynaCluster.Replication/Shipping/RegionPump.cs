using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Sync;
using DynaCluster.Replication.Telemetry;

namespace DynaCluster.Replication.Shipping;

/// <summary>
/// Chooses the replication lanes that run on this node: lanes of groups that it leads, so that changes leave a process
/// only once; lanes of groups whose leader's node is not a replicator, where the leader accepts the first replicator
/// that calls; and, temporarily, lanes that another node should be shipping but is not.
/// </summary>
internal sealed class RegionPump(ReplicatorParts parts, RegionLinks links, GroupSurvey survey)
{
    /// <summary>If no node has shipped changes for this long, any node may ship them for the relief period.</summary>
    internal static readonly TimeSpan ShipmentNeglect = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_shipmentRelief = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The lanes that this node has temporarily taken over because no node was shipping them, with the time of the
    /// takeover.
    /// </summary>
    private readonly Dictionary<LaneKey, long> _takenOver = [];

    private (object? Tables, uint[] Groups, RegionLink[] Links, LaneKey[] TakenOver) _basis = (null, [], [], []);
    private IReadOnlyList<(LaneKey Lane, RegionLink Link)> _chosen = [];

    /// <summary>Returns the lanes that should run on this node now, each with the link to its destination. It is the
    /// same list for as long as nothing changes.</summary>
    public IReadOnlyList<(LaneKey Lane, RegionLink Link)> Choose()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        uint[] groups = [.. catalog.Cluster.Groups.Select(static range => range.Group)];
        uint[] own = [.. groups.Where(group => parts.IsResponsibleFor(catalog, group))];
        TakeOver(own);
        if (ReferenceEquals(_basis.Tables, catalog.GlobalTables) && _basis.Groups.SequenceEqual(own)
            && _basis.Links.SequenceEqual(links.All) && _basis.TakenOver.SequenceEqual(_takenOver.Keys))
        {
            return _chosen;
        }

        _basis = (catalog.GlobalTables, own, [.. links.All], [.. _takenOver.Keys]);
        return _chosen =
        [
            .. from table in catalog.GlobalTables.Values.OrderBy(static table => table.Schema.Id)
               from destination in table.Schema.Replication?.Destinations ?? []
               let link = links.Find(destination.Region)
               where link is not null
               from id in groups
               let lane = new LaneKey(table.Schema.Id, id, link.Id)
               where own.Contains(id) || _takenOver.ContainsKey(lane)
               select (lane, link),
        ];
    }

    /// <summary>The changes that other regions have not received, for the groups that this node reports on.</summary>
    public IEnumerable<PendingChanges> Pending()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        HashSet<uint> groups =
            [.. catalog.Cluster.Groups.Select(static range => range.Group).Where(id => IsReporter(catalog, id))];
        ILookup<(uint, uint), ShippingState> open = survey.Open.Where(one => groups.Contains(one.Lane.Group))
            .ToLookup(static one => (one.Lane.Table, one.Lane.Region), static one => one.State);
        return from table in groups.Count > 0 ? catalog.GlobalTables.Values : []
               from destination in table.Schema.Replication?.Destinations ?? []
               let link = links.Find(destination.Region)
               where link is not null && groups.Any(id => survey.HasReported(id, table.Schema.Id))
               let pending = open[(table.Schema.Id, link.Id)]
               select new PendingChanges(
                   table.Schema.Name, link.Definition.Name, pending.Sum(static state => state.PendingRecords),
                   pending.Select(survey.LagOf).DefaultIfEmpty().Max());
    }

    /// <summary>
    /// Whether this node reports a group's metrics. Only one node does: the leader's, or the replicator with the lowest
    /// id if the leader's node is not a replicator.
    /// </summary>
    private bool IsReporter(CatalogSnapshot catalog, uint group)
        => parts.IsResponsibleFor(catalog, group) && (parts.Cluster.LeaderOf(group) == parts.Node
            || catalog.Nodes.Values.Where(static node => node is { State: NodeState.Active, Replicator: true })
                .Min(static node => node.Id) == parts.Node);

    /// <summary>
    /// Takes over the lanes that no node is shipping, for a while. The responsible node may be cut off from the other
    /// region while this node can still reach it.
    /// </summary>
    private void TakeOver(uint[] ownGroups)
    {
        foreach (LaneKey lane in _takenOver.Keys
            .Where(lane => parts.Time.GetElapsedTime(_takenOver[lane]) > s_shipmentRelief).ToArray())
        {
            _takenOver.Remove(lane);
        }

        foreach ((LaneKey lane, ShippingState state) in survey.Open)
        {
            if (state.ShippedBy == 0 && survey.LagOf(state) >= ShipmentNeglect.TotalMilliseconds
                && !ownGroups.Contains(lane.Group) && links.Find(lane.Region) is { Health.IsReachable: true })
            {
                _takenOver.TryAdd(lane, parts.Time.GetTimestamp());
            }
        }
    }
}
