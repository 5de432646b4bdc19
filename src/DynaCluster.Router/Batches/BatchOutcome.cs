using DynaCluster.Model.Errors;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Batches;

/// <summary>Decides which per-item errors leave the item unprocessed instead of failing the whole batch.</summary>
internal static class BatchOutcome
{
    /// <summary>Nothing was changed, and later it may be: throttled, or its group was not reached.</summary>
    public static bool IsUnprocessed(ApiError error)
        => ApiErrors.IsThrottling(error.Type) || error.Type is "TransactionConflictException" or "ServiceUnavailable";

    /// <summary>The error of a batch of which nothing was processed. SDKs retry it, whatever the cause was.</summary>
    /// <param name="throttled">The error of its first throttled item, or null.</param>
    public static ApiError NothingProcessed(ApiError? throttled, TableCharges firstTable, bool isWrite)
        => throttled ?? firstTable.Describe(new Throttle(ThrottleCause.Overload), isWrite);

    /// <summary>True when two of the keys are one item.</summary>
    public static bool HasDuplicates(List<ItemKey> keys)
    {
        for (int i = 1; i < keys.Count; i++)
        {
            for (int j = 0; j < i; j++)
            {
                if (keys[i].IsSameItem(keys[j]))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
