using System.Buffers;
using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Log;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Storage.Partitions;

public sealed partial class PartitionState
{
    /// <summary>
    /// Applies entries together with the updated <see cref="GroupMeta"/> as one atomic write. The write is split after
    /// an index at which a snapshot is awaited, and before an entry that copies old images from the state. Apart from
    /// those images, it reads only the entries and its in-memory metadata. Its only decision is whether an entry
    /// matches the state's epoch, predecessor and schema versions.
    /// </summary>
    /// <param name="entries">Contiguous entries, starting at AppliedIndex + 1.</param>
    /// <param name="verdicts">Receives one verdict for each entry.</param>
    /// <exception cref="UnreadableEntryException">A newer version wrote an entry. All earlier entries are applied, and
    /// the group must stop.</exception>
    public void Apply(ReadOnlySpan<LogEntry> entries, Span<ApplyVerdict> verdicts)
    {
        Invariant.That(verdicts.Length >= entries.Length);
        try
        {
            while (!entries.IsEmpty)
            {
                int run = RunLength(entries[0].Index, CountUntilStateIsRead(entries));
                ApplyRun(entries[..run], verdicts);
                entries = entries[run..];
                verdicts = verdicts[run..];
            }
        }
        catch (StoreException failure) when (failure.IsRecoverable)
        {
            Stop(failure);
            throw;
        }
    }

    /// <summary>Whether an entry of effects is certain to be accepted, provided that all unapplied entries before it
    /// are such entries too (hazard L13). Thread-safe.</summary>
    /// <param name="lastEffect">The last of those entries, or an applied one.</param>
    public bool WillAccept(ReadOnlySpan<byte> payload, long lastEffect)
    {
        if (!EntryReader.IsEffects(payload))
        {
            return false;
        }

        EntryReader reader = new(payload);
        GroupMeta meta = _meta;
        meta = meta with { LastEffectIndex = Math.Max(lastEffect, meta.LastEffectIndex) };
        return CheckEntry(ref reader, meta, _tables) == ApplyVerdict.Accepted;
    }

    /// <summary>The stored form of <see cref="Membership"/>.</summary>
    public static byte[] EncodeMembership(long index, ReadOnlySpan<byte> payload)
    {
        byte[] membership = new byte[sizeof(long) + payload.Length];
        BinaryPrimitives.WriteInt64LittleEndian(membership, index);
        payload.CopyTo(membership.AsSpan(sizeof(long)));
        return membership;
    }

    /// <summary>An entry that copies old images from the state must begin a write, so that it sees all earlier entries.
    /// </summary>
    private static int CountUntilStateIsRead(ReadOnlySpan<LogEntry> entries)
    {
        int count = 1;
        while (count < entries.Length && !(entries[count].Kind == LogEntryKind.Application
            && entries[count].Payload.Length > EntryFormat.FlagsAt
            && (entries[count].Payload.Span[EntryFormat.FlagsAt] & EntryFormat.ReadsState) != 0))
        {
            count++;
        }

        return count;
    }

    private void ApplyRun(ReadOnlySpan<LogEntry> entries, Span<ApplyVerdict> verdicts)
    {
        _batch.Clear();
        Rows.Clear();
        GroupMeta meta = _meta;
        GroupTables tables = _tables;
        UnreadableEntryException? unreadable = null;
        for (int at = 0; at < entries.Length && unreadable is null; at++)
        {
            LogEntry entry = entries[at];
            Invariant.That(entry.Index == meta.AppliedIndex + 1);
            Invariant.That(entry.Term >= meta.AppliedTerm);
            try
            {
                verdicts[at] = Add(entry, ref meta, ref tables);
                meta = meta with { AppliedIndex = entry.Index, AppliedTerm = entry.Term };
            }
            catch (UnreadableEntryException newer)
            {
                unreadable = newer.At(entry.Index, Group);
            }
        }

        Commit(meta, tables, entries[..(int)(meta.AppliedIndex - _meta.AppliedIndex)], verdicts);
        if (unreadable is not null)
        {
            throw unreadable;
        }
    }

    private void Commit(
        GroupMeta meta, GroupTables tables, ReadOnlySpan<LogEntry> entries, ReadOnlySpan<ApplyVerdict> verdicts)
    {
        if (meta.AppliedIndex == _meta.AppliedIndex)
        {
            return;
        }

        _batch.Put(ColumnFamily.Meta, MetaKeys.State, meta.Encode());
        bool dropped = tables.Dropped.Count > _tables.Dropped.Count;
        foreach ((uint table, ChangeTail added) in _changed)
        {
            // Set before the applied index, so that a reader who sees the new index also sees this offset.
            _tails[table] = added with { Bytes = added.Bytes + _tails.GetValueOrDefault(table).Bytes };
        }

        Recent.Cover(meta.AppliedIndex);
        NextRangeEpoch = meta.RangeEpoch;
        WriteAndServeSnapshot(meta, tables, entries, verdicts);
        foreach (uint table in _changed.Keys)
        {
            Changed?.Invoke(table);
        }

        _changed.Clear();
        Interlocked.CompareExchange(ref _unflushedSince, Math.Max(_time.GetTimestamp(), 1), 0);
        if (dropped)
        {
            RequestFlush(); // the space of the dropped table is reclaimed after a flush
        }
    }

    private ApplyVerdict Add(in LogEntry entry, ref GroupMeta meta, ref GroupTables tables)
    {
        if (entry.Kind == LogEntryKind.Application)
        {
            return AddApplication(entry, ref meta, ref tables);
        }

        if (entry.Kind == LogEntryKind.Configuration)
        {
            _batch.Put(ColumnFamily.Meta, MetaKeys.Membership, EncodeMembership(entry.Index, entry.Payload.Span));
        }

        return ApplyVerdict.Accepted;
    }

    private ApplyVerdict AddApplication(in LogEntry entry, ref GroupMeta meta, ref GroupTables tables)
    {
        EntryReader reader = new(entry.Payload.Span);
        ApplyVerdict verdict = CheckEntry(ref reader, meta, tables);
        if (verdict != ApplyVerdict.Accepted)
        {
            return verdict;
        }

        switch (reader.Kind)
        {
            case EntryKind.Barrier:
                meta = meta with { Epoch = entry.Index, LastEffectIndex = entry.Index };
                break;
            case EntryKind.Effects:
                meta = meta with { LastEffectIndex = entry.Index };
                break;
            case EntryKind.SchemaChange:
                tables = tables.With(AddSchema(reader.Table, reader.Schema));
                break;
            case EntryKind.DropTable:
                tables = tables.WithDropped(reader.Table.Table);
                _batch.Delete(ColumnFamily.Meta, MetaKeys.Of(RecordKind.Schema, reader.Table.Table));
                _batch.Put(ColumnFamily.Meta, MetaKeys.Of(RecordKind.DroppedTable, reader.Table.Table), []);
                break;
            case EntryKind.Split:
                (ulong epoch, ulong low, ulong high) = reader.Split.Range;
                meta = meta with
                {
                    LastEffectIndex = entry.Index,
                    RangeEpoch = epoch,
                    Hashes = (low, high),
                    OriginIndex = reader.Split.ChildEntry.IsEmpty ? entry.Index : meta.OriginIndex,
                };
                _batch.DefersCompaction = true;
                break;
        }

        if (reader.Kind is not (EntryKind.Barrier or EntryKind.Effects))
        {
            Recent.Clear(entry.Index);
        }

        AddMutations(ref reader, entry.Payload, entry.Index);
        meta = meta with
        {
            HighestStamp = Math.Max(meta.HighestStamp, reader.Header.HighestStamp),
            HighestCommittedAt = Math.Max(
                reader.Header.ResetsClock ? 0 : meta.HighestCommittedAt, reader.Header.CommittedAt),
            NeededReader = Math.Max(meta.NeededReader, reader.MinimumReader),
        };
        return ApplyVerdict.Accepted;
    }

    /// <summary>
    /// Decides whether an entry is accepted. This is the only decision in applying, and it depends only on the entry
    /// and the group's state.
    /// </summary>
    private static ApplyVerdict CheckEntry(ref readonly EntryReader reader, GroupMeta meta, GroupTables tables)
    {
        switch (reader.Kind)
        {
            case EntryKind.Effects:
                if (reader.Header.Epoch != meta.Epoch || reader.Header.Previous != meta.LastEffectIndex)
                {
                    return ApplyVerdict.SkippedChain;
                }

                for (int at = 0; at < reader.TableCount; at++)
                {
                    TableVersion named = reader.TableAt(at);
                    if (tables.Find(named.Table)?.Version != named.Version)
                    {
                        return ApplyVerdict.SkippedSchema;
                    }
                }

                return ApplyVerdict.Accepted;
            case EntryKind.SchemaChange:
                bool newer = (tables.Find(reader.Table.Table)?.Version ?? 0) < reader.Table.Version;
                return newer && !tables.Dropped.Contains(reader.Table.Table)
                    ? ApplyVerdict.Accepted
                    : ApplyVerdict.SkippedSchema;
            case EntryKind.DropTable:
                return tables.Dropped.Contains(reader.Table.Table)
                    ? ApplyVerdict.SkippedSchema
                    : ApplyVerdict.Accepted;
            case EntryKind.Split when reader.Split.Index != meta.AppliedIndex + 1:
                return ApplyVerdict.SkippedChain;
            default:
                return ApplyVerdict.Accepted;
        }
    }

    private GroupTable AddSchema(TableVersion table, ReadOnlySpan<byte> schema)
    {
        byte[] stored = new byte[sizeof(uint) + schema.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(stored, table.Version);
        schema.CopyTo(stored.AsSpan(sizeof(uint)));
        _batch.Put(ColumnFamily.Meta, MetaKeys.Of(RecordKind.Schema, table.Table), stored);
        return new GroupTable(table.Table, table.Version, stored.AsMemory(sizeof(uint)));
    }

    private void AddMutations(ref EntryReader reader, ReadOnlyMemory<byte> payload, long index)
    {
        ReadOnlySpan<byte> item = default;
        ReadOnlySpan<byte> previousKey = default;
        uint ordinal = 0;
        while (reader.MoveNext())
        {
            switch (reader.Mutation)
            {
                case MutationKind.Put:
                    _batch.Put(reader.Family, reader.Key, reader.Value);
                    item = reader.Family == ColumnFamily.Items ? reader.Value : default;
                    break;
                case MutationKind.Delete:
                    _batch.Delete(reader.Family, reader.Key);
                    break;
                case MutationKind.PutChange:
                    AddChange(ref reader, new ChangeOffset(index, ordinal++), item, previousKey);
                    break;
                default:
                    _batch.DeleteRange(reader.Family, reader.Key, reader.Value);
                    break;
            }

            Rows.Note(reader.Mutation, reader.Family, reader.Key, reader.Value, payload);
            RecordChangeTags(reader.Mutation, reader.Family, reader.Key, index);
            if (reader.Family == ColumnFamily.Meta)
            {
                NoteMetaChange(reader.Key, index);
            }
            else if (reader.Family == ColumnFamily.Catalog)
            {
                CatalogChanged?.Invoke(reader.Key, reader.Mutation == MutationKind.Put ? reader.Value.ToArray() : null);
            }

            previousKey = reader.Key;
        }
    }

    private void RecordChangeTags(MutationKind mutation, ColumnFamily family, ReadOnlySpan<byte> key, long index)
    {
        foreach (RecordKind kind in RecordKinds.Tagged)
        {
            if (kind.Family() != family || (key.Length > sizeof(uint) && !kind.Holds(key)))
            {
                continue;
            }

            if (mutation == MutationKind.DeleteRange || key.Length < ChangeTags.KeyLengthMin)
            {
                Recent.Clear(index);
            }
            else
            {
                Recent.Add(index, ChangeTags.Of(key));
            }
        }
    }

    /// <summary>
    /// Stores a change record at its offset, and adds its commit time and the images that the entry omits: the old
    /// image from the state, and the new image from the preceding put.
    /// </summary>
    private void AddChange(
        ref readonly EntryReader reader, ChangeOffset offset, ReadOnlySpan<byte> precedingPut,
        ReadOnlySpan<byte> itemKey)
    {
        ReadOnlySpan<byte> record = reader.Value;
        if ((ChangeRecord.FlagsOf(record) & ChangeFlags.OldImageInState) != 0)
        {
            using PooledValue? old = Rows.Read(itemKey, fills: false);
            Invariant.That(old is { Length: > 0 });
            record = ChangeRecord.WithOldImage(record, ItemHeader.ItemOf(old.Memory.Span));
        }

        bool itemFollows = (ChangeRecord.FlagsOf(record) & ChangeFlags.ItemFollows) != 0;
        ReadOnlySpan<byte> item = itemFollows ? ItemHeader.ItemOf(precedingPut) : default;
        Invariant.That(!itemFollows || !item.IsEmpty);
        int length = record.Length + item.Length;
        byte[] stored = ArrayPool<byte>.Shared.Rent(length);
        record.CopyTo(stored);
        item.CopyTo(stored.AsSpan(record.Length));
        ChangeRecord.Complete(stored, reader.Header.CommittedAt);
        uint table = BinaryPrimitives.ReadUInt32BigEndian(reader.Key);
        Span<byte> key = stackalloc byte[ChangeOffset.KeyLength];
        offset.WriteKey(table, key);
        _batch.Put(ColumnFamily.Changes, key, stored.AsSpan(0, length));
        ArrayPool<byte>.Shared.Return(stored);
        _changed[table] = new ChangeTail(offset, _changed.GetValueOrDefault(table).Bytes + length);
    }
}
