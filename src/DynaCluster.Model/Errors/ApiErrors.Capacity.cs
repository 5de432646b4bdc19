namespace DynaCluster.Model.Errors;

/// <summary>Errors of throttling, auto scaling and Contributor Insights.</summary>
public static partial class ApiErrors
{
    public const string ProvisionedThroughputExceededType = "ProvisionedThroughputExceededException";
    public const string ThrottlingType = "ThrottlingException";
    public const string RequestLimitExceededType = "RequestLimitExceeded";

    private const string TableUnitsExceeded = "The level of configured provisioned throughput for the table was "
        + "exceeded. Consider increasing your provisioning level with the UpdateTable API.";

    private const string IndexUnitsExceeded = "The level of configured provisioned throughput for one or more global "
        + "secondary indexes of the table was exceeded. Consider increasing your provisioning level for the "
        + "under-provisioned global secondary indexes with the UpdateTable API";

    public static ApiError OnDemandNotScalable { get; } =
        Validation("Validation failed for scalable target. Reason: PAY_PER_REQUEST table mode is not scalable.");

    public static ApiError IndexOfReplicaNotScaled { get; } =
        Validation("GSI write capacity should either be Pay-Per-Request or AutoScaled.");

    public static ApiError ScalingBoundsMissing { get; } =
        Validation("Minimum and maximum capacity must be specified when registering a new scalable target.");

    public static ApiError ScalingBoundsCrossed { get; } =
        Validation("Maximum capacity cannot be less than minimum capacity");

    public static ApiError ScheduleExpressionInvalid { get; } = Validation(
        "Invalid schedule expression. Details: Schedule expressions must have the following syntax: "
        + "rate(<number> (minutes?|hours?|days?)), cron(<cron_expression>) or at(yyyy-MM-dd'T'HH:mm:ss).");

    public static ApiError InvalidScalingToken { get; } =
        new("InvalidNextTokenException", 400, "The NextToken is not valid. Repeat the request without it.");

    public static ApiError TooManyTargetTags { get; } = new(
        "TooManyTagsException", 400, $"A scalable target can have at most {Limits.TableTagsMax} tags.");

    public static ApiError TagsOfExistingTarget { get; } = Validation(
        "The scalable target that you tried to tag already exists. To update tags on an existing scalable target, "
        + "use the TagResource API.");

    public static ApiError InsightsNeedActiveTable { get; } = Validation(
        "Table or Index is not in a valid state to update Key Access Insights: TableStatus must be ACTIVE to enable "
        + "ContributorInsights.");

    public static ApiError TooManyOnDemandSwitches { get; } = new(
        "LimitExceededException", 400,
        "Subscriber limit exceeded: Update to PayPerRequest mode are limited to 4 times in 24 hours.");

    public static bool IsThrottling(string type)
        => type is ProvisionedThroughputExceededType or ThrottlingType or RequestLimitExceededType;

    /// <summary>A group's rejection, which the router words for the table's billing mode. A router of an earlier
    /// version passes it on as it is.</summary>
    public static ApiError Throttled(Throttle throttle)
        => new(ProvisionedThroughputExceededType, 400, throttle.Index == 0 ? TableUnitsExceeded : IndexUnitsExceeded)
        {
            Throttle = throttle,
        };

    /// <summary>What the caller of a throttled request gets.</summary>
    /// <param name="arn">The table or index that was throttled.</param>
    public static ApiError Throttled(Throttle throttle, bool isWrite, bool isOnDemand, string arn)
    {
        (string type, string message) = throttle.Cause switch
        {
            ThrottleCause.Quota => (RequestLimitExceededType,
                "Throughput exceeds the current throughput limit for your account. Please contact AWS Support at "
                + "https://aws.amazon.com/support request a limit increase"),
            ThrottleCause.Ceiling
                => (ThrottlingType, "Throughput exceeds the maximum OnDemandThroughput configured on table or index"),
            _ when isOnDemand => (ThrottlingType,
                "Throughput exceeds the current capacity of your table or index. DynamoDB is automatically scaling "
                + "your table or index so please try again shortly. If exceptions persist, check if you have a hot "
                + "key: https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/bp-partition-key-design.html"),
            _ => (ProvisionedThroughputExceededType,
                isWrite && throttle.Index != 0 ? IndexUnitsExceeded : TableUnitsExceeded),
        };
        return new ApiError(type, 400, message)
        {
            Throttle = throttle,
            ThrottlingReason = new(ThrottlingReason.NameOf(throttle.Cause, throttle.Index != 0, isWrite), arn),
        };
    }

    /// <param name="next">When the next decrease is allowed.</param>
    public static ApiError TooManyDecreases(long today, DateTimeOffset last, DateTimeOffset next) => new(
        "LimitExceededException", 400,
        "Subscriber limit exceeded: Provisioned throughput decreases are limited within a given UTC day. After the "
        + "first 4 decreases, each subsequent decrease in the same UTC day can be performed at most once every 3600 "
        + $"seconds. Number of decreases today: {today}. Last decrease at {last:u}. Next decrease can be made at "
        + $"{next:u}");

    public static ApiError SettingTagInvalid(string key, string value, string allowed) => Validation(
        $"One or more parameter values were invalid: The value of the tag {key} must be {allowed}, not '{value}'");

    public static ApiError InsightsIndexMissing(string table, string index) => new(
        "ResourceNotFoundException", 400, $"Requested resource not found: Index: {index} not found for table: {table}");

    public static ApiError TimeZoneUnknown(string name) => Validation(
        $"Invalid timezone: {name}. Use a name such as Europe/Berlin, and install the package tzdata on every node.");

    public static ApiError GlobalTableToScaleMissing(string table)
        => new("ResourceNotFoundException", 400, $"Global table with name: '{table}' does not exist.");

    public static ApiError ScaledResourceMissing(string resource)
        => Validation(ErrorCode.ScaledResourceMissing, $"DynamoDB table or index does not exist: {resource}");

    /// <param name="what">For example "scaling policy found for".</param>
    public static ApiError ScalingObjectMissing(string what, string resource, string dimension, string name = "")
        => new(
            "ObjectNotFoundException", 400,
            $"No {what} service namespace: dynamodb, resource ID: {resource}, scalable dimension: {dimension}{name}");

    public static ApiError TargetArnMissing(string arn)
        => new("ResourceNotFoundException", 400, $"No scalable target has the ARN {arn}.");

    public static ApiError ScalingLimit(string limit)
        => new("LimitExceededException", 400, $"{limit} Delete one that is no longer needed.");
}
