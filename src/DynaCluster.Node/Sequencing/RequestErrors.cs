using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>The three ways in which a request to a partition group can fail.</summary>
internal static class RequestErrors
{
    /// <summary>
    /// The error type for a request with an older schema than the group's. The router refreshes the schema and retries.
    /// </summary>
    public const string StaleSchemaType = PartitionClient.StaleSchemaType;

    /// <summary>
    /// The error type for a request with another range epoch than the group's. The error includes the group's range;
    /// the router refreshes its map and retries.
    /// </summary>
    public const string StaleRangeType = PartitionClient.StaleRangeType;

    public static RequestError Refused(ApiError error) => new()
    {
        Fate = RequestFate.Refused,
        Type = error.Type,
        Message = error.Message,
        Code = (uint)error.Code,
        Item = UnsafeByteOperations.UnsafeWrap(error.Item),
        Throttle = error.Throttle is { } throttle
            ? new RequestThrottle { Cause = (uint)throttle.Cause, Table = throttle.Table, Index = throttle.Index }
            : null,
    };

    public static RequestError NotApplied() => new() { Fate = RequestFate.NotApplied };

    /// <summary>The node has no capacity for the request at the moment, so the router retries.</summary>
    public static RequestError Busy() => new() { Fate = RequestFate.NotApplied, Type = PartitionClient.BusyType };

    public static RequestError StaleSchema() => new() { Fate = RequestFate.NotApplied, Type = StaleSchemaType };

    /// <param name="epoch">The epoch of the range that the group owns.</param>
    public static RequestError StaleRange(ulong epoch) => new()
    {
        Fate = RequestFate.NotApplied,
        Type = StaleRangeType,
        Range = new OwnedRange { Epoch = epoch },
    };

    public static RequestError Unknown() => new() { Fate = RequestFate.Unknown };
}
