namespace DynaCluster.Model.Errors;

/// <summary>Errors common to all requests: malformed input, parameter constraints and unsupported features.</summary>
public static partial class ApiErrors
{
    /// <summary>Malformed JSON: DynamoDB says no more than the type.</summary>
    public static ApiError MalformedJson { get; } = Serialization("");

    public static ApiError StructureNotExpected { get; } =
        Serialization("Start of structure or map found where not expected");

    public static ApiError ListNotExpected { get; } =
        Serialization("Start of list found where not expected") with { Current = "" };

    public static ApiError UnexpectedFieldType { get; } = Serialization("Unexpected field type");

    public static ApiError UnexpectedValueType { get; } = Serialization("Unexpected value type in payload");

    public static ApiError UnexpectedParserToken { get; } = Serialization("Unexpected token received from parser");

    public static ApiError InternalFailure { get; } =
        Internal("Internal server error") with { Code = ErrorCode.InternalFailure };

    /// <summary>
    /// Nothing was changed and nothing decided, for as long as the request could wait: SDKs try again.
    /// </summary>
    public static ApiError NotApplied { get; } =
        Unavailable("The service is unavailable. Please try again shortly.") with { Code = ErrorCode.NotApplied };

    public static ApiError NodeIsolated { get; } = NotApplied with
    {
        Message = "This node cannot reach a quorum of any partition group. Send the request to another node, and check "
            + "the other nodes and the network with `dyna status`.",
    };

    public static ApiError StoreDamaged { get; } = InternalFailure with
    {
        Message = "The only replica of this data is damaged. Run `dyna status`, and restore the table from a backup.",
    };

    public static ApiError LargeBodies { get; } = Unavailable(
        "The memory for large requests and responses is currently exhausted; nothing was changed. Retry shortly.");

    public static ApiError RequestNeedsTooMuchMemory { get; } = Validation(
        "The request has more values than this node has memory for. Divide it into smaller requests, or raise the "
        + "server's --memory.");

    public static ApiError TooManyElements { get; } = Validation(
        $"The request has more than {Limits.RequestElementsMax} members and list elements outside its attribute "
        + "values. Divide it into smaller requests.");

    /// <summary>Only metrics and logs normally show it.</summary>
    public static ApiError ClientLeft { get; } = new(
        "RequestAbortedException", 400, "The client closed its connection, so the read was stopped. Send it again.");

    /// <summary>The service knows no such rule: there a page needs credentials.</summary>
    public static ApiError PageRefused { get; } = new(
        "AccessDeniedException", 403,
        "Requests from web pages of this origin are not allowed. Use the server option --origins to allow an origin.");

    /// <summary>Answered without a body, as the service does.</summary>
    public static ApiError BodyTooLarge { get; } = new("RequestEntityTooLarge", 413, "");

    public static ApiError UnknownTarget { get; } = UnknownOperation("");

    /// <param name="token">The JSON value found: STRING_VALUE, NUMBER_VALUE, DECIMAL_VALUE, TRUE_VALUE,
    /// FALSE_VALUE.</param>
    /// <param name="target">The type of the service model: String, Integer, Long, Boolean, Double, ByteBuffer.</param>
    public static ApiError CannotBeConverted(string token, string target)
        => Serialization($"{token} cannot be converted to {target}");

    /// <param name="javaType">What the member is in the service, e.g. "class java.lang.String".</param>
    public static ApiError UnrecognizedCollection(string javaType)
        => Serialization("Unrecognized collection type " + javaType) with { Current = "" };

    /// <summary>A member of an operation on tables that is not there.</summary>
    public static ApiError ParameterRequired(string member)
        => Validation($"The parameter '{member}' is required but was not present in the request");

    public static ApiError InvalidTableArn(string arn, bool isOfOtherType) => Constraints(
    [
        $"Value '{arn}' at 'tableName' failed to satisfy constraint: " + (isOfOtherType
            ? "Invalid resource type"
            : "Valid ARN format is 'arn:<awsPartition>:<vendor>:<region>:<subscriber>:resourceType/resourceName', "
                + "where Resource name must have length less than or equal to 255, Resource name must have length "
                + "greater than or equal to 3, Resource name must satisfy regular expression pattern: [a-zA-Z0-9_.-]+"),
    ]) with
    {
        Code = ErrorCode.InvalidTableArn,
    };

    /// <param name="violations">Each "Value '…' at '…' failed to satisfy constraint: …".</param>
    public static ApiError Constraints(IReadOnlyCollection<string> violations)
        => Validation(Count(violations)) with { IsWhole = true };

    /// <summary>PutItem, UpdateItem and DeleteItem count whatever is wrong with a request, today.</summary>
    public static ApiError Violation(ApiError error)
        => error.IsWhole || error.Type != "ValidationException"
            ? error
            : error with { Current = Count([error.Current ?? error.Message]), IsWhole = true };

    private static string Count(IReadOnlyCollection<string> violations)
        => $"{violations.Count} validation error{(violations.Count == 1 ? "" : "s")} detected: "
            + string.Join("; ", violations);

    public static ApiError InvalidParameter(string what)
        => Validation("One or more parameter values were invalid: " + what);

    /// <summary>
    /// A member of the real API that this version does not serve: refused, never accepted and ignored.
    /// </summary>
    public static ApiError MemberNotSupported(string member) => InvalidParameter(
        $"{member} is not supported by this version of DynaCluster yet");

    public static ApiError OperationNotSupported(string operation)
        => Validation($"{operation} is not supported by this version of DynaCluster yet");

    /// <param name="service">The prefix of the request's target.</param>
    public static ApiError ServiceNotSupported(string service) => UnknownOperation(
        $"The service {service} is not supported by DynaCluster" + service switch
        {
            "TrentService" => ", except for DescribeKey. Send other KMS requests to another endpoint.",
            "AmazonDAXV3" => ", which has no DAX clusters to manage. To serve DAX clients, start it with --dax-port.",
            _ => ". Send its requests to another endpoint.",
        });
}
