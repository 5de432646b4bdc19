namespace DynaCluster.Model.Errors;

/// <summary>Errors of the IAM API and of AssumeRoleWithWebIdentity.</summary>
public static partial class ApiErrors
{
    public const string WebTokenInvalidType = "InvalidIdentityToken";
    public const string ProviderUnreachableType = "IDPCommunicationError";

    public static ApiError IamActionUnknown { get; } = new(
        "InvalidAction", 400,
        "This IAM action is not supported. The IAM API here manages users, groups, roles, policies, access keys and "
        + "OpenID Connect providers, and does not rename them. Remove the action from your configuration.");

    public static ApiError FormTooLarge { get; } = StsInvalid(
        $"A request for IAM or STS can have at most {Limits.KeptBufferBytesMax >> 10} KB. Shorten its policy, or "
        + "remove whitespace from it.");

    public static ApiError IamTurnedOff { get; } = AccessDenied(
        "This node does not serve the IAM API, because it was started with --console off. Use dyna or another node.");

    public static ApiError WebIdentityNeedsTls { get; } = AccessDenied(
        "A web identity token must be sent over HTTPS or from the node's own machine. Start the nodes with --certs, or "
        + "name your TLS proxy in --proxies.");

    public static ApiError WebTokenExpired { get; } = new(
        "ExpiredTokenException", 400, "The web identity token is expired. Get a new one from its issuer.");

    public static ApiError WebTokensThrottled { get; } = new(
        "Throttling", 400, "Too many tokens are waiting for this provider's keys. Retry the request.");

    public static ApiError NoSuchEntity(string message)
        => ResourceNotFound(message) with { Code = ErrorCode.NoSuchEntity };

    public static ApiError DeleteConflict(string message)
        => ResourceInUse(message) with { Code = ErrorCode.DeleteConflict };

    public static ApiError AccessLimitExceeded(string message)
        => LimitExceeded(message) with { Code = ErrorCode.AccessLimitExceeded };

    /// <param name="message">Must not quote the token, except for its issuer.</param>
    public static ApiError WebTokenInvalid(string message) => new(WebTokenInvalidType, 400, message);

    public static ApiError ProviderUnreachable(string issuer) => new(
        ProviderUnreachableType, 400,
        $"Cannot fetch the signing keys of https://{issuer}. The event ProviderFetchFailed in the node's log has the "
        + "reason. Retry in 30 seconds.");

    /// <param name="reason">One or more sentences.</param>
    public static ApiError WebIdentityDenied(string reason)
        => AccessDenied($"Not authorized to perform sts:AssumeRoleWithWebIdentity. {reason}");

    /// <summary>The error of the IAM API for a change of identities that was rejected, or whose outcome is unknown.
    /// </summary>
    public static ApiError OfIam(ErrorCode code, string message) => code switch
    {
        ErrorCode.NoSuchEntity => new("NoSuchEntity", 404, message),
        ErrorCode.EntityAlreadyExists => new("EntityAlreadyExists", 409, message),
        ErrorCode.DeleteConflict => new("DeleteConflict", 409, message),
        ErrorCode.AccessLimitExceeded => new("LimitExceeded", 409, message),
        ErrorCode.MalformedPolicyDocument => SessionPolicyInvalid(message),
        ErrorCode.InternalFailure => new("ServiceFailure", 500, message),
        ErrorCode.NotApplied => Unavailable(message),
        _ => StsInvalid(message),
    };
}
