using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>
/// A leader's in-memory state from one barrier to the next: overlay, recent changes, totals and clock. Discarded as a
/// whole when leadership ends or an append fails. Used only by the sequencer's task.
/// </summary>
internal sealed class LeaderEpoch
{
    /// <summary>Keys whose last change one sequencer remembers, to avoid reading them again.</summary>
    /// <summary>The recent changes of one group take between these sizes, and those of all a part of the node's
    /// memory for requests.</summary>
    private const long RecentBytesMin = 64 * 1024;
    private const long RecentBytesMax = 8 * 1024 * 1024;
    private const int RecentChangesShare = 4;
    private const int BytesPerRecentKey = 128;

    private readonly Dictionary<uint, TableTotals> _totals = [];
    private readonly PartitionState _state;

    /// <param name="index">Log index of the barrier, which is applied.</param>
    public LeaderEpoch(Leadership leadership, long index, SequencerParts parts)
    {
        GroupMeta meta = parts.State.Meta;
        Invariant.That(meta.AppliedIndex >= index);
        Leadership = leadership;
        Index = index;
        LastEffect = index;
        _state = parts.State;
        Clock = new HybridClock(
            parts.Time, parts.Region, parts.ClockOffsetMax, meta.HighestStamp, meta.HighestCommittedAt);
        long recentBytes = Math.Clamp(
            parts.Memory.BytesMax / RecentChangesShare / parts.CountGroups(), RecentBytesMin, RecentBytesMax);
        RecentChanges = new RecentChanges(index, (int)(recentBytes / BytesPerRecentKey), recentBytes);
        Locks = new LockTable(parts.State, parts.Time) { Timing = parts.Timing };
        Ledger = new TransactionLedger(parts.State, index);
    }

    public Leadership Leadership { get; }

    public long Index { get; }

    /// <summary>The log index of the latest appended effects, which the next entry names as its predecessor.</summary>
    public long LastEffect { get; private set; }

    /// <summary>
    /// The latest appended batch of effects. All appended effects that an evaluation has seen are in this batch or an
    /// earlier one.
    /// </summary>
    public SequencedBatch? LastBatch { get; private set; }

    /// <summary>The number of entries that are appended and have no outcome yet.</summary>
    public int InFlight { get; private set; }

    public long InFlightBytes { get; private set; }

    /// <summary>
    /// True if no more writes may be evaluated in this epoch, for example because an append failed or effects were
    /// skipped.
    /// </summary>
    public bool Poisoned { get; private set; }

    public HybridClock Clock { get; }

    public Overlay Overlay { get; } = new();

    public RecentChanges RecentChanges { get; }

    public LockTable Locks { get; }

    public TransactionLedger Ledger { get; }

    /// <summary>Every change that is evaluated from now on gets at least this commit time. A prepared transaction
    /// commits with a time above that of its prepare step, which may be long ago.</summary>
    public ulong ResolvedTime
        => Locks.Tries.Select(static one => one.Record.PreparedAt).Append(Clock.HighestCommittedAt).Min();

    /// <summary>
    /// Returns a table's totals, including the effects in flight. They are written with each entry that changes them.
    /// </summary>
    public TableTotals TotalsOf(uint table)
    {
        if (!_totals.TryGetValue(table, out TableTotals? totals))
        {
            totals = TableTotals.Decode(_state.Get(ColumnFamily.Meta, TableTotals.Key(table)));
            _totals.Add(table, totals);
        }

        return totals;
    }

    /// <param name="table">0 for none.</param>
    public void LoadTotals(uint table)
    {
        if (table != 0)
        {
            TotalsOf(table);
        }
    }

    /// <summary>
    /// Returns the newest value of a key that is not an item, from the overlay or else from the store.
    /// </summary>
    /// <param name="kind">Must be a kind that the overlay tracks; otherwise the stored value may be stale.</param>
    public ReadOnlyMemory<byte>? Newest(RecordKind kind, ReadOnlySpan<byte> key)
    {
        Invariant.That(kind.IsOnOverlay());
        ColumnFamily family = kind.Family();
        if (Overlay.TryGet(family, key, out ReadOnlyMemory<byte>? inFlight))
        {
            return inFlight;
        }

        return _state.Get(family, key) is { } stored
            ? new ReadOnlyMemory<byte>(stored)
            : default(ReadOnlyMemory<byte>?);
    }

    public void ForgetTotals(uint table) => _totals.Remove(table);

    /// <summary>The tables and GSIs whose drop was appended in this epoch.</summary>
    public HashSet<uint> Dropping { get; } = [];

    public void Poison() => Poisoned = true;

    public void Appended(SequencedBatch batch)
    {
        InFlight++;
        InFlightBytes += batch.Bytes;
        if (batch.BlockedTable == 0)
        {
            LastBatch = batch;
            LastEffect = batch.Position.Index;
        }
    }

    /// <summary>
    /// Removes a settled batch from the entries in flight. Its values leave the overlay only now, when the store has
    /// them.
    /// </summary>
    public void Retire(SequencedBatch batch, WriteOutcome outcome)
    {
        InFlight--;
        InFlightBytes -= batch.Bytes;
        if (outcome != WriteOutcome.Applied)
        {
            // Skipping a schema change that the group already had is harmless, but skipping effects ends the epoch.
            Poisoned |= batch.BlockedTable == 0;
            return;
        }

        foreach ((ColumnFamily family, byte[] key) in batch.Keys)
        {
            Overlay.RemoveIfFrom(family, key, batch);
            if (family is ColumnFamily.Items or ColumnFamily.LocalIndex)
            {
                RecentChanges.Note(key, batch.Position.Index);
            }
        }
    }
}
