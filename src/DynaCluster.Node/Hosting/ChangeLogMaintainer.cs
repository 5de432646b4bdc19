using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Telemetry;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Telemetry;

namespace DynaCluster.Node.Hosting;

/// <summary>
/// Maintains the change logs of the groups that this node leads: detaches regions that lag too far, rolls over stream
/// shards, and trims changes and tombstones that are no longer needed. It also sets back a commit clock that is in
/// the future. It depends only on the replicated state, so the next leader can continue.
/// </summary>
internal sealed class ChangeLogMaintainer(ReplicaTable replicas, StreamCatalogMaintainer streams, NodeParts parts)
    : BackgroundTask(parts.Failed)
{
    /// <summary>Trims are submitted together, because the first read after each range deletion is slow.</summary>
    private const int TrimsPerEntry = 64;

    private readonly Dictionary<uint, (long Epoch, long PolledAtMs, TrimSchedule Schedule)> _schedules = [];

    protected override async Task ActAsync()
    {
        await Task.Delay(parts.Groups.Streams.KeepingPause, parts.Time, Stopping);
        foreach (uint group in _schedules.Keys.Where(one => replicas.Find(one) is not { IsServing: true }).ToArray())
        {
            _schedules.Remove(group);
        }

        foreach (GroupReplica replica in replicas.All.Where(static one => one.IsServing))
        {
            await MaintainAsync(replica);
        }

        await streams.MaintainAsync(Stopping);
    }

    private async Task MaintainAsync(GroupReplica replica)
    {
        if (!replica.Gate.TryEnter())
        {
            return;
        }

        try
        {
            if (replica.Sequencer.IsClockResetDue && replica.Group != CatalogAuthority.Group)
            {
                await replica.Sequencer.SubmitAsync(new MarkerWrite(0)).WaitAsync(Stopping);
            }

            await replica.Regions.KeepAsync(Stopping);
            long nowMs = replica.Core.Clock.GetUtcNow().ToUnixTimeMilliseconds();
            TrimSchedule schedule = await ScheduleOfAsync(replica, nowMs);
            foreach (TableSchedule[] tables in schedule.FindDue(nowMs, replica.Core.Disk.IsLow).Chunk(TrimsPerEntry))
            {
                foreach ((TableSchedule table, bool isAwaited) in await VisitAsync(replica, tables))
                {
                    schedule.NoteVisit(table, await ReadResultAsync(replica, table, isAwaited), nowMs);
                }
            }
        }
        catch (StoreException failure) when (failure.IsRecoverable)
        {
            // The replica has recorded the damage, and the next leader continues.
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    /// <summary>A new leadership reads a new schedule from the store, and so does a clock that has gone back.</summary>
    private async Task<TrimSchedule> ScheduleOfAsync(GroupReplica replica, long nowMs)
    {
        (long epoch, StreamTimes times) = (replica.Sequencer.Epoch, parts.Groups.Streams);
        (long knownEpoch, long polledAtMs, TrimSchedule? schedule) = _schedules.GetValueOrDefault(replica.Group);
        if (schedule is null || epoch == 0 || knownEpoch != epoch || nowMs < polledAtMs)
        {
            schedule = await replica.Core.Reads.RunAsync(0, () => new TrimSchedule(
                replica.State, times.TrimPause, replica.State.Tables, ChangeKeys.TablesWithChanges(replica.State),
                replica.Retention.ShardDeadlines(null, times.ShardDuration)));
        }

        _schedules[replica.Group] = (epoch, nowMs, schedule);
        return schedule;
    }

    /// <returns>The tables whose trims have succeeded or were not needed. The others stay due.</returns>
    private async Task<List<(TableSchedule Table, bool IsAwaited)>> VisitAsync(
        GroupReplica replica, TableSchedule[] tables)
    {
        List<(TableSchedule Table, bool IsAwaited, ChangeTrim? Trim)> visits = [];
        foreach (TableSchedule one in tables)
        {
            await RollShardAsync(replica, one.Table);
            ChangeTrim trim = new(one.Table, ChangeTrim.Everything, replica.Retention)
            {
                TrimsChanges = one.HasChanges,
            };

            // A confirmation that arrives between the two reads is then used by the next visit.
            bool isAwaited = one is { HasChanges: true, UrgentUpTo: > 0 } && await replica.Core.Reads.RunAsync(
                one.Table, () => replica.Retention.IsAwaited(one.Table, one.UrgentUpTo));
            bool isNeeded = await PrepareAsync(replica, one.Table, trim);
            visits.Add((one, isAwaited, isNeeded ? trim : null));
        }

        ChangeAnswer[] answers = await Task.WhenAll(visits.Select(one => one.Trim is null
            ? Task.FromResult(new ChangeAnswer(null))
            : replica.Sequencer.SubmitAsync(one.Trim))).WaitAsync(Stopping);

        return [.. visits.Where((_, at) => answers[at].Error is null).Select(static one => (one.Table, one.IsAwaited))];
    }

    private ValueTask<TrimResult> ReadResultAsync(GroupReplica replica, TableSchedule one, bool isAwaited)
        => replica.Core.Reads.RunAsync(one.Table, () => new TrimResult(
            one.HasChanges && replica.Retention.HasChanges(one.Table),
            isAwaited,
            replica.Retention.ShardDeadlines(one.Table, parts.Groups.Streams.ShardDuration)
                .GetValueOrDefault(one.Table, long.MaxValue)));

    /// <returns>Whether the trim deletes something, and nothing that a region, Kinesis or the journal needs.</returns>
    private static async Task<bool> PrepareAsync(GroupReplica replica, uint table, ChangeTrim trim)
    {
        ChangeOffset? Stored() => trim.TrimsChanges ? ReplicaComposer.StoredPosition(replica.Core, table) : null;

        // A consumer that is added meanwhile may start before the position from which the trim was computed.
        (ChangeOffset? before, bool isNeeded, ChangeOffset? after, ChangeOffset mark) =
            await replica.Core.Reads.RunAsync(
                table, () => (Stored(), trim.IsNeeded(), Stored(), replica.Retention.MarkOf(table)));
        return isNeeded && replica.Core.Events.Allows(
            !(trim.Limit() > mark && after >= before && trim.Limit() > after),
            $"trim the changes of the table with id {table}", "a change stays until its consumers have it");
    }

    /// <summary>
    /// Closes the open shard if it is old enough. If the write is not applied, the next iteration retries it.
    /// </summary>
    private async Task RollShardAsync(GroupReplica replica, uint table)
    {
        if (replica.FindSchema(table) is not { Stream: { } stream } schema)
        {
            return;
        }

        var shards = new ShardRegistry(
            replica.State,
            key => replica.State.Get(ColumnFamily.Meta, key) is { } stored
                ? new ReadOnlyMemory<byte>(stored)
                : default(ReadOnlyMemory<byte>?));
        long now = replica.Core.Clock.GetUtcNow().ToUnixTimeMilliseconds();
        long duration = (long)parts.Groups.Streams.ShardDuration.TotalMilliseconds;
        if (await replica.Core.Reads.RunAsync(table, () => shards.FindOpen(table, stream.Id)) is { } open
            && Math.Abs(now - open.StartedAtMs) >= duration) // a wrong clock may have started it in the future
        {
            var roll = new ShardRoll(new TableVersion(table, schema.Version), stream.Id, open.StartIndex);
            await replica.Sequencer.SubmitAsync(roll).WaitAsync(Stopping);
        }
    }
}
