using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Recovery;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Identity;

/// <summary>Authorizes the operator methods that reveal or copy a table's items, and describes all operator calls for
/// the audit log. Thread-safe.</summary>
internal sealed class OperatorAuthorizer(RouterContext context)
{
    private const int ParameterBytesMax = 32 * 1024;

    private readonly JobCatalog _jobs = new(context);

    /// <summary>Only messages that are known to hold no secrets and no keys of items are shown.</summary>
    public static string? ParametersOf(IMessage request) => request switch
    {
        _ when request.CalculateSize() > ParameterBytesMax => null,
        CreateKeyRequest key => JsonFormatter.Default.Format(new CreateKeyRequest(key) { Secret = "" }),
        AccessChange { Keys.Count: 0 } or KeyRequest or RemoveNodeRequest or TransferLeadershipRequest
            or AddRegionRequest or RemoveRegionRequest or ScheduleChange or JobId or BeginRestoreRequest
            or ArchiveSelection => JsonFormatter.Default.Format(request),
        _ => null,
    };

    /// <returns>The reason of a response that reports a rejection in its field "refusal", or null.</returns>
    public static ApiError? RefusalOf(IMessage response)
        => response.Descriptor.FindFieldByName("refusal")?.Accessor.GetValue(response) is string { Length: > 0 } reason
            ? ApiErrors.Validation(reason)
            : null;

    public async Task<ApiError?> AuthorizeAsync(IMessage request, RequestAccess access, CancellationToken token)
    {
        if (access.Permit.Scope != PermitScope.Resource)
        {
            return null; // the gatekeeper has decided
        }

        string action = access.Permit.Actions[0].Name;
        Outcome<string> source = request switch
        {
            VerifyTableRequest verify => verify.Table,
            BeginRestoreRequest restore => await ResourceOfAsync(restore.Source, access, token),
            _ => await ResourceOfAsync((ArchiveSelection)request, access, token),
        };
        return source.Error ?? access.Authorize(request is BeginRestoreRequest { TargetName: var target }
            ? Demand.ToRestore(action, source.Value, target)
            : Demand.ToCopy(action, source.Value));
    }

    /// <summary>The tables of another cluster have no ARN here, so they need a permission on all resources.</summary>
    private async Task<Outcome<string>> ResourceOfAsync(
        ArchiveSelection? selection, RequestAccess access, CancellationToken token)
    {
        if (selection is null || selection.Timeline.Length > 0
            || (selection.Backup is not null && access.Caller is null))
        {
            return "*";
        }

        Outcome<Job?> backup = await _jobs.FindAsync(selection.Backup, token);
        return backup.Error is { } error ? error
            : backup.Value is { } job ? context.Options.BackupArn(job.Table.Name, job.Id.Name)
            : selection is { Backup: null, TableName: { Length: > 0 } table } ? table
            : "*";
    }
}
