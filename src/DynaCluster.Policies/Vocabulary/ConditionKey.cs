using System.Collections.Frozen;

namespace DynaCluster.Policies.Vocabulary;

/// <summary>The supported condition keys. Those up to <see cref="ConditionCheck"/> describe a request's items.
/// </summary>
public enum ConditionName
{
    LeadingKeys,
    SecondPartitionKeyValues,
    ThirdPartitionKeyValues,
    FourthPartitionKeyValues,
    Attributes,
    Select,
    ReturnValues,
    ReturnConsumedCapacity,
    FullTableScan,
    ConditionCheck,
    EnclosingOperation,
    SourceIp,
    SourceVpce,
    VpcSourceIp,
    SecureTransport,
    CurrentTime,
    EpochTime,
    TokenIssueTime,
    PrincipalArn,
    PrincipalAccount,
    PrincipalType,
    PrincipalIsAwsService,
    ViaAwsService,
    MultiFactorAuthPresent,
    UserName,
    UserId,
    RequestedRegion,
    ResourceAccount,
    PrincipalTag,
    ResourceTag,
    RequestTag,
    TagKeys,
    ExternalId,
    RoleSessionName,
    BucketPrefix,
    ScalingNamespace,

    /// <summary>A claim of a web identity token.</summary>
    Claim,

    /// <summary>A key of another service, in a statement about that service. No request has it.</summary>
    Foreign,
}

/// <summary>A condition key or policy variable.</summary>
/// <param name="Text">The key as the policy spells it.</param>
public sealed record ConditionKey(ConditionName Name, string Text)
{
    private static readonly FrozenDictionary<string, ConditionName> s_names = new Dictionary<string, ConditionName>
    {
        ["dynamodb:LeadingKeys"] = ConditionName.LeadingKeys,
        ["dynamodb:FirstPartitionKeyValues"] = ConditionName.LeadingKeys,
        ["dynamodb:SecondPartitionKeyValues"] = ConditionName.SecondPartitionKeyValues,
        ["dynamodb:ThirdPartitionKeyValues"] = ConditionName.ThirdPartitionKeyValues,
        ["dynamodb:FourthPartitionKeyValues"] = ConditionName.FourthPartitionKeyValues,
        ["dynamodb:Attributes"] = ConditionName.Attributes,
        ["dynamodb:Select"] = ConditionName.Select,
        ["dynamodb:ReturnValues"] = ConditionName.ReturnValues,
        ["dynamodb:ReturnConsumedCapacity"] = ConditionName.ReturnConsumedCapacity,
        ["dynamodb:FullTableScan"] = ConditionName.FullTableScan,
        ["dynacluster:ConditionCheck"] = ConditionName.ConditionCheck,
        ["dynamodb:EnclosingOperation"] = ConditionName.EnclosingOperation,
        ["aws:SourceIp"] = ConditionName.SourceIp,
        ["aws:SourceVpce"] = ConditionName.SourceVpce,
        ["aws:VpcSourceIp"] = ConditionName.VpcSourceIp,
        ["aws:SecureTransport"] = ConditionName.SecureTransport,
        ["aws:CurrentTime"] = ConditionName.CurrentTime,
        ["aws:EpochTime"] = ConditionName.EpochTime,
        ["aws:TokenIssueTime"] = ConditionName.TokenIssueTime,
        ["aws:PrincipalArn"] = ConditionName.PrincipalArn,
        ["aws:PrincipalAccount"] = ConditionName.PrincipalAccount,
        ["aws:PrincipalType"] = ConditionName.PrincipalType,
        ["aws:PrincipalIsAWSService"] = ConditionName.PrincipalIsAwsService,
        ["aws:ViaAWSService"] = ConditionName.ViaAwsService,
        ["aws:MultiFactorAuthPresent"] = ConditionName.MultiFactorAuthPresent,
        ["aws:username"] = ConditionName.UserName,
        ["aws:userid"] = ConditionName.UserId,
        ["aws:RequestedRegion"] = ConditionName.RequestedRegion,
        ["aws:ResourceAccount"] = ConditionName.ResourceAccount,
        ["aws:PrincipalTag/"] = ConditionName.PrincipalTag,
        ["aws:ResourceTag/"] = ConditionName.ResourceTag,
        ["aws:RequestTag/"] = ConditionName.RequestTag,
        ["aws:TagKeys"] = ConditionName.TagKeys,
        ["sts:ExternalId"] = ConditionName.ExternalId,
        ["sts:RoleSessionName"] = ConditionName.RoleSessionName,
        ["s3:prefix"] = ConditionName.BucketPrefix,
        ["application-autoscaling:service-namespace"] = ConditionName.ScalingNamespace,
    }.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>The supported keys. Those of tags end with a slash.</summary>
    public static IReadOnlyList<string> Spellings => s_names.Keys;

    /// <summary>The key of the tag that this key names, or ISSUER:CLAIM; empty for other keys.</summary>
    public string Tag { get; private init; } = "";

    /// <summary>Its values are known only after the request's keys and expressions have been parsed.</summary>
    public bool IsOfItems => Name <= ConditionName.ConditionCheck;

    /// <summary>Ignores case, except in claims. Returns null if the key is not supported.</summary>
    public static ConditionKey? Find(string text)
    {
        int tagAt = text.IndexOf('/', StringComparison.Ordinal) + 1;
        return tagAt < text.Length && s_names.TryGetValue(tagAt == 0 ? text : text[..tagAt], out ConditionName name)
            ? new ConditionKey(name, text) { Tag = tagAt == 0 ? "" : text[tagAt..] }
            : WebClaims.IssuersOf(text).Any(WebClaims.StartsWithIssuer)
                ? new ConditionKey(ConditionName.Claim, text) { Tag = WebClaims.Normalize(text) }
            : null;
    }
}

/// <summary>The values that a request has for condition keys.</summary>
public abstract class ConditionContext
{
    /// <summary>If false, conditions on items are assumed to turn out in the caller's favour.</summary>
    public virtual bool KnowsItems => true;

    /// <returns>An empty list if the request does not have the key.</returns>
    public abstract IReadOnlyList<string> ValuesOf(ConditionKey key);
}
