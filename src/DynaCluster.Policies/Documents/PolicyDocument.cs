using DynaCluster.Policies.Vocabulary;

namespace DynaCluster.Policies.Documents;

public enum PolicyKind
{
    /// <summary>A policy of a user, group or role, a permissions boundary, or a session policy.</summary>
    Identity,

    /// <summary>The policy of a table or stream.</summary>
    Resource,

    /// <summary>Says who may assume a role.</summary>
    Trust,
}

/// <summary>A validated and compiled policy. Immutable.</summary>
public sealed class PolicyDocument
{
    /// <summary>Limits the text with its whitespace. Each use of a policy has a lower limit of its own.</summary>
    public const int TextLengthMax = 131_072;

    internal PolicyDocument(IReadOnlyList<PolicyStatement> statements) => Statements = statements;

    public static PolicyDocument Empty { get; } = new([]);

    /// <summary>Replaces a stored policy that this version cannot compile.</summary>
    public static PolicyDocument DenyAll { get; } = new(
    [
        new PolicyStatement
        {
            Label = "UnreadablePolicy",
            IsDenial = true,
            Actions = PolicyAction.All.ToHashSet(),
            Principals = [new PrincipalName(PrincipalKind.Everyone, "*", "", "")],
        },
    ]);

    public IReadOnlyList<PolicyStatement> Statements { get; }

    /// <summary>Parts of the policy that are valid, but probably do not do what their author expects.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Why this trust policy admits the other customers of a shared issuer; null if it does not. Such a policy
    /// may be kept or imported, but not written.</summary>
    public string? OpenTrust { get; internal init; }

    /// <summary>The actions of DynamoDB or DynaCluster that an Allow names, and that do not exist.</summary>
    public IReadOnlyList<string> UnknownActions { get; internal init; } = [];

    /// <summary>The keys ISSUER:CLAIM of its conditions and variables.</summary>
    public IReadOnlyCollection<string> Claims { get; internal init; } = [];

    /// <summary>The document's source, if it was compiled by <see cref="ParseStored"/>; otherwise empty.</summary>
    public string StoredText { get; private set; } = "";

    public IEnumerable<PrincipalName> Principals => Statements.SelectMany(static statement => statement.Principals);

    /// <exception cref="PolicyException">The document is invalid, or uses something that is not supported.</exception>
    public static PolicyDocument Parse(string text, PolicyKind kind) => text.Length > TextLengthMax
        ? throw new PolicyException($"The policy has more than {TextLengthMax} characters")
        : new PolicyParser(kind).Parse(PolicyNode.Parse(text));

    /// <summary>A stored policy that this version cannot compile denies everything.</summary>
    public static PolicyDocument ParseStored(string text, PolicyKind kind)
    {
        try
        {
            PolicyDocument document = Parse(text, kind);
            document.StoredText = text;
            return document;
        }
        catch (PolicyException)
        {
            return DenyAll;
        }
    }

    /// <summary>The size that IAM's limits refer to.</summary>
    public static int SizeOf(string text) => text.Count(static one => !char.IsWhiteSpace(one));
}
