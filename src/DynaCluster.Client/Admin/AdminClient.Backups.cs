using System.Runtime.CompilerServices;
using DynaCluster.Model;
using DynaCluster.Protocol;
using Grpc.Core;

namespace DynaCluster.Client.Admin;

// The archive and its jobs. Each method throws an AdminException if the node does not respond or rejects the request.
public sealed partial class AdminClient
{
    private static readonly TimeSpan s_jobDuration = TimeSpan.FromSeconds(60);

    /// <summary>For requests that may read many files in the archive.</summary>
    private static readonly TimeSpan s_archiveDuration = TimeSpan.FromMinutes(15);

    private Backups.BackupsClient Archive => new(_channel);

    /// <summary>Returns the state of the archive, the tables that it protects, and the open jobs.</summary>
    public async Task<ArchiveStatusResponse> ArchiveStatusAsync(CancellationToken token)
    {
        ArchiveStatusResponse response = await AskAsync(
            Archive.ArchiveStatusAsync, new ArchiveStatusRequest(), s_jobDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>The status, after the node has also looked for the files that restores need.</summary>
    public async Task<ArchiveStatusResponse> CheckArchiveAsync(CancellationToken token)
    {
        ArchiveStatusResponse response = await AskAsync(
            Archive.ArchiveStatusAsync, new ArchiveStatusRequest { ChecksFiles = true }, s_archiveDuration, token);
        return response.Refusal.Length == 0 ? response : throw new AdminException(response.Refusal);
    }

    /// <summary>Lists the jobs of one kind, oldest first. A completed backup job is the backup.</summary>
    /// <param name="table">The name of the source table, or null for all tables.</param>
    public async Task<IReadOnlyList<Job>> ListJobsAsync(JobKind kind, string? table, CancellationToken token)
    {
        List<Job> jobs = [];
        JobQuery query = new() { Id = new JobId { Kind = kind }, Limit = Limits.JobPageMax, TableName = table ?? "" };
        while (await QueryJobsAsync(query, token) is [.., var last] page)
        {
            jobs.AddRange(page);
            query.Id = last.Id;
        }

        return jobs;
    }

    /// <summary>Returns a job, or null if the cluster has no record of it.</summary>
    public async Task<Job?> FindJobAsync(JobId id, CancellationToken token)
        => await QueryJobsAsync(new JobQuery { Id = id }, token) is [var job] ? job : null;

    /// <summary>Fails a job unless it has already ended. A cancelled restore deletes its table.</summary>
    /// <returns>The job afterwards, or null if the cluster has no record of it.</returns>
    public Task<Job?> CancelJobAsync(JobId id, CancellationToken token)
        => ChangeJobAsync(Archive.CancelJobAsync, id, s_jobDuration, token);

    /// <summary>Sets the backup schedule of a table.</summary>
    /// <param name="schedule">Null removes the schedule and keeps its backups.</param>
    public Task SetBackupScheduleAsync(string table, BackupSchedule? schedule, CancellationToken token)
        => ChangeJobAsync(
            Archive.SetScheduleAsync, new ScheduleChange { TableName = table, Schedule = schedule }, s_jobDuration,
            token);

    /// <summary>Starts a job that reads a backup, or that compares a live table with the archive.</summary>
    public async Task<Job> BeginVerifyAsync(BeginVerifyRequest request, CancellationToken token)
        => (await ChangeJobAsync(Archive.BeginVerifyAsync, request, s_jobDuration, token))!; // or it is rejected

    /// <summary>Starts a job that restores a backup, or a table at a point in time, into a new table.</summary>
    public Task<Job> BeginRestoreAsync(ArchiveSelection source, string target, CancellationToken token)
        => BeginRestoreAsync(new BeginRestoreRequest { Source = source, TargetName = target }, token);

    /// <summary>Starts a restore, with all options of the request.</summary>
    public async Task<Job> BeginRestoreAsync(BeginRestoreRequest request, CancellationToken token)
        => (await ChangeJobAsync(Archive.BeginRestoreAsync, request, s_archiveDuration, token))!; // or it is rejected

    /// <summary>Gives up the recovery history of a deleted table. Its system backup stays.</summary>
    public Task DiscardHistoryAsync(JobId systemBackup, CancellationToken token)
        => ChangeJobAsync(Archive.DiscardHistoryAsync, systemBackup, s_jobDuration, token);

    /// <summary>Gives up the changes that the data disks keep for the journal, Kinesis or a stream.</summary>
    /// <returns>The number of partition groups that had such changes.</returns>
    public async Task<uint> DiscardChangesAsync(DiscardChangesRequest request, CancellationToken token)
    {
        DiscardChangesResponse response =
            await AskAsync(Archive.DiscardChangesAsync, request, s_archiveDuration, token);
        return response.Refusal.Length == 0 ? response.Groups : throw new AdminException(response.Refusal);
    }

    /// <summary>Creates an empty archive in place of one that is permanently lost. Point-in-time recovery restarts.
    /// </summary>
    public Task ReplaceArchiveAsync(CancellationToken token)
        => ChangeJobAsync(Archive.ReplaceArchiveAsync, new ReplaceArchiveRequest(), s_jobDuration, token);

    /// <summary>Makes the archive files of another cluster readable with this cluster's master key, for good.</summary>
    /// <param name="cluster">The other cluster's id.</param>
    public Task TakeOverArchiveAsync(string cluster, CancellationToken token) => ChangeJobAsync(
        Archive.TakeOverArchiveAsync, new TakeOverArchiveRequest { Cluster = cluster }, s_archiveDuration, token);

    /// <summary>Records that a lost cluster must not serve again, so that its nodes are held if they return.</summary>
    public Task RetireClusterAsync(string timeline, CancellationToken token) => ChangeJobAsync(
        Archive.RetireClusterAsync, new RetireClusterRequest { Timeline = timeline }, s_archiveDuration, token);

    /// <summary>Lists the other clusters and timelines in the archive, with their tables and backups.</summary>
    public async Task<IReadOnlyList<LostCluster>> ListLostClustersAsync(CancellationToken token)
    {
        ListLostClustersResponse response = await AskAsync(
            Archive.ListLostClustersAsync, new ListLostClustersRequest(), s_archiveDuration, token);
        return response.Refusal.Length == 0 ? response.Clusters : throw new AdminException(response.Refusal);
    }

    /// <summary>Reads the items of a backup, or of a table at a point in time. The first page has the table's
    /// definition. The items are complete only if the enumeration ends without an exception.</summary>
    public async IAsyncEnumerable<ArchivePage> ReadArchiveAsync(
        ArchiveSelection source, [EnumeratorCancellation] CancellationToken token)
    {
        using AsyncServerStreamingCall<ArchivePage> call = Archive.ReadArchive(source, cancellationToken: token);
        while (await ReadPageAsync(call.ResponseStream, token) is { } page)
        {
            yield return page.Refusal.Length == 0 ? page : throw new AdminException(page.Refusal);
        }
    }

    private async Task<TPage?> ReadPageAsync<TPage>(IAsyncStreamReader<TPage> pages, CancellationToken token)
        where TPage : class
    {
        try
        {
            return await pages.MoveNext(token) ? pages.Current : null;
        }
        catch (RpcException e)
        {
            token.ThrowIfCancellationRequested();
            throw new AdminException($"{Endpoint}: reading the archive failed: {e.Status.Detail}", e);
        }
    }

    private async Task<IReadOnlyList<Job>> QueryJobsAsync(JobQuery query, CancellationToken token)
    {
        JobsResponse response = await AskAsync(Archive.ListJobsAsync, query, s_jobDuration, token);
        return response.Refusal.Length == 0 ? response.Jobs : throw new AdminException(response.Refusal);
    }

    private async Task<Job?> ChangeJobAsync<TRequest>(
        Func<TRequest, CallOptions, AsyncUnaryCall<JobsResponse>> call, TRequest request, TimeSpan patience,
        CancellationToken token)
    {
        JobsResponse response;
        try
        {
            response = await AskAsync(call, request, patience, token);
        }
        catch (AdminException e) when (e.InnerException is RpcException
        {
            StatusCode: not (StatusCode.Unimplemented or StatusCode.Unauthenticated or StatusCode.PermissionDenied),
        } failure)
        {
            throw new AdminException(
                $"{e.Message.TrimEnd('.')}. The outcome is unknown; see `dyna backup status`.", failure);
        }

        return response.Refusal.Length == 0
            ? response.Jobs.FirstOrDefault()
            : throw new AdminException(response.Refusal);
    }
}
