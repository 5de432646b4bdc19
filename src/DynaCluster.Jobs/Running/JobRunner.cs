using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Driving;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Running;

/// <summary>Turns the catalog's open jobs into tasks: one for each unfinished part, or else one that moves the job to
/// its next phase. It also decides whether a failure is retried or ends the job.</summary>
internal sealed class JobRunner(
    JobContext context,
    ClusterArchive archive,
    TimelineGuard guard,
    JobStarter starter,
    IReadOnlyDictionary<JobKind, JobHandler> handlers)
{
    /// <summary>A file that was just written may be missing from a listing, so damage must persist for a while.
    /// </summary>
    private const int DamageAttemptsMax = 4;

    private const int MessageLengthMax = 1000;

    /// <summary>Snapshots share a job until it changes, and every note of any job makes a snapshot.</summary>
    private readonly ConditionalWeakTable<Job, JobTask[]> _tasks = [];

    private JobId? _lastFailed;

    /// <summary>The number of jobs of each kind that this node has failed since it started.</summary>
    public ConcurrentDictionary<JobKind, long> Failures { get; } = new();

    public static string WordOf(JobKind kind) => kind switch
    {
        JobKind.Backup => "backup",
        JobKind.Restore => "restore",
        JobKind.Export => "export",
        JobKind.BaseCopy => "base copy",
        JobKind.Rewind => "rewind",
        _ => "verification",
    };

    public IEnumerable<JobTask> Tasks(CatalogSnapshot catalog)
    {
        foreach (JobHandler handler in handlers.Values)
        {
            handler.ReleaseUnused(catalog);
        }

        return catalog.Jobs.Where(job => handlers.ContainsKey(job.Id.Kind)).SelectMany(job
            => job is { IsActive: true, Node: not 0 } && catalog.Nodes[job.Node].State != NodeState.Active
                ? TasksOf(job, isNodeRemoved: true)
                : _tasks.GetValue(job, one => [.. TasksOf(one, isNodeRemoved: false)]));
    }

    private static string NameOf(Job job) => $"{WordOf(job.Id.Kind)} {job.Id.Name}";

    /// <summary>Groups that are unavailable, throttled or out of disk space (status 503) recover by themselves.
    /// </summary>
    private static bool IsTransient(Exception failure) => failure is IOException
        || (failure is ApiException { Error: var error } && (error.Status >= 500
            || error.Type is "ThrottlingException" or "ProvisionedThroughputExceededException"));

    private IEnumerable<JobTask> TasksOf(Job job, bool isNodeRemoved)
    {
        string name = NameOf(job);
        JobTask Task(string step, ulong owner, Func<CancellationToken, Task> run, uint group = 0) => new(
            $"{name} of table {job.Table.Name} ({job.Phase.ToString().ToLowerInvariant()}{step})", owner, run)
        {
            CanBeTakenOver = job.Node == 0,
            NeedsArchive = true,
            OnFailureAsync = (failure, count, token) => HandleAsync(job, group, failure, count, token),
        };

        if (isNodeRemoved)
        {
            return [Task(", node removed", 0, _ => throw new JobFailedException("", "The job's node was removed."))];
        }

        JobPart[] unfinished = [.. job.Parts.Where(static part => !part.IsDone)];
        return job.Phase == JobPhase.Starting ? [Task("", 0, token => StartAsync(job, token))]
            : job.Phase == JobPhase.Cleaning ? [Task("", 0, token => CleanAsync(job, token))]
            : unfinished.Length == 0 ? [Task(", finishing", job.Node, token => FinishAsync(job, token))]
            : unfinished.Select(PartTask);

        JobTask PartTask(JobPart part)
        {
            JobTask task = Task($", group {part.Group}", part.Node, token => RunAsync(job, part, token), part.Group);
            return task with { HeavyJob = name };
        }
    }

    private async Task StartAsync(Job job, CancellationToken token)
    {
        Job next = await starter.StartAsync(job, token);
        next.Phase = handlers[job.Id.Kind].FirstPhase;
        await handlers[job.Id.Kind].PrepareAsync(next, token);
        await NoteAsync(job, new JobNote { Next = next }, token);
    }

    private async Task RunAsync(Job job, JobPart part, CancellationToken token)
    {
        PartRun run = new(context, job, part.Clone());
        await handlers[job.Id.Kind].RunPartAsync(run, token);
        run.Part.IsDone = true;
        await run.NoteAsync(default, token);
    }

    private async Task FinishAsync(Job job, CancellationToken token)
    {
        Job next = new() { Phase = await handlers[job.Id.Kind].FinishPhaseAsync(job, token) };
        next.Parts.Add(job.Parts.Select(static part => new JobPart(part) { IsDone = false }));
        string mismatch = job.Parts.FirstOrDefault(static part => part.Mismatch.Length > 0)?.Mismatch ?? "";
        if (mismatch.Length > 0)
        {
            NoteFailure(job, mismatch, null);
        }
        else if (next.Phase == JobPhase.Completed)
        {
            (string name, long items) = (NameOf(job), job.Parts.Sum(static part => part.Items));
            context.Log.JobCompleted(name, job.Table.Name, items);
        }

        await NoteAsync(job, new JobNote { Next = next, FailureMessage = mismatch }, token);
    }

    /// <summary>Files in an earlier timeline are left alone, because another cluster may own them.</summary>
    private async Task CleanAsync(Job job, CancellationToken token)
    {
        if (job.Directory.StartsWith(await guard.ConfirmAsync(token) + "/", StringComparison.Ordinal))
        {
            await archive.DiscardAsync(job.Directory, token);
        }

        await NoteAsync(job, new JobNote { Next = new Job { Phase = JobPhase.Failed } }, token);
    }

    private async Task HandleAsync(Job job, uint group, Exception failure, int count, CancellationToken token)
    {
        string message = Files.InputException.Cut(
            failure is ApiException { Error.Type: "ResourceNotFoundException" } ? "The table was deleted."
                : (failure as ApiException)?.Error.Message ?? failure.Message,
            MessageLengthMax);

        // A system backup is the last copy of its table. While it is open, it keeps its source files from expiring.
        if (IsTransient(failure) || !job.IsActive || (failure is ArchiveDamagedException && count < DamageAttemptsMax)
            || (job.Backup is { IsSystem: true }
                && context.Catalog.Current.Recovery.RetentionTimeMs < job.Backup.ExpiresAtMs))
        {
            if (count > 1 && message != job.Delay)
            {
                await NoteAsync(job, new JobNote { Delay = message }, token);
            }

            return;
        }

        bool isBug = failure is not (ArchiveDamagedException or JobFailedException or ApiException);
        NoteFailure(job, message, isBug ? failure : null);
        string code = failure is ArchiveDamagedException && job.Id.Kind is JobKind.Verify or JobKind.Restore
            ? BackupVerdicts.Damaged
            : (failure as JobFailedException)?.Code ?? "";
        await NoteAsync(job, new JobNote { FailureCode = code, FailureMessage = message, FailedGroup = group }, token);
    }

    private void NoteFailure(Job job, string message, Exception? bug)
    {
        if (job.Id.Equals(Interlocked.Exchange(ref _lastFailed, job.Id)))
        {
            return; // several parts of a job often fail at once
        }

        context.Log.JobFailed(bug, NameOf(job), job.Table.Name, message);
        Failures.AddOrUpdate(job.Id.Kind, 1, static (_, count) => count + 1);
    }

    private Task<JobResponse> NoteAsync(Job job, JobNote note, CancellationToken token)
    {
        (note.Id, note.Phase) = (job.Id, job.Phase);
        return context.AskCatalogAsync(new JobRequest { Note = note }, token);
    }
}
