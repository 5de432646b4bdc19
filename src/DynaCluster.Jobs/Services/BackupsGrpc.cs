using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Grpc.Core;

namespace DynaCluster.Jobs.Services;

/// <summary>Binds <see cref="BackupsService"/> to gRPC.</summary>
public sealed class BackupsGrpc : Protocol.Backups.BackupsBase
{
    private readonly BackupsService _service;
    private readonly JournalService _journal;
    private readonly DiscardService _discards;

    internal BackupsGrpc(BackupsService service, JournalService journal, DiscardService discards)
        => (_service, _journal, _discards) = (service, journal, discards);

    public override Task<ArchiveStatusResponse> ArchiveStatus(ArchiveStatusRequest request, ServerCallContext context)
        => request.ChecksFiles
            ? _service.CheckAsync(context.CancellationToken)
            : _service.StatusAsync(context.CancellationToken);

    public override Task<JobsResponse> ListJobs(JobQuery request, ServerCallContext context)
        => _service.AskAsync(new JobRequest { Query = request }, context.CancellationToken);

    public override Task<JobsResponse> CancelJob(JobId request, ServerCallContext context) => _service.AskAsync(
        new JobRequest { Note = new JobNote { Id = request, FailureMessage = "An operator cancelled the job." } },
        context.CancellationToken);

    public override Task<JobsResponse> SetSchedule(ScheduleChange request, ServerCallContext context)
        => _service.AskAsync(new JobRequest { Schedule = request }, context.CancellationToken);

    public override Task<JobsResponse> SetDefaultProtection(DefaultProtection request, ServerCallContext context)
        => _service.AskAsync(new JobRequest { DefaultProtection = request }, context.CancellationToken);

    public override Task<JobsResponse> DiscardHistory(JobId request, ServerCallContext context)
        => _service.AskAsync(new JobRequest { DiscardHistory = request }, context.CancellationToken);

    public override Task<DiscardChangesResponse> DiscardChanges(
        DiscardChangesRequest request, ServerCallContext context)
        => _discards.DiscardAsync(request, context.CancellationToken);

    public override Task<JobsResponse> BeginRewind(RewindWindow request, ServerCallContext context)
        => BeginAimedRewind(new AimedRewind { Window = request }, context);

    public override Task<JobsResponse> BeginAimedRewind(AimedRewind request, ServerCallContext context)
        => _journal.BeginRewindAsync(request, CallerOf(context), context.CancellationToken);

    public override Task ReadRewind(
        RewindWindow request, IServerStreamWriter<RewindPage> responseStream, ServerCallContext context)
        => ReadAimedRewind(new AimedRewind { Window = request }, responseStream, context);

    public override Task ReadAimedRewind(
        AimedRewind request, IServerStreamWriter<RewindPage> responseStream, ServerCallContext context)
        => _journal.ReadRewindAsync(request, CallerOf(context), responseStream.WriteAsync, context.CancellationToken);

    public override Task<HistoryResponse> ReadHistory(HistoryRequest request, ServerCallContext context)
        => _journal.ReadHistoryAsync(request, context.CancellationToken);

    public override Task<JobsResponse> BeginVerify(BeginVerifyRequest request, ServerCallContext context)
        => _service.BeginVerifyAsync(request, context.FindOrigin(), context.CancellationToken);

    public override Task<JobsResponse> BeginRestore(BeginRestoreRequest request, ServerCallContext context)
        => _service.BeginRestoreAsync(
            request, context.FindOrigin(), context.FindSourceCheck(), context.CancellationToken);

    public override Task<JobsResponse> ReplaceArchive(ReplaceArchiveRequest request, ServerCallContext context)
        => _service.ReplaceArchiveAsync(context.CancellationToken);

    public override Task<JobsResponse> TakeOverArchive(TakeOverArchiveRequest request, ServerCallContext context)
        => _service.TakeOverAsync(request.Cluster, context.CancellationToken);

    public override Task<JobsResponse> RetireCluster(RetireClusterRequest request, ServerCallContext context)
        => _service.RetireAsync(request.Timeline, context.CancellationToken);

    public override Task<ListLostClustersResponse> ListLostClusters(
        ListLostClustersRequest request, ServerCallContext context)
        => _service.ListLostAsync(context.CancellationToken);

    public override Task<RestoreIdentitiesResponse> RestoreIdentities(
        RestoreIdentitiesRequest request, ServerCallContext context)
        => _service.RestoreIdentitiesAsync(request.Timeline, context.FindOrigin(), context.CancellationToken);

    public override Task ReadArchive(
        ArchiveSelection request, IServerStreamWriter<ArchivePage> responseStream, ServerCallContext context)
        => _service.ReadAsync(request, responseStream.WriteAsync, context.FindSourceCheck(), context.CancellationToken);

    private static RewindCaller CallerOf(ServerCallContext context)
        => new(context.FindOrigin(), context.FindJobCaller());
}
