using DynaCluster.Model;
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
    /// <summary>
    /// The lanes that this node has temporarily taken over because no node was shipping them, with the time of the
    /// takeover.
    /// </summary>
    private readonly Dictionary<LaneKey, long> _takenOver = [];

    /// <summary>Returns the lanes that should run on this node now, each with the link to its destination.</summary>
    public IReadOnlyList<(LaneKey Lane, RegionLink Link)> Choose()
    {
        foreach (LaneKey lane in _takenOver.Keys
            .Where(lane => parts.Time.GetElapsedTime(_takenOver[lane]) > Limits.ShipmentRelief).ToArray())
        {
            _takenOver.Remove(lane);
        }

        CatalogSnapshot catalog = parts.Catalog.Current;
        HashSet<uint> ownGroups = [.. catalog.Cluster.Groups.Select(static range => range.Group)
            .Where(group => parts.IsResponsibleFor(catalog, group))];
        List<(LaneKey Lane, RegionLink Link)> chosen = [];
        foreach (TableEntry table in catalog.GlobalTables.Values.OrderBy(static table => table.Schema.Id))
        {
            foreach (uint region in table.Schema.Replication?.Destinations.Select(static one => one.Region) ?? [])
            {
                if (links.Find(region) is { } link)
                {
                    chosen.AddRange(catalog.Cluster.Groups
                        .Select(range => new LaneKey(table.Schema.Id, range.Group, region))
                        .Where(lane => ownGroups.Contains(lane.Group) || TakesOver(lane, link))
                        .Select(lane => (lane, link)));
                }
            }
        }

        return chosen;
    }

    /// <summary>The changes that other regions have not received, for the groups that this node reports on.</summary>
    public IEnumerable<PendingChanges> Pending()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        return from link in links.All
               from one in survey.To(link.Id)
               where IsReporter(catalog, one.Lane.Group)
               group one.State by (one.Lane.Table, link.Definition.Name) into pending
               where catalog.Find(pending.Key.Table) is not null
               select new PendingChanges(
                   catalog.Find(pending.Key.Table)!.Schema.Name, pending.Key.Name, // the filter above found it
                   pending.Sum(static state => state.PendingRecords), pending.Max(survey.LagOf));
    }

    /// <summary>
    /// Whether this node reports a group's metrics. Only one node does: the leader's, or the replicator with the lowest
    /// id if the leader's node is not a replicator.
    /// </summary>
    private bool IsReporter(CatalogSnapshot catalog, uint group)
        => parts.IsResponsibleFor(catalog, group) && (parts.LeaderOf(group) == parts.Node
            || catalog.Nodes.Values.Where(static node => node is { State: NodeState.Active, Replicator: true })
                .Min(static node => node.Id) == parts.Node);

    /// <summary>
    /// Whether this node takes over a lane that no node is shipping. The responsible node may be cut off from the other
    /// region while this node can still reach it.
    /// </summary>
    private bool TakesOver(LaneKey lane, RegionLink link)
    {
        if (_takenOver.ContainsKey(lane))
        {
            return true;
        }

        if (!link.Health.IsReachable || survey.Find(lane) is not { ShippedBy: 0 } state
            || survey.LagOf(state) < Limits.ShipmentNeglect.TotalMilliseconds)
        {
            return false;
        }

        _takenOver.Add(lane, parts.Time.GetTimestamp());
        return true;
    }
}
