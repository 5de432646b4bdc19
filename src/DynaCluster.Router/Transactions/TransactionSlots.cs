using System.Buffers.Binary;
using System.Text;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Router.Batches;
using DynaCluster.Router.Parameters;
using DynaCluster.Router.Requests;
using DynaCluster.Routing.Transactions;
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
        if (count > Limits.TransactionActionsMax)
        {
            // The earlier wording shows all elements; one is enough here.
            string constraint = $"Member must have length less than or equal to {Limits.TransactionActionsMax}";
            constraints.Violated(
                $"[{shape}]", "transactItems", constraint,
                $"Value at 'TransactItems' failed to satisfy constraint: {constraint}");
        }
        else if (given)
        {
            constraints.Length(count, 1, Limits.TransactionActionsMax, "[]", "transactItems");
        }
    }

    /// <param name="path">The action's path, with a point at its end.</param>
    public void CheckName(ReadOnlyMemory<byte>? table, string path, ref Constraints constraints)
    {
        constraints.Required(table is not null, path + TableLookup.Member);
        string name = Encoding.UTF8.GetString(table.GetValueOrDefault().Span);
        if (name.Length > 0 && !name.StartsWith("arn:", StringComparison.Ordinal))
        {
            TableNames.CheckOfItems(name, path + TableLookup.Member, all: false, ref constraints);
        }
        else if (context.Options.IsStrict && name.Split(':', 7) is [_, _, "dynamodb", var region, _, _]
            && region != context.Options.Region)
        {
            constraints.Violated(name, path + TableLookup.Member, "Invalid AWS region");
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

    public static ApiError? Check(List<ItemKey> keys)
        => BatchOutcome.HasDuplicates(keys) ? ApiErrors.TransactionDuplicates : null;

    /// <summary>For a request without one: so it may be sent twice on its way to its group.</summary>
    public ByteString NewToken()
    {
        byte[] token = new byte[TransactionClient.GeneratedTokenBytes];
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1), _router);
        BinaryPrimitives.WriteInt64BigEndian(token.AsSpan(1 + sizeof(long)), Interlocked.Increment(ref _tokens));
        return UnsafeByteOperations.UnsafeWrap(token);
    }
}
