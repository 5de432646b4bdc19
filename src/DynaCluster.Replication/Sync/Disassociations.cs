using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;

namespace DynaCluster.Replication.Sync;

/// <summary>Ends the disassociations of this region's replicas. Every replicator does so after each survey, so no state
/// is lost with a node.</summary>
internal sealed class Disassociations(ReplicatorParts parts, GroupSurvey survey, RegionLinks links)
{
    /// <summary>How long another region may be unreachable before a disassociation fails.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    /// <summary>Ends a disassociation whose writes a reachable region does not accept.</summary>
    private static readonly TimeSpan s_durationMax = TimeSpan.FromMinutes(30);

    /// <summary>When each region was first found unreachable, while a disassociation was running.</summary>
    private Dictionary<uint, long> _lostAt = [];

    public async Task EndAsync(CancellationToken token)
    {
        TableEntry[] leaving = [.. survey.Busy.Tables.Where(static one => one.Definition.DisassociatingSinceMs != 0)];
        _lostAt = links.All.Where(link => leaving.Length > 0 && !link.Health.IsReachable).ToDictionary(
            static link => link.Id, link => _lostAt.GetValueOrDefault(link.Id, parts.Time.GetTimestamp()));
        foreach (TableEntry table in leaving)
        {
            string? lost = survey.HasDrained(table) ? "" : FindBlockingRegion(table.Definition);
            if (lost is not null)
            {
                EndDisassociationChange end = new()
                {
                    Table = table.Definition.Name,
                    TableId = table.Definition.Id,
                    Version = table.Definition.Version,
                    SinceMs = table.Definition.DisassociatingSinceMs,
                    UnreachableRegion = lost,
                };

                // If this fails, the next survey finds the table again.
                await parts.Client.ChangeCatalogAsync(new CatalogRequest { EndDisassociation = end }, token);
            }
        }
    }

    /// <returns>Null while the disassociation may go on waiting.</returns>
    private string? FindBlockingRegion(TableDefinition table)
    {
        IEnumerable<TableReplica> others = table.Global.Others().Where(GlobalTables.IsDestination);
        bool isLate = parts.Time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(table.DisassociatingSinceMs)
            >= s_durationMax;
        return (isLate
            ? others.MaxBy(one => survey.To(one.RegionId).Where(lane => lane.Lane.Table == table.Id)
                .Sum(lane => survey.LagOf(lane.State)))
            : others.FirstOrDefault(one => _lostAt.TryGetValue(one.RegionId, out long since)
                && parts.Time.GetElapsedTime(since) >= s_patience))?.Region;
    }
}
