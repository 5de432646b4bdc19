using DynaCluster.Model.Errors;
using DynaCluster.Model.Tables;
using DynaCluster.Router.Requests;
using Google.Protobuf;

namespace DynaCluster.Router.Transactions;

/// <summary>Admits a transaction once for each of its tables.</summary>
internal static class TransactionAdmission
{
    /// <param name="items">The table and the storage key of each action.</param>
    /// <param name="throttles">For each action, the limit that its table has met; null if all are admitted.</param>
    /// <returns>The error of the whole request if the node is overloaded, which SDKs retry.</returns>
    public static ApiError? Admit(
        RouterContext router, RequestAccess access, (TableSchema Table, ByteString Key)[] items, bool isWrite,
        out Throttle?[]? throttles)
    {
        throttles = null;
        foreach ((TableSchema table, ByteString key) in items.DistinctBy(static item => item.Table.Id))
        {
            TableCharges charges = router.Charges(access, table);
            charges.Count();
            Throttle? throttle = charges.Meter.Admit(0, isWrite);
            if (throttle is { Cause: ThrottleCause.Overload })
            {
                return charges.Throttled(throttle, isWrite, key.Memory);
            }

            for (int i = 0; throttle is not null && i < items.Length; i++)
            {
                (throttles ??= new Throttle?[items.Length])[i] ??= items[i].Table.Id == table.Id ? throttle : null;
            }
        }

        return null;
    }

    /// <summary>Words a group's error if it has throttled the whole transaction, and otherwise returns it.</summary>
    public static ApiError Explain(
        RouterContext router, RequestAccess access, (TableSchema Table, ByteString Key)[] items, bool isWrite,
        ApiError error)
    {
        (TableSchema table, ByteString key) =
            items[Math.Max(0, Array.FindIndex(items, item => item.Table.Id == error.Throttle?.Table))];
        return router.Charges(access, table).Explain(error, isWrite, key);
    }
}
