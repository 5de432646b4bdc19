using DynaCluster.Archive.Formats;
using DynaCluster.Archive.Stores;
using DynaCluster.Model;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Salvage;

/// <summary>Writes salvaged tables. Nothing is listed as a backup or an export until <see cref="CommitAsync"/>.
/// </summary>
public abstract class SalvageOutput(IObjectStore store, SalvageSource source, TimeProvider time, Random random)
{
    /// <summary>Each part holds one file in memory.</summary>
    private const int PartsAtOnceMax = 4;

    /// <summary>One job for each table, with a part for each range.</summary>
    public IReadOnlyList<Job> Jobs { get; private set; } = [];

    protected IObjectStore Store => store;

    protected SalvageSource Source => source;

    protected TimeProvider Time => time;

    /// <summary>Writes the data files.</summary>
    public virtual async Task WriteAsync(CancellationToken token)
    {
        Jobs = [.. source.Tables.Select(table => Complete(new Job
        {
            Phase = JobPhase.Completed,
            Table = table,
            Time = source.Time,

            // A group can own two ranges here, so the parts have numbers of their own.
            Parts =
            {
                source.Ranges.Select(static (range, at)
                    => new JobPart { Group = (uint)at + 1, LowHash = range.Low, HighHash = range.High }),
            },
        }))];
        await Parallel.ForEachAsync(
            Jobs.SelectMany(static job => job.Parts, static (job, part) => (Job: job, Part: part)),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Math.Min(Environment.ProcessorCount, PartsAtOnceMax),
                CancellationToken = token,
            },
            (one, ending) => WritePartAsync(
                one.Job, one.Part, Until(source.Read(one.Job.Table, (int)one.Part.Group - 1), ending),
                CancellationToken.None));
    }

    /// <summary>Writes the manifests.</summary>
    /// <param name="warnings">What the tables may lack.</param>
    public abstract Task CommitAsync(IEnumerable<string> warnings, CancellationToken token);

    /// <summary>Deletes everything that this output has written.</summary>
    public async Task DiscardAsync(CancellationToken token)
    {
        foreach (string directory in Directories())
        {
            foreach (string file in await store.ListAllAsync(directory, token))
            {
                await store.DeleteAsync(file, token);
            }
        }
    }

    /// <summary>Sets the id, the directory and the kind of a job.</summary>
    protected abstract Job Complete(Job job);

    protected abstract ValueTask WritePartAsync(
        Job job, JobPart part, IEnumerable<ArchiveRecord> items, CancellationToken token);

    /// <summary>The directories that only this output writes to.</summary>
    protected abstract IEnumerable<string> Directories();

    /// <summary>Thread-safe.</summary>
    protected Random NewRandom() => random.Fork();

    /// <summary>After a failure or a signal, the parts stop between items. A cancelled write could still create its
    /// file after <see cref="DiscardAsync"/>.</summary>
    private static IEnumerable<ArchiveRecord> Until(IEnumerable<ArchiveRecord> items, CancellationToken ending)
    {
        foreach (ArchiveRecord item in items)
        {
            ending.ThrowIfCancellationRequested();
            yield return item;
        }
    }
}

/// <summary>The content of stopped data directories.</summary>
/// <param name="Tables">They replace those of the catalog.</param>
/// <param name="Ranges">Ascending and inclusive; together they cover all hashes.</param>
/// <param name="Time">The hybrid time of the latest write.</param>
/// <param name="Read">Returns a table's items in the range with this index, in key order. Thread-safe.</param>
public sealed record SalvageSource(
    CatalogSnapshot Catalog, IReadOnlyList<TableDefinition> Tables, IReadOnlyList<(ulong Low, ulong High)> Ranges,
    ulong Time, Func<TableDefinition, int, IEnumerable<ArchiveRecord>> Read);
