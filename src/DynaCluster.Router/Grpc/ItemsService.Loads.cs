using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using DynaCluster.Router.Imports;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Tables;
using Grpc.Core;

namespace DynaCluster.Router.Grpc;

/// <summary>The gRPC methods for client-driven bulk imports.</summary>
public sealed partial class ItemsService
{
    public override Task<LoadDescription> BeginLoad(BeginLoadRequest request, ServerCallContext context)
        => DescribeAsync(nameof(BeginLoad), context, async (jobs, access, token) =>
        {
            CreateTableRequest table = request.Table ?? new();
            ApiError? refusal = access.Authorize(
                    Demand.ToCreate("ImportTable", table).Prepend(new Demand("dynacluster:BeginLoad", table.TableName)))
                ?? (table.ResourcePolicy.Length > 0 ? ApiErrors.MemberNotSupported("ResourcePolicy") : null);
            Outcome<CreateTableWire> wire = refusal is null ? CreateTableWire.Of(table, _context.Options) : refusal;
            Outcome<TableDefinition> draft = wire.Error is { } wrong ? wrong : TableDraft.Create(wire.Value);
            return draft.Error is { } error
                ? error
                : await jobs.BeginAsync(draft.Value, new ImportJob { Source = request.Source }, access, token);
        });

    public override Task<LoadResponse> Load(LoadRequest request, ServerCallContext context)
        => AnswerAsync<LoadResponse>(
            nameof(Load),
            context,
            (answer, access, token) => new TableLoader(_context).LoadAsync(request, answer, access, token));

    public override Task<LoadDescription> NoteLoad(NoteLoadRequest request, ServerCallContext context)
        => DescribeAsync(nameof(NoteLoad), context, async (jobs, access, token) =>
        {
            ImportNote note = request.Note ?? new();
            string table = access.Caller is null
                ? ""
                : (await jobs.ReadAsync(token)).FirstOrDefault(one => one.Id == note.Job)?.TableName ?? "*";
            return access.Authorize([new Demand("dynacluster:NoteLoad", table), new Demand("ImportTable", table)])
                is { } denial
                ? denial
                : await jobs.NoteAsync(note, token);
        });

    public override Task<LoadDescription> DescribeLoad(DescribeLoadRequest request, ServerCallContext context)
        => DescribeAsync(nameof(DescribeLoad), context, async (jobs, access, token) =>
        {
            ImportJob? job = (await jobs.ReadAsync(token)).FirstOrDefault(
                one => request.Name == one.TableName || request.Name.Split('/')[^1] == ImportJobs.NameOf(one));

            // The job's errors can quote rows.
            Demand[] imported = job is null ? [] : [Demand.Indirect("DescribeImport", jobs.ArnOf(job))];
            return access.Authorize([new("dynacluster:DescribeLoad", job?.TableName ?? request.Name), .. imported])
                is { } denial ? denial
                : job is null ? ApiErrors.ImportNotFound
                : job;
        });

    private Task<LoadDescription> DescribeAsync(
        string operation, ServerCallContext context,
        Func<ImportJobs, RequestAccess, CancellationToken, Task<Outcome<ImportJob>>> act)
        => AnswerAsync<LoadDescription>(operation, context, async (answer, access, token) =>
        {
            Outcome<ImportJob> job = await act(new ImportJobs(_context), access, token);
            answer.Job = job.Error is null ? job.Value : null;
            return job.Error;
        });
}
