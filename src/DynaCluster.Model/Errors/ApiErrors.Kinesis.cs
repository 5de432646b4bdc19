namespace DynaCluster.Model.Errors;

public static partial class ApiErrors
{
    private const string WrongKinesisState = "Table is not in a valid state to enable Kinesis Streaming Destination: ";

    public static ApiError KinesisAlreadyEnabled { get; } = Validation(WrongKinesisState
        + "EnableKinesisStreamingDestination must be DISABLED or ENABLE_FAILED to perform ENABLE operation.");

    public static ApiError KinesisNotActiveForDisable { get; } = Validation(WrongKinesisState
        + "KinesisStreamingDestination must be ACTIVE to perform DISABLE operation.");

    public static ApiError KinesisPrecisionMissing { get; } = Validation(
        "Streaming destination cannot be updated with given parameters: UpdateKinesisStreamingConfiguration cannot be "
        + "null or contain only null values");

    public static ApiError KinesisNotActiveForUpdate(string table, string stream) => Validation(WrongKinesisState
        + "Kinesis streaming is not in ACTIVE state. Updates are only allowed in ACTIVE state. "
        + $"TableName: {table}, kdsArn: {stream}");

    public static ApiError KinesisPrecisionUnchanged(string precision) => Validation(
        $"Invalid Request: Precision is already set to the desired value of {precision}");
}
