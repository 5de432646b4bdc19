namespace DynaCluster.Telemetry.Metrics;

/// <summary>Values of the labels of <see cref="MetricList.Requests"/>.</summary>
public static class RequestLabels
{
    public const string Ok = "ok";
    public const string Throttled = "throttled";
    public const string Refused = "refused";
    public const string Failed = "failed";

    // Kinds of operations, as regular expressions.
    public const string Reads = "GetItem|Query|Scan|BatchGetItem|TransactGetItems|SearchVectors";
    public const string Writes = "PutItem|UpdateItem|DeleteItem|BatchWriteItem|TransactWriteItems|Load";
    public const string Statements = "ExecuteStatement|BatchExecuteStatement|ExecuteTransaction";
}
