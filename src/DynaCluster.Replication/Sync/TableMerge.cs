using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Combines the reports from all regions of one table. Each region reports what the others have received from it. All
/// reports are needed to determine when a tombstone can be purged and when a new replica is complete.
/// </summary>
/// <param name="own">The global table as recorded in this region's catalog.</param>
/// <param name="reports">The reports by region, including this region's. A report may be stale.</param>
internal sealed class TableMerge(GlobalTable own, IReadOnlyDictionary<uint, GlobalTableNews> reports)
{
    private readonly TableReplica[] _members = [.. own.Replicas.Where(GlobalTables.IsDestination)];

    /// <summary>
    /// Returns the time up to which tombstones can be purged, because every region has all writes with a version
    /// timestamp up to it. Returns 0 if that is unknown, or if a copy is in progress, since a tombstone may have to
    /// stop a copied item.
    /// </summary>
    public ulong PurgeHorizon()
    {
        if (own.Ownership is { Successor: not 0 } // the successor must write above every tombstone (hazard G22)
            || _members.Any(static member => member.Status == TableReplicaStatus.Creating)
            || !Pairs().All(pair => Find(pair.Source, pair.Destination) is { Copied: true })
            || !_members.All(member => reports.TryGetValue(member.RegionId, out GlobalTableNews? news)
                && _members.Select(IdentityOf).SequenceEqual(
                    news.Definition.Global.Replicas.Where(GlobalTables.IsDestination).Select(IdentityOf))))
        {
            return 0;
        }

        return Pairs().Select(pair => Find(pair.Source, pair.Destination)?.Floor ?? 0).DefaultIfEmpty(0UL).Min();
    }

    /// <summary>This region has all writes of the others with a version timestamp up to this time.</summary>
    public ulong IncomingFloor() => Pairs().Where(pair => pair.Destination.RegionId == own.OwnRegion)
        .Select(pair => Find(pair.Source, pair.Destination)?.Floor ?? 0).DefaultIfEmpty(ulong.MaxValue).Min();

    /// <summary>
    /// Whether all groups of every region know of the replica. Only then is every accepted write sure to reach it,
    /// either through the copy or through the change log.
    /// </summary>
    public bool MayCopyTo(uint region)
        => Array.Find(_members, member => member.RegionId == region) is { } destination
            && Pairs().Where(pair => pair.Destination == destination)
                .All(pair => Find(pair.Source, destination) is not null);

    /// <summary>
    /// The new replicas that have received everything, which requires at least one complete source. When a region
    /// leaves, the others copy again, so a source's report is ignored if it predates that change of members.
    /// </summary>
    public IEnumerable<CopiedReplica> Copied()
        => _members.Where(member => member.Status == TableReplicaStatus.Creating
                && !own.IsMirror() && own.Ownership is not { Successor: not 0 }
                && _members.Any(static source => source.Status == TableReplicaStatus.Active)
                && Pairs().Where(pair => pair.Destination == member)
                    .All(pair => Find(pair.Source, member) is { Copied: true } && KnowsSameMembers(pair.Source)))
            .Select(static member => new CopiedReplica { Region = member.RegionId, Membership = member.Version });

    /// <summary>
    /// Those of the settings that are in effect in every replica; see <see cref="SettingConfirmations"/>.
    /// </summary>
    public IEnumerable<SettingVersion> Confirmed(IEnumerable<string> settings)
        => settings.Select(name => SharedSettings.VersionOf(own, name)).Where(version
            => _members.All(member => KnowsSameMembers(member) && IsInEffect(version, reports[member.RegionId])));

    private static bool IsInEffect(SettingVersion version, GlobalTableNews news)
        => version.Equals(SharedSettings.VersionOf(news.Definition.Global, version.Name))
            && (version.Name == SharedSettings.Encryption
                ? !news.HasPlaintext
                : !news.MaySendExpiries && GroupSurvey.HasAppliedTtl(news.Definition));

    private bool KnowsSameMembers(TableReplica member)
        => reports.TryGetValue(member.RegionId, out GlobalTableNews? news)
            && news.Definition.Global.Replicas.Where(GlobalTables.IsDestination)
                .Select(static one => (one.RegionId, one.Version))
                .SequenceEqual(_members.Select(static one => (one.RegionId, one.Version)));

    private static (uint Region, ulong Version, TableReplicaStatus Status) IdentityOf(TableReplica replica)
        => (replica.RegionId, replica.Version, replica.Status);

    private IEnumerable<(TableReplica Source, TableReplica Destination)> Pairs()
        => from source in _members
           from destination in _members
           where source != destination && (own.Ownership?.Owner ?? source.RegionId) == source.RegionId
           select (source, destination);

    /// <summary>
    /// The source's report on the destination; null unless all of the source's groups know the destination's current
    /// membership.
    /// </summary>
    private DestinationNews? Find(TableReplica source, TableReplica destination)
        => reports.GetValueOrDefault(source.RegionId)?.Destinations.FirstOrDefault(
            news => news.Region == destination.RegionId && news.Membership == destination.Version);
}
