using System.Globalization;
using System.Text.RegularExpressions;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Rules;
using DynaCluster.Policies.Documents;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Identity;

/// <summary>The validated parameters of a request for temporary credentials. Absent ones are null.</summary>
internal sealed partial record SessionRequest(IQueryCollection Fields)
{
    /// <summary>As in IAM, in characters without whitespace.</summary>
    internal const int SessionPolicySizeMax = 2_048;

    private const int SessionPoliciesMax = 10;
    private const int WebTokenLengthMax = 20_000;
    private const int SessionSecondsMin = 15 * 60;
    private const int ArnLengthMax = 2048;
    private const int SessionNameLengthMax = 64;
    private const int ExternalIdLengthMax = 1224;

    public string? RoleArn => Fields["RoleArn"];

    public string SessionName => Fields["RoleSessionName"].ToString();

    public string? ExternalId => Fields["ExternalId"];

    public string? WebIdentityToken => Fields["WebIdentityToken"];
    public string? Policy => Fields["Policy"];

    public int? DurationSeconds { get; private init; }

    /// <summary>The names in PolicyArns.</summary>
    public string[] Policies { get; private init; } = [];

    public KeyValuePair<string, string>[] Tags { get; private init; } = [];

    /// <summary>The parameters of the protocol and of a presigned URL, and empty lists.</summary>
    [GeneratedRegex(@"\A(Action|Version|DurationSeconds|X-Amz-.*)\z")]
    private static partial Regex CommonParameter { get; }

    [GeneratedRegex(@"\A(RoleArn|RoleSessionName|ExternalId|Policy|PolicyArns(\.member\.\d+\.arn)?"
        + @"|Tags(\.member\.\d+\.(Key|Value))?|TransitiveTagKeys)\z")]
    private static partial Regex RoleParameter { get; }

    [GeneratedRegex(@"\A(RoleArn|RoleSessionName|WebIdentityToken|Policy|PolicyArns(\.member\.\d+\.arn)?)\z")]
    private static partial Regex WebIdentityParameter { get; }

    public static Outcome<SessionRequest> Of(IQueryCollection fields, Permit permit)
    {
        bool isOfRole = permit.Actions.Count > 0;
        Regex own = permit.IsUnsigned ? WebIdentityParameter : isOfRole ? RoleParameter : CommonParameter;
        if (fields.FirstOrDefault(field => field.Value.Count > 1
            || !(own.IsMatch(field.Key) || CommonParameter.IsMatch(field.Key)))
            is { Key: { } unknown })
        {
            return ApiErrors.StsInvalid(
                $"The parameter {unknown[..Math.Min(unknown.Length, SessionNameLengthMax)]} is repeated or not "
                + "supported. Remove it from the request.");
        }

        IEnumerable<string> Members(string start, string end) => fields.Keys.Where(key
            => key.StartsWith(start, StringComparison.Ordinal) && key.EndsWith(end, StringComparison.Ordinal));
        SessionRequest request = new(fields)
        {
            DurationSeconds = (string?)fields["DurationSeconds"] is not { } text ? null
                : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) ? seconds
                : 0,
            Policies = [.. Members("PolicyArns.", ".arn").Select(key => fields[key].ToString().Split('/')[^1])],
            Tags =
            [
                .. Members("Tags.", ".Key").Select(key
                    => KeyValuePair.Create(fields[key].ToString(), fields[key[..^"Key".Length] + "Value"].ToString())),
            ],
        };
        return request.DurationSeconds is < SessionSecondsMin or > Limits.SessionSecondsMax
                ? ApiErrors.StsInvalid(
                    $"DurationSeconds must be from {SessionSecondsMin} to {Limits.SessionSecondsMax}.")
            : isOfRole && request.CheckRole() is { } reason ? ApiErrors.StsInvalid(reason)
            : permit.IsUnsigned && request.WebIdentityToken is not { Length: >= 4 and <= WebTokenLengthMax }
                ? ApiErrors.StsInvalid($"WebIdentityToken must have 4 to {WebTokenLengthMax} characters.")
            : request.CheckPolicy() is { } invalid ? invalid
            : request;
    }

    /// <summary>Without the fields, so that no log gets a token.</summary>
    public override string ToString() => SessionName;

    private string? CheckRole()
        => RoleArn is not { Length: <= ArnLengthMax } || PrincipalName.Parse(RoleArn)?.Kind != PrincipalKind.Role
                ? "RoleArn must have the form arn:aws:iam::ACCOUNT:role/NAME."
            : SessionName.Length < 2 || !AccessRecordChecks.IsName(SessionName, SessionNameLengthMax)
                ? $"RoleSessionName must have 2 to {SessionNameLengthMax} characters, each a letter, a digit or one of "
                    + "+=,.@_-"
            : ExternalId?.Length is < 2 or > ExternalIdLengthMax
                ? $"ExternalId must have 2 to {ExternalIdLengthMax} characters."
            : Policies.Length > SessionPoliciesMax
                ? $"PolicyArns can have at most {SessionPoliciesMax} policies."
            : AccessRecordChecks.CheckTags(Tags);

    private ApiError? CheckPolicy()
    {
        if (Policy is null || PolicyDocument.SizeOf(Policy) > SessionPolicySizeMax)
        {
            return Policy is null ? null : ApiErrors.SessionTooLarge;
        }

        try
        {
            PolicyDocument.Parse(Policy, PolicyKind.Identity);
            return null;
        }
        catch (PolicyException e)
        {
            return ApiErrors.SessionPolicyInvalid(e.Message);
        }
    }
}
