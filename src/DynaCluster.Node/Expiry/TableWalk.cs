using DynaCluster.Model.Tables;

namespace DynaCluster.Node.Expiry;

/// <summary>The progress of one sweep through one table.</summary>
/// <param name="begin">The first expiry time to scan, in seconds.</param>
/// <param name="end">The exclusive upper bound, in seconds.</param>
internal sealed class TableWalk(TableSchema schema, TtlSchema ttl, long begin, long end)
{
    public TableSchema Schema => schema;

    public TtlSchema Ttl => ttl;

    public long End => end;

    /// <summary>The expiry time at which the latest step began, in Unix seconds.</summary>
    public long Seconds { get; set; } = begin;

    /// <summary>The key of the last entry that was scanned; null if there is none yet.</summary>
    public byte[]? Last { get; set; }

    public bool IsOver { get; set; }

    public bool IsBackfilling { get; set; }
}
