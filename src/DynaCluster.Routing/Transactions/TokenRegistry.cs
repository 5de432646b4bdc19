using System.IO.Hashing;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Routing.Transactions;

/// <summary>
/// Finds a token that was used with other items. A request's items decide its coordinator, so each attempt registers
/// that coordinator in the group which owns the token's hash, and then queries the others that are registered there.
/// Of two concurrent requests, the later one to register either finds the other's commit or prevents it.
/// </summary>
public static class TokenRegistry
{
    /// <summary>Nobody can reuse a generated token, and a single group knows every token.</summary>
    public static bool IsNeeded(PartitionClient partitions, ByteString token)
        => partitions.Cluster.HasSafeguards
            && partitions.Map is { Count: > 1 } && !TransactionClient.IsGenerated(token);

    /// <param name="lowHash">The lowest hash of the request's partition keys.</param>
    public static ValueTask<Outcome<OutcomeResponse>> RegisterAsync(
        PartitionClient partitions, ByteString token, ulong lowHash, CancellationToken cancellation)
        => AskAsync(
            partitions, XxHash3.HashToUInt64(token.Span), new() { Token = token, Registers = lowHash }, cancellation);

    /// <summary>Registers an attempt that has already read its coordinator's log index.</summary>
    /// <returns>Whether another request has taken the token.</returns>
    internal static async Task<Outcome<bool>> IsTakenAsync(
        PartitionClient partitions, TransactRequest request, TransactionPart coordinator, CancellationToken token)
    {
        Outcome<OutcomeResponse> registered =
            await RegisterAsync(partitions, request.Token, coordinator.Hashes.Min(), token);
        if (registered.Error is { } failure)
        {
            return failure;
        }

        foreach (ulong hash in registered.Value.OtherHashes)
        {
            // A coordinator orders the requests that it decides, and a fence there would stop this attempt too.
            bool isOwn = partitions.Map!.GroupOf(hash) == coordinator.Group; // the part came from a map
            Outcome<OutcomeResponse> other = await AskAsync(
                partitions, hash, new() { Token = request.Token, OnlyFinds = true, Fences = !isOwn }, token);
            if (other.Error is { } error)
            {
                return error;
            }

            if (other.Value.Found is { } decided)
            {
                return decided.Digest != request.Digest;
            }
        }

        return registered.Value.OtherHashes.Count >= Limits.TokenRequestsMax;
    }

    private static ValueTask<Outcome<OutcomeResponse>> AskAsync(
        PartitionClient partitions, ulong hash, OutcomeRequest request, CancellationToken token)
    {
        (request.Group, request.RangeEpoch) = partitions.Map!.OwnerOf(hash); // only a cluster with a map has tokens
        return partitions.AskAsync(request, token);
    }
}
