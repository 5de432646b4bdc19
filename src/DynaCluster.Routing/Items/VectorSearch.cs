using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Model.Topology;
using DynaCluster.Model.Vectors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Routing.Items;

/// <summary>Sends a search to the groups that hold its entries, and merges their responses as they arrive.</summary>
public sealed class VectorSearch
{
    private const int GroupsAtOnce = 8;

    private readonly Lock _lock = new();
    private readonly NearestItems _nearest;
    private readonly Queue<VectorSearchRequest> _unsent;
    private ApiError? _error;

    private VectorSearch(NearestItems nearest, IEnumerable<VectorSearchRequest> requests)
        => (_nearest, _unsent) = (nearest, new(requests));

    /// <param name="request">Has the range of one HASH value, or no range for the whole index.</param>
    public static async Task<Outcome<NearestItems>> RunAsync(
        PartitionClient partitions, VectorSchema vector, VectorSearchRequest request, CancellationToken token)
    {
        // The results are complete only if the groups of one map have all responded (hazard V7).
        while (partitions.Map is { } map) // each repetition has a map with more groups
        {
            VectorSearch search = new(new NearestItems(vector.Distance, (int)request.TopK), Divide(request, map));
            await Task.WhenAll(Enumerable.Range(0, Math.Min(GroupsAtOnce, search._unsent.Count))
                .Select(_ => search.SendAsync(partitions, token))).OnContext();
            if (search._error?.Code != ErrorCode.RangeChanged)
            {
                return search._error is { } error ? error : search._nearest;
            }
        }

        return ApiErrors.NotApplied;
    }

    private static IEnumerable<VectorSearchRequest> Divide(VectorSearchRequest whole, PartitionMap map)
    {
        IEnumerable<(uint Group, ulong Epoch)> owners =
            whole.Low.IsEmpty ? map.Owners : [map.OwnerOf(KeyCodec.HashOf(whole.Low.Span))];
        foreach ((uint group, ulong epoch) in owners)
        {
            VectorSearchRequest part = whole.Clone();
            (part.Target.Group, part.Target.RangeEpoch) = (group, epoch);
            if (whole.Low.IsEmpty && map.Find(group) is var (low, high))
            {
                part.Low = UnsafeByteOperations.UnsafeWrap(KeyCodec.HashEdge(whole.Index, low));
                part.High = UnsafeByteOperations.UnsafeWrap(
                    high == ulong.MaxValue ? KeyCodec.TableEnd(whole.Index) : KeyCodec.HashEdge(whole.Index, high + 1));
            }

            yield return part;
        }
    }

    private async Task SendAsync(PartitionClient partitions, CancellationToken token)
    {
        while (TakeNext() is { } request)
        {
            Outcome<VectorSearchResponse> response = await partitions.AskAsync(request, token);
            lock (_lock)
            {
                _error ??= response.Error;
                foreach (VectorMatch match in response.Error is null ? response.Value.Matches : [])
                {
                    _nearest.Add(new NearItem(match.Score, match.Key.Memory, match.Item.Memory, (int)match.Size));
                }
            }
        }
    }

    private VectorSearchRequest? TakeNext()
    {
        lock (_lock)
        {
            return _error is null && _unsent.TryDequeue(out VectorSearchRequest? next) ? next : null;
        }
    }
}
