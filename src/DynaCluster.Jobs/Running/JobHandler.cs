using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Reading;
using DynaCluster.Jobs.Driving;
using DynaCluster.Model.Items;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Jobs.Running;

/// <summary>The work of one kind of job. <see cref="JobRunner"/> does what all kinds have in common. Every method may
/// be run again after an interruption, and on two nodes at once.</summary>
internal abstract class JobHandler
{
    /// <summary>The phase in which the job's parts start.</summary>
    public virtual JobPhase FirstPhase => JobPhase.Running;

    /// <summary>May change the first phase and the parts of a job whose time has just been fixed.</summary>
    public virtual Task PrepareAsync(Job next, CancellationToken token) => Task.CompletedTask;

    /// <summary>Does the rest of one part in the job's current phase, and updates the part's progress.</summary>
    public abstract Task RunPartAsync(PartRun run, CancellationToken token);

    /// <summary>Called when all parts have finished the job's current phase.</summary>
    /// <returns>The next phase.</returns>
    public virtual Task<JobPhase> FinishPhaseAsync(Job job, CancellationToken token)
        => Task.FromResult(job.Phase == JobPhase.Checking ? JobPhase.Running : JobPhase.Completed);

    /// <summary>Frees what the handler keeps for work that has ended.</summary>
    public virtual void ReleaseUnused(CatalogSnapshot catalog)
    {
    }
}

/// <summary>One attempt at a part of a job.</summary>
/// <param name="part">A copy of the part's progress, which the handler updates.</param>
internal sealed class PartRun(JobContext context, Job job, JobPart part)
{
    private const int NoteTicks = 2;

    private long _notedAt = context.Time.GetTimestamp();

    public Job Job => job;

    public JobPart Part => part;

    /// <summary>Each note is a change of the catalog, so progress is noted only now and then.</summary>
    public bool IsNoteDue => context.Time.GetElapsedTime(_notedAt) >= NoteTicks * context.Settings.Tick;

    /// <summary>Adds an item to the part's totals.</summary>
    public void Count(in ArchiveRecord item)
    {
        part.Items++;
        part.Bytes += ItemSize.OfItem(new MapView((item.New.IsEmpty ? item.Old : item.New).Span));
    }

    /// <summary>Stores the part's progress. A later attempt starts after the key, with the present totals.</summary>
    public async Task NoteAsync(ReadOnlyMemory<byte> lastKey, CancellationToken token)
    {
        part.LastKey = ByteString.CopyFrom(lastKey.Span);
        JobNote note = new() { Id = job.Id, Phase = job.Phase, Part = part.Clone() };
        await context.AskCatalogAsync(new JobRequest { Note = note }, token);
        _notedAt = context.Time.GetTimestamp();
    }

    /// <summary>Checks that a backup gave as many items as its manifest counts.</summary>
    public void CheckCount(HashRangeAsOf source)
    {
        if (source.ExpectedItems is { } expected && part.Items != expected)
        {
            throw new ArchiveDamagedException(
                $"The manifest in {job.Source.Directory} counts {expected} items for group {part.Group}, "
                + $"but its files contain {part.Items}. Use another backup.");
        }
    }
}

/// <summary>A job cannot succeed, and is not retried.</summary>
/// <param name="code">DynamoDB's FailureCode; empty if it has none for the cause.</param>
public sealed class JobFailedException(string code, string message) : Exception(message)
{
    public string Code => code;
}
