using System.Security.Cryptography;
using System.Text;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using static DynaCluster.Router.Identity.QueryProtocol;

namespace DynaCluster.Router.Iam;

/// <summary>Writes records as the members of IAM's XML structures.</summary>
internal sealed class IamShapes(AccessDirectory directory)
{
    private const int IdCharacters = 17;

    /// <summary>The users, groups and roles, by the policies that are attached to them.</summary>
    public ILookup<string, AccessRecord> Attachments => field ??= Holders
        .SelectMany(static holder => holder.Policies, static (holder, policy) => (holder, policy))
        .ToLookup(static one => one.policy, static one => one.holder);

    /// <summary>The users and roles, by their permissions boundaries.</summary>
    public ILookup<string, AccessRecord> Boundaries => field ??= Holders.ToLookup(static holder => holder.Boundary);

    private IEnumerable<AccessRecord> Holders
        => ((AccessKind[])[AccessKind.User, AccessKind.Group, AccessKind.Role]).SelectMany(directory.All);

    public static bool IsBuiltIn(AccessRecord record)
        => record is { Kind: AccessKind.Policy, ChangedAtMs: 0 } || PlaceholderPolicies.Is(record);

    public static string PathOf(AccessRecord record) => record.Path.Length > 0 ? record.Path
        : IsBuiltIn(record) && record.Name == "AWSLambdaDynamoDBExecutionRole" ? "/service-role/"
        : "/";

    /// <summary>A group or policy that the IAM API has not created has no stored id.</summary>
    public static string IdOf(AccessRecord record) => record.Id.Length > 0 ? record.Id : AccessCredentials.IdOf(
        AccessRules.PrefixOf(record.Kind), SHA256.HashData(Encoding.UTF8.GetBytes(record.Name))[..IdCharacters]);

    public static string Document(string name, string text) => Element(name, Uri.EscapeDataString(text));

    public static string Tag(KeyValuePair<string, string> tag) => Element("Key", tag.Key) + Element("Value", tag.Value);

    public static string Date(string name, long ms) => Element(name, DateTimeOffset.FromUnixTimeMilliseconds(ms));

    public static string Version(AccessRecord policy, PolicyVersion version)
        => Element("VersionId", $"v{version.Number}")
            + Element("IsDefaultVersion", version.Number == PolicyVersions.DefaultOf(policy))
            + Date("CreateDate", version.CreatedAtMs > 0 ? version.CreatedAtMs : CreatedAtMs(policy));

    public static string Provider(AccessRecord provider)
        => Element("Url", provider.Name) + Members("ClientIDList", provider.Audiences.Select(Escape))
            + Members("ThumbprintList", provider.Thumbprints) + Date("CreateDate", CreatedAtMs(provider))
            + Tags(provider);

    public static string Tags(AccessRecord record)
        => record.Tags.Count == 0 ? "" : Members("Tags", record.Tags.Select(Tag));

    public string ArnOf(AccessRecord record)
        => IsBuiltIn(record)
            ? $"arn:aws:iam::aws:policy{PathOf(record)}{PlaceholderPolicies.NameOf(record)}"
            : record.ArnIn(directory.Account);

    public string PolicyArn(string name) => directory.Find(AccessKind.Policy, name) is { } policy
        ? ArnOf(policy)
        : directory.IdentityArn(AccessKind.Policy, name);

    /// <summary>A user, group, role or policy.</summary>
    public string Entity(AccessRecord record)
        => Element("Path", PathOf(record)) + Element($"{record.Kind}Name", PlaceholderPolicies.NameOf(record))
            + Element($"{record.Kind}Id", IdOf(record)) + Element("Arn", ArnOf(record))
            + Date("CreateDate", CreatedAtMs(record))
            + Element("Description", record.Description.Length > 0 ? record.Description : null)
            + (record.Boundary.Length == 0 ? "" : Nested(
                "PermissionsBoundary",
                Element("PermissionsBoundaryType", "Policy")
                    + Element("PermissionsBoundaryArn", PolicyArn(record.Boundary))))
            + Tags(record) + record.Kind switch
            {
                AccessKind.Role => Document("AssumeRolePolicyDocument", TrustOf(record))
                    + Element("MaxSessionDuration", record.MaxSessionSeconds),
                AccessKind.Policy => Element("DefaultVersionId", $"v{PolicyVersions.DefaultOf(record)}")
                    + Element("AttachmentCount", Attachments[record.Name].Count())
                    + Element("PermissionsBoundaryUsageCount", Boundaries[record.Name].Count())
                    + Element("IsAttachable", true) + Date("UpdateDate", record.ChangedAtMs),
                _ => "",
            };

    private static long CreatedAtMs(AccessRecord record)
        => record.CreatedAtMs > 0 ? record.CreatedAtMs : record.ChangedAtMs;

    /// <summary>As in IAM, a deleted principal appears as its id. So Terraform notices that the policy must be stored
    /// again.</summary>
    private string TrustOf(AccessRecord role) => role.PrincipalIds
        .Where(one => (PrincipalName.Parse(one.Key) ?? PrincipalName.ParseFederated(one.Key)) is { } name
            && !directory.Has(name, role))
        .Aggregate(role.Document, static (text, one)
            => text.Replace($"\"{one.Key}\"", $"\"{one.Value}\"", StringComparison.Ordinal));
}
