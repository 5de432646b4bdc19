using System.Collections.Concurrent;
using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Running;
using DynaCluster.Model.Items;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Backups;

/// <summary>
/// The backups of an incremental schedule. A full one writes an ordinary backup to the timeline's fulls/, and a
/// manifest that refers to it. An incremental one has a part for each range of its full backup, which writes the net
/// changes in the phase CHECKING. If they are too many or cannot be read, it continues as a full one.
/// </summary>
internal sealed partial class CopyHandler
{
    private const int ReasonLengthMax = 1000;

    /// <summary>An old file may stay unreadable for good, and the schedule waits for this job. A full backup does not
    /// need that file.</summary>
    private static readonly TimeSpan s_retryDurationMax = TimeSpan.FromHours(1);

    /// <summary>For each open job, the manifest of its previous backup. It lists all ranges, so reading it for each
    /// would cost the square of their number.</summary>
    private readonly ConcurrentDictionary<JobId, ArchiveManifest> _previous = new();

    private long _fullCount;
    private long _incrementalCount;

    /// <summary>How many such backups this node has finished since it started.</summary>
    public (long Full, long Incremental) Written
        => (Volatile.Read(ref _fullCount), Volatile.Read(ref _incrementalCount));

    public override async Task PrepareAsync(Job next, CancellationToken token)
    {
        if (next.Backup?.Full is null)
        {
            return;
        }

        (Job? previous, next.Backup.FullReason) = await ChoosePreviousAsync(next, token);
        if (previous is null)
        {
            return;
        }

        ArchiveManifest manifest;
        try
        {
            manifest = await Manifests.ReadAsync(archive, $"{previous.Directory}/{Manifests.Backup}", token);
            await FullBackups.FindAsync(archive, previous.Directory, manifest, token);
        }
        catch (Exception damage) when (IsLasting(next, damage))
        {
            next.Backup.FullReason = GiveUp(next, damage);
            return;
        }

        (next.Backup.Previous, next.Backup.Full) = (previous.Id, previous.Backup.Full);
        (next.Phase, next.Backup.FullBytes) = (JobPhase.Checking, previous.Backup.FullBytes);
        next.FullParts.Add(next.Parts);
        next.Parts.Clear();
        next.Parts.Add(manifest.Ranges.Select(range => new JobPart
        {
            Group = range.Group,
            LowHash = range.LowHash,
            HighHash = range.HighHash,
            Node = next.FullParts.First(part => part.HighHash >= range.LowHash).Node,
        }));
    }

    private static long SizeOf(ReadOnlyMemory<byte> image)
        => image.IsEmpty ? 0 : ItemSize.OfItem(new MapView(image.Span));

    private static ArchiveRange WithoutFiles(ArchiveRange range) => new()
    {
        Group = range.Group,
        LowHash = range.LowHash,
        HighHash = range.HighHash,
        Items = range.Items,
        Bytes = range.Bytes,
    };

    private static IEnumerable<ArchiveRange> StartsOf(IEnumerable<JobPart> parts) => parts.Select(static part
        => new ArchiveRange
        {
            Group = part.Group,
            LowHash = part.LowHash,
            HighHash = part.HighHash,
            StartIndex = part.StartIndex,
        });

    /// <summary>A schedule that keeps several backups alternates between two full ones, so that its last two backups
    /// never share a file.</summary>
    /// <returns>The newest backup of the full one whose turn it is, or else why the job must be a full backup.
    /// </returns>
    private async Task<(Job? Previous, string Reason)> ChoosePreviousAsync(Job job, CancellationToken token)
    {
        int fulls = Math.Min(2, job.Table.BackupSchedule.Keep);
        Job[] newest =
        [
            .. (await context.Summaries.ListAsync(JobKind.Backup, token))
                .Where(static one => one is { Phase: JobPhase.Completed, Backup.Full: not null })
                .Where(one => one.Table.Id == job.Table.Id)
                .OrderByDescending(one => context.IsInFuture(one.Id.CreatedAtMs)).Reverse()
                .DistinctBy(static one => one.Backup.Full).Take(fulls),
        ];
        BackupVerdicts verdicts = new(await VerifyHandler.ListAsync(context, token));
        return newest.Length == 0 ? (null, "The schedule has no full backup yet.")
            : newest.Any(one => verdicts.FindDamage(one) is not null)
                ? (null, "An earlier backup has failed its verification.")
            : newest.Length < fulls ? (null, "The schedule needs a second full backup.")
            : (newest[^1], "");
    }

    private async Task RunIncrementAsync(PartRun run, CancellationToken token)
    {
        try
        {
            await WriteChangesAsync(run, token);
        }
        catch (Exception damage) when (IsLasting(run.Job, damage))
        {
            run.Part.FullReason = GiveUp(run.Job, damage);
        }
    }

    private bool IsLasting(Job job, Exception failure) => failure is ArchiveDamagedException
        || (failure is IOException && context.NowMs - job.Id.CreatedAtMs >= s_retryDurationMax.TotalMilliseconds);

    private string GiveUp(Job job, Exception damage)
    {
        context.Log.IncrementGivenUp(job.Table.Name, damage.Message);
        return Files.InputException.Cut($"The changes could not be read: {damage.Message}", ReasonLengthMax);
    }

    /// <summary>The checkpoint counts the range's items as of the backup. So does the part once it is done; until then
    /// it counts the changes, because its progress must not decrease.</summary>
    private async Task WriteChangesAsync(PartRun run, CancellationToken token)
    {
        (Job job, JobPart part) = (run.Job, run.Part);
        string directory = $"{CopyComparison.TimelineOf(job)}/backups/{job.Backup.Previous.Name}";
        ArchiveManifest previous = _previous[job.Id] = _previous.GetValueOrDefault(job.Id)
            ?? await Manifests.ReadAsync(archive, $"{directory}/{Manifests.Backup}", token);
        ArchiveRange before = previous.Ranges.Single(one => one.Group == part.Group);
        ArchiveRange range = part.Checkpoint.Length == 0
            ? WithoutFiles(before)
            : await LoadCheckpointAsync(job, part, token);
        long tableBytes = Math.Max(job.ExpectedBytes, previous.Ranges.Sum(static one => one.Bytes));
        NetChanges changes = new(archive, context.SortSpace, directory, previous, job.FullParts);
        using DataFileWriter files = NewWriter(job, $"{part.Group}-changes");
        await foreach (ArchiveRecord change in context.PaceAsync(
            changes.ReadAsync(before, start => FlushAsync(job, previous, start, token), part.LastKey.Memory, token),
            token))
        {
            long bytes = SizeOf(change.New);
            range.Items += (change.New.IsEmpty ? 0 : 1) - (change.Old.IsEmpty ? 0 : 1);
            range.Bytes += bytes - SizeOf(change.Old);
            if (NetChanges.MustBeStored(change))
            {
                files.Add(change);
                (part.Items, part.Bytes) = (++part.ChangedItems, part.ChangedBytes += bytes);
            }

            if (files.IsFull && FindReasonToStop(run, tableBytes) is { } reason)
            {
                part.FullReason = reason;
                return;
            }

            await (files.IsFull ? EndFileAsync(run, files, range, change.Key, token) : Task.CompletedTask);
        }

        await files.FlushAsync(range.Corrections, token);
        (part.Items, part.Bytes) = (range.Items, range.Bytes);
        await (range.Corrections.Count == 0 ? Task.CompletedTask : SaveCheckpointAsync(run, range, token));
    }

    /// <summary>Saves the upload of changes that a full backup will replace.</summary>
    private string? FindReasonToStop(PartRun run, long tableBytes)
    {
        JobPart[] others =
        [
            .. context.Catalog.Current.Jobs.Where(job => job.Id.Equals(run.Job.Id)).SelectMany(static job => job.Parts)
                .Where(part => part.Group != run.Part.Group),
        ];
        return Array.Find(others, static part => part.FullReason.Length > 0)?.FullReason
            ?? (IncrementFacts.ReachesHalf(others.Append(run.Part).Sum(static part => part.ChangedBytes), tableBytes)
                ? IncrementFacts.HalfChanged
                : null);
    }

    /// <summary>As for a full backup, the files from the job's first markers on show whether its time is exact.
    /// </summary>
    private async Task<PointInTime> FlushAsync(
        Job job, ArchiveManifest previous, ArchiveRange start, CancellationToken token)
    {
        string timeline = CopyComparison.TimelineOf(job);
        return new PointInTime(timeline, job.Table, job.Time)
        {
            IsLatest = true,
            ListsFrom = await journals.FlushAsync(timeline, start, job.Time, previous.Backup.StartTime, token),
            Index = _index,
            IndexedBefore = job.Backup.StartTime,
        };
    }

    private async Task<JobPhase> FinishSharingAsync(Job job, CancellationToken token)
    {
        if (job.Backup.IsIncremental && IncrementFacts.FindReasonForFull(job.Parts) is not null)
        {
            return JobPhase.Running; // the catalog makes it a full backup
        }

        await CommitAsync(job, job.Directory, () => AssembleSharingAsync(job, token), token);
        _ = job.Backup.IsIncremental
            ? Interlocked.Increment(ref _incrementalCount)
            : Interlocked.Increment(ref _fullCount);
        return JobPhase.Completed;
    }

    private async Task<ArchiveManifest> AssembleSharingAsync(Job job, CancellationToken token)
    {
        if (job.Backup.IsIncremental)
        {
            return new ArchiveManifest(await AssembleAsync(job, token)) { Starts = { StartsOf(job.FullParts) } };
        }

        async Task<ArchiveManifest> AssembleFullAsync()
            => new(await AssembleAsync(job, token)) { Backup = new BackupJob(job.Backup) { Full = null } };
        ArchiveManifest full = await CommitAsync(job, DirectoryOf(job), AssembleFullAsync, token);
        return new ArchiveManifest
        {
            Id = job.Id,
            Table = job.Table,
            Time = job.Time,
            Backup = job.Backup,
            Ranges = { full.Ranges.Select(WithoutFiles) },
            Starts = { StartsOf(job.Parts) },
        };
    }
}
