using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Sync;

/// <summary>
/// Combines the reports from all regions of one table. Each region reports what the others have received from it. All
/// reports are needed to determine when a tombstone can be purged and when a new replica is complete.
/// </summary>
/// <param name="own">The global table as recorded in this region's catalog.</param>
/// <param name="said">The reports by region, including this region's. A report may be stale.</param>
internal sealed class TableMerge(GlobalTable own, IReadOnlyDictionary<uint, GlobalTableNews> said)
{
    private readonly TableReplica[] _members = [.. own.Replicas.Where(GlobalTables.IsDestination)];

    /// <summary>No region misses a write with a stamp up to this time: tombstones up to it may go. 0: that is not
    /// known, or something is being copied somewhere, which a tombstone may have to stop.</summary>
    public ulong PurgeHorizon()
    {
        if (_members.Any(static member => member.Status == TableReplicaStatus.Creating)
            || !Pairs().All(pair => Find(pair.Source, pair.Destination) is { Copied: true })
            || !_members.All(member => said.TryGetValue(member.RegionId, out GlobalTableNews? news)
                && _members.Select(IdentityOf).SequenceEqual(
                    news.Definition.Global.Replicas.Where(GlobalTables.IsDestination).Select(IdentityOf))))
        {
            return 0;
        }

        return Pairs().Select(pair => Find(pair.Source, pair.Destination)?.Floor ?? 0).DefaultIfEmpty(0UL).Min();
    }

    /// <summary>Every region has told all its groups of the replica, so that none accepts a write any more which
    /// neither a copy nor the change log would bring there.</summary>
    public bool MayCopyTo(uint region)
        => Array.Find(_members, member => member.RegionId == region) is { } destination
            && Pairs().Where(pair => pair.Destination == destination)
                .All(pair => Find(pair.Source, destination) is not null);

    /// <summary>The new replicas that have received everything. That takes a complete source. When a region leaves,
    /// the others copy again, so a report from before its source knew of that does not count.</summary>
    public IEnumerable<CopiedReplica> Copied()
        => _members.Where(member => member.Status == TableReplicaStatus.Creating
                && _members.Any(static source => source.Status == TableReplicaStatus.Active)
                && Pairs().Where(pair => pair.Destination == member)
                    .All(pair => Find(pair.Source, member) is { Copied: true } && KnowsSameMembers(pair.Source)))
            .Select(static member => new CopiedReplica { Region = member.RegionId, Membership = member.Version });

    /// <summary>Those of the settings that hold in every replica; see <see cref="SettingConfirmations"/>.</summary>
    public IEnumerable<SettingVersion> Confirmed(IEnumerable<string> settings)
        => settings.Select(name => SharedSettings.VersionOf(own, name)).Where(version
            => _members.All(member => KnowsSameMembers(member) && Holds(version, said[member.RegionId])));

    private static bool Holds(SettingVersion version, GlobalTableNews news)
        => version.Equals(SharedSettings.VersionOf(news.Definition.Global, version.Name))
            && (version.Name == SharedSettings.Encryption
                ? !news.HasPlaintext
                : !news.MaySendExpiries && ExpiryDrain.IsApplied(news.Definition));

    private bool KnowsSameMembers(TableReplica member)
        => said.TryGetValue(member.RegionId, out GlobalTableNews? news)
            && news.Definition.Global.Replicas.Where(GlobalTables.IsDestination)
                .Select(static one => (one.RegionId, one.Version))
                .SequenceEqual(_members.Select(static one => (one.RegionId, one.Version)));

    private static (uint Region, ulong Version, TableReplicaStatus Status) IdentityOf(TableReplica replica)
        => (replica.RegionId, replica.Version, replica.Status);

    private IEnumerable<(TableReplica Source, TableReplica Destination)> Pairs()
        => from source in _members
           from destination in _members
           where source != destination
           select (source, destination);

    /// <summary>Null: the source's groups do not all know of the destination's present membership.</summary>
    private DestinationNews? Find(TableReplica source, TableReplica destination)
        => said.GetValueOrDefault(source.RegionId)?.Destinations.FirstOrDefault(
            news => news.Region == destination.RegionId && news.Membership == destination.Version);
}
