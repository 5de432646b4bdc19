using DynaCluster.Jobs.Driving;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Maintenance;

/// <summary>The recovery windows whose files one sweep must keep: those of the live tables, and the histories of the
/// deleted ones.</summary>
internal sealed class KeptWindows
{
    private readonly Dictionary<uint, DeletedHistory> _histories;

    private KeptWindows(CatalogSnapshot catalog, Dictionary<uint, DeletedHistory> histories)
        => (Catalog, _histories) = (catalog, histories);

    public CatalogSnapshot Catalog { get; }

    public IEnumerable<TableDefinition> DeletedTables => _histories.Values.Select(static history => history.Table);

    /// <summary>The backups are listed after the snapshot was taken, so a table that is deleted meanwhile is in one
    /// of the two.</summary>
    public static async Task<KeptWindows> ReadAsync(
        JobContext context, CatalogSnapshot catalog, CancellationToken token)
    {
        List<Job> backups = await context.Summaries.ListAsync(JobKind.Backup, token);
        long nowMs = Math.Min(catalog.Recovery.RetentionTimeMs, context.NowMs);
        return new KeptWindows(
            catalog,
            DeletedHistory.Of(backups, nowMs).Where(one => one.Backup.Source.Timeline == catalog.Recovery.Timeline)
                .DistinctBy(static one => one.Table.Id).ToDictionary(static one => one.Table.Id));
    }

    /// <returns>Null if the table has no window.</returns>
    public TableDefinition? Find(uint id)
        => _histories.GetValueOrDefault(id)?.Table
            ?? (Catalog.Find(id)?.Definition is { RecoveryWindow: not null } live ? live : null);

    /// <summary>The change that lets a table's window begin at a later base copy.</summary>
    public WindowChange MoveOf(TableDefinition table, ulong since) => new()
    {
        TableName = table.Name,
        Table = table.Id,
        Since = since,
        Deleted = _histories.GetValueOrDefault(table.Id)?.Backup.Id,
    };
}
