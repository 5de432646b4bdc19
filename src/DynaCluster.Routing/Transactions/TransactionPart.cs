using DynaCluster.Model.Errors;
using DynaCluster.Model.Topology;
using DynaCluster.Protocol;

namespace DynaCluster.Routing.Transactions;

/// <summary>The part of a transaction that belongs to one group.</summary>
/// <param name="Epoch">The epoch of the group's range in the map that divided the transaction.</param>
/// <param name="Hashes">The partition key hashes of its actions.</param>
/// <param name="Places">The indexes of its actions in the whole request, ascending.</param>
internal sealed record TransactionPart(uint Group, ulong Epoch, ulong[] Hashes, int[] Places)
{
    /// <summary>Divides a transaction into parts in ring order. The first is the coordinator, so of two transactions on
    /// the same items one gets them, and a retry after a split reaches a group that has inherited its token.</summary>
    /// <param name="hashes">The partition key hashes of all actions.</param>
    public static TransactionPart[] Cut(PartitionMap map, IReadOnlyList<ulong> hashes)
        => [.. Enumerable.Range(0, hashes.Count).GroupBy(place => map.OwnerOf(hashes[place]))
            .Select(part => new TransactionPart(
                part.Key.Group, part.Key.Epoch, [.. part.Select(place => hashes[place])], [.. part]))
            .OrderBy(static part => part.Hashes[0])];

    /// <summary>Sends the part's request. It is never rerouted, because a split may divide its keys (hazard E42).
    /// </summary>
    public ValueTask<Outcome<TAnswer>> AskAsync<TAnswer>(
        PartitionClient partitions, IGroupRequest<TAnswer> request, CancellationToken token)
        where TAnswer : class, IGroupAnswer, new()
    {
        (request.Target!.Group, request.Target.RangeEpoch) = (Group, Epoch); // it has at least one action
        return partitions.AskAsync(request, token);
    }

    /// <summary>The items' sizes in DynamoDB bytes, by which a repeated request is charged.</summary>
    public static IEnumerable<uint> BytesOf(IEnumerable<WriteResponse> actions)
        => actions.Select(static action => Math.Max(action.SizeBefore, action.SizeAfter));

    /// <summary>Builds the response to a token that was used before.</summary>
    /// <param name="decided">The stored results, which are ordered by group.</param>
    public static TransactResponse Repeat(
        TransactionPart[] parts, TransactVerdict verdict, IReadOnlyList<WriteResponse> decided)
    {
        int[] places = [.. parts.SelectMany(static part => part.Places)];
        WriteResponse[] actions = new WriteResponse[places.Length];
        for (int i = 0; i < places.Length; i++)
        {
            actions[places[i]] = i < decided.Count ? decided[i] : new WriteResponse();
        }

        return new TransactResponse { Verdict = verdict, Actions = { actions } };
    }
}
