using System.Collections.Concurrent;
using DynaCluster.Model.Tables;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>The schemas of a group's own state, each parsed once per version. Thread-safe; bounded by the tables
/// known.</summary>
/// <param name="shared">The last schema of each table that any group of the node has parsed.</param>
internal sealed class GroupSchemas(PartitionState state, ConcurrentDictionary<uint, ParsedTable>? shared = null)
{
    private readonly ConcurrentDictionary<uint, ParsedTable> _parsed = new();

    /// <summary>Returns the applied schema, or null if the table is unknown to the group or dropped.</summary>
    public TableSchema? Find(uint table)
    {
        if (state.FindTable(table) is not { } known)
        {
            if (_parsed.TryRemove(table, out _))
            {
                shared?.TryRemove(table, out _);
            }

            return null;
        }

        if (_parsed.TryGetValue(table, out ParsedTable? cached) && ReferenceEquals(cached.Table, known))
        {
            return cached.Schema;
        }

        ParsedTable parsed = new(
            known,
            shared?.GetValueOrDefault(table) is { } other && other.Table.Schema.Span.SequenceEqual(known.Schema.Span)
                ? other.Schema
                : TableSchemas.From(TableDefinition.Parser.ParseFrom(known.Schema.Span)));
        _parsed[table] = parsed;
        shared?[table] = parsed;
        return parsed.Schema;
    }
}

internal sealed record ParsedTable(GroupTable Table, TableSchema Schema);
