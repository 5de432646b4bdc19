using System.Buffers.Binary;
using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// Loads a new table from the archive. All files are checked before the first item is written. Items are not validated
/// again, because a stored item may legally not fit an index that was added later. They all get one version timestamp
/// and each key occurs once, so batches may be repeated and may overtake each other.
/// </summary>
internal sealed class RestoreHandler(JobContext context, ArchiveSources sources) : JobHandler
{
    private const int BatchesInFlightMax = 4;

    /// <summary>The items are stamped this long before the table's creation, so that any later write wins.</summary>
    private const long StampAgeMs = 3_600_000;

    /// <summary>The sources that no task is using, with their sorted journals, by job and group. A part therefore
    /// downloads its journal once, unless it moves to another node or the disk runs low.</summary>
    private readonly ConcurrentDictionary<(JobId Job, uint Group), HashRangeAsOf> _kept = new();

    public override JobPhase FirstPhase => JobPhase.Checking;

    public override async Task RunPartAsync(PartRun run, CancellationToken token)
    {
        (JobId, uint) key = (run.Job.Id, run.Part.Group);
        HashRangeAsOf source = _kept.TryRemove(key, out HashRangeAsOf? kept)
            ? kept
            : await sources.OpenAsync(run.Job, run.Part.LowHash, run.Part.HighHash, token);
        try
        {
            await (context.SortSpace.Disk.IsLow ? Task.CompletedTask : source.KeepJournalAsync(token));
            await (run.Job.Phase == JobPhase.Checking ? source.CheckAsync(token) : RestoreAsync(run, source, token));
        }
        finally
        {
            _kept[key] = source;
        }
    }

    public override void ReleaseUnused(CatalogSnapshot catalog)
    {
        foreach ((JobId id, uint group) in _kept.Keys)
        {
            bool isNeeded = catalog.Jobs.Any(job => job.Id.Equals(id) && job.IsActive
                && (job.Phase == JobPhase.Checking || job.Parts.Any(part => part.Group == group && !part.IsDone)));
            if ((!isNeeded || context.SortSpace.Disk.IsLow) && _kept.TryRemove((id, group), out HashRangeAsOf? source))
            {
                source.Release();
            }
        }
    }

    private async Task RestoreAsync(PartRun run, HashRangeAsOf source, CancellationToken token)
    {
        Queue<Task> sent = new();
        try
        {
            await LoadAsync(run, source, sent, token);
        }
        finally
        {
            await Task.WhenAny(Task.WhenAll(sent)); // the first failure is the one to report
        }

        await Task.WhenAll(sent);
        run.CheckCount(source);
    }

    private async Task LoadAsync(PartRun run, HashRangeAsOf source, Queue<Task> sent, CancellationToken token)
    {
        TableDefinition table = context.Catalog.Current.Find(run.Job.Restore.Target)?.Definition
            ?? throw new JobFailedException("", "The new table was deleted.");
        PartitionMap map = context.Catalog.Current.Map!; // the catalog has a table
        ItemExpiry expiry = new(run.Job.Table, context.NowMs);
        uint region = RegionId.Of(context.Catalog.Current.Cluster.Region);
        ReplicatedBatchRequest? batch = null;
        long bytes = 0;
        await foreach (ArchiveRecord item in source.ReadAsync(run.Part.LastKey.Memory, token))
        {
            uint group = map.GroupOf(BinaryPrimitives.ReadUInt64BigEndian(item.Key.Span));
            if (batch is not null && (batch.Target.Group != group || bytes >= Limits.ReplicatedStagedBytesMax * 3 / 4
                || batch.Changes.Count == Limits.ReplicatedVersionsMax))
            {
                await SendAsync(run, batch, sent, token);
                (batch, bytes) = (null, 0);
            }

            batch ??= new ReplicatedBatchRequest
            {
                Target = new Target { Group = group, Table = table.Id, SchemaVersion = table.Version },
                Load = true,
            };
            batch.Target.RangeEpoch = map.EpochOf(group);
            batch.Changes.Add(new VersionedItem
            {
                Key = UnsafeByteOperations.UnsafeWrap(item.Key),
                Item = UnsafeByteOperations.UnsafeWrap(item.New),
                Time = HybridTime.Of(table.CreatedAtMs - StampAgeMs),
                Region = region,
            });
            bytes += item.Length;
            run.Count(item);
            run.Part.ExpiredItems += expiry.HasExpired(item.New.Span) ? 1 : 0;
        }

        if (batch is not null)
        {
            await SendAsync(run, batch, sent, token);
        }
    }

    /// <summary>The part's totals must include exactly the items up to the end of this batch.</summary>
    private async Task SendAsync(PartRun run, ReplicatedBatchRequest batch, Queue<Task> sent, CancellationToken token)
    {
        sent.Enqueue(context.AskAsync(new ReplicationRequest { Group = batch.Target.Group, Batch = batch }, token));
        bool notes = run.IsNoteDue;
        while (sent.Count >= (notes ? 1 : BatchesInFlightMax))
        {
            await sent.Dequeue();
        }

        if (notes)
        {
            await run.NoteAsync(batch.Changes[^1].Key.Memory, token);
        }
    }
}
