using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Recovery;

/// <summary>Begins, finds and lists the catalog's jobs for the router. It sends no job request while a node that does
/// not know jobs could lead the catalog. Thread-safe.</summary>
internal sealed class JobCatalog(RouterContext context)
{
    private const int BeginAttemptsMax = 3;

    /// <summary>How long a request waits for something that normally takes a moment.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly Random _random = new(context.Random.Next());

    public RouterContext Context => context;

    /// <summary>Names a job's source by its id too, so that the job cannot begin for a later table of that name.
    /// </summary>
    public static TableDefinition Identify(TableDefinition table) => new() { Name = table.Name, Id = table.Id };

    /// <summary>Resolves a table's name or ARN. These operations have their own error for a missing table.</summary>
    public Outcome<string> ResolveTable(string? given)
    {
        Outcome<string> name = TableNameWire.Of(given, context.Options);
        return name.Error is { Type: "ResourceNotFoundException" } ? ApiErrors.BackupTableNotFound(given!) : name;
    }

    /// <returns>False if the condition is still not met after the time.</returns>
    public async Task<bool> WaitAsync(Func<CatalogSnapshot, bool> condition, TimeSpan time, CancellationToken token)
    {
        long begun = context.Time.GetTimestamp();
        while (true)
        {
            Task replaced = context.Catalog.Replaced;
            TimeSpan left = time - context.Time.GetElapsedTime(begun);
            bool isMet = condition(context.Catalog.Current);
            if (isMet || left <= TimeSpan.Zero)
            {
                return isMet;
            }

            try
            {
                await replaced.WaitAsync(left, context.Time, token);
            }
            catch (TimeoutException)
            {
                return condition(context.Catalog.Current);
            }
        }
    }

    /// <summary>Right after a start, the nodes may not have reported their archive yet, so this waits for them.
    /// </summary>
    /// <returns>The error for a request that needs the archive; null if the archive is usable.</returns>
    public async Task<ApiError?> CheckArchiveAsync(CancellationToken token)
    {
        if (CheckArchive(context.Catalog.Current) is null)
        {
            return null;
        }

        if (!await context.Partitions.ConfirmCatalogAsync(token))
        {
            return ApiErrors.CatalogUnconfirmed;
        }

        await WaitAsync(static catalog => CheckArchive(catalog) is null, Patience, token);
        return CheckArchive(context.Catalog.Current);
    }

    /// <summary>Gives the job an id and begins it. The catalog begins a job once for each id, so a request with an
    /// unknown outcome is repeated.</summary>
    /// <param name="target">The draft of a restore's new table.</param>
    public async Task<Outcome<JobResponse>> BeginAsync(
        JobKind kind, Job job, TableDefinition? target, RequestAccess access, CancellationToken token)
    {
        if (job.BulkPut is null && await CheckArchiveAsync(token) is { } unavailable)
        {
            return unavailable;
        }

        lock (_gate)
        {
            job.Id = JobId.Create(kind, context.Time.GetUtcNow(), _random);
        }

        job.Origin = access.Origin;
        JobRequest request = new() { Begin = new BeginJob { Job = job, Target = target } };
        Outcome<JobResponse> begun = await context.Partitions.AskJobsAsync(request, token);
        for (int attempt = 1; attempt < BeginAttemptsMax && begun.Error?.Code == ErrorCode.InternalFailure; attempt++)
        {
            begun = await context.Partitions.AskJobsAsync(request, token);

            // A repetition that was not applied says nothing about the first attempt.
            begun = begun.Error is { Status: >= 500 } ? ApiErrors.InternalFailure : begun;
        }

        return begun;
    }

    /// <returns>Null if there is no such job.</returns>
    public async Task<Outcome<Job?>> FindAsync(JobId? id, CancellationToken token)
    {
        Outcome<JobResponse> found = id is null ? new JobResponse() : await QueryAsync(new JobQuery { Id = id }, token);
        return found.Error is { } error ? error : found.Value.Job;
    }

    /// <summary>Lists up to a number of jobs, in the order of their ids.</summary>
    /// <param name="after">The list starts after this id, and has jobs of its kind.</param>
    /// <param name="table">Empty for all tables.</param>
    public Task<Outcome<List<Job>>> ListAsync(
        JobId after, string table, Func<Job, bool> filter, int count, CancellationToken token)
        => ListAsync(new JobQuery { Id = after, TableName = table }, filter, count, token);

    public async Task<Outcome<List<Job>>> ListAsync(
        JobQuery query, Func<Job, bool> filter, int count, CancellationToken token)
    {
        List<Job> jobs = [];
        while (jobs.Count < count)
        {
            Outcome<JobResponse> page = await QueryAsync(new JobQuery(query) { Limit = Limits.JobPageMax }, token);
            if (page.Error is not null || page.Value.Jobs.Count == 0)
            {
                return page.Error is { } error ? error : jobs;
            }

            jobs.AddRange(page.Value.Jobs.Where(filter).Take(count - jobs.Count));
            query = new JobQuery(query) { Id = page.Value.Jobs[^1].Id };
        }

        return jobs;
    }

    private static ApiError? CheckArchive(CatalogSnapshot catalog)
        => RecoveryFacts.CheckArchive(catalog.Recovery, catalog.Nodes.Values);

    private async Task<Outcome<JobResponse>> QueryAsync(JobQuery query, CancellationToken token)
        => await context.Partitions.AskJobsAsync(new JobRequest { Query = query }, token);
}
