using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Time;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Streams;

/// <summary>
/// Computes how much of a table's change log a group must keep: the records within a stream's retention period, and the
/// changes that a GSI destination, a region, Kinesis or the journal has not confirmed. Reads only the applied state.
/// Thread-safe.
/// </summary>
internal sealed class ChangeRetention(PartitionState state, GroupClock clock)
{
    /// <summary>How long streams keep records by default.</summary>
    public TimeSpan Kept { get; init; } = Limits.StreamRetention;

    /// <summary>An operator's limit on the period of all streams; null if there is none.</summary>
    public TimeSpan? KeptMax { get; private init; }

    /// <summary>
    /// Returns the offset before which all consumers of a table, such as GSI destinations and other regions, have
    /// confirmed every change; null if there are none. A confirmation is never withdrawn, and a new consumer must not
    /// need changes before an offset that was already returned.
    /// </summary>
    public required Func<uint, ChangeOffset?> Confirmed { get; init; }

    /// <summary>The same rules with <see cref="KeptMax"/>.</summary>
    public ChangeRetention Shortened(TimeSpan kept)
        => new(state, clock) { Kept = Kept, Confirmed = Confirmed, KeptMax = kept };

    /// <summary>For each table with shards, the Unix time in milliseconds at which one rolls over or expires.</summary>
    /// <param name="table">Null for all tables.</param>
    public Dictionary<uint, long> ShardDeadlines(uint? table, TimeSpan shardDuration)
    {
        DateTimeOffset now = clock.GetUtcNow();
        (long nowMs, long durationMs) = (now.ToUnixTimeMilliseconds(), (long)shardDuration.TotalMilliseconds);
        long DeadlineOf(Shard shard, StreamRetention? retention) => shard.EndIndex != 0
            ? shard.EndedAtMs + (long)StreamRetention.PeriodOf(retention, now, Kept).TotalMilliseconds
            : shard.StartedAtMs - nowMs >= durationMs ? nowMs // a wrong clock has started it in the future
            : shard.StartedAtMs + durationMs;
        (byte[] Low, byte[] High) range =
            table is { } one ? (MetaKeys.Shards(one), MetaKeys.Shards(one + 1)) : MetaKeys.All(RecordKind.Shard);
        return MetaRecords.Read(state, range, Shard.Parser)
            .GroupBy(static record => MetaKeys.TableOf(record.Key), static record => record.Record)
            .ToDictionary(
                static shards => shards.Key,
                shards => Math.Min( // a shorter period may take effect before then
                    nowMs + durationMs, shards.Min(shard => DeadlineOf(shard, shards.Last().Retention))));
    }

    /// <summary>Whether the table has changes after its trim mark.</summary>
    public bool HasChanges(uint table) => state.NewestChangeOf(table) is { } newest
        ? newest >= MarkOf(table)
        : LastOffset(table) is not null;

    /// <summary>Whether a consumer has yet to confirm a change up to this log index.</summary>
    public bool IsAwaited(uint table, long index) => Confirmed(table) is { } confirmed && confirmed.Index <= index
        && LastOffset(table, confirmed, new ChangeOffset(index + 1, 0)) is not null;

    /// <summary>
    /// The first offset that a stream or a consumer needs. It is never past the end of the stored changes, so the next
    /// change is always kept.
    /// </summary>
    public ChangeOffset FirstKept(uint table)
    {
        ChangeOffset last = LastOffset(table) is { } place ? place.Next : default;
        long cutoffMs = KeptMax switch
        {
            null => CutoffMs(RetentionOf(table)),
            { Ticks: 0 } => DateTimeOffset.MaxValue.ToUnixTimeMilliseconds(),
            { } most => Math.Max(CutoffMs(RetentionOf(table)), (clock.GetUtcNow() - most).ToUnixTimeMilliseconds()),
        };
        ulong cutoff = HybridTime.Of(Math.Max(cutoffMs, 0));
        ChangeOffset kept = HasStream(table, cutoffMs)
            ? First(table, last, change => change.CommittedAt >= cutoff && change.Offset.Index > state.Meta.OriginIndex)
            : last;
        return Confirmed(table) is { } confirmed && confirmed < kept ? confirmed : kept;
    }

    /// <summary>The position right after the last change that can be deleted. A later trim mark would tell a reader
    /// between that change and the next one that it has lost records.</summary>
    public ChangeOffset NextMark(uint table)
    {
        ChangeOffset mark = MarkOf(table);
        ChangeOffset kept = FirstKept(table);
        return mark < kept && LastOffset(table, mark, kept) is { } last ? last.Next : mark;
    }

    /// <summary>
    /// The offset of the first change made under this version of the table's schema or a later one. If there is none,
    /// returns the offset after the last change.
    /// </summary>
    public ChangeOffset FirstUnder(uint table, uint version) => First(
        table,
        LastOffset(table) is { } last ? last.Next : default,
        change => change.SchemaVersion >= version);

    /// <summary>The commit time of the first change after an offset; null if there is none yet.</summary>
    public DateTimeOffset? TimeAfter(uint table, ChangeOffset place)
        => FirstChange(place.Next.Key(table), new ChangeOffset(long.MaxValue, 0).Key(table)) is { } change
            ? DateTimeOffset.FromUnixTimeMilliseconds(HybridTime.Milliseconds(change.CommittedAt))
            : null;

    /// <summary>The keys of the shards that ended before the retention period. Shards whose records were trimmed
    /// early stay, so that their readers learn of the loss.</summary>
    public IReadOnlyList<byte[]> ExpiredShards(uint table)
    {
        long cutoff = CutoffMs(RetentionOf(table));
        List<byte[]> passed = [];
        using IStorageCursor cursor = OpenShards(table);
        while (cursor.MoveNext())
        {
            Shard shard = Shard.Parser.ParseFrom(cursor.Value);
            if (shard.EndIndex != 0 && shard.EndedAtMs < cutoff)
            {
                passed.Add(cursor.Key.ToArray());
            }
        }

        return passed;
    }

    /// <summary>The offset before which the table's changes are trimmed.</summary>
    public ChangeOffset MarkOf(uint table)
        => MarkOf(state.Get(ColumnFamily.Meta, MetaKeys.Of(RecordKind.TrimMark, table)));

    public static ChangeOffset MarkOf(ReadOnlyMemory<byte>? stored)
    {
        if (stored is not { } bytes)
        {
            return default;
        }

        ChangePosition position = ChangePosition.Parser.ParseFrom(bytes.Span);
        return new ChangeOffset(position.Index, position.Ordinal);
    }

    /// <returns>Null if the table has never had a retention of its own, or has no shards.</returns>
    public StreamRetention? RetentionOf(uint table)
    {
        using IStorageCursor cursor = OpenShards(table, reverse: true);
        return cursor.MoveNext() ? Shard.Parser.ParseFrom(cursor.Value).Retention : null;
    }

    private bool HasStream(uint table, long cutoff)
    {
        using IStorageCursor cursor = OpenShards(table);
        while (cursor.MoveNext())
        {
            Shard shard = Shard.Parser.ParseFrom(cursor.Value);
            if (shard.EndIndex == 0 || shard.EndedAtMs >= cutoff)
            {
                return true;
            }
        }

        return false;
    }

    private IStorageCursor OpenShards(uint table, bool reverse = false) => state.OpenCursor(
        ColumnFamily.Meta, MetaKeys.Shards(table), MetaKeys.Shards(checked(table + 1)), reverse);

    /// <summary>
    /// Finds the first wanted change by binary search, which works because commit times and schema versions grow with
    /// the log index. Changes with a time from before a clock reset only delay the trimming: the search starts at the
    /// first stored change, so it passes them once most of the later changes have expired too.
    /// </summary>
    /// <param name="end">The offset after the last change, which is returned if no change is wanted.</param>
    /// <param name="isWanted">Must be false up to some change and true from there on.</param>
    private ChangeOffset First(uint table, ChangeOffset end, Func<FoundChange, bool> isWanted)
    {
        if (end == default || FirstChange(default(ChangeOffset).Key(table), end.Key(table)) is not { } oldest)
        {
            return end;
        }

        ChangeOffset found = end;
        (long low, long high) = (oldest.Offset.Index, end.Index);
        while (low <= high)
        {
            long middle = low + ((high - low) / 2);
            FoundChange? first = FirstChange(new ChangeOffset(middle, 0).Key(table), end.Key(table));
            if (first is not null && !isWanted(first))
            {
                low = first.Offset.Index + 1;
                continue;
            }

            found = first is not null && first.Offset < found ? first.Offset : found;
            high = middle - 1;
        }

        return found;
    }

    private FoundChange? FirstChange(byte[] low, byte[] high)
    {
        using IStorageCursor cursor = state.OpenCursor(ColumnFamily.Changes, low, high, reverse: false);
        if (!cursor.MoveNext())
        {
            return null;
        }

        var record = new ChangeRecord(cursor.Value);
        return new FoundChange(ChangeOffset.OfKey(cursor.Key), record.CommittedAt, record.SchemaVersion);
    }

    private ChangeOffset? LastOffset(uint table) => LastOffset(table, default, new(long.MaxValue, uint.MaxValue));

    private ChangeOffset? LastOffset(uint table, ChangeOffset from, ChangeOffset end)
    {
        using IStorageCursor cursor =
            state.OpenCursor(ColumnFamily.Changes, from.Key(table), end.Key(table), reverse: true);
        return cursor.MoveNext() ? ChangeOffset.OfKey(cursor.Key) : null;
    }

    /// <summary>While deletions are postponed, streams keep everything.</summary>
    private long CutoffMs(StreamRetention? retention)
    {
        if (clock.ExpiryTime is not { } now)
        {
            return 0;
        }

        TimeSpan period = StreamRetention.PeriodOf(retention, now, Kept);
        return (now - period).ToUnixTimeMilliseconds() - BackdatedMs(now.ToUnixTimeMilliseconds(), period);
    }

    /// <summary>If the clock has returned to the time from which the group's was set back, it may have been behind.
    /// The changes of that period then look older than they are, until they have expired in any case.</summary>
    private long BackdatedMs(long nowMs, TimeSpan period)
    {
        if (JournalRecords.StateOf(state) is not { Reset: { } reset } journal)
        {
            return 0;
        }

        long fromMs = HybridTime.Milliseconds(journal.ResetFrom);
        return nowMs >= fromMs && nowMs - fromMs < 2 * period.TotalMilliseconds
            ? fromMs - HybridTime.Milliseconds(reset.Time)
            : 0;
    }

    private sealed record FoundChange(ChangeOffset Offset, ulong CommittedAt, uint SchemaVersion);
}
