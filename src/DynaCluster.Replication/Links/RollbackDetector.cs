using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;

namespace DynaCluster.Replication.Links;

/// <summary>Presents the run records of this region's nodes to other regions, and remembers theirs. A region whose
/// run records conflict with the remembered ones is an older copy or a clone. Thread-safe.</summary>
internal sealed class RollbackDetector(ReplicatorParts parts)
{
    public const string Rejection = "the calling region was rolled back or is a clone";

    private CatalogSnapshot Catalog => parts.Catalog.Current;

    /// <returns>Null while this node keeps no run record.</returns>
    public RegionRuns? Present() => Present(parts.Runs?.Records ?? []);

    /// <summary>Raises this node's count first. A copy that lacks what was committed before the call then lacks that
    /// count too, however recent the copy is (hazard X7).</summary>
    /// <inheritdoc cref="Present()" path="/returns"/>
    public async Task<RegionRuns?> PresentAfterSaveAsync(CancellationToken token)
    {
        if (parts.Runs is not { Current.Own: not null } ledger)
        {
            return null;
        }

        await ledger.SaveAsync().WaitAsync(token);
        return Present([ledger.Current.Own]);
    }

    /// <returns>Null if the region has never presented a run record to this node.</returns>
    public RegionRuns? RecordedOf(RegionDefinition region) => Find(parts.Runs?.Current, region);

    /// <summary>The same with only the last run of each node, which is short enough for every call.</summary>
    public static RegionRuns? LatestOf(RunLedger? ledger, RegionDefinition region)
        => Find(ledger?.Current, region) is not { } known ? null : new RegionRuns
        {
            Era = known.Era,
            Nodes =
            {
                known.Nodes.Select(static node => new RunHistory
                {
                    Incarnation = node.Incarnation,
                    Era = node.Era,
                    Runs = { node.Runs.TakeLast(1) },
                }),
            },
        };

    /// <summary>Remembers a region's run records, unless they conflict with the known ones.</summary>
    /// <returns>Whether data may be exchanged with the sender.</returns>
    public bool Accepts(RegionDefinition region, RegionRuns? presented)
    {
        if (presented is null || parts.Runs is not { } ledger)
        {
            return RecordedOf(region) is null;
        }

        (string cluster, bool isAccepted) = (region.ClusterId, false);
        ledger.Change(all =>
        {
            RegionRuns? known = Find(all, region);
            isAccepted = presented.ClusterId == cluster && !presented.IsRolledBack && !IsBehind(presented, known);
            if (isAccepted)
            {
                RunHistory[] nodes = RunRecords.Merge(
                    known?.Era == presented.Era ? known.Nodes : [], presented.Nodes);
                RegionRuns[] others = [.. all.Regions.Where(one => one.ClusterId != cluster && IsConnected(one))];
                all.Regions.Clear();
                all.Regions.Add(others.Append(new RegionRuns
                {
                    ClusterId = cluster,
                    AddedAtMs = region.AddedAtMs,
                    Era = presented.Era,
                    Nodes = { nodes.TakeLast(Limits.NodesMax + Limits.RemovedRunRecordsMax) },
                }));
            }
        });
        return isAccepted;
    }

    /// <summary>Like <see cref="Accepts"/>, but a caller may be a clone that has come first. While the recorded
    /// endpoints may respond, only their responses introduce a new run of a node, or a new era (hazard X5).</summary>
    public bool AcceptsCaller(RegionLink link, RegionRuns? presented)
    {
        bool isNew = presented is { Nodes: [{ Runs: [.., var run] } sender, ..] }
            && RecordedOf(link.Definition) is { } known
            && (presented.Era > known.Era
                || (known.Nodes.Find(sender.Incarnation) is { } seen && seen.Runs.All(one => one.Id != run.Id)));
        return (!isNew || link.Health.IsVacant) && Accepts(link.Definition, presented);
    }

    /// <summary>Whether a peer has recorded something of this region that it lacks.</summary>
    /// <param name="presented">What this node had presented to the peer.</param>
    public bool IsAccused(RegionRuns? presented, RegionRuns? recorded)
        => presented is not null && recorded is not null && (IsBehind(presented, recorded)
            || (recorded.Era == presented.Era && recorded.Nodes.Find(presented.Nodes[0].Incarnation) is { } own
                && !parts.Runs!.Current.Own.Reaches(own))); // it has presented a run record

    private static RegionRuns? Find(StoredRuns? stored, RegionDefinition region)
        => stored?.Regions.FirstOrDefault(
            one => (one.ClusterId, one.AddedAtMs) == (region.ClusterId, region.AddedAtMs));

    /// <summary>A delayed message may lack the latest counts, but not all the runs that the peer has kept.</summary>
    private static bool IsBehind(RegionRuns presented, RegionRuns? known)
    {
        if (known is null || known.Era != presented.Era)
        {
            return known?.Era > presented.Era;
        }

        return RunRecords.Conflicts(known.Nodes, presented.Nodes).Any()
            || (presented.Nodes is [{ Runs: [.., var last] } sender, ..]
                && known.Nodes.Find(sender.Incarnation)?.Runs is [var first, ..] && last.Number < first.Number);
    }

    private bool IsConnected(RegionRuns region) => Catalog.Regions.Any(one => one.ClusterId == region.ClusterId);

    private RegionRuns? Present(IEnumerable<RunHistory> nodes) => parts.Runs?.Current.Own is null ? null : new()
    {
        ClusterId = Catalog.Cluster.ClusterId,
        Era = Catalog.Cluster.RegionStanding?.Era ?? 0,
        IsRolledBack = Catalog.IsRolledBack,
        Nodes = { nodes },
    };
}
