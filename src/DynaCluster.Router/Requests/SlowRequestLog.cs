using System.Collections.Frozen;
using DynaCluster.Model.Errors;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Router.Requests;

/// <summary>Logs slow requests for items. It receives neither keys nor values, so it cannot disclose them. Operations
/// on tables are left out, because several of them wait on purpose.</summary>
internal sealed partial class SlowRequestLog(ILogger log, TimeProvider time, TimeSpan threshold)
{
    private static readonly FrozenSet<string> s_operations = FrozenSet.Create(
        StringComparer.Ordinal,
        "GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan", "BatchGetItem", "BatchWriteItem",
        "TransactGetItems", "TransactWriteItems", "ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction",
        "GetRecords", "SearchVectors");

    private readonly EventPace _pace = new(time, TimeSpan.FromSeconds(10));

    public void Note(string operation, ApiError? error, TimeSpan duration)
    {
        if (duration >= threshold && s_operations.Contains(operation) && _pace.Lets(out int suppressed))
        {
            SlowRequest(log, operation, (long)duration.TotalMilliseconds, error?.Type ?? "success", suppressed);
        }
    }

    [LoggerMessage(EventName = "SlowRequest", Level = LogLevel.Warning,
        Message = "{Operation} took {Milliseconds} ms and ended with {Outcome}. Check the metrics for cache misses, "
            + "the I/O queue, compaction pressure and log syncs. Similar events suppressed: {Suppressed}")]
    private static partial void SlowRequest(
        ILogger log, string operation, long milliseconds, string outcome, int suppressed);
}
