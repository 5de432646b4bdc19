using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>Finds what is valid in a record's policies, but probably not what their author means.</summary>
public sealed class PolicyWarnings(AccessDirectory directory, TimeProvider time)
{
    /// <param name="record">Its documents must be valid.</param>
    public IEnumerable<string> Of(AccessRecord record)
        => from one in AccessRecordChecks.DocumentsOf(record)
           let owner = one.Kind == PolicyKind.Trust ? directory.IdentityArn(record.Kind, record.Name) : null
           from warning in Of(PolicyDocument.Parse(one.Text, one.Kind), owner)
           select $"{one.Name}: {warning}";

    /// <summary>For all policies that take part in a decision.</summary>
    public IEnumerable<string> Of(Principal principal, AccessResource resource)
        => from one in principal.Policies.Select(static policy => (Policy: (AttachedPolicy?)policy, Arn: (string?)null))
               .Append((Policy: resource.Policy, Arn: resource.Arn))
               .Concat(resource.Inherited.Select(rules => (rules.Policy, Arn: (string?)directory.TableArn("*"))))
           where one.Policy is not null
           from warning in Of(one.Policy!.Document, one.Arn).Concat(OfPrincipals(one.Policy))
           select $"{one.Policy!.Name}: {warning}"; // it is not null

    public static IEnumerable<string> OfDeletedNetwork(string name, CatalogSnapshot catalog)
    {
        int count = Enum.GetValues<AccessKind>().SelectMany(catalog.Access.Of).Count(record => record.InlinePolicies
            .Values.Append(record.Document).Any(text => text.Contains($"\"{name}\"", StringComparison.Ordinal)
                && text.Contains("SourceVpce", StringComparison.OrdinalIgnoreCase)));
        return count == 0
            ? []
            : [$"{count} stored policies still name the network {name}. No request comes from it any more."];
    }

    /// <param name="given">The name of a provider that has been changed or deleted, and its new audiences.</param>
    public IEnumerable<string> OfProvider(AccessRecord given) =>
    [
        .. from role in directory.All(AccessKind.Role)
           where directory.TrustsDeletedProvider(role, given.Name)
           select $"The role {role.Name} trusts a deleted provider with this URL. To make it trust a new one, store "
               + "its trust policy again.",
        .. from other in given.Audiences.Count > 0 ? directory.All(AccessKind.Provider) : []
           where other.Name != given.Name
               && other.Name.TrimEnd('/').Equals(given.Name.TrimEnd('/'), StringComparison.OrdinalIgnoreCase)
           select $"{other.Name} is another provider. Policies that name it do not apply to this one.",
        .. from audience in given.Audiences
           where audience == "sts.amazonaws.com"
           select $"Tokens for {audience} are also valid at AWS. Use an audience that only this cluster has.",
    ];

    /// <inheritdoc cref="DenyAdvice.Of" path="/param"/>
    public IEnumerable<string> Of(PolicyDocument document, string? owner)
        => document.Warnings
        .Concat(new DenyAdvice(directory.Region, directory.Account, time.GetUtcNow()).Of(document, owner))
        .Concat(PolicyScope.FindForeign(document, directory.Region, directory.Account).Select(statement
            => $"Statement {statement.Label} names a resource of another region or account. ARNs here begin with "
                + $"{directory.TableArn("")}. Another region's ARN matches only changes of a replica there."))
        .Concat(PolicyScope.NetworksOf(document).Where(name => directory.Find(AccessKind.Network, name) is null)
            .Select(static name => $"There is no network {name}. Create it with `dyna networks add`."));

    private IEnumerable<string> OfPrincipals(AttachedPolicy policy)
        => from statement in policy.Document.Statements
           from name in statement.Principals
           let kind = AccessRecords.KindOf(name)
           where statement.IsDenial && policy.PrincipalIds?.GetValueOrDefault(name.Arn) is { } id
               && directory.Find(kind, name.Name)?.Id != id
           select $"Statement {statement.Label}: The Deny for {name.Arn} can never match, because that principal was "
               + "deleted. If there is a new one of that name, store the policy again.";
}
