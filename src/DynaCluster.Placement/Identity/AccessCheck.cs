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

        ContextValue[] context = [.. request.Context, .. DefaultsOf(action, resource, request.Context)];
        Outcome<Principal> principal = FindPrincipal(request, directory, state.Time);
        Outcome<RequestFacts> facts = principal.Error is { } missing
            ? missing
            : FactsOf(context, principal.Value, resource, (directory, state.Time));
        if (facts.Error is not null)
        {
            return facts.Error;
        }

        Decision decision = new PolicyEvaluator(principal.Value, action, resource.Arn, resource.Policy)
            .Decide(facts.Value);
        return new CheckAccessResponse
        {
            Allowed = decision.IsAllowed,
            Summary = decision.IsAllowed
                ? $"User: {principal.Value.Arn} may perform: {action} on resource: {resource.Arn}"
                : new Caller("", principal.Value, directory).Deny(action, resource.Arn, decision).Message,
            Context = { context },
            Statements =
            {
                StatementResult.AllOf(principal.Value, action, resource.Arn, resource.Policy, facts.Value)
                    .Select(static result => new StatementReport
                    {
                        Policy = result.Policy.Name,
                        Statement = result.Statement.Label,
                        Effect = result.Statement.IsDenial ? "Deny" : "Allow",
                        Mismatch = result.Mismatch ?? "",
                    }),
            },
        };
    }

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
        ContextValue[] context, Principal principal, AccessResource resource,
        (AccessDirectory Directory, TimeProvider Time) node)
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

        return new RequestFacts(principal, node.Directory, node.Time)
        {
            Source = source,
            ResourceTags = resource.Tags,
            Details = given,
        };
    }
}
