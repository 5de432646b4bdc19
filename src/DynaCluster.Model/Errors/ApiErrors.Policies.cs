namespace DynaCluster.Model.Errors;

/// <summary>Errors of authorization, of changes to identities and policies, and of temporary credentials.</summary>
public static partial class ApiErrors
{
    public const string AccessDeniedType = "AccessDeniedException";

    private const string PolicyMissingStart = "Resource-based policy not found for the provided ResourceArn: ";

    public static ApiError SessionExpired { get; } = new(
        "ExpiredTokenException", 400, "The security token included in the request is expired");

    public static ApiError SessionRevoked { get; } = AccessDenied(
        "The session was revoked. Request new temporary credentials.");

    public static ApiError AccessStoreFull { get; } = AccessLimitExceeded(
        $"Users, groups, roles, networks and policies can take at most {Limits.AccessBytesMax >> 20} MiB together. "
        + "Delete unused ones first.");

    public static ApiError KeysChangedMeanwhile { get; } = Unavailable(
        "The keyring or the access keys changed during the request, and nothing was stored. Retry it.");

    public static ApiError ResourcePolicyTooLarge { get; } = InvalidParameter(
        $"Maximum policy size of {Limits.ResourcePolicyBytesMax} bytes exceeded");

    public static ApiError ResourcePolicyLocksOut { get; } = AccessDenied(
        "The new resource policy will not allow you to update the resource policy in the future. If you intend that, "
        + "set ConfirmRemoveSelfResourceAccess.");

    public static ApiError StsActionUnknown { get; } = new(
        "InvalidAction", 400,
        "The supported actions of the Security Token Service are AssumeRole, AssumeRoleWithWebIdentity, "
        + "GetCallerIdentity and GetSessionToken.");

    public static ApiError SessionTooLarge { get; } = new(
        "PackedPolicyTooLarge", 400, "The session policies and tags are too large. Shorten or remove some of them.");

    /// <param name="action">With its service, e.g. dynamodb:PutItem.</param>
    /// <param name="reason">Completes the sentence.</param>
    public static ApiError NotAuthorized(string user, string action, string resource, string reason)
        => AccessDenied($"User: {user} is not authorized to perform: {action} on resource: {resource} {reason}") with
        {
            Code = ErrorCode.NotAuthorized,
        };

    public static ApiError SessionNotAllowed(string reason) => AccessDenied(reason);

    public static ApiError StsInvalid(string message) => new("ValidationError", 400, message);

    public static ApiError SessionPolicyInvalid(string reason) => new("MalformedPolicyDocument", 400, reason);

    /// <param name="kind">Such as user or role.</param>
    public static ApiError AccessRecordMissing(string kind, string name) => NoSuchEntity(
        $"There is no such {kind}: {name}. `dyna {(kind == "policy" ? "policie" : kind)}s list` shows all of them.");

    public static ApiError AccessRecordExists(string kind, string name)
        => ResourceInUse($"The {kind} {name} already exists. Update or delete it, or choose another name.") with
        {
            Code = ErrorCode.EntityAlreadyExists,
        };

    public static ApiError AccessRecordDiffers(string kind, string name) => ResourceInUse(
        $"This cluster has another {kind} with the name {name}, or has changed it since the export. Remove it from the "
        + "file, or delete it here. A deleted user's access keys cannot be imported again.");

    public static ApiError AccessRecordInUse(string kind, string name, uint references) => DeleteConflict(
        $"The {kind} {name} is still used {references} time{(references == 1 ? "" : "s")}. Remove it from its users"
        + (kind == "policy" ? ", groups and roles" : "") + " first.");

    public static ApiError PolicyInvalid(string policy, string reason)
        => Validation(ErrorCode.MalformedPolicyDocument, $"{policy} is invalid: {reason}.");

    public static ApiError ResourcePolicyInvalid(string reason)
        => InvalidParameter($"Invalid policy document: {reason}");

    public static ApiError ResourcePolicyPrincipalInvalid(string reason)
        => Validation($"Invalid principal in policy document. {reason}");

    public static ApiError ResourcePolicyPublic(string statement) => Validation(
        $"Resource-based policy grants unbounded access in one or more elements. In statement {statement}, name the "
        + "principals, or add a condition on aws:PrincipalArn, aws:SourceVpce or aws:SourceIp.");

    public static ApiError ResourcePolicyMissing(string arn) => PolicyNotFound(arn);

    /// <param name="target">Such as "table T".</param>
    /// <param name="actual">Null if the resource has no policy.</param>
    public static ApiError ResourcePolicyRevisionDiffers(string expected, string target, string? actual)
        => PolicyNotFound($"Requested update for policy with revision id {expected}, but " + (actual is null
            ? $"{target} has no associated policy."
            : $"the policy associated to target {target} has revision id {actual}."));

    public static ApiError ResourcePolicyExists(string target, string actual) => PolicyNotFound(
        $"Requested policy update expecting none to be present for {target}, but a policy exists with revision id "
        + $"{actual}.");

    private static ApiError PolicyNotFound(string detail)
        => new("PolicyNotFoundException", 400, PolicyMissingStart + detail);
}
