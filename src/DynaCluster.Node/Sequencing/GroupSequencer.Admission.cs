using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Node.Sequencing;

/// <summary>Admission: whether a queued write is evaluated now, waits for a schema, or ends without evaluation.
/// </summary>
internal sealed partial class GroupSequencer
{
    private enum Admission
    {
        Evaluate,
        Rejected,
        Ended,
        Waits,
    }

    /// <summary>Compares the request's range and schema with the group's own, which are authoritative.</summary>
    private Admission Admit(GroupWrite write)
    {
        GroupMeta meta = _parts.State.Meta;
        if ((write.RangeEpoch != 0 && write.RangeEpoch != meta.RangeEpoch) || (meta.HasSplit && !write.IsOwnedBy(meta)))
        {
            write.EndMisrouted(meta.RangeEpoch);
            return Admission.Ended;
        }

        uint table = write.Table.Table;
        if (table == 0)
        {
            return Admission.Evaluate;
        }

        if (_parts.State.IsDropped(table))
        {
            return write.DropsTable ? Admission.Evaluate : RejectMissingTable(write);
        }

        if (write.DropsTable)
        {
            _controlEntries.Enqueue(new ControlEntry(table, null, write.Definition?.StreamRetention));
            return Admission.Waits;
        }

        uint known = _parts.State.FindTable(table)?.Version ?? 0;
        if (known == write.Table.Version && known != 0)
        {
            return AdmitTo(write, table) ?? AdmitOtherTables(write);
        }

        TableDefinition? definition =
            known > write.Table.Version ? null : write.Definition ?? _parts.Definitions(table);
        if (definition is null || definition.Version < write.Table.Version || definition.Version <= known)
        {
            write.EndStale();
            return Admission.Ended;
        }

        _controlEntries.Enqueue(new ControlEntry(table, definition, definition.StreamRetention));
        return Admission.Waits;
    }

    /// <summary>
    /// Checks a write's other tables. The write waits only in its first table's queue, so this check keeps it from
    /// being evaluated while the schema of another table is changing.
    /// </summary>
    private Admission AdmitOtherTables(GroupWrite write)
    {
        foreach (TableVersion other in write.OtherTables)
        {
            if (_parts.State.IsDropped(other.Table))
            {
                return RejectMissingTable(write);
            }

            if (_parts.State.FindTable(other.Table)?.Version != other.Version)
            {
                write.EndStale();
                return Admission.Ended;
            }

            bool isChanging;
            lock (_queueLock)
            {
                isChanging = _queues.IsBlocked(other.Table);
            }

            if (isChanging)
            {
                write.End(WriteOutcome.NotApplied);
                return Admission.Ended;
            }

            if (AdmitTo(write, other.Table) is { } rejected)
            {
                return rejected;
            }
        }

        return Admission.Evaluate;
    }

    /// <returns>Null if the table accepts the write.</returns>
    private Admission? AdmitTo(GroupWrite write, uint table)
    {
        TableSchema? schema = write.IsFromClient ? _parts.Schemas.Find(table) : null;
        if (schema is { IsClosed: true })
        {
            write.Refuse(ApiErrors.NotOwner);
            return Admission.Rejected;
        }

        if (schema is { IsDraining: true })
        {
            return RejectMissingTable(write);
        }

        return write.AddsChanges && _parts.Backlog.IsFull(table) ? Throttle(write, table) : null;
    }

    /// <summary>Throttles a write because the table's GSIs are too far behind.</summary>
    private Admission Throttle(GroupWrite write, uint table)
    {
        _parts.Metrics.Throttled(_parts.Log.Group);
        uint index = _parts.Schemas.Find(table)?.GlobalIndexes is [var first, ..]
            ? first.Id
            : 0; // all GSIs of a table share one backlog
        write.Refuse(ApiErrors.Throttled(new Throttle(ThrottleCause.Overload, table, index)));
        return Admission.Rejected;
    }

    private static Admission RejectMissingTable(GroupWrite write)
    {
        write.Refuse(ApiErrors.ResourceMissing());
        return Admission.Rejected;
    }
}
