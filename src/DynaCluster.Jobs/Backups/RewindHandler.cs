using System.Buffers.Binary;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// Undoes the changes of a time window in the live table. All journal files are checked before the first item is
/// written. The groups decide about each item once more when they write it, so batches may be repeated.
/// </summary>
internal sealed class RewindHandler(JobContext context, ArchiveSources sources) : JobHandler
{
    /// <summary>After this many pauses at one locked item, the job shows that it waits.</summary>
    private const int LockWaitsMax = 32;

    private long _restoredItems;

    /// <summary>The items that the groups have confirmed to this node as restored, since it started.</summary>
    public long RestoredItems => Interlocked.Read(ref _restoredItems);

    public override JobPhase FirstPhase => JobPhase.Checking;

    public override async Task RunPartAsync(PartRun run, CancellationToken token)
    {
        HashRangeAsOf source = await sources.OpenAsync(run.Job, run.Part.LowHash, run.Part.HighHash, token);
        IAsyncEnumerable<(ArchiveRecord Change, RewindOutcome Outcome)> changes =
            new RewindCandidates(context, run.Job).ReadAsync(source, run.Part.LastKey.Memory, token);
        if (run.Job.Phase == JobPhase.Checking)
        {
            // The sort reads the whole journal before it returns a key.
            bool AllowsPartial(RewindOutcome outcome) => run.Job.Rewind.AllowsPartial
                || outcome is RewindOutcome.Pending or RewindOutcome.Restored;
            if (!await changes.Take(run.Job.Rewind.AllowsPartial ? 1 : int.MaxValue)
                .AllAsync(one => AllowsPartial(one.Outcome), token))
            {
                throw new JobFailedException(ApiErrors.RewindPartial.Type, ApiErrors.RewindPartial.Message);
            }

            return;
        }

        PartitionMap map = context.Catalog.Current.Map!; // the catalog has a job
        uint GroupOf(ArchiveRecord change) => map.GroupOf(BinaryPrimitives.ReadUInt64BigEndian(change.Key.Span));
        List<ArchiveRecord> batch = [];
        int bytes = 0;
        await foreach ((ArchiveRecord change, RewindOutcome outcome) in changes)
        {
            run.Part.HasDenials |= outcome == RewindOutcome.Denied;
            if (outcome != RewindOutcome.Pending)
            {
                continue;
            }

            if (batch is [var first, ..] && (GroupOf(first) != GroupOf(change)
                || batch.Count == Limits.ReplicatedVersionsMax || bytes >= Limits.ReplicatedStagedBytesMax / 2))
            {
                await SendAsync(run, batch, map, token);
                (batch, bytes) = ([], 0);
            }

            batch.Add(change);
            bytes += change.Length;
        }

        if (batch.Count > 0)
        {
            await SendAsync(run, batch, map, token);
        }
    }

    private static RewindItem ItemOf(uint table, ArchiveRecord change)
    {
        byte[] key = new byte[sizeof(uint) + change.Key.Length];
        BinaryPrimitives.WriteUInt32BigEndian(key, table);
        change.Key.CopyTo(key.AsMemory(sizeof(uint)));
        return new RewindItem
        {
            Key = UnsafeByteOperations.UnsafeWrap(key),
            Expected = UnsafeByteOperations.UnsafeWrap(change.New),
            Restored = UnsafeByteOperations.UnsafeWrap(change.Old),
            Stamp = WindowChanges.LateStampOf(change),
        };
    }

    /// <param name="batch">Changes of one group of the map.</param>
    private async Task SendAsync(PartRun run, List<ArchiveRecord> batch, PartitionMap map, CancellationToken token)
    {
        Job job = run.Job;
        (uint group, ulong epoch) = map.OwnerOf(BinaryPrimitives.ReadUInt64BigEndian(batch[0].Key.Span));
        for (int done = 0, waits = 0; done < batch.Count;)
        {
            uint version = context.Catalog.Current.Find(job.Table.Id)?.Definition.Version ?? job.Table.Version;
            RewindRequest request = new()
            {
                Target = new() { Group = group, RangeEpoch = epoch, Table = job.Table.Id, SchemaVersion = version },
                Rewind = job.Table.Recording.Rewind,
                WindowEnd = HybridTime.Of(job.Rewind.ToMs),
                AllowsGlobal = job.Rewind.AllowsGlobal,
                Items = { batch.Skip(done).Select(change => ItemOf(job.Table.Id, change)) },
            };
            RewindResponse response = await context.AskAsync(request, token);
            Interlocked.Add(ref _restoredItems, response.Restored);
            (done, waits) = (done + (int)response.Done, response.Done == 0 ? waits + 1 : 0);
            if (waits > LockWaitsMax)
            {
                throw new ApiException(ApiErrors.RewindAwaitsLock);
            }

            await (waits > 0 ? context.DelayAsync(context.Settings.Tick / 16, token) : Task.CompletedTask);
        }

        batch.ForEach(change => run.Count(change));
        if (run.IsNoteDue)
        {
            await run.NoteAsync(batch[^1].Key, token);
        }
    }
}
