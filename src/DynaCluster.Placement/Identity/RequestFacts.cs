using System.Globalization;
using System.Net;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;

namespace DynaCluster.Placement.Identity;

/// <summary>The values of the condition keys for one request to one resource. Each is computed on demand.</summary>
public sealed class RequestFacts(Principal principal, AccessDirectory directory, TimeProvider time) : ConditionContext
{
    private static readonly string[] s_true = ["true"];
    private static readonly string[] s_false = ["false"];

    /// <summary>Null if the address is unknown. An IPv4 address must not be mapped to IPv6.</summary>
    public IPAddress? Source { get; init; }

    public bool IsSecure { get; init; }

    /// <summary>The transaction that the action is a part of, or null.</summary>
    public string? EnclosingOperation { get; init; }

    public IReadOnlyList<TableTag> ResourceTags { get; init; } = [];

    /// <summary>The values of the keys that depend on the operation, such as those of items and request tags.
    /// </summary>
    public ConditionContext? Details { get; init; }

    /// <summary>The request's items have not been parsed yet.</summary>
    public bool IsPreliminary { get; init; }

    public override bool KnowsItems => !IsPreliminary;

    private bool IsOfScaling { get; init; }

    /// <summary>The same request, for one of its actions on a resource with these tags.</summary>
    public RequestFacts For(PolicyAction action, IReadOnlyList<TableTag> tags) => new(principal, directory, time)
    {
        Source = Source,
        IsSecure = IsSecure,
        EnclosingOperation = EnclosingOperation,
        Details = Details,
        IsPreliminary = IsPreliminary,
        ResourceTags = tags,
        IsOfScaling = action.Service == "application-autoscaling",
    };

    public override IReadOnlyList<string> ValuesOf(ConditionKey key)
        => Details?.ValuesOf(key) is { Count: > 0 } given ? given : key.Name switch
        {
            ConditionName.EnclosingOperation => One(EnclosingOperation),
            ConditionName.SourceIp => One(Source?.ToString()),
            ConditionName.SourceVpce => One(directory.NetworkOf(Source)),
            ConditionName.VpcSourceIp => One(directory.NetworkOf(Source) is null ? null : Source?.ToString()),
            ConditionName.SecureTransport => IsSecure ? s_true : s_false,
            ConditionName.CurrentTime => One(Format(time.GetUtcNow())),
            ConditionName.EpochTime => One(time.GetUtcNow().ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture)),
            ConditionName.TokenIssueTime => One(Format(principal.IssuedAt)),
            ConditionName.PrincipalArn => One(principal.IdentityArn),
            ConditionName.PrincipalAccount or ConditionName.ResourceAccount => One(principal.Account),
            ConditionName.PrincipalType
                => One(principal.Kind == PrincipalKind.Session ? "AssumedRole" : principal.Kind.ToString()),
            ConditionName.PrincipalIsAwsService or ConditionName.ViaAwsService => s_false,
            ConditionName.MultiFactorAuthPresent => principal.IssuedAt is null ? [] : s_false,
            ConditionName.UserName => One(principal.Kind == PrincipalKind.User ? principal.Name : null),
            ConditionName.UserId => One(principal.UserId),
            ConditionName.RequestedRegion => One(directory.Region),
            ConditionName.PrincipalTag => One(FindPrincipalTag(key.Tag)),
            ConditionName.ResourceTag => TagValues(ResourceTags, key.Tag),
            ConditionName.ScalingNamespace => One(IsOfScaling ? "dynamodb" : null),
            ConditionName.Claim => principal.Claims?.GetValueOrDefault(key.Tag) ?? [],
            _ => [],
        };

    /// <summary>Keys match regardless of case, so a resource may have several values for one key.</summary>
    private static string[] TagValues(IEnumerable<TableTag> tags, string key)
        => [.. tags.Where(tag => tag.Key.Equals(key, StringComparison.OrdinalIgnoreCase))
            .Select(static tag => tag.Value)];

    private static string[] One(string? value) => value is null ? [] : [value];

    private static string? Format(DateTimeOffset? moment)
        => moment?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private string? FindPrincipalTag(string key)
    {
        for (int i = 0; i < principal.Tags.Count; i++)
        {
            if (principal.Tags[i].Key.Equals(key, StringComparison.OrdinalIgnoreCase))
            {
                return principal.Tags[i].Value;
            }
        }

        return null;
    }
}
