namespace DynaCluster.Model.Errors;

/// <summary>Signature and permission errors, in AWS's wording, and errors from changing access keys.</summary>
public static partial class ApiErrors
{
    public static ApiError MissingSignature { get; } = new(
        "MissingAuthenticationTokenException", 400, "Request is missing Authentication Token");

    public static ApiError UnknownKey { get; } = new(
        "UnrecognizedClientException", 400, "The security token included in the request is invalid.");

    public static ApiError WrongSignature { get; } = InvalidSignature(
        "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access "
        + "Key and signing method. Consult the service documentation for details.");

    public static ApiError TwoSignatures { get; } = InvalidSignature(
        "Found both 'X-Amz-Algorithm' as a query-string param and 'Authorization' as HTTP header.");

    public static ApiError PresignedTooLong { get; } = IncompleteSignature(
        "X-Amz-Expires must be a number of seconds, less than a week: at most 604800.");

    public static ApiError TlsRequired { get; } = AccessDenied(
        "This port does not accept plaintext connections from your address. Connect with TLS (https://).");

    public static ApiError AccessManagementNeedsTls { get; } = AccessDenied(
        "Requests for users, keys and policies must use HTTPS or come from the node's own machine. Start the nodes "
        + "with --certs, or name your TLS proxy in --proxies.");

    public static ApiError AccessManagementNeedsAuthentication { get; } = AccessDenied(
        "While authentication is not required, the HTTP API shows users, keys and policies only on the node's own "
        + "machine, and does not change them. Use dyna, or start the server with --auth on.");

    public static ApiError SignedInClearText { get; } = AccessDenied(
        "gRPC calls that require credentials must use TLS or come from the node's own machine. Start the nodes with "
        + "--certs and connect with TLS.");

    public static ApiError InvitationUnknown { get; } = Validation(
        "the invitation was already used or is older than an hour. Run `dyna region invite` in the inviting region to "
        + "create a new one");

    public static ApiError UserMalformed { get; } = Validation(
        $"A user name must have 1 to {Limits.UserNameLengthMax} characters, each a letter, a digit or one of +=,.@_-");

    public static ApiError KeyMalformed { get; } = Validation(
        $"An access key ID must have 1 to {Limits.KeyTextLengthMax} characters, each a letter, a digit, _ or -. Its "
        + $"secret must have {Limits.SecretLengthMin} to {Limits.KeyTextLengthMax} ASCII characters and no spaces.");

    public static ApiError TooManyUsers { get; } = AccessLimitExceeded(
        $"A cluster can have at most {Limits.UsersMax} users. Delete one with `dyna users delete` first.");

    /// <param name="missing">Of Credential, Signature and SignedHeaders.</param>
    public static ApiError IncompleteHeader(IEnumerable<string> missing, bool hasTime, string header)
        => IncompleteSignature(
            string.Concat(missing.Select(static name => $"Authorization header requires '{name}' parameter. "))
            + (hasTime ? "" : "Authorization header requires existence of either a 'X-Amz-Date' or a 'Date' header. ")
            + $"Authorization={header}");

    public static ApiError IncompleteQuery(IEnumerable<string> missing) => IncompleteSignature(
        string.Concat(missing.Select(static name => $"AWS query-string parameters must include '{name}'. "))
        + "Re-examine the query-string parameters.");

    public static ApiError SignatureTimeMalformed(ReadOnlySpan<char> time) => IncompleteSignature(
        $"Date must be in ISO-8601 'basic format'. Got '{time}'. See http://en.wikipedia.org/wiki/ISO_8601");

    /// <summary>SDKs read the server's time between the bracket and the minus.</summary>
    public static ApiError SignatureExpired(string time, string bound, string now, TimeSpan age) => SignatureTime(
        FormattableString.Invariant(
            $"Signature expired: {time} is now earlier than {bound} ({now} - {age.TotalMinutes:0.##} min.)"));

    public static ApiError SignatureEarly(string time, string bound, string now)
        => SignatureTime($"Signature not yet current: {time} is still later than {bound} ({now} + 15 min.)");

    public static ApiError HeaderUnsigned(string name)
        => InvalidSignature($"'{name}' must be a 'SignedHeader' in the AWS Authorization.");

    public static ApiError AlgorithmUnknown(ReadOnlySpan<char> algorithm)
        => IncompleteSignature($"Unsupported AWS 'algorithm': '{algorithm}' (only AWS4-HMAC-SHA256 for now). ");

    public static ApiError CredentialMalformed(ReadOnlySpan<char> credential) => IncompleteSignature(
        "Credential must have exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term, "
        + $"got '{credential}'");

    /// <param name="url">An endpoint of the other region; empty if none is known.</param>
    public static ApiError SignedForOtherRegion(string other, string url, string own) => InvalidSignature(
        $"Credential should be scoped to a valid region, not '{other}'. This endpoint belongs to {own}. Send the "
        + $"request to an endpoint of {other}{(url.Length > 0 ? $", such as {url}" : "")}, or set the client's region "
        + $"to {own}. The server options --route-by-region and --accept-other-regions allow such requests.");

    /// <param name="said">Day, region, service and terminator.</param>
    /// <param name="wanted">The same as they should be.</param>
    public static ApiError ScopeWrong(string[] said, string[] wanted, string time) => InvalidSignature(
        (said[1] == wanted[1] ? "" : $"Credential should be scoped to a valid region, not '{said[1]}'. ")
        + (said[2] == wanted[2] ? "" : $"Credential should be scoped to correct service: '{wanted[2]}'. ")
        + (said[3] == wanted[3]
            ? ""
            : $"Credential should be scoped with a valid terminator: '{wanted[3]}', not '{said[3]}'. ")
        + (said[0] == wanted[0]
            ? ""
            : "Date in Credential scope does not match YYYYMMDD from ISO-8601 version of date from HTTP: "
                + $"'{said[0]}' != '{wanted[0]}', from '{time}'.")) with
    {
        Code = said.AsSpan(1).SequenceEqual(wanted.AsSpan(1)) ? ErrorCode.None : ErrorCode.SignatureScope,
    };

    public static ApiError UserHasOtherPolicy(string user, IEnumerable<string> policies) => ResourceInUse(
        $"The user {user} already has the policy {string.Join(", ", policies.DefaultIfEmpty("(none)"))}, which applies "
        + "to all of the user's keys. Omit --policy, or change the user with `dyna users update`.");

    public static ApiError TooManyKeys(string user)
        => AccessLimitExceeded(
            $"The user {user} has {Limits.KeysOfUserMax} access keys, which is the maximum. Delete one first; see "
            + "`dyna keys list` and `dyna keys delete`.");

    public static ApiError KeyExists(string key)
        => ResourceInUse($"The access key {key} already exists with a different user or secret. Delete it first.");

    public static ApiError KeyNotFound { get; } = NoSuchEntity(
        "There is no access key with this ID. Run `dyna keys list` to see all keys.");

    /// <param name="reasons">One for each node.</param>
    public static ApiError KeyringNotShared(IEnumerable<string> reasons) => Unavailable(
        $"Every node must have the keyring before a secret can be encrypted with it ({string.Join("; ", reasons)}). "
        + "Start those nodes (with --certs if the cluster spans several machines), or remove them.");

    private static ApiError AccessDenied(string message) => new("AccessDeniedException", 400, message);

    private static ApiError SignatureTime(string message)
        => InvalidSignature(message) with { Code = ErrorCode.SignatureTime };

    private static ApiError InvalidSignature(string message) => new("InvalidSignatureException", 400, message);

    private static ApiError IncompleteSignature(string message) => new("IncompleteSignatureException", 400, message);
}
