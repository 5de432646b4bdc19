using System.Collections.Concurrent;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Indexes;

/// <summary>
/// A group leader's work for the GSIs of one table: an <see cref="IndexLane"/> to each destination group, and backfills
/// of indexes that were added to an existing table. Runs until it is cancelled.
/// </summary>
/// <param name="delivered">Every destination is known to have the changes up to this offset.</param>
internal sealed class TableShipping(uint table, GroupCore core, ConsumerParts parts, ChangeOffset delivered)
{
    /// <summary>Items that a backfill scans in one step.</summary>
    private const int BackfillItemsMax = 256;
    private const int BackfillBytesMax = 256 * 1024;

    /// <summary>The interval between checks of a nearly full disk.</summary>
    private static readonly TimeSpan s_backfillDiskPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_mapPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(100);

    private readonly DateTimeOffset _startedAt = core.Time.GetUtcNow();
    private readonly ChangeSignal _progressed = new();
    private readonly ChangeSignal _schemaChanged = new();
    private readonly ConcurrentDictionary<uint, long> _finishedAt = new();
    private volatile IndexLane[] _lanes = [];

    /// <summary>
    /// The offset up to which every destination has the table's changes; null until all have responded.
    /// </summary>
    public ChangeOffset? Confirmed => SlowestProgress()?.Place;

    /// <summary>Whether every destination has all changes that are applied.</summary>
    public bool IsCaughtUp => SlowestProgress() is { IsIdle: true } slowest && IsNewest(slowest.Place);

    /// <summary>The log index up to which every destination has the table's changes; 0 if it is unknown.</summary>
    public long ConfirmedIndex
    {
        get
        {
            long applied = core.State.AppliedIndex; // read first: entries that are applied later are not covered
            return SlowestProgress() switch
            {
                null => 0,
                { IsIdle: true } slowest when IsNewest(slowest.Place) => applied,
                { } slowest => Math.Max(0, slowest.Place.Index - 1),
            };
        }
    }

    /// <summary>Completes when <see cref="ConfirmedIndex"/> may have grown.</summary>
    public Task NextProgress => _progressed.Next;

    /// <summary>
    /// How far the slowest destination is behind. Until all have responded, the age counts from the start of this
    /// shipping.
    /// </summary>
    public ChangeLag Lag
    {
        get
        {
            if (IsCaughtUp)
            {
                return default;
            }

            DateTimeOffset now = core.Time.GetUtcNow();
            DateTimeOffset since = SlowestProgress() is { } slowest
                ? parts.Retention.TimeAfter(table, slowest.Place) ?? now
                : _startedAt;
            return since < now ? new ChangeLag(core.Backlog.BytesOf(table), now - since) : default;
        }
    }

    /// <summary>
    /// Reports the group's progress in backfilling an index. The backfill is finished only when all destinations have
    /// received its entries.
    /// </summary>
    public BackfillResponse Report(uint index)
    {
        BackfillState state = BackfillState.Read(core.State, index); // a cache miss reads as unfinished
        long finishedAt = state.Finished ? _finishedAt.GetOrAdd(index, core.State.AppliedIndex) : long.MaxValue;
        return new BackfillResponse
        {
            Finished = state.Finished && ConfirmedIndex >= finishedAt,
            Items = state.Items,
        };
    }

    /// <summary>Signals that the table may have a new index to backfill.</summary>
    public void NoteSchemaChange() => _schemaChanged.Pulse();

    /// <summary>Wakes those who wait for progress, so that they turn to the next shipping.</summary>
    public void NoteEnd() => _progressed.Pulse();

    public async Task RunAsync(CancellationToken token)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task[] running = [ShipAsync(ending.Token), BackfillAllAsync(ending.Token), TrackBacklogAsync(ending.Token)];
        await Task.WhenAll(running.Select(one => CancelOthersOnFailureAsync(one, ending)));
    }

    /// <summary>The window and the lanes share one map, and start again when a destination has split (hazard E17).
    /// </summary>
    private async Task ShipAsync(CancellationToken token)
    {
        while (core.State.Meta.OriginIndex > 0 && await core.Reads.RunAsync(table, () => FindHandover() is []))
        {
            await Task.Delay(s_mapPause, core.Time, token); // after an older leader's split, the parent delivers
        }

        while (true)
        {
            PartitionMap map = await FindMapAsync(token);
            using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(token);
            try
            {
                await ShipAsync(map, ending);
            }
            catch (OperationCanceledException) when (!token.IsCancellationRequested)
            {
                // The table's consistency has changed, or a destination has split. Both halves know what it had
                // received.
            }
            finally
            {
                core.Deliveries.End(table);
            }
        }
    }

    private async Task ShipAsync(PartitionMap map, CancellationTokenSource ending)
    {
        bool waits = WaitsForIndexes;
        var window = new ChangeWindow(table, core.State, core.Reads, core.Schemas, map) { ListsItems = waits };
        (ChangeOffset first, uint parent) = await core.Reads.RunAsync(table, FindBegin);
        ChangeOffset begin = first > delivered ? first : delivered;
        UndeliveredChanges? undelivered = waits ? core.Deliveries.Begin(table, core.Time) : null;
        _lanes = [.. map.Owners.Select(one => new IndexLane(table, one.Group, one.Epoch, core, parts)
        {
            Begin = begin,
            Parent = parent,
            Undelivered = undelivered,
            Outdated = ending.Cancel,
        })];
        Task[] running =
        [
            .. _lanes.Select(one => one.RunAsync(window, _progressed, ending.Token)),
            undelivered is null ? Task.CompletedTask : TrackItemsAsync(window, undelivered, begin, ending.Token),
            EndOnConsistencyChangeAsync(waits, ending.Token),
        ];
        await Task.WhenAll(running.Select(one => CancelOthersOnFailureAsync(one, ending)));
    }

    private bool WaitsForIndexes => core.Schemas.Find(table)?.WaitsForIndexes == true;

    /// <exception cref="OperationCanceledException">Always.</exception>
    private async Task EndOnConsistencyChangeAsync(bool waits, CancellationToken token)
    {
        for (Task changed = _schemaChanged.Next; WaitsForIndexes == waits; changed = _schemaChanged.Next)
        {
            await changed.WaitAsync(token);
        }

        throw new OperationCanceledException();
    }

    /// <summary>Follows the change log like a lane, but no destination can delay it.</summary>
    private async Task TrackItemsAsync(
        ChangeWindow window, UndeliveredChanges undelivered, ChangeOffset at, CancellationToken token)
    {
        for (bool hasReachedEnd = false; ; token.ThrowIfCancellationRequested())
        {
            Task next = core.Changes.NextOf(table);
            at = !hasReachedEnd && Confirmed is { } confirmed && confirmed > at ? confirmed : at;
            ChangeChunk? chunk = await window.ReadAsync(at);
            (at, hasReachedEnd) = (chunk?.To ?? at, hasReachedEnd || chunk is null);
            undelivered.Add(chunk?.Items ?? [], at, isEnd: chunk is null);
            await (chunk is null ? next.WaitAsync(token) : Task.CompletedTask);
        }
    }

    /// <summary>Awaits a task, and cancels the others if it fails.</summary>
    private static async Task CancelOthersOnFailureAsync(Task one, CancellationTokenSource others)
    {
        try
        {
            await one;
        }
        catch
        {
            await others.CancelOnContextAsync();
            throw;
        }
    }

    private async Task<PartitionMap> FindMapAsync(CancellationToken token)
    {
        PartitionMap? map;
        while ((map = parts.Map()) is null)
        {
            await Task.Delay(s_mapPause, core.Time, token);
        }

        return map;
    }

    /// <summary>
    /// Finds the offset just before the first change that concerns an index. A stream may retain a day of changes from
    /// before the first index, and those need not be read.
    /// </summary>
    /// <returns>The parent is 0 unless it may still have changes to deliver.</returns>
    private (ChangeOffset Begin, uint Parent) FindBegin()
    {
        uint since = core.Schemas.Find(table)?.GlobalIndexes.Min(static index => (uint?)index.Since) ?? 0;
        ChangeOffset first = parts.Retention.FirstUnder(table, since);
        byte[]? handover = FindHandover();
        uint parent = handover is null ? 0 : MetaRecords.All(core.State, RecordKind.Split, GroupSplit.Parser)
            .FirstOrDefault(one => one.Record.Child == core.State.Group).Record?.Parent ?? 0;

        // Changes from before the parent's own origin are delivered, but not in its name (hazard E16).
        ChangeOffset own = new(core.State.Meta.OriginIndex, 0);
        ChangeOffset earliest = parent == 0 || first == default ? own : ChangeKeys.DecodeOffset(handover);
        return (
            first.Index <= earliest.Index ? earliest
                : first.Ordinal > 0 ? first with { Ordinal = first.Ordinal - 1 }
                : new ChangeOffset(first.Index - 1, 0),
            parent);
    }

    private byte[]? FindHandover()
        => core.State.Meta.OriginIndex == 0 ? null : core.State.Get(ColumnFamily.Meta, ChangeKeys.Handover(table));

    /// <summary>
    /// Keeps the sequencer's count of the unconfirmed backlog up to date, starting with the changes that earlier
    /// leaders left.
    /// </summary>
    private async Task TrackBacklogAsync(CancellationToken token)
    {
        Task answered = _progressed.Next;
        ChangeOffset? found;
        while ((found = Confirmed) is null)
        {
            await answered.WaitAsync(token);
            answered = _progressed.Next;
        }

        await core.Reads.RunOnDiskAsync(table, () => CountInheritedBacklog(found.Value));
        while (true)
        {
            Task progressed = _progressed.Next;
            core.Backlog.Confirm(table, ConfirmedIndex);
            await progressed.WaitAsync(token);
        }
    }

    /// <summary>Adds the unconfirmed changes of earlier leaders to the backlog.</summary>
    /// <returns>The number of those changes.</returns>
    private long CountInheritedBacklog(ChangeOffset confirmed)
    {
        if (confirmed.Index > core.Backlog.FoundIndex)
        {
            return 0;
        }

        using IStorageCursor cursor = core.State.OpenCursor(
            ColumnFamily.Changes,
            confirmed.Next.Key(table),
            new ChangeOffset(core.Backlog.FoundIndex + 1, 0).Key(table),
            reverse: false,
            CursorUse.LongScan);
        long count = 0;
        for (; cursor.MoveNext(); count++)
        {
            core.Backlog.Find(table, ChangeOffset.OfKey(cursor.Key).Index, ChangeRecord.BacklogBytes(cursor.Value));
        }

        return count;
    }

    private async Task BackfillAllAsync(CancellationToken token)
    {
        while (true)
        {
            Task changed = _schemaChanged.Next;
            GlobalIndexSchema? unfinished = await core.Reads.RunAsync(
                table, () => BackfillState.FindUnfinished(core.State, core.Schemas.Find(table)));
            if (unfinished is null)
            {
                await changed.WaitAsync(token);
            }
            else if (core.Disk.LacksSpace)
            {
                await Task.Delay(s_backfillDiskPause, core.Time, token);
            }
            else
            {
                await StepAsync(unfinished, token);
            }
        }
    }

    /// <summary>
    /// Backfills the next items, then waits until all destinations have received their index entries.
    /// </summary>
    private async Task StepAsync(GlobalIndexSchema index, CancellationToken token)
    {
        if (core.Schemas.Find(table) is not { } schema)
        {
            return;
        }

        BackfillState before = await core.Reads.RunAsync(table, () => BackfillState.Read(core.State, index.Id));
        (List<(byte[] Key, Prefetched)> items, bool isEnd) =
            await core.Reads.RunAsync(table, () => NextItems(before.Last.Span));
        var after = new BackfillState(
            isEnd, before.Items + (ulong)items.Count, items.Count == 0 ? before.Last : items[^1].Key);
        var write = new BackfillWrite(new TableVersion(table, schema.Version), index.Id, before, after)
        {
            Items = items,
        };
        BackfillResponse response = await core.Sequencer.SubmitAsync(write).WaitAsync(token);
        if (response.Error is not null)
        {
            await Task.Delay(s_retryPause, core.Time, token);
            return;
        }

        long applied = core.State.AppliedIndex;
        while (true)
        {
            Task progressed = _progressed.Next;
            if (ConfirmedIndex >= applied)
            {
                return;
            }

            await progressed.WaitAsync(token);
        }
    }

    /// <summary>Returns the values too, so that they need not pass through the cache.</summary>
    private (List<(byte[] Key, Prefetched Item)> Items, bool IsEnd) NextItems(ReadOnlySpan<byte> last)
    {
        byte[] low = last.IsEmpty ? KeyCodec.HashEdge(table, 0) : [.. last, 0];
        long tag = core.State.AppliedIndex;
        using IStorageCursor cursor = core.State.OpenCursor(
            ColumnFamily.Items, low, KeyCodec.TableEnd(table), reverse: false, CursorUse.LongScan);
        List<(byte[], Prefetched)> items = [];
        long bytes = 0;
        while (items.Count < BackfillItemsMax && bytes < BackfillBytesMax)
        {
            if (!cursor.MoveNext())
            {
                return (items, true);
            }

            items.Add((cursor.Key.ToArray(), new Prefetched(tag, new PooledValue(cursor.Value))));
            bytes += cursor.Value.Length;
        }

        return (items, false);
    }

    /// <summary>
    /// The progress of the slowest lane, which counts as idle only if all lanes are; null until all have responded.
    /// </summary>
    private LaneProgress? SlowestProgress()
    {
        LaneProgress? slowest = null;
        bool allIdle = true;
        foreach (IndexLane lane in _lanes)
        {
            if (lane.Progress is not { } progress)
            {
                return null;
            }

            allIdle &= progress.IsIdle;
            slowest = slowest is null || progress.Place < slowest.Place ? progress : slowest;
        }

        return slowest is null ? null : slowest with { IsIdle = allIdle };
    }

    /// <summary>Whether no change after the offset has been applied.</summary>
    private bool IsNewest(ChangeOffset place)
        => core.State.NewestChangeOf(table) is not { } newest || newest <= place;
}
