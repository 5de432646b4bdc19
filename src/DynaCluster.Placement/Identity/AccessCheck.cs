using System.Globalization;
using System.Net;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>Explains how a request would be decided, with the evaluator that decides real ones.</summary>
public static class AccessCheck
{
    private const string DefaultSessionName = "check";

    public static Outcome<CheckAccessResponse> Run(CheckAccessRequest request, AccessState state)
    {
        CatalogSnapshot catalog = state.Catalog.Current;
        AccessDirectory directory = state.DirectoryOf(catalog);
        PolicyAction? action = PolicyAction.Find(request.Action) ?? PolicyAction.Find("dynamodb:" + request.Action);
        AccessResource? resource = AccessResource.Find(request.Resource, catalog, directory);
        if (action is null || resource is null)
        {
            return ApiErrors.Validation(action is null
                ? $"There is no action {request.Action}. Transactions and PartiQL use the actions of their parts, such "
                    + "as PutItem or PartiQLSelect."
                : "The resource must be an ARN, a table's name, or *.");
        }

        if (action.IsSearch && !resource.Arn.Contains("/index/", StringComparison.Ordinal))
        {
            return ApiErrors.Validation(
                "SearchVectors is decided for an index. Give the resource as TABLE/index/INDEX.");
        }

        ContextValue[] context = [.. request.Context, .. DefaultsOf(action, resource, request.Context)];
        Outcome<Principal> principal = FindPrincipal(request, directory, state.Time);
        Outcome<RequestFacts> facts = principal.Error is { } missing
            ? missing
            : FactsOf(context, principal.Value, directory, state.Time);
        if (facts.Error is not null)
        {
            return facts.Error;
        }

        uint owner = LikelyOwnerOf(resource, catalog);
        resource = resource.OwnedBy(owner, catalog);
        AccessResource? table = resource.TableName is { } name ? AccessResource.Find(name, catalog, directory) : null;
        CheckAccessResponse response =
            Explain(new("", principal.Value, directory), action, resource, table?.OwnedBy(owner, catalog), facts.Value);
        response.Context.Add(context);
        response.Warnings.Add(new PolicyWarnings(directory, state.Time).Of(principal.Value, resource));
        if (resource.Arn.Split(':') is [_, _, "dynamodb", not "" and var region, ..] && region != directory.Region)
        {
            response.Warnings.Add($"The policy and tags in {region} were not evaluated. Repeat the check there.");
        }

        return response;
    }

    private static CheckAccessResponse Explain(
        Caller caller, PolicyAction action, AccessResource resource, AccessResource? table, RequestFacts facts)
    {
        Principal principal = caller.Principal;
        AccessResource identity = resource.Arn == "*" ? new(caller.Directory.IdentityArn(default, null)) : resource;
        if ((action.ChangesIdentities ? PolicyAction.IamWrites : [])
            .FirstOrDefault(one => !identity.Decide(principal, one, facts).IsAllowed) is { } veto)
        {
            (action, resource) = (veto, identity);
        }

        PolicyAction scan = PolicyAction.Of("Scan");
        if (action.CopiesItems && table?.Decide(principal, scan, facts).Verdict == Verdict.ExplicitDeny)
        {
            (action, resource) = (scan, table);
        }

        Decision decision = resource.Decide(principal, action, facts);
        List<StatementResult> results = [.. StatementResult.AllOf(
            principal, action, resource.Arn, resource.Policy, facts.For(action, resource.Tags))];
        foreach (InheritedRules rules in resource.Inherited)
        {
            results.AddRange(StatementResult
                .AllOf(principal, action, resource.Arn, rules.Policy, facts.For(action, rules.Over(resource.Tags)))
                .Where(static result => result.Statement.IsDenial));
        }

        return new CheckAccessResponse
        {
            Allowed = decision.IsAllowed,
            Summary = decision.IsAllowed
                ? $"User: {principal.Arn} may perform: {action} on resource: {resource.Arn}"
                : caller.Deny(action, resource.Arn, decision).Message,
            Statements =
            {
                results.GroupBy(static one => (one.Policy.Name, one.Statement), static (key, all) => new StatementReport
                {
                    Policy = key.Name,
                    Statement = key.Statement.Label,
                    Effect = key.Statement.IsDenial ? "Deny" : "Allow",
                    Mismatch = all.Any(static one => one.Mismatch is null) ? "" : all.Last().Mismatch,
                }),
            },
        };
    }

    /// <summary>Finds the deleted table of a backup or export by the time in its ARN. A real request reads the job.
    /// </summary>
    private static uint LikelyOwnerOf(AccessResource resource, CatalogSnapshot catalog)
        => resource.Arn.Split('/') is [_, var table, "backup" or "export", var name]
            && JobId.Parse(default, name) is { } job && !(resource.Table?.Definition.CreatedAtMs <= job.CreatedAtMs)
            && catalog.Access.Of(AccessKind.DeletedTable)
                .Where(one => one.TableName == table && one.TableCreatedAtMs <= job.CreatedAtMs)
                .MaxBy(static one => one.TableCreatedAtMs) is { } record
            ? uint.Parse(record.Name, CultureInfo.InvariantCulture)
            : 0;

    private static Outcome<Principal> FindPrincipal(
        CheckAccessRequest request, AccessDirectory directory, TimeProvider time)
        => (request.Kind is AccessKind.User or AccessKind.Role ? directory.Find(request.Kind, request.Name) : null)
            switch
        {
            null => ApiErrors.AccessRecordMissing(request.Kind == AccessKind.Role ? "role" : "user", request.Name),
            { Kind: AccessKind.User } => directory.FindUser(request.Name)!, // it was just found
            var role => directory.PrincipalOf(new SessionToken
            {
                Kind = role.Kind,
                Name = role.Name,
                Id = role.Id,
                Generation = role.SessionGeneration,
                SessionName = DefaultSessionName,
                IssuedAtMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
            }),
        };

    /// <summary>The values that a real request has for the parameters that it leaves out.</summary>
    private static IEnumerable<ContextValue> DefaultsOf(
        PolicyAction action, AccessResource resource, IEnumerable<ContextValue> given)
    {
        ConditionName?[] names = [.. given.Select(static one => ConditionKey.Find(one.Key)?.Name)];
        string name = action.Name[(action.Service.Length + 1)..];
        bool isRead = name is "GetItem" or "BatchGetItem" or "Query" or "Scan" or "PartiQLSelect";
        bool isWrite = name is "PutItem" or "UpdateItem" or "DeleteItem" or "BatchWriteItem" or "ConditionCheckItem"
            or "PartiQLInsert" or "PartiQLUpdate" or "PartiQLDelete";
        (string Key, string? Value)[] defaults =
        [
            ("dynamodb:Select", !isRead ? null
                : names.Contains(ConditionName.Attributes) ? "SPECIFIC_ATTRIBUTES"
                : resource.Arn.Contains("/index/", StringComparison.Ordinal) ? "ALL_PROJECTED_ATTRIBUTES"
                : "ALL_ATTRIBUTES"),
            ("dynamodb:FullTableScan", name != "PartiQLSelect" ? null
                : names.Contains(ConditionName.LeadingKeys) ? "false"
                : "true"),
            ("dynamodb:ReturnValues", isWrite ? "NONE" : null),
            ("dynamodb:ReturnConsumedCapacity", isRead || isWrite ? "NONE" : null),
            ("aws:SecureTransport", "true"),
        ];
        return defaults.Where(one => one.Value is not null && !names.Contains(ConditionKey.Find(one.Key)?.Name))
            .Select(static one => new ContextValue { Key = one.Key, Value = one.Value });
    }

    private static Outcome<RequestFacts> FactsOf(
        ContextValue[] context, Principal principal, AccessDirectory directory, TimeProvider time)
    {
        GivenValues given = new();
        IPAddress? source = null;
        foreach (ContextValue one in context)
        {
            if (ConditionKey.Find(one.Key) is not { } key)
            {
                return ApiErrors.Validation($"The condition key {one.Key} is not supported.");
            }

            if (key.Name != ConditionName.SourceIp)
            {
                given.With(key.Name, one.Value, key.Tag);
            }
            else if (one.Value.Contains('/') || (source = AddressRange.Parse(one.Value)?.BaseAddress) is null)
            {
                return ApiErrors.Validation($"{one.Value} is not an IP address.");
            }
        }

        return new RequestFacts(principal, directory, time) { Source = source, Details = given };
    }
}
