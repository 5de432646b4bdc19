using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Replication.Sync;

namespace DynaCluster.Replication.Owners;

/// <summary>Reports the state of strongly consistent tables and of stretch clusters, as this node knows it.</summary>
internal sealed class StrongStatus(ReplicatorParts parts, RegionLinks links, GroupSurvey survey, LeaderProbe probe)
{
    /// <returns>Null unless this node belongs to a stretch cluster.</returns>
    public static StretchHealth? OwnHealth(ReplicatorParts parts, LeaderProbe probe)
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        bool IsReached(ulong node) => catalog.Nodes.GetValueOrDefault(node) is { State: NodeState.Active }
            && !parts.Cluster.IsUnreachable(node, TimeSpan.FromSeconds(5));

        return !catalog.Cluster.IsStretch() ? null : new StretchHealth
        {
            HasQuorum = probe.IsServing && catalog.SpansZones() && catalog.Placements.Values.All(group
                => 2 * group.Replicas.Count(one => !one.Leaving && IsReached(one.Node)) > group.WantedVoters().Count),
            ReachedZones =
            {
                catalog.Cluster.StretchZones.Where(
                    zone => catalog.Nodes.Values.Any(node => node.Zone == zone && IsReached(node.Id))),
            },
            LeaderZone = LeaderZone(parts, catalog),
        };
    }

    public static string LeaderZone(ReplicatorParts parts, CatalogSnapshot catalog) => catalog.Map is { } map
        ? catalog.Nodes.GetValueOrDefault(parts.Cluster.LeaderOf(map.At(0).Group))?.Zone ?? ""
        : "";

    /// <summary>This cluster if it is a stretch cluster, and the connected ones. An unreachable one has no health.
    /// </summary>
    public IEnumerable<(string Name, StretchHealth? Health)> Clusters()
        => OwnHealth(parts, probe) is { } own
            ? [(parts.Catalog.Current.Cluster.Region, own)]
            : links.All.Where(static link => link.Definition.IsStretch())
                .Select(static link => (link.Definition.Name, link.Stretch));

    public IEnumerable<StrongTableReport> Tables()
    {
        CatalogSnapshot catalog = parts.Catalog.Current;
        return catalog.Tables.Where(static table => table.Schema.IsClosed || table.Schema.OwnerEpoch != 0)
            .Select(table => table.Definition.IsReadOnly
                ? new StrongTableReport { Table = table.Schema.Name, State = "read-only" }
                : ReportOf(catalog, table));
    }

    private StrongTableReport ReportOf(CatalogSnapshot catalog, TableEntry table)
    {
        (GlobalTable global, Ownership ownership) = (table.Definition.Global, table.Definition.Global.Ownership);
        DestinationNews[] progress = global.IsOwner() ? [.. survey.DestinationsOf(table)]
            : links.Find(ownership.Owner) is { Health.IsReachable: true, Stretch: not { HasQuorum: false } } owner
                ? [.. owner.News.GetValueOrDefault(global.Id)?.Destinations ?? []]
            : [];
        return new StrongTableReport
        {
            Table = table.Schema.Name,
            State = global.IsOwnerless(catalog.Regions) ? "ownerless"
                : !table.Definition.IsStrong() ? "dissolved"
                : ownership.Sealed ? "sealed"
                : ownership.Successor == ownership.Stretch ? "converting"
                : ownership.Successor != 0 ? "dissolving"
                : "strong",
            Owner = global.Find(ownership.Owner)?.Region ?? "",
            Successor = global.Find(ownership.Successor)?.Region ?? "",
            Epoch = ownership.Epoch,
            Witness = ownership.Witness,
            Stretch = ownership.Stretch == global.OwnRegion
                ? OwnHealth(parts, probe) : links.Find(ownership.Stretch)?.Stretch,
            Mirrors =
            {
                from member in global.Replicas
                where member.IsDestination() && member.RegionId != ownership.Owner
                let news = Array.Find(progress, one => one.Region == member.RegionId)
                select new MirrorReport
                {
                    Region = member.Region,
                    State = news is null ? "unknown" : news.Copied ? "following" : "copying",
                    LagMs = news?.LagMs ?? 0,
                },
            },
        };
    }
}
