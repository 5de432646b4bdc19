using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Items;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Time;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>The mutations that a write staged for one table before it moved on to another.</summary>
/// <param name="End">The index after the last of these mutations.</param>
/// <param name="Change">The change to the table's totals.</param>
internal readonly record struct StagedPart(TableVersion Table, int End, TableTotals Change);

/// <summary>A version of an item; empty if the item does not exist.</summary>
/// <param name="Size">The item's size in bytes, as DynamoDB counts it.</param>
/// <param name="Item">Encoded map.</param>
internal readonly record struct ItemVersion(VersionStamp Stamp, int Size, ReadOnlyMemory<byte> Item)
{
    /// <param name="stored">The stored header and item, or null if there is none.</param>
    public static ItemVersion Of(ReadOnlyMemory<byte>? stored)
    {
        if (stored is not { } found)
        {
            return default;
        }

        ItemHeader header = ItemHeader.Read(found.Span);
        return new ItemVersion(header.Stamp, header.Size, ItemHeader.ItemOf(found));
    }
}

/// <summary>
/// The context in which a write is evaluated: it reads the state through the overlay and stages mutations. A write sees
/// its own staged mutations; other writes see them only once the sequencer adds them to an entry. One per sequencer,
/// used only by the sequencer's task.
/// </summary>
internal sealed class Evaluation(PartitionState state, GroupClock time, Random random) : IDisposable
{
    /// <summary>The encoded bytes that an evaluation may write before the result is known to be too large for an item.
    /// An encoding is always far shorter than this multiple of its DynamoDB size.</summary>
    internal const int EvaluatedBytesMax = 16 * Limits.ItemBytesMax;

    /// <summary>The maximum bytes that a mutation takes in an entry in addition to its key and value.</summary>
    private const int MutationOverheadBytes = 12;

    private readonly StagedMutations _staged = new();
    private LeaderEpoch? _epoch;
    private TableSchema? _schema;
    private ulong _commitTime;

    public TableSchema Schema => _schema ?? throw new InvariantBrokenException("a write of a table has its schema");

    /// <summary>The table that the write is currently evaluated and staged for.</summary>
    public TableVersion Table { get; private set; }

    /// <summary>The mutations that the write staged for earlier tables.</summary>
    public List<StagedPart> Parts { get; } = [];

    public DateTimeOffset Now => time.GetUtcNow();

    /// <inheritdoc cref="GroupClock.ExpiryTime"/>
    public DateTimeOffset? ExpiryTime => time.ExpiryTime;

    /// <inheritdoc cref="GroupClock.IsTrusted"/>
    public bool IsClockTrusted => time.IsTrusted;

    public Func<bool> MayResetClock { private get; init; } = static () => false;

    /// <inheritdoc cref="TimeProvider.GetTimestamp"/>
    public long Timestamp => time.GetTimestamp();

    public Random Random => random;

    public required EntrySizes Sizes { get; init; }

    public required IndexDeliveries Deliveries { get; init; }

    public required DiskGuard Disk { get; init; }

    /// <inheritdoc cref="SequencerParts.HasSafeguards"/>
    public required Func<bool> HasSafeguards { get; init; }

    /// <summary>
    /// A lower bound for the log index of the write's entry. If the write begins its entry, the changes of all earlier
    /// entries have lower indexes.
    /// </summary>
    public long NextIndex { get; private set; }

    /// <summary>The stream shards, including changes to them that are in flight.</summary>
    public ShardRegistry Shards => new(state, key => Read(RecordKind.Shard, key));

    /// <summary>A scratch buffer for the write being evaluated, which must reset it before use.</summary>
    public ItemWriter Scratch { get; } = new(4096) { LengthMax = EvaluatedBytesMax };

    /// <summary>The staged mutations, in order. The span is valid until the next mutation is staged.</summary>
    public ReadOnlySpan<StagedMutation> Staged => _staged.All;

    /// <summary>An upper bound for the bytes that the staged mutations take in an entry.</summary>
    public int StagedBytes { get; private set; }

    /// <summary>An upper bound for the part of <see cref="StagedBytes"/> that only the backup journal needs.</summary>
    public int JournalBytes { get; private set; }

    /// <summary>A staged change record takes its old image from the applied state, so the write must begin an entry.
    /// </summary>
    public bool ReadsState { get; private set; }

    /// <summary>The commit time of the write's recorded changes. Unless a transaction sets it, it is drawn on first
    /// use.</summary>
    public ulong CommitTime
    {
        get => _commitTime != 0 ? _commitTime : _commitTime = Epoch().Clock.NextCommittedAt();
        set => _commitTime = value;
    }

    /// <inheritdoc cref="LeaderEpoch.ResolvedTime"/>
    public ulong ResolvedTime => Epoch().ResolvedTime;

    /// <summary>The write's change to the table's totals.</summary>
    public TableTotals Change { get; private set; } = new();

    /// <summary>The write's changes to the totals of GSIs, by index id.</summary>
    public SortedDictionary<uint, TableTotals> IndexChanges { get; } = [];

    /// <summary>Set by a write that cannot be decided before its <see cref="GroupWrite.Prepare"/> has run: it is then
    /// evaluated again.</summary>
    public bool IsPostponed { get; set; }

    public void Begin(LeaderEpoch epoch, TableVersion table, TableSchema? schema, long nextIndex)
    {
        Table = table;
        IsPostponed = false;
        _commitTime = 0;
        NextIndex = nextIndex;
        _epoch = epoch;
        _schema = schema;
        Discard();
    }

    /// <summary>Switches to another table of the same write.</summary>
    public void SwitchTable(TableVersion table, TableSchema schema)
    {
        if (table == Table)
        {
            return;
        }

        if (!_staged.All.IsEmpty)
        {
            Parts.Add(new StagedPart(Table, _staged.All.Length, Change));
            Change = new TableTotals();
        }

        Table = table;
        _schema = schema;
    }

    /// <summary>Discards the staged mutations, for example because the write is rejected.</summary>
    public void Discard()
    {
        Parts.Clear();
        _staged.Clear();
        StagedBytes = 0;
        JournalBytes = 0;
        ReadsState = false;
        Change.Clear();
        IndexChanges.Clear();
    }

    /// <summary>The sequencer calls this after each evaluation. Every kind of write bounds its own effects, so the
    /// exception means a bug; it fails that write alone.</summary>
    /// <exception cref="InvalidOperationException">An entry with these effects could not be replicated.</exception>
    public void CheckSize()
    {
        if (StagedBytes > Limits.WriteEffectBytesMax)
        {
            throw new InvalidOperationException(
                $"The write has {StagedBytes} bytes of effects, but a log entry holds at most "
                + $"{Limits.WriteEffectBytesMax}.");
        }
    }

    /// <summary>The locks that transactions hold in this group.</summary>
    public LockTable Locks => Epoch().Locks;

    /// <summary>The record of committed transactions and aborted attempts.</summary>
    public TransactionLedger Ledger => Epoch().Ledger;

    /// <summary>The log index of the barrier that began the current epoch.</summary>
    public long EpochIndex => Epoch().Index;

    /// <summary>Ends the epoch. No further write is evaluated until a new barrier is applied.</summary>
    public void EndEpoch() => Epoch().Poison();

    /// <summary>Whether a table or GSI is dropped, or will be once the entries in flight are applied.</summary>
    public bool IsDropped(uint table) => state.IsDropped(table) || Epoch().Dropping.Contains(table);

    /// <summary>
    /// Returns an item's newest version. The sources are, in order: this write's staged mutations, the overlay, the
    /// prefetched value if the item has not changed since, and the store.
    /// </summary>
    /// <returns>A version that refers to the prefetched value's memory if that value is still current.</returns>
    public ItemVersion ReadItem(ReadOnlySpan<byte> key, in Prefetched prefetched)
    {
        if (_staged.TryFind(ColumnFamily.Items, key, out StagedMutation staged))
        {
            return new ItemVersion(staged.Header.Stamp, staged.Header.Size, staged.Value.GetValueOrDefault());
        }

        LeaderEpoch epoch = Epoch();
        if (epoch.Overlay.TryGetItem(key, out ItemVersion inFlight))
        {
            return inFlight;
        }

        return epoch.RecentChanges.IsCurrent(key, prefetched.Tag)
            ? ItemVersion.Of(prefetched.Value?.Memory)
            : ItemVersion.Of(AsMemory(state.Get(ColumnFamily.Items, key)));
    }

    /// <summary>
    /// Like <see cref="ReadItem"/>, but returns the tombstone of a missing item if the table keeps tombstones.
    /// </summary>
    public ItemVersion ReadVersion(ReadOnlySpan<byte> key, in PrefetchedVersion prefetched)
    {
        ItemVersion version = ReadItem(key, prefetched.Item);
        return version.Item.IsEmpty && Schema.KeepsTombstones
            ? ItemVersion.Of(Read(RecordKind.Tombstone, TombstoneKeys.Of(key), prefetched.Tombstone))
            : version;
    }

    /// <summary>Whether an item may have changed since it was read.</summary>
    /// <param name="tag">A log index up to which the read has seen all entries, which may still be unapplied.</param>
    public bool HasItemChanged(ReadOnlySpan<byte> key, long tag)
        => _staged.TryFind(ColumnFamily.Items, key, out _) || Epoch().Overlay.ChangesItemAfter(key, tag)
            || !Epoch().RecentChanges.IsCurrent(key, tag);

    /// <summary>The newest value of a key that is not an item.</summary>
    /// <param name="kind">Must be a kind that the overlay tracks.</param>
    public ReadOnlyMemory<byte>? Read(RecordKind kind, ReadOnlySpan<byte> key)
        => _staged.TryFind(kind.Family(), key, out StagedMutation staged) ? staged.Value : Epoch().Newest(kind, key);

    /// <summary>Returns the newest value of a prefetched key that is not an item.</summary>
    /// <param name="kind">Must be a kind that <see cref="RecentChanges"/> also tracks.</param>
    public ReadOnlyMemory<byte>? Read(RecordKind kind, ReadOnlySpan<byte> key, in Prefetched prefetched)
    {
        Invariant.That(kind is RecordKind.Tombstone or RecordKind.GlobalIndexEntry);
        ColumnFamily family = kind.Family();
        if (_staged.TryFind(family, key, out StagedMutation staged))
        {
            return staged.Value;
        }

        if (Epoch().Overlay.TryGet(family, key, out ReadOnlyMemory<byte>? inFlight))
        {
            return inFlight;
        }

        if (!Epoch().RecentChanges.IsCurrent(key, prefetched.Tag))
        {
            return AsMemory(state.Get(family, key));
        }

        return prefetched.Value is { } found ? found.Memory : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Records the write's change to the totals of a GSI.</summary>
    public void NoteIndexChange(uint index, long count, long bytes)
    {
        if (!IndexChanges.TryGetValue(index, out TableTotals? change))
        {
            IndexChanges.Add(index, change = new TableTotals());
        }

        change.NoteChange(0, count, bytes);
    }

    /// <summary>Stages a change record. If the record refers to an item, it must directly follow that item.</summary>
    /// <param name="record">The sequencer takes ownership of this array.</param>
    public void PutChange(byte[] record)
    {
        ChangeFlags flags = ChangeRecord.FlagsOf(record);
        if ((flags & ChangeFlags.Recorded) != 0)
        {
            int journalOnly = record.Length - ChangeRecord.BacklogBytes(record);
            JournalBytes += MutationOverheadBytes + sizeof(uint) + ChangeRecord.HeaderLength + sizeof(ulong)
                + journalOnly;
            ReadsState |= (flags & ChangeFlags.OldImageInState) != 0;
        }

        if (Schema.Replication is not null || Schema.Kinesis is not null)
        {
            // The record is counted at its stored size, which includes the item that it refers to.
            int item = (flags & ChangeFlags.ItemFollows) != 0 ? Staged[^1].Value.GetValueOrDefault().Length : 0;
            Change.NoteChange(
                TableTotals.ChangeLog, ChangeRecord.IsForRegions(flags) ? 1 : 0,
                ChangeRecord.BacklogBytes(record) + item);
        }

        Stage(new StagedMutation(RecordKind.Change, [], record), sizeof(uint) + record.Length);
    }

    /// <param name="key">The sequencer takes ownership of the key and the value.</param>
    public void Put(RecordKind kind, byte[] key, ReadOnlyMemory<byte> value)
        => Stage(new StagedMutation(kind, key, value), key.Length + value.Length);

    /// <param name="item">The encoded map. The sequencer takes ownership of it.</param>
    public void PutItem(byte[] key, ItemHeader header, ReadOnlyMemory<byte> item)
        => Stage(
            new StagedMutation(RecordKind.Item, key, item, header), key.Length + ItemHeader.Length + item.Length);

    public void Delete(RecordKind kind, byte[] key)
        => Stage(new StagedMutation(kind, key, null), key.Length);

    /// <summary>Deletes the range [low, high). No later evaluation may read a key in it.</summary>
    public void DeleteRange(RecordKind kind, byte[] low, byte[] high)
        => Stage(new StagedMutation(kind, low, null) { RangeEnd = high }, low.Length + high.Length);

    /// <param name="replaced">The timestamp of the replaced item or tombstone; default if there is none.</param>
    public VersionStamp NextStamp(VersionStamp replaced) => Epoch().Clock.NextStamp(replaced);

    /// <inheritdoc cref="HybridClock.Observe"/>
    public bool Observe(VersionStamp foreign) => Epoch().Clock.Observe(foreign);

    /// <inheritdoc cref="HybridClock.Advance"/>
    public ulong AdvanceClock() => Epoch().Clock.Advance();

    /// <inheritdoc cref="HybridClock.NextCommonTime"/>
    public ulong NextCommonTime(ulong others) => Epoch().Clock.NextCommonTime(others);

    /// <inheritdoc cref="HybridClock.Follow"/>
    public void FollowTime(ulong time) => Epoch().Clock.Follow(time);

    /// <summary>Sets the commit clock back if it is in the future, and the node trusts its own. The write must begin
    /// its entry, and must not miss the cache afterwards.</summary>
    /// <returns>The clock before the reset; null if there was none.</returns>
    public ulong? TryResetClock()
    {
        ulong before = Epoch().Clock.HighestCommittedAt;
        return MayResetClock() && Epoch().Clock.TryReset() ? before : null;
    }

    /// <inheritdoc cref="HybridClock.IsFarAhead"/>
    public bool IsFarAhead(ulong time) => Epoch().Clock.IsFarAhead(time);

    /// <summary>The totals of a table, including all writes before this one.</summary>
    public TableTotals TotalsOf(uint table) => Epoch().TotalsOf(table);

    public void Dispose() => Scratch.Dispose();

    // The types are explicit because a null array would convert to an empty memory instead of to null.
    private static ReadOnlyMemory<byte>? AsMemory(byte[]? value)
        => value is null ? default(ReadOnlyMemory<byte>?) : new ReadOnlyMemory<byte>(value);

    private void Stage(in StagedMutation mutation, int bytes)
    {
        Invariant.That(mutation.Kind.Holds(mutation.Key));
        _staged.Add(mutation);
        StagedBytes += MutationOverheadBytes + bytes;
    }

    private LeaderEpoch Epoch() => _epoch ?? throw new InvariantBrokenException("evaluation happens in an epoch");
}
