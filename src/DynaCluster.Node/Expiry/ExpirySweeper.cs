using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Expiry;

/// <summary>
/// Deletes expired items in one group while this replica is its leader. At each interval it scans the expiry entries of
/// the tables with TTL, from the oldest up to now, in small steps with pauses so that requests are not delayed. It
/// first backfills entries for items that existed before TTL was enabled.
/// </summary>
internal sealed class ExpirySweeper : BackgroundTask
{
    /// <summary>Expired items of one table that one group deletes in one step.</summary>
    internal const int ExpiryStepItemsMax = 128;

    /// <summary>The same while the sweep keeps up. A write that arrives during a step waits for all of it.</summary>
    private const int ExpiryRelaxedStepItems = 32;

    /// <summary>A sweep that lags by this much takes full steps, and does not pause between them.</summary>
    private const long ExpiryLagRelaxedSeconds = 20;

    /// <summary>The pause after a step is the step's duration times this factor, within these bounds. A timer
    /// does not wait at all for less than a millisecond.</summary>
    private const int ExpiryRestFactor = 2;
    private static readonly TimeSpan s_expiryRestMin = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan s_expiryRestMax = TimeSpan.FromMilliseconds(100);

    /// <summary>A table with nothing to delete is not scanned again before its next entry, or this time.</summary>
    private const long QuietSecondsMax = 600;

    private readonly GroupCore _core;
    private readonly CatalogView _catalog;
    private readonly TimeSpan _interval;
    private readonly ExpiryFloors _floors = new();
    private long _epoch;

    /// <param name="catalog">Selects the tables to scan. Only the schema that the group has applied determines which
    /// items expire.</param>
    /// <param name="interval">The pause between two sweeps.</param>
    public ExpirySweeper(GroupCore core, CatalogView catalog, TimeSpan interval)
        : base(core.Failed)
    {
        _core = core;
        _catalog = catalog;
        _interval = interval;
        core.Sequencer.RecordApplied += (kind, key) =>
        {
            if (kind == RecordKind.ExpiryEntry)
            {
                _floors.Lower(ExpiryKeys.TableOf(key), ExpiryKeys.GenerationOf(key), ExpiryKeys.SecondsOf(key));
            }
        };
    }

    protected override async Task ActAsync()
    {
        await Task.Delay(_interval, _core.Time, Stopping);
        long epoch = _core.Sequencer.Epoch;
        if (epoch == 0)
        {
            return;
        }

        if (epoch != _epoch)
        {
            _floors.Clear(); // other replicas may have led in the meantime
            _epoch = epoch;
        }

        await SweepAsync();
    }

    /// <summary>Sweeps the tables round robin, one step at a time, until none has work left.</summary>
    private async Task SweepAsync()
    {
        Queue<TableWalk> walks = new();
        long end = Now() + 1;
        foreach (TableEntry entry in _catalog.Current.Tables.Expiring)
        {
            if (_core.Schemas.Find(entry.Schema.Id) is { Ttl: { } ttl, IsClosed: false, IsDraining: false } schema
                && !_floors.IsAbove(schema.Id, ttl.Generation, end, end + QuietSecondsMax))
            {
                long begin = Math.Max(_floors.Begin(schema.Id, ttl.Generation, end), end - 1 - Limits.TtlAgeMaxSeconds);
                walks.Enqueue(new TableWalk(schema, ttl, begin, end));
            }
        }

        while (walks.TryDequeue(out TableWalk? walk))
        {
            long begun = _core.Time.GetTimestamp();
            if (_core.Disk.FindBlocker(walk.Schema, addsData: false) != ChangeConsumer.Unspecified)
            {
                _floors.Lower(walk.Schema.Id, walk.Ttl.Generation, walk.Seconds); // the deletes would free nothing
                continue;
            }

            if (!await StepAsync(walk))
            {
                continue;
            }

            walks.Enqueue(walk);
            TimeSpan pause = TimeSpan.FromTicks(Math.Clamp(
                ExpiryRestFactor * _core.Time.GetElapsedTime(begun).Ticks, s_expiryRestMin.Ticks,
                s_expiryRestMax.Ticks));
            if (KeepsUp(walk) || walk.IsBackfilling)
            {
                await Task.Delay(pause, _core.Time, Stopping);
            }
        }
    }

    private bool KeepsUp(TableWalk walk) => Now() - walk.Seconds < ExpiryLagRelaxedSeconds;

    /// <returns>True if the table has more work.</returns>
    private async Task<bool> StepAsync(TableWalk walk)
    {
        try
        {
            return await BackfillAsync(walk) | await ExpireAsync(walk);
        }
        catch (StoreException failure) when (failure.Fault == StoreFault.Damaged)
        {
            return false; // the replica has recorded the damage, and the other tables continue
        }
    }

    /// <returns>True if the step succeeded and the backfill is not finished.</returns>
    private async Task<bool> BackfillAsync(TableWalk walk)
    {
        walk.IsBackfilling = false;
        uint generation = walk.Ttl.Generation;
        if (_floors.IsBackfilled(walk.Schema.Id, generation))
        {
            return false;
        }

        byte[]? stored = await _core.Reads.RunAsync(
            walk.Schema.Id, () => _core.State.Get(ColumnFamily.Meta, BackfillMark.Key(walk.Schema.Id)));
        BackfillMark mark = BackfillMark.Decode(
            stored is null ? default(ReadOnlyMemory<byte>?) : stored.AsMemory(), generation);
        if (!mark.IsFinished)
        {
            BackfillAnswer answer = await _core.Sequencer.SubmitAsync(new ExpiryBackfillWrite(walk.Schema, mark))
                .WaitAsync(Stopping);
            if (answer.Error is not null)
            {
                return false; // retried in the next sweep, if this replica still leads
            }

            mark = answer.Mark;
        }

        if (mark.IsFinished)
        {
            _floors.NoteBackfilled(walk.Schema.Id, generation);
        }

        walk.IsBackfilling = !mark.IsFinished;
        return walk.IsBackfilling;
    }

    /// <returns>True if the step succeeded and more entries may be due.</returns>
    private async Task<bool> ExpireAsync(TableWalk walk)
    {
        int most = KeepsUp(walk) ? ExpiryRelaxedStepItems : ExpiryStepItemsMax;
        List<byte[]> entries = walk.IsOver ? [] : await _core.Reads.RunAsync(walk.Schema.Id, () => Next(walk, most));
        if (entries.Count == 0)
        {
            if (walk is { IsOver: false, Last: null } && _floors.IsBackfilled(walk.Schema.Id, walk.Ttl.Generation))
            {
                await LookAheadAsync(walk);
            }

            walk.IsOver = true;
            return false;
        }

        TableVersion version = new(walk.Schema.Id, walk.Schema.Version);
        ExpireAnswer[] answers = await Task.WhenAll(entries.Select(
            entry => _core.Sequencer.SubmitAsync(new ExpireWrite(version, entry)))).WaitAsync(Stopping);
        int deleted = answers.Count(static answer => answer.Verdict == ExpiryVerdict.Deleted && answer.Error is null);
        if (deleted > 0)
        {
            _core.Metrics.Expired(walk.Schema.Name, deleted);
        }

        walk.Last = entries[^1];
        walk.Seconds = ExpiryKeys.SecondsOf(entries[0]);
        walk.IsOver = entries.Count < most;
        int pending = Array.FindIndex(answers, static answer => answer.Verdict == ExpiryVerdict.Pending);
        if (pending >= 0)
        {
            _floors.Lower(walk.Schema.Id, walk.Ttl.Generation, ExpiryKeys.SecondsOf(entries[pending]));
        }

        if (answers.Any(static answer => answer.Error is not null))
        {
            // The queue is full, or another replica leads. The remaining entries wait for the next sweep.
            walk.IsOver = true;
        }

        return !walk.IsOver;
    }

    private async Task LookAheadAsync(TableWalk walk)
    {
        (uint table, uint generation, long horizon) = (walk.Schema.Id, walk.Ttl.Generation, walk.End + QuietSecondsMax);
        long next = walk.End; // if the read fails
        try
        {
            next = !_floors.TryRaise(table, generation, walk.End, horizon) ? horizon
                : await _core.Reads.RunAsync(table, () =>
                {
                    using IStorageCursor cursor = _core.State.OpenCursor(
                        ColumnFamily.LocalIndex, ExpiryKeys.Edge(table, generation, walk.End),
                        ExpiryKeys.Edge(table, generation, horizon), reverse: false);
                    return cursor.MoveNext() ? ExpiryKeys.SecondsOf(cursor.Key) : horizon;
                });
        }
        finally
        {
            _floors.Lower(table, generation, next);
        }
    }

    private List<byte[]> Next(TableWalk walk, int most)
    {
        (uint table, uint generation) = (walk.Schema.Id, walk.Ttl.Generation);
        byte[] low = walk.Last is { } last ? [.. last, 0] : ExpiryKeys.Edge(table, generation, walk.Seconds);
        List<byte[]> entries = [];
        using IStorageCursor cursor = _core.State.OpenCursor(
            ColumnFamily.LocalIndex, low, ExpiryKeys.Edge(table, generation, walk.End), reverse: false);
        while (entries.Count < most && cursor.MoveNext())
        {
            entries.Add(cursor.Key.ToArray());
        }

        return entries;
    }

    /// <summary>While deletions are postponed, nothing is due, and only the backfill continues.</summary>
    private long Now() => _core.Clock.ExpiryTime?.ToUnixTimeSeconds() ?? 0;
}
