using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Rules;

/// <summary>Validates a user, group, role, policy, network or provider on its own.</summary>
public static class AccessRecordChecks
{
    /// <summary>This and the following sizes of policies are IAM's, in characters without whitespace.</summary>
    private const int ManagedPolicySizeMax = 6_144;
    private const int TrustPolicySizeMax = 4_096;
    private const int UserInlinePoliciesSizeMax = 2_048;
    private const int GroupInlinePoliciesSizeMax = 5_120;
    private const int RoleInlinePoliciesSizeMax = 10_240;

    public const int AttachedPoliciesMax = 20;
    public const int IdentityTagsMax = 50;
    public const int NetworkRangesMax = 50;
    private const int PolicyVersionsMax = 5;
    private const int AccessDescriptionLengthMax = 1_000;
    private const int TagKeyLengthMax = 128;
    private const int TagValueLengthMax = 256;

    /// <summary>With whitespace, so that a record always fits into a log entry.</summary>
    private const int RecordBytesMax = 192 * 1024;

    public static bool IsName(string name, int lengthMax) => name.Length > 0 && name.Length <= lengthMax
        && name.All(static c => char.IsAsciiLetterOrDigit(c) || "+=,.@_-".Contains(c));

    public static bool IsPath(string path) => path is "/" or ['/', _, .., '/']
        && path.Length <= Limits.AccessPathLengthMax && path.All(static c => c is > ' ' and <= '~');

    /// <returns>What is wrong with the tags of an identity, a policy or a session; null if nothing is.</returns>
    public static string? CheckTags(ICollection<KeyValuePair<string, string>> tags)
        => tags.Count > IdentityTagsMax ? $"There can be at most {IdentityTagsMax} tags."
            : tags.Any(static tag => tag.Key.Length is 0 or > TagKeyLengthMax || tag.Value.Length > TagValueLengthMax
                || !(tag.Key + tag.Value).All(static c => char.IsLetterOrDigit(c) || " _.:/=+-@".Contains(c)))
                ? $"A tag's key must have 1 to {TagKeyLengthMax} characters and its value at most {TagValueLengthMax}, "
                    + "each a letter, a digit, a space or one of _.:/=+-@"
            : tags.DistinctBy(static tag => tag.Key, StringComparer.OrdinalIgnoreCase).Count() < tags.Count
                ? "The keys of tags must differ in more than case."
            : null;

    /// <summary>The policy documents in a record, each with its name for messages.</summary>
    public static IEnumerable<(string Name, string Text, PolicyKind Kind)> DocumentsOf(AccessRecord record)
        => record.InlinePolicies.Select(static one => ($"The inline policy {one.Key}", one.Value, PolicyKind.Identity))
            .Concat(record switch
            {
                { Document: "" } => [],
                { Kind: AccessKind.Role } => [("The trust policy", record.Document, PolicyKind.Trust)],
                _ => [($"The policy {record.Name}", record.Document, PolicyKind.Identity)],
            });

    internal static ApiError? CheckName(AccessRecord record) => record.Kind switch
    {
        AccessKind.User => IsName(record.Name, Limits.UserNameLengthMax) ? null : ApiErrors.UserMalformed,
        AccessKind.Role => CheckName("role", record.Name, Limits.UserNameLengthMax),
        AccessKind.Policy when ManagedPolicies.Documents.ContainsKey(record.Name) => ApiErrors.Validation(
            $"{record.Name} is a built-in policy, which cannot be changed. Choose another name."),
        AccessKind.Group or AccessKind.Policy or AccessKind.Network
            => CheckName(AccessRecords.WordOf(record.Kind), record.Name, Limits.AccessNameLengthMax),
        AccessKind.Provider => ProviderChecks.CheckIssuer(record.Name) is { } why ? ApiErrors.Validation(why) : null,
        _ => ApiErrors.Validation("The kind must be a user, group, role, policy, network or provider."),
    };

    internal static ApiError? Check(AccessRecord record)
        => CheckFields(record) is { } misplaced ? ApiErrors.Validation(misplaced)
            : CheckCounts(record) is { } limit
                ? ApiErrors.Validation(limit) with { Code = ErrorCode.AccessLimitExceeded }
            : (CheckValues(record) ?? CheckTags(record.Tags) ?? ProviderChecks.Check(record)) is { } reason
                ? ApiErrors.Validation(reason)
            : record.InlinePolicies.Keys.Select(static name => CheckName("policy", name, Limits.AccessNameLengthMax))
                .Concat(DocumentsOf(record).Concat(OtherVersionsOf(record)).Select(CheckDocument))
                .FirstOrDefault(static error => error is not null);

    private static IEnumerable<(string, string, PolicyKind)> OtherVersionsOf(AccessRecord policy)
        => from version in policy.Versions
           where version.Number != policy.DefaultVersion
           select ($"Version {version.Number} of the policy {policy.Name}", version.Document, PolicyKind.Identity);

    private static ApiError? CheckName(string word, string name, int lengthMax) => IsName(name, lengthMax)
        ? null
        : ApiErrors.Validation(
            $"A {word} name must have 1 to {lengthMax} characters, each a letter, a digit or one of +=,.@_-");

    private static ApiError? CheckDocument((string Name, string Text, PolicyKind Kind) document)
    {
        try
        {
            PolicyDocument.Parse(document.Text, document.Kind);
            return null;
        }
        catch (PolicyException e)
        {
            return ApiErrors.PolicyInvalid(document.Name, e.Message);
        }
    }

    /// <summary>A field that the kind does not use is rejected, and so is the lack of one that it needs.</summary>
    private static string? CheckFields(AccessRecord record)
    {
        AccessKind kind = record.Kind;
        bool isPrincipal = kind is AccessKind.User or AccessKind.Role;
        (string Name, bool IsSet, bool IsAllowed, bool IsRequired)[] fields =
        [
            ("a policy document", record.Document.Length > 0, kind is AccessKind.Policy or AccessKind.Role, true),
            ("an address range", record.Ranges.Count > 0, kind == AccessKind.Network, true),
            ("a session duration", record.MaxSessionSeconds != 0, kind == AccessKind.Role, true),
            ("policies", record.Policies.Count + record.InlinePolicies.Count > 0,
                isPrincipal || kind == AccessKind.Group, false),
            ("a permissions boundary", record.Boundary.Length > 0, isPrincipal, false),
            ("tags", record.Tags.Count > 0, isPrincipal || kind is AccessKind.Policy or AccessKind.Provider, false),
            ("a path", record.Path.Length > 0, isPrincipal || kind is AccessKind.Group or AccessKind.Policy, false),
            ("a description", record.Description.Length > 0, kind is AccessKind.Role or AccessKind.Policy, false),
            ("versions", record.Versions.Count + record.DefaultVersion > 0, kind == AccessKind.Policy, false),
            ("the settings of a provider", record.Audiences.Count + record.Thumbprints.Count + record.Authority.Length
                + record.SigningKeys.Length + record.ConsoleClient.Length + record.ConsoleRoles.Count > 0,
                kind == AccessKind.Provider, false),
            ("groups", record.Groups.Count > 0, kind == AccessKind.User, false),
        ];
        return fields.Where(static field => field.IsSet ? !field.IsAllowed : field is (_, _, true, true))
            .Select(field => $"A {AccessRecords.WordOf(kind)} {(field.IsSet ? "cannot have" : "needs")} {field.Name}.")
            .FirstOrDefault();
    }

    private static string? CheckCounts(AccessRecord record)
    {
        (int documentMax, int inlineMax) = record.Kind switch
        {
            AccessKind.User => (0, UserInlinePoliciesSizeMax),
            AccessKind.Group => (0, GroupInlinePoliciesSizeMax),
            AccessKind.Role => (TrustPolicySizeMax, RoleInlinePoliciesSizeMax),
            _ => (ManagedPolicySizeMax, 0),
        };
        return record.Versions.Select(static one => one.Document).Append(record.Document).Max(PolicyDocument.SizeOf)
                > documentMax
                ? $"The policy has more than {documentMax} characters without whitespace. Split or shorten it."
            : record.InlinePolicies.Values.Sum(PolicyDocument.SizeOf) > inlineMax
                ? $"The inline policies have more than {inlineMax} characters without whitespace. Store them with "
                    + "`dyna policies create` and attach them."
            : record.Policies.Count > AttachedPoliciesMax
                ? $"At most {AttachedPoliciesMax} policies can be attached. Merge some of them."
            : record.Groups.Count > Limits.GroupsOfUserMax
                ? $"A user can be in at most {Limits.GroupsOfUserMax} groups."
            : record.Ranges.Count > NetworkRangesMax
                ? $"A network can have at most {NetworkRangesMax} ranges."
            : record.Versions.Count > PolicyVersionsMax
                ? $"A policy can have at most {PolicyVersionsMax} versions. Delete one first."
            : record.CalculateSize() <= RecordBytesMax ? null
            : record.Kind == AccessKind.Provider ? $"The keys and CAs have more than {RecordBytesMax >> 10} KiB."
            : "The policies have too much whitespace. Remove some of it.";
    }

    private static bool AreVersionsConsistent(AccessRecord policy)
        => PolicyVersions.Of(policy).ConvertAll(static version => version.Number) is var numbers
            && numbers.Contains(PolicyVersions.DefaultOf(policy)) && numbers[^1] <= Math.Max(1, policy.LastVersion)
            && numbers.SequenceEqual(numbers.Distinct().Order());

    private static string? CheckValues(AccessRecord record)
        => record.Ranges.FirstOrDefault(static range => AddressRange.Parse(range) is null) is { } invalid
                ? $"{invalid} is not an IP address or a CIDR range, such as 10.0.0.0/16."
            : record.Path.Length > 0 && !IsPath(record.Path)
                ? $"A path must begin and end with a slash, and have at most {Limits.AccessPathLengthMax} ASCII "
                    + "characters without spaces."
            : record.Description.Length > AccessDescriptionLengthMax
                || record.Description.Any(static c => char.IsControl(c) && c is not ('\t' or '\r' or '\n'))
                ? $"A description can have {AccessDescriptionLengthMax} characters, and no control characters."
            : !AreVersionsConsistent(record) ? "The policy's versions are inconsistent. Export the identities again."
            : record is
            {
                Kind: AccessKind.Role, MaxSessionSeconds: < Limits.SessionSecondsDefault
                or > Limits.SessionSecondsMax
            }
                ? "The maximum session duration must be 1 to 12 hours."
            : null;
}
