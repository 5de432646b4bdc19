using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Jobs.Driving;

/// <summary>Lists the jobs of a kind for the periodic tasks of the catalog's leader. It reads them once, and then
/// follows the changes. The jobs are shared summaries (<see cref="JobChanges.Summarize"/>). Thread-safe.</summary>
internal sealed class JobSummaries(JobContext context)
{
    private static readonly Comparer<JobId> s_order = Comparer<JobId>.Create(
        static (x, y) => (x.CreatedAtMs, x.Number).CompareTo((y.CreatedAtMs, y.Number)));

    private readonly Lock _gate = new();
    private readonly Dictionary<JobKind, (JobChanges? Seen, SortedDictionary<JobId, Job> Jobs)> _known = [];

    /// <summary>Lists all jobs of a kind, oldest first, at least as of the call.</summary>
    public async Task<List<Job>> ListAsync(JobKind kind, CancellationToken token)
    {
        await context.AskCatalogAsync(new JobRequest { Query = new JobQuery() }, token);
        if (TryUpdate(kind) is { } updated)
        {
            return updated;
        }

        JobChanges? before = context.Catalog.Current.EndedJobs;
        List<Job> jobs = (await context.ListJobsAsync(kind, token)).ConvertAll(JobChanges.Summarize);
        lock (_gate)
        {
            _known[kind] = (before, new(jobs.ToDictionary(static job => job.Id), s_order));
        }

        return jobs;
    }

    private List<Job>? TryUpdate(JobKind kind)
    {
        lock (_gate)
        {
            CatalogSnapshot catalog = context.Catalog.Current;
            (JobChanges? seen, SortedDictionary<JobId, Job> jobs) = _known.GetValueOrDefault(kind);
            if (catalog.EndedJobs?.Since(seen) is not { } changes)
            {
                return null;
            }

            foreach ((JobId id, Job? job) in changes
                .Concat(catalog.Jobs.Select(static open => (open.Id, (Job?)JobChanges.Summarize(open))))
                .Where(one => one.Item1.Kind == kind))
            {
                if (job is null)
                {
                    jobs.Remove(id);
                }
                else
                {
                    jobs[id] = job;
                }
            }

            _known[kind] = (catalog.EndedJobs, jobs);
            return [.. jobs.Values];
        }
    }
}
