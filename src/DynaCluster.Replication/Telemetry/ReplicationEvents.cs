using Microsoft.Extensions.Logging;

namespace DynaCluster.Replication.Telemetry;

/// <summary>The replicator's log events. They are logged once per cause, never once per shipment.</summary>
internal static partial class ReplicationEvents
{
    [LoggerMessage(EventName = "RegionRolledBack", Level = LogLevel.Error,
        Message = "The region {Region} was rolled back or cloned, so {Witness} exchanges nothing with it. If no other "
            + "copy of it runs, run dyna region rejoin there")]
    public static partial void RegionRolledBack(this ILogger log, string region, string witness);

    [LoggerMessage(EventName = "RegionReached", Level = LogLevel.Information,
        Message = "Region {Region} is reachable, with a round-trip time of {RoundTrip:F0} ms")]
    public static partial void RegionReached(this ILogger log, string region, double roundTrip);

    [LoggerMessage(EventName = "RegionLost",
        Message = "Region {Region} is unreachable: {Reason}. Changes are kept and sent when it returns. If this "
            + "persists, check that region's replicator nodes and the network path to their gRPC ports")]
    public static partial void RegionLost(this ILogger log, LogLevel level, string region, string reason);

    [LoggerMessage(EventName = "NewsRefused", Level = LogLevel.Warning,
        Message = "Could not apply another region's update to the table or region {Name}, and will retry. If this "
            + "persists, correct the cause: {Reason}")]
    public static partial void NewsRefused(this ILogger log, string name, string reason);

    [LoggerMessage(EventName = "RegionCompared", Level = LogLevel.Information,
        Message = "Compared table {Table} in group {Group} with region {Region}, because the changes that it missed "
            + "are no longer kept. {Parts} ranges differ and are being copied")]
    public static partial void RegionCompared(this ILogger log, string region, string table, uint group, int parts);

    [LoggerMessage(EventName = "ReplicationFaulted", Level = LogLevel.Error,
        Message = "A replication task failed and is restarted: {Part}. If this repeats, report it as a bug with this "
            + "exception")]
    public static partial void ReplicationFaulted(this ILogger log, string part, Exception fault);

    [LoggerMessage(EventName = "TableHandedOver", Level = LogLevel.Information,
        Message = "Table {Table} is now owned by {Successor}; it was sealed for {Milliseconds:F0} ms")]
    public static partial void TableHandedOver(
        this ILogger logger, string table, string successor, double milliseconds);

    [LoggerMessage(EventName = "HandoverDelayed", Level = LogLevel.Warning,
        Message = "Table {Table} has not changed its consistency mode yet, because {Reason}. It serves requests again, "
            + "and the change is retried. See `dyna region status`")]
    public static partial void HandoverDelayed(this ILogger logger, string table, string reason);
}
