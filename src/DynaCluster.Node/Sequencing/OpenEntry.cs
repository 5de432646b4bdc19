using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Time;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>The log entry being filled: its writes are evaluated and in the overlay, but not yet appended.</summary>
internal sealed class OpenEntry
{
    /// <summary>The maximum bytes that finishing an entry adds per table, for its totals and schema version.</summary>
    private const int TableBytes = 160;

    private readonly EntryWriter _writer;
    private readonly LeaderEpoch _epoch;
    private readonly HashSet<uint> _namedTables = [];
    private readonly HashSet<uint> _changedTotals = [];
    private readonly SortedSet<uint> _changedIndexes = [];
    private int _itemBytes;

    public OpenEntry(EntryWriter writer, LeaderEpoch epoch)
    {
        _writer = writer;
        _epoch = epoch;
        Batch = new SequencedBatch(epoch);
        writer.BeginEffects();
    }

    public SequencedBatch Batch { get; }

    public bool HasEffects => _writer.MutationCount > 0;

    public bool IsEmpty => Batch.Writes.Count == 0;

    /// <summary>An upper bound for the size of the finished entry, allowing for one more table.</summary>
    public int Bytes => _writer.Length + (TableBytes * (_namedTables.Count + _changedIndexes.Count + 1));

    /// <summary>Adds a write that was decided without evaluation.</summary>
    public void Add(GroupWrite write) => Batch.Writes.Add(write);

    /// <summary>Adds a write and its staged mutations, which later evaluations can see from now on.</summary>
    public void Add(GroupWrite write, Evaluation evaluation)
    {
        Batch.Writes.Add(write);
        if (evaluation.Staged.IsEmpty)
        {
            return;
        }

        int from = 0;
        foreach (StagedPart part in evaluation.Parts)
        {
            Add(evaluation.Staged[from..part.End], part.Table, part.Change);
            from = part.End;
        }

        Add(evaluation.Staged[from..], evaluation.Table, evaluation.Change);
        write.OnAddedToEntry(_epoch);
        foreach ((uint index, TableTotals change) in evaluation.IndexChanges)
        {
            _epoch.TotalsOf(index).Add(change);
            _changedIndexes.Add(index);
        }

    }

    /// <summary>Returns the encoded entry, which includes the totals of its tables as absolute values.</summary>
    public byte[] Finish()
    {
        foreach (uint table in _changedTotals.Concat(_changedIndexes))
        {
            _writer.Put(ColumnFamily.Meta, TableTotals.Key(table), _epoch.TotalsOf(table).Encode());
        }

        HybridClock clock = _epoch.Clock;
        byte[] entry = _writer.Finish(
            new EntryHeader(_epoch.Index, _epoch.LastEffect, clock.NextCommittedAt(), clock.HighestStamp)
            {
                ResetsClock = clock.TakeReset(),
            });
        Batch.Bytes = entry.Length;
        return entry;
    }

    private void Add(ReadOnlySpan<StagedMutation> staged, TableVersion table, TableTotals change)
    {
        foreach (ref readonly StagedMutation mutation in staged)
        {
            Add(mutation, table.Table);
        }

        if (table.Table != 0)
        {
            _writer.NameTable(table);
            _namedTables.Add(table.Table);
            if (change.IsAny)
            {
                _epoch.TotalsOf(table.Table).Add(change);
                _changedTotals.Add(table.Table);
            }
        }
    }

    private void Add(in StagedMutation mutation, uint table)
    {
        if (mutation.RangeEnd is { } end)
        {
            // The overlay tracks only single keys. Decided transactions are the exception to this check: they are
            // deleted only when they are old, so none of them is in the overlay.
            Invariant.That(!mutation.Kind.IsOnOverlay() || mutation.Kind == RecordKind.DecidedTransaction);
            _writer.DeleteRange(mutation.Family, mutation.Key, end);
            return;
        }

        if (mutation.Value is { } value)
        {
            if (mutation.Family == ColumnFamily.Changes)
            {
                _writer.PutChange(table, value.Span);
                ChangeFlags flags = ChangeRecord.FlagsOf(value.Span);
                int item = (flags & ChangeFlags.ItemFollows) != 0 ? _itemBytes : 0;
                Batch.NoteChange(table, ChangeRecord.BacklogBytes(value.Span) + item);
                Batch.RecordedBytes += (flags & ChangeFlags.Recorded) != 0 ? value.Length + item : 0;
            }
            else if (mutation.Family == ColumnFamily.Items)
            {
                Span<byte> header = stackalloc byte[ItemHeader.Length];
                mutation.Header.Write(header);
                _writer.Put(mutation.Family, mutation.Key, header, value.Span);
                _itemBytes = value.Length;
            }
            else
            {
                _writer.Put(mutation.Family, mutation.Key, value.Span);
            }
        }
        else
        {
            _writer.Delete(mutation.Family, mutation.Key);
        }

        if (mutation.Kind.IsOnOverlay())
        {
            _epoch.Overlay.Set(mutation.Family, mutation.Key, mutation.Value, Batch, mutation.Header);
            Batch.Keys.Add((mutation.Family, mutation.Key));
        }
        else if (mutation.Value is not null && mutation.Kind.IsWatched())
        {
            (Batch.Watched ??= []).Add((mutation.Kind, mutation.Key));
        }
    }
}
