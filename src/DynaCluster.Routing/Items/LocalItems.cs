using System.Runtime.CompilerServices;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Routing.Transactions;
using Google.Protobuf;

namespace DynaCluster.Routing.Items;

/// <summary>The items in this cluster's partition groups. Thread-safe.</summary>
public sealed class LocalItems(PartitionClient partitions, TransactionClient transactions) : IItemStore
{
    public TransactionClient Transactions => transactions;

    public ValueTask<Outcome<WriteResponse>> WriteAsync(ulong hash, WriteRequest request, CancellationToken token)
        => partitions.AskAsync(hash, request, token);

    public ValueTask<Outcome<GetResponse>> GetAsync(ulong hash, GetRequest request, CancellationToken token)
        => partitions.AskAsync(hash, request, token);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Outcome<RangePart>> ReadRangeAsync(
        ulong lowHash, RangeRequest request, CancellationToken token)
    {
        while (Narrow(lowHash, request) is { } lastHash) // each repetition has a map with more groups
        {
            Outcome<RangeResponse> outcome = await partitions.AskAsync(request, token);
            if (outcome.Error?.Code != ErrorCode.RangeChanged)
            {
                return outcome.Error is { } error ? error : new RangePart(outcome.Value, lastHash);
            }

            request = request.Clone(); // a link may still use the first one
        }

        return ApiErrors.NotApplied;
    }

    public ValueTask<Outcome<TransactResponse>> TransactAsync(
        TransactRequest request, IReadOnlyList<ulong> hashes, CancellationToken token)
        => transactions.WriteAsync(request, hashes, token);

    public ValueTask<Outcome<IReadOnlyList<GetResponse>>> TransactReadAsync(
        IReadOnlyList<GetRequest> items, IReadOnlyList<ulong> hashes, CancellationToken token)
        => transactions.ReadAsync(items, hashes, token);

    /// <summary>Addresses a range to the group of a hash, and ends it where that group ends.</summary>
    /// <returns>The group's highest hash; null before the cluster is defined.</returns>
    public ulong? Narrow(ulong lowHash, RangeRequest request)
    {
        if (partitions.Map is not { } map)
        {
            return null;
        }

        (uint group, _, ulong high) = map.At(map.PositionOf(lowHash));
        request.Target.Group = group;
        request.Target.RangeEpoch = map.EpochOf(group); // of the map that cut the request (hazard E3)
        if (high != ulong.MaxValue)
        {
            byte[] end = request.Index is > 0 and < GlobalIndexSchema.FirstId
                ? KeyCodec.IndexHashEdge(request.Target.Table, (byte)request.Index, high + 1)
                : KeyCodec.HashEdge(request.Index == 0 ? request.Target.Table : request.Index, high + 1);
            request.High =
                request.High.Span.SequenceCompareTo(end) > 0 ? UnsafeByteOperations.UnsafeWrap(end) : request.High;
        }

        return high;
    }
}
