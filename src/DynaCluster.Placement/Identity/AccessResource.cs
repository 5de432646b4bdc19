using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>A resource that a request names, as found in one snapshot of the catalog.</summary>
/// <param name="Arn">What policies are matched against.</param>
public sealed record AccessResource(string Arn)
{
    private const int ArnLengthMax = 1283;

    /// <summary>The table that the resource is, or belongs to; null for other resources.</summary>
    public string? TableName { get; private init; }

    /// <summary>The table with that name; null if there is none.</summary>
    public TableEntry? Table { get; private init; }

    /// <summary>Null unless the resource is a stream that exists.</summary>
    public StreamDefinition? Stream { get; private init; }

    /// <summary>Null unless the resource is a role that exists.</summary>
    public AccessRecord? Role { get; private init; }

    /// <summary>The resource policy or trust policy that applies.</summary>
    public AttachedPolicy? Policy { get; init; }

    public IReadOnlyList<TableTag> Tags { get; init; } = [];

    public IReadOnlyList<InheritedRules> Inherited { get; private init; } = [];

    /// <summary>Operations accept several spellings of a table's ARN, so this reduces them to one.</summary>
    /// <param name="text">An ARN, a table's name, or *.</param>
    /// <returns>Null if no resource can have that name.</returns>
    public static AccessResource? Find(string text, CatalogSnapshot catalog, AccessDirectory directory)
    {
        if (text.Length is 0 or > ArnLengthMax)
        {
            return null;
        }

        if (!text.StartsWith("arn:", StringComparison.Ordinal))
        {
            return text == "*" ? new AccessResource(text) : OfTable(text.Split('/', 3), catalog, directory);
        }

        return text.Split(':', 6) switch
        {
            [_, _, "dynamodb", var region, var account, var path] when region == directory.Region
                && account == directory.Account && path.Split('/', 4) is ["table", _, ..] parts
                => OfTable(parts[1..], catalog, directory),
            [_, "aws", "iam", "", var account, var path] when account == directory.Account
                && path.Split('/') is ["role", .., var name]
                => OfRole(name, $"arn:aws:iam::{account}:{path}", directory),
            [_, "aws", "iam", "", _, var path] => new AccessResource(text)
            {
                Tags = InheritedRules.TagsOf(path.Split('/') switch
                {
                    ["user", .., var name] => directory.Find(AccessKind.User, name)?.Tags,
                    ["policy", .., var name] => directory.Find(AccessKind.Policy, name)?.Tags,
                    ["oidc-provider", .. var url] => directory.Find(AccessKind.Provider, string.Join('/', url))?.Tags,
                    _ => null,
                } ?? []),
            },
            _ => new AccessResource(text),
        };
    }

    public AccessResource With(InheritedRules? rules)
        => rules is null or { Policy: null, Tags: [] } ? this : this with { Inherited = [.. Inherited, rules] };

    /// <summary>Adds the rules that a table has left behind, if it has been deleted.</summary>
    public AccessResource OwnedBy(uint table, CatalogSnapshot catalog)
        => catalog.Access.Find(AccessKind.DeletedTable, AccessRecords.NameOf(table)) is { } record
            && record.TableName == TableName
            ? With(InheritedRules.Of(record))
            : this;

    /// <summary>A resource that a request does not name is not denied for the lack of a tag that it inherits.</summary>
    public AccessResource WithInheritedTags()
        => this with { Tags = new InheritedRules(null, Tags).Over(Inherited.SelectMany(static one => one.Tags)) };

    public Decision Decide(
        Principal principal, PolicyAction action, RequestFacts facts, IgnoredStatements ignored = default)
    {
        Decision Under(AttachedPolicy? policy, IReadOnlyList<TableTag> tags)
            => new PolicyEvaluator(principal, action, Arn, policy, ignored).Decide(facts.For(action, tags));
        Decision own = Under(Policy, Tags);
        return Inherited.Select(rules => Under(rules.Policy, rules.Over(Tags))).Prepend(own)
            .FirstOrDefault(static one => one.Verdict == Verdict.ExplicitDeny, own);
    }

    /// <param name="path">The table's name, and optionally a type and a name below it.</param>
    private static AccessResource OfTable(string[] path, CatalogSnapshot catalog, AccessDirectory directory)
    {
        TableEntry? table = catalog.Find(path[0]);
        AccessResource resource =
            new(directory.TableArn(string.Join('/', path))) { TableName = path[0], Table = table };
        InheritedRules? live = table is null || path is [_] or [_, "index", _] ? null : new(
            directory.PolicyOf(AccessKind.TablePolicy, table.Definition.Id), table.Definition.Tags);
        return path switch
        {
            [_] or [_, "index", _] when table is not null => resource with
            {
                Policy = directory.PolicyOf(AccessKind.TablePolicy, table.Definition.Id),
                Tags = table.Definition.Tags,
            },
            [_, "stream", var label] when catalog.FindStream(path[0], label) is { } stream => (resource with
            {
                Stream = stream,
                Policy = directory.PolicyOf(AccessKind.StreamPolicy, stream.Id),
                Tags = stream.Tags,
            }).With(stream.Table == table?.Definition.Id ? live : new(live?.Policy, [])).OwnedBy(stream.Table, catalog),
            _ => resource.With(live),
        };
    }

    /// <summary>A role that does not exist trusts nobody.</summary>
    private static AccessResource OfRole(string name, string arn, AccessDirectory directory)
    {
        AccessRecord? role = directory.Find(AccessKind.Role, name);
        return new AccessResource(role?.ArnIn(directory.Account) ?? arn)
        {
            Role = role,
            Policy = role is null
                ? new AttachedPolicy("missing role", PolicyLayer.Trust, Policies.Documents.PolicyDocument.Empty)
                : AccessDirectory.TrustOf(role),
            Tags = InheritedRules.TagsOf(role?.Tags ?? []),
        };
    }
}
