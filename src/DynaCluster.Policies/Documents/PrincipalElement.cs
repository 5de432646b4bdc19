using System.Text.Json;

namespace DynaCluster.Policies.Documents;

/// <summary>The Principal element of a statement.</summary>
/// <param name="Names">Without the Service principals, which match nobody.</param>
/// <param name="IsExternal">It has a Service or a Federated principal.</param>
internal sealed record PrincipalElement(IReadOnlyList<PrincipalName> Names, bool IsExternal)
{
    public static PrincipalElement None { get; } = new([], false);

    /// <exception cref="PolicyException">It is invalid, or not supported in this kind of policy.</exception>
    public static PrincipalElement Parse(PolicyNode node, PolicyKind kind)
    {
        if (node.Kind == JsonTokenType.String && node.Text == "*")
        {
            return new([ParseName(node, isFederated: false)], false);
        }

        List<PolicyNode> members = node.AsObject().Children;
        string[] supported = kind == PolicyKind.Trust ? ["AWS", "Service", "Federated"] : ["AWS"];
        if (members.Find(member => !supported.Contains(member.Name)) is { } other)
        {
            throw Fault(other, $"{other.Name} principals are not supported. Name users and roles under AWS");
        }

        if (members.Count == 0)
        {
            throw node.Fault("Missing required field AWS");
        }

        if (node["Service"]?.AsList().FirstOrDefault(static name => !name.AsString().Contains('.')) is { } service)
        {
            throw Fault(service, "A service must have a name such as lambda.amazonaws.com");
        }

        return new(
            [
                .. from member in members
                   where member.Name != "Service"
                   from name in member.AsList()
                   select ParseName(name, member.Name == "Federated"),
            ],
            members.Exists(static member => member.Name != "AWS"));
    }

    private static PrincipalName ParseName(PolicyNode name, bool isFederated)
        => (isFederated ? PrincipalName.ParseFederated(name.AsString()) : PrincipalName.Parse(name.AsString()))
            is { } parsed
            ? parsed with { Position = name.Position }
            : throw Fault(name, isFederated
                ? "A Federated principal must have the form arn:aws:iam::ACCOUNT:oidc-provider/ISSUER"
                : "A principal must be *, the account, or the ARN of a user, role or role session");

    private static PolicyException Fault(PolicyNode node, string reason)
        => new(reason, node.Position) { IsOfPrincipal = true };
}
