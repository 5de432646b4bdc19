using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Recovery;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Identity;

/// <summary>Authorizes the operator methods for the tables, backups and identities that they read or change.
/// Thread-safe.</summary>
internal sealed class OperatorAuthorizer(RouterContext context)
{
    private readonly JobCatalog _jobs = new(context);

    /// <returns>The reason of a response that reports a rejection in its field "refusal", or null.</returns>
    public static ApiError? RefusalOf(IMessage response)
        => response.Descriptor.FindFieldByName("refusal")?.Accessor.GetValue(response) is string { Length: > 0 } reason
            ? ApiErrors.Validation(reason)
            : null;

    /// <summary>Applies the Denies on what a call turns out to read from the archive, including those of the DynamoDB
    /// action that does the same. Nobody can change an archived policy, so the root is exempt from it.</summary>
    /// <inheritdoc cref="SourceCheck" path="/param"/>
    public static ApiError? AuthorizeSource(Job source, AccessRecord? archived, bool isKept, RequestAccess access)
    {
        (string resource, string equivalent) = source.Source.Directory.Length > 0
            ? ($"{source.Table.Name}/backup/{source.Source.Directory.Split('/')[^1]}", "RestoreTableFromBackup")
            : (source.Table.Name, access.Permit.IsReadOnly ? "ExportTableToPointInTime" : "RestoreTableToPointInTime");
        InheritedRules? rules = archived is null || access.Caller?.Principal.Kind == PrincipalKind.Account
            ? null
            : InheritedRules.Of(archived);
        if (isKept && rules is not null && access.IsScanDenied(source.Table.Name, rules))
        {
            rules = null; // an operator may bring back a table that stays unreadable for them
        }

        return access.Authorize(Demand.ToCopy(access.Permit.Actions[0].Name, resource)
            .Union(Demand.ToCopy(equivalent, resource))
            .Select(static one => Demand.Implied(one.Action.Name, one.Resource))
            .Select(one => one with { Owner = source.Table.Id, Inherited = rules }));
    }

    public async Task<ApiError?> AuthorizeAsync(IMessage request, RequestAccess access, CancellationToken token)
    {
        access.Request = request;
        if (access.Permit.Actions is not [{ Name: var action } own])
        {
            return null;
        }

        // The gatekeeper has already required the Allow of a method that applies to the whole cluster.
        Outcome<Demand[]> demands = request switch
        {
            VerifyTableRequest verify => Demand.ToCopy(action, verify.Table).ToArray(),
            HotKeysRequest keys => DemandsOf(action, keys).ToArray(),
            AccessPatternsRequest { Table: "" } => new Demand[] { new(action, context.Options.TableArn("*")) },
            AccessPatternsRequest patterns => Demand.ToCopy(action, patterns.Table).ToArray(),
            BeginRestoreRequest restore => await DemandsOfAsync(action, restore.Source ?? new(), token),
            ArchiveSelection selection => await DemandsOfAsync(action, selection, token),
            RewindWindow or AimedRewind or HistoryRequest
                => await new JournalDemands(context, action).OfAsync(request, token),
            ScheduleChange or JobId or BeginVerifyRequest or DiscardChangesRequest when access.Caller is not null
                => await new JobDemands(_jobs, action).OfAsync(request, token),
            AccessChange { Record.Kind: AccessKind.Network } => Array.Empty<Demand>(), // IAM has no networks
            _ when own.ChangesIdentities && access.Caller is { } caller
                => IamDemandsOf(request, caller.Directory).ToArray(),
            _ when access.Permit.Scope != PermitScope.Resource => Array.Empty<Demand>(),
            _ => throw new InvariantBrokenException("a method that names a resource has demands"),
        };
        return demands.Error ?? access.Authorize(request is BeginRestoreRequest { TargetName: var target }
            ? demands.Value.Concat(Demand.ToFill(target))
            : demands.Value);
    }

    /// <summary>One method can do the work of many of IAM's writes, so a Deny of any of them applies.</summary>
    private IEnumerable<Demand> IamDemandsOf(IMessage request, AccessDirectory directory)
    {
        IEnumerable<string> identities = request switch
        {
            CreateKeyRequest key => [directory.IdentityArn(AccessKind.User, key.User)],
            KeyRequest key when AccessRules.FindKey(context.Catalog.Current.Identities, key.KeyId) is var (user, _)
                => [directory.IdentityArn(AccessKind.User, user.Name)],
            AccessChange { Record: { } record } change => record.Groups.Union(change.Removed?.Groups ?? [])
                .Take(2 * Limits.GroupsOfUserMax) // the catalog rejects more
                .Select(group => directory.IdentityArn(AccessKind.Group, group))
                .Prepend(directory.IdentityArn(record.Kind, record.Name, record.Path)),
            _ => [directory.IdentityArn(default, null)],
        };

        // If a wildcard denies them all, the error names the first one.
        PolicyAction first = PolicyAction.Of(request switch
        {
            AccessChange { Record.Kind: AccessKind.Policy } => "iam:CreatePolicy",
            AccessChange { Record.Kind: AccessKind.Provider } => "iam:CreateOpenIDConnectProvider",
            AccessChange { Record.Kind: <= AccessKind.Role and > 0 and var kind } => $"iam:Attach{kind}Policy",
            KeyRequest => "iam:UpdateAccessKey",
            _ => "iam:CreateAccessKey",
        });
        return from arn in identities
               from action in PolicyAction.IamWrites.Prepend(first)
               select new Demand(action, arn);
    }

    /// <summary>Keys are a table's data, so a Deny of Scan hides them too. The keys of all tables need the permission
    /// on table/* and on each of them, because an Allow can leave some out.</summary>
    private IEnumerable<Demand> DemandsOf(string action, HotKeysRequest request)
    {
        bool isOfAll = request.Table.Length == 0;
        TableDefinition[] tables =
            [.. context.Catalog.Current.UserTables().Where(table => isOfAll || table.Name == request.Table)];
        IEnumerable<Demand> indexes =
            from table in tables
            from index in table.Gsis
            where request.Index.Length == 0 || index.Name == request.Index
            from one in new[] { action, "Scan" }
            select Demand.Indirect(one, $"{table.Name}/index/{index.Name}");
        return !isOfAll ? Demand.ToCopy(action, request.Table).Concat(indexes) : tables
            .SelectMany(one => Demand.ToCopy(action, one.Name))
            .Prepend(new Demand(action, context.Options.TableArn("*"))).Concat(indexes);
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
