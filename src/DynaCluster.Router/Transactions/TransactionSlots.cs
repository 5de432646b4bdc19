using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>The checks on the item list as a whole, shared by TransactWriteItems and TransactGetItems.</summary>
internal sealed class TransactionSlots(RouterContext context)
{
    private readonly long _router = context.Random.NextInt64();
    private long _tokens;

    /// <param name="shape">Of the elements, as the service shows them.</param>
    public static void CheckCount(bool given, int count, string shape, ref Constraints constraints)
    {
        constraints.Required(given, "transactItems");
        if (given)
        {
            // The service shows all of them; here an answer stays short.
            string shown = $"[{string.Join(", ", Enumerable.Repeat(shape, Math.Min(count, 1)))}]";
            constraints.Length(count, 1, Limits.TransactionActionsMax, shown, "transactItems");
        }
    }

    /// <summary>One action has a fault that shows before its item is read.</summary>
    public static ApiError Cancelled(int count, int at, ApiError error)
    {
        CancellationReason[] reasons = new CancellationReason[count];
        Array.Fill(reasons, CancellationReason.None);
        reasons[at] = CancellationReason.Of(error);
        return ApiErrors.TransactionCancelled(reasons);
    }

    /// <summary>A missing table is reported only after the expressions of all actions were checked.</summary>
    /// <returns>False if the error is of another kind.</returns>
    public static bool DefersMissingTable(ApiError error, ref ApiError? missing)
    {
        bool isMissing = error.Type == "ResourceNotFoundException";
        missing ??= isMissing ? error : null;
        return isMissing;
    }

    public ApiError? Check(List<ItemKey> keys)
    {
        if (BatchOutcome.HasDuplicates(keys))
        {
            return ApiErrors.TransactionDuplicates;
        }

        return context.Partitions.Map is { } map
            && keys.Exists(key => map.GroupOf(key.Hash) != map.GroupOf(keys[0].Hash))
            && !context.Catalog.Current.Nodes.Values.All(static node => node.Reaches(NodeDefinition.TransactionsLevel))
                ? ApiErrors.TransactionOfSeveralGroups
                : null;
    }

    /// <summary>For a request without one: so it may be sent twice on its way to its group. No client's token begins
    /// with a zero byte and has this length.</summary>
    public ByteString NewToken()
    {
        byte[] token = new byte[1 + (2 * sizeof(long))];
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1), _router);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1 + sizeof(long)), Interlocked.Increment(ref _tokens));
        return UnsafeByteOperations.UnsafeWrap(token);
    }
}
