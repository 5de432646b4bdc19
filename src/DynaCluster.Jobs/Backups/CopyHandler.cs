using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Journals;
using DynaCluster.Archive.Reading;
using DynaCluster.Archive.Stores;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Journals;
using DynaCluster.Jobs.Running;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Telemetry;
using Google.Protobuf;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// Writes backups and base copies. Each part writes data files and lists them in a checkpoint file, and the manifest is
/// assembled from the last checkpoints. A user's backup also gets the corrections that bring its files to its time. A
/// system backup is read from the archive, so its files are exact already.
/// </summary>
internal sealed partial class CopyHandler(
    JobContext context, ClusterArchive archive, TimelineGuard guard, JournalArchiver journals, ArchiveSources sources)
    : JobHandler
{
    /// <summary>Each journal file is read at most this often between two verifications of a table.</summary>
    private const int ReadsPerInterval = 7;

    private readonly JournalIndex _index = new(context.Time, context.Settings.VerifyInterval / ReadsPerInterval);

    public override void ReleaseUnused(CatalogSnapshot catalog)
    {
        _index.Expire();
        foreach (JobId id in _previous.Keys.Except(
            catalog.Jobs.Where(static job => job.Phase == JobPhase.Checking).Select(static job => job.Id)))
        {
            _previous.TryRemove(id, out _);
        }
    }

    public override async Task RunPartAsync(PartRun run, CancellationToken token)
    {
        (Job job, JobPart part) = (run.Job, run.Part);
        if (job.Phase == JobPhase.Comparing)
        {
            CopyComparison comparison = new(context, archive, sources, job.BaseCopy.IsScheduled ? _index : null);
            (ErrorCode code, part.Mismatch) = await comparison.FindMismatchAsync(job, part, token);
            part.MismatchCode = (uint)code;
            return;
        }

        if (job.Backup is { IsIncremental: true })
        {
            await RunIncrementAsync(run, token);
            return;
        }

        ArchiveRange range = await LoadCheckpointAsync(job, part, token);
        using DataFileWriter files = NewWriter(job, $"{part.Group}-data");
        IAsyncEnumerable<ArchiveRecord> items = job.Source is null
            ? ReadLiveAsync(job, part, range, token)
            : (await sources.OpenAsync(job, part.LowHash, part.HighHash, token)).ReadAsync(part.LastKey.Memory, token);
        await foreach (ArchiveRecord item in context.PaceAsync(items, token))
        {
            files.Add(item);
            run.Count(item);
            await (files.IsFull ? EndFileAsync(run, files, range, item.Key, token) : Task.CompletedTask);
        }

        await files.FlushAsync(range.Files, token);
        if (job.Source is null)
        {
            ulong listsFrom =
                await journals.FlushAsync(CopyComparison.TimelineOf(job), range, job.Time, part.StartTime, token);
            await (job.Backup is null ? Task.CompletedTask : CorrectAsync(run, range, listsFrom, token));
        }

        await SaveCheckpointAsync(run, range, token);
    }

    public override async Task<JobPhase> FinishPhaseAsync(Job job, CancellationToken token)
    {
        if (job.Phase == JobPhase.Comparing)
        {
            return JobPhase.Completed;
        }

        if (job.Backup?.Full is not null)
        {
            return await FinishSharingAsync(job, token);
        }

        await CommitAsync(job, job.Directory, () => AssembleAsync(job, token), token);
        return job.BaseCopy is { Compares: true } ? JobPhase.Comparing : JobPhase.Completed;
    }

    /// <summary>Where a job writes its data files and checkpoints.</summary>
    private static string DirectoryOf(Job job)
        => (job.Backup is { IsIncremental: false } ? job.Backup.FindFullDirectory(job.Directory) : null)
            ?? job.Directory;

    private async Task<ArchiveManifest> AssembleAsync(Job job, CancellationToken token)
    {
        ArchiveManifest manifest = new() { Id = job.Id, Table = job.Table, Time = job.Time, Backup = job.Backup };
        foreach (JobPart part in job.Parts)
        {
            manifest.Ranges.Add(await LoadCheckpointAsync(job, part, token));
        }

        return manifest;
    }

    /// <summary>Writes a directory's manifest, unless an earlier attempt has done so.</summary>
    private async Task<ArchiveManifest> CommitAsync(
        Job job, string directory, Func<Task<ArchiveManifest>> create, CancellationToken token)
    {
        string name = job.Backup is null ? Manifests.Copy : Manifests.Backup;
        if (await Manifests.FindAsync(archive, $"{directory}/{name}", token) is not { } manifest)
        {
            await Manifests.WriteAsync(archive, $"{directory}/{name}", manifest = await create(), token);
        }

        // What the manifest does not list are checkpoints, and the files of interrupted attempts.
        await guard.ConfirmAsync(token);
        IEnumerable<string> unused = (await archive.ListAsync(directory, token)).Except(
            manifest.Ranges.SelectMany(static range => range.Files.Concat(range.Corrections))
                .Select(static file => file.Name).Append(name));
        if (context.Log.Allows(
            job.Parts.All(part => manifest.Ranges.Any(range => range.Group == part.Group)),
            $"delete the unlisted files in {directory}", "a manifest lists every part of its job"))
        {
            await archive.TryDeleteAsync(directory, unused, token);
        }

        return manifest;
    }

    private async IAsyncEnumerable<ArchiveRecord> ReadLiveAsync(
        Job job, JobPart part, ArchiveRange range, [EnumeratorCancellation] CancellationToken token)
    {
        (ByteString after, ulong from) = (part.LastKey, part.LowHash);
        while (true)
        {
            // The group may split during the copy, so the next page comes from the owner of the next hash (hazard E45).
            CatalogSnapshot catalog = context.Catalog.Current;
            PartitionMap map = catalog.Map!; // the catalog has a job
            (uint group, ulong low, ulong high) = map.At(map.PositionOf(from));
            if (low < part.LowHash || high > part.HighHash)
            {
                throw new ApiException(ApiErrors.RangeChanged); // the job began with a newer map than this node has
            }

            ItemPageRequest request = new()
            {
                Group = group,
                RangeEpoch = map.EpochOf(group),
                Table = job.Table.Id,
                AfterKey = after,
                MarkerIndex = part.StartIndex,
            };
            ItemPageResponse page = await context.AskAsync(request, token);
            NoteRead(range, catalog.Cluster, group, page.AppliedIndex);
            for (int at = 0; at < page.Keys.Count; at++)
            {
                yield return new ArchiveRecord(page.Keys[at].Memory, page.Items[at].Memory);
            }

            if (page.Keys.Count == 0 && high >= part.HighHash)
            {
                yield break;
            }

            (after, from) = page.Keys is [.., var last] ? (last, from) : (after, high + 1);
        }
    }

    /// <summary>A page of a child also shows everything that its ancestors did before their splits.</summary>
    private static void NoteRead(ArchiveRange range, ClusterDefinition cluster, uint group, long index)
    {
        while (group != range.Group)
        {
            range.ChildEndIndexes[group] = Math.Max(range.ChildEndIndexes.GetValueOrDefault(group), index);
            GroupSplit origin = cluster.Splits.Single(split => split.Child == group);
            (group, index) = (origin.Parent, origin.Index);
        }

        range.EndIndex = Math.Max(range.EndIndex, index);
    }

    private async Task CorrectAsync(PartRun run, ArchiveRange range, ulong listsFrom, CancellationToken token)
    {
        Job job = run.Job;
        TableAsOf copy = new(archive, context.SortSpace, DirectoryOf(job), range)
        {
            Point = new PointInTime(CopyComparison.TimelineOf(job), job.Table, job.Time)
            {
                IsLatest = true,
                ListsFrom = listsFrom,
            },
        };
        using DataFileWriter files = NewWriter(job, $"{range.Group}-corrections");
        await foreach (ArchiveRecord correction in context.PaceAsync(copy.ReadCorrectionsAsync(default, token), token))
        {
            files.Add(correction);
            if (files.IsFull)
            {
                await files.FlushAsync(range.Corrections, token);
            }
        }

        await files.FlushAsync(range.Corrections, token);
        if (range.Corrections.Count == 0)
        {
            return;
        }

        // A restore compares its count with the manifest, so the count must be that of the corrected files.
        (run.Part.Items, run.Part.Bytes) = (0, 0);
        TableAsOf corrected = new(archive, context.SortSpace, DirectoryOf(job), range);
        await foreach (ArchiveRecord item in context.PaceAsync(corrected.ReadAsync(default, token), token))
        {
            run.Count(item);
        }
    }

    private async Task EndFileAsync(
        PartRun run, DataFileWriter files, ArchiveRange range, ReadOnlyMemory<byte> lastKey, CancellationToken token)
    {
        await files.FlushAsync(run.Job.Backup is { IsIncremental: true } ? range.Corrections : range.Files, token);
        if (run.IsNoteDue)
        {
            await SaveCheckpointAsync(run, range, token);
            await run.NoteAsync(lastKey, token);
        }
    }

    private DataFileWriter NewWriter(Job job, string prefix)
        => new(archive, DirectoryOf(job), prefix, context.NewRandom()) { FileBytes = context.Settings.FileBytes };

    private async Task<ArchiveRange> LoadCheckpointAsync(Job job, JobPart part, CancellationToken token)
    {
        string key = $"{DirectoryOf(job)}/{part.Checkpoint}";
        return part.Checkpoint.Length == 0
            ? new ArchiveRange
            {
                Group = part.Group,
                LowHash = part.LowHash,
                HighHash = part.HighHash,
                StartIndex = part.StartIndex,
                Items = part.Items,
                Bytes = part.Bytes,
            }
            : ArchiveRange.Parser.ParseFrom(
                Blocks.Decode(await archive.GetAsync(key, token) ?? throw ArchiveDamagedException.Missing(key), key));
    }

    private Task SaveCheckpointAsync(PartRun run, ArchiveRange range, CancellationToken token)
    {
        JobPart part = run.Part;
        if (run.Job.Backup is not { IsIncremental: true })
        {
            (range.Items, range.Bytes) = (part.Items, part.Bytes);
        }

        part.StoredBytes = range.Files.Concat(range.Corrections).Sum(static file => file.Length);
        part.Checkpoint = $"{part.Group}-checkpoint-{context.NewRandom().NextInt64():x16}";
        return archive.PutAsync($"{DirectoryOf(run.Job)}/{part.Checkpoint}", Blocks.Encode(range.ToByteArray()), token);
    }
}
