using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Adds related mutations to the log entry that changes a schema or drops a table, so that every replica applies them.
/// </summary>
internal delegate void SchemaEffect(EntryWriter writer, SchemaChange change);

/// <summary>A schema change or table drop that the group is about to apply.</summary>
internal sealed record SchemaChange
{
    public required LeaderEpoch Epoch { get; init; }

    public required PartitionState State { get; init; }

    public required uint Table { get; init; }

    /// <summary>The schema that the group has applied, or null if it does not know the table yet.</summary>
    public required TableSchema? Before { get; init; }

    /// <summary>The new schema, or null if the table is dropped.</summary>
    public required TableSchema? After { get; init; }

    /// <summary>The retention of the table's streams from now on, also after a drop.</summary>
    public StreamRetention? StreamRetention { get; init; }

    /// <summary>A log index above those of all changes in earlier entries.</summary>
    public required long Index { get; init; }

    public required DateTimeOffset At { get; init; }
}
