using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Routing.Items;

/// <summary>Sends a call to another cluster, and fills in the sender. Errors are returned in the response.</summary>
/// <param name="region">The id of that cluster.</param>
public delegate ValueTask<GatewayResponse> GatewayCall(uint region, GatewayRequest request, CancellationToken token);

/// <summary>Converts between the messages of a gateway and the types of its callers.</summary>
public static class GatewayCalls
{
    /// <summary>For a node that has no connection to other clusters.</summary>
    public static GatewayCall None { get; } = static (_, _, _) => new(Failure(ApiErrors.OwnerUnreachable));

    /// <summary>Builds the description that identifies a mirror in a call.</summary>
    public static GatewayTable Describe(TableDefinition mirror) => new()
    {
        GlobalId = mirror.Global.Id,
        Id = mirror.Id,
        Epoch = mirror.Global.Ownership.Epoch,
        Membership = mirror.Global.Replicas.First(one => one.RegionId == mirror.Global.OwnRegion).Version,
        Indexes =
        {
            mirror.GlobalIndexes.Where(static index => index.Status != IndexStatus.Deleting)
                .ToDictionary(static index => index.Name, static index => index.Id),
        },
    };

    /// <summary>A call that was not applied may go to another gateway.</summary>
    public static GatewayResponse Failure(ApiError error) => new()
    {
        Error = new RequestError
        {
            Fate = error.Status == 500 ? RequestFate.Unknown
                : error.Code is ErrorCode.NotApplied or ErrorCode.RangeChanged ? RequestFate.NotApplied
                : RequestFate.Refused,
            Type = error.Type,
            Message = error.Message,
            Code = (uint)error.Code,
            Item = ByteString.CopyFrom(error.Item.Span),
            Throttle = error.Throttle is { } throttle
                ? new RequestThrottle { Cause = (uint)throttle.Cause, Table = throttle.Table, Index = throttle.Index }
                : null,
        },
        ItemBytes = error.ItemBytes,
        Conflicts = { error.Reasons?.Select(static reason => reason != CancellationReason.None) ?? [] },
    };

    /// <returns>Null if the call has succeeded.</returns>
    public static ApiError? ErrorOf(GatewayResponse response) => response.Error switch
    {
        null => null,
        { Fate: RequestFate.NotApplied } => ApiErrors.OwnerUnreachable,
        { Fate: not RequestFate.Refused } => ApiErrors.InternalFailure,
        _ when response.Conflicts.Count > 0 => ApiErrors.TransactionCancelled(
        [
            .. response.Conflicts.Select(static isCause
                => isCause ? CancellationReason.Of(ApiErrors.TransactionConflict) : CancellationReason.None),
        ]),
        { } error => PartitionClient.RejectionOf(error, response.ItemBytes),
    };
}
