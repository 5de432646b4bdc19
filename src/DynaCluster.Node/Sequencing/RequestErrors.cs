using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using Google.Protobuf;

namespace DynaCluster.Node.Sequencing;

/// <summary>The three ways in which a request to a partition group can fail.</summary>
internal static class RequestErrors
{
    /// <summary>What a router that asked under an older schema than the group's is told: refresh, then ask
    /// again.</summary>
    public const string StaleSchemaType = PartitionClient.StaleSchemaType;

    /// <summary>What a router that asked under another epoch of the group's range is told, with the range: refresh,
    /// then ask again.</summary>
    public const string StaleRangeType = PartitionClient.StaleRangeType;

    public static RequestError Refused(ApiError error) => new()
    {
        Fate = RequestFate.Refused,
        Type = error.Type,
        Message = error.Message,
        Item = UnsafeByteOperations.UnsafeWrap(error.Item),
        Throttle = error.Throttle is { } throttle
            ? new RequestThrottle { Cause = (uint)throttle.Cause, Table = throttle.Table, Index = throttle.Index }
            : null,
    };

    public static RequestError NotApplied() => new() { Fate = RequestFate.NotApplied };

    /// <summary>There is no room for it at the moment: the router asks again.</summary>
    public static RequestError Busy() => new() { Fate = RequestFate.NotApplied, Type = PartitionClient.BusyType };

    public static RequestError StaleSchema() => new() { Fate = RequestFate.NotApplied, Type = StaleSchemaType };

    /// <param name="epoch">The group's own.</param>
    public static RequestError StaleRange(ulong epoch) => new()
    {
        Fate = RequestFate.NotApplied,
        Type = StaleRangeType,
        Range = new OwnedRange { Epoch = epoch },
    };

    public static RequestError Unknown() => new() { Fate = RequestFate.Unknown };
}
