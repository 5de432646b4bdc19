using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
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
            or ArchiveSelection or SetThroughputModeRequest or HotKeysRequest or Protocol.Shapes.CheckPermissionInput
            or TakeOverArchiveRequest => JsonFormatter.Default.Format(request),
        _ => null,
    };

    /// <returns>The reason of a response that reports a rejection in its field "refusal", or null.</returns>
    public static ApiError? RefusalOf(IMessage response)
        => response.Descriptor.FindFieldByName("refusal")?.Accessor.GetValue(response) is string { Length: > 0 } reason
            ? ApiErrors.Validation(reason)
            : null;

    /// <summary>Applies the Deny statements on the table that a backup of an earlier timeline turns out to hold.
    /// </summary>
    public static ApiError? AuthorizeArchived(string table, RequestAccess access) => access.Authorize(
        Demand.ToCopy(access.Permit.Actions[0].Name, table).Select(static one => one with { NeedsNoAllow = true }));

    /// <summary>Keys are a table's data, so a Deny of Scan hides them too. The keys of all tables need the permission
    /// on table/*, and no Deny on any of them.</summary>
    private IEnumerable<Demand> DemandsOf(HotKeysRequest request)
    {
        const string action = "dynacluster:HotKeys";
        return request.Table.Length > 0
            ? Demand.ToCopy(action, request.Table)
            : context.Catalog.Current.UserTables().SelectMany(static one => Demand.ToCopy(action, one.Name))
                .Select(static demand => demand with { NeedsNoAllow = true })
                .Prepend(new Demand(action, context.Options.TableArn("*")));
    }

    public async Task<ApiError?> AuthorizeAsync(IMessage request, RequestAccess access, CancellationToken token)
    {
        if (access.Permit.Scope != PermitScope.Resource)
        {
            return null; // the gatekeeper has decided
        }

        string action = access.Permit.Actions[0].Name;
        Outcome<Demand[]> source = request switch
        {
            VerifyTableRequest verify => Demand.ToCopy(action, verify.Table).ToArray(),
            HotKeysRequest keys => DemandsOf(keys).ToArray(),
            BeginRestoreRequest restore => await DemandsOfAsync(action, restore.Source ?? new(), token),
            _ => await DemandsOfAsync(action, (ArchiveSelection)request, token),
        };
        return source.Error ?? access.Authorize(request is BeginRestoreRequest { TargetName: var target }
            ? source.Value.Concat(Demand.ToFill(target))
            : source.Value);
    }

    /// <summary>A selection with a timeline has no ARN here, so it needs a permission on all resources. It may still
    /// name the items of a table of this cluster, so a Deny on that table applies too.</summary>
    private async Task<Outcome<Demand[]>> DemandsOfAsync(
        string action, ArchiveSelection selection, CancellationToken token)
    {
        CatalogSnapshot catalog = context.Catalog.Current;
        bool hasTimeline = selection.Timeline.Length > 0;
        bool isOwn = !hasTimeline || selection.Timeline.Split('/')[0] == catalog.Recovery.Timeline.Split('/')[0];

        // The archive finds a backup by its name, whatever kind the id has.
        JobId? id = isOwn && selection.Backup is { } given ? new JobId(given) { Kind = JobKind.Backup } : null;
        Outcome<Job?> backup = await _jobs.FindAsync(id, token);
        if (backup.Error is not null)
        {
            return backup.Error;
        }

        if (hasTimeline && id is not null && backup.Value is null && selection.Timeline == catalog.Recovery.Timeline)
        {
            return ApiErrors.BackupNotFound(id.Name); // its files may not have been deleted yet
        }

        string? named = backup.Value is { } job ? context.Options.BackupArn(job.Table.Name, job.Id.Name)
            : selection is { Backup: null, TableName: { Length: > 0 } table } ? table
            : null;
        if (!hasTimeline)
        {
            return Demand.ToCopy(action, named ?? "*").ToArray();
        }

        // The service checks the table of a backup that the catalog does not list, when it has read the manifest.
        return (named is null ? [] : Demand.ToCopy(action, named))
            .Select(static demand => demand with { NeedsNoAllow = true }).Prepend(new Demand(action, "*")).ToArray();
    }
}
