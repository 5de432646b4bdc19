using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Evaluates a replica's own policy when its deletion arrives from another region. Each region has its own
/// users and roles, so they are matched by name.</summary>
public static class ReplicaDeletion
{
    public static IReadOnlyList<string> Actions { get; } = ["DeleteTable", "DeleteTableReplica"];

    public static Requester Describe(Principal principal, ConditionContext facts)
    {
        Requester requester = new() { Arn = principal.Arn };
        foreach (string name in ConditionKey.Spellings.Order(StringComparer.Ordinal)
            .Concat(principal.Claims?.Keys ?? [])
            .Concat(principal.Tags.Select(static tag => $"aws:PrincipalTag/{tag.Key}")))
        {
            if (ConditionKey.Find(name) is { Name: not ConditionName.RequestedRegion } key
                && facts.ValuesOf(key) is [var value])
            {
                requester.Facts[name] = value;
            }
        }

        return requester;
    }

    /// <param name="requester">Null if the other region does not say who it was. It may then have been anyone whom the
    /// policy names.</param>
    public static bool IsDenied(CatalogEdit edit, TableDefinition table, Requester? requester)
    {
        if (edit.FindAccess(AccessKind.TablePolicy, AccessRecords.NameOf(table.Id)) is not { } record)
        {
            return false;
        }

        ListedFacts facts = new(
        [
            new("aws:RequestedRegion", edit.Region), .. requester?.Facts ?? [],
            .. table.Tags.Select(static tag => KeyValuePair.Create($"aws:ResourceTag/{tag.Key}", tag.Value)),
        ]);
        PolicyDocument policy = PolicyDocument.ParseStored(record.Document, PolicyKind.Resource);
        string arn = $"arn:aws:dynamodb:{edit.Region}:{edit.Account}:table/{table.Name}";
        return (PrincipalName.Parse(requester?.Arn ?? "") is { } known ? [known] : policy.Principals)
            .Select(name => new Principal
            {
                Kind = name.Kind,
                Account = edit.Account,
                Name = name.Name,
                Id = name.Arn,
                SessionName = name.Session,
            })
            .Any(one => Actions.Any(name => new PolicyEvaluator(one, PolicyAction.Of(name), arn, one.Resolve(policy))
                .Decide(facts).Verdict == Verdict.ExplicitDeny));
    }

    private sealed class ListedFacts(KeyValuePair<string, string>[] facts) : ConditionContext
    {
        public override IReadOnlyList<string> ValuesOf(ConditionKey key)
            => [.. from fact in facts
                   where fact.Key.Equals(key.Text, StringComparison.OrdinalIgnoreCase)
                   select fact.Value];
    }
}
