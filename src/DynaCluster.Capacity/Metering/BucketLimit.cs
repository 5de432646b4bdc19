using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Metering;

/// <summary>The limit on the reads or the writes of a table or GSI.</summary>
/// <param name="Rate">Half units per second; 0 if there is no limit.</param>
/// <param name="IsEnforced">If false, the limit is only compared with what is consumed.</param>
public readonly record struct BucketLimit(double Rate, ThrottleCause Cause, bool IsEnforced)
{
    /// <summary>In strict mode, the read or write units per second of one table or GSI.</summary>
    internal const long TableUnitsMax = 40_000;

    public double Burst => Rate * Limits.BurstSeconds;

    public static BucketLimit Of(CapacityResource resource, bool isWrite, ThroughputMode mode)
    {
        long units = resource.Limit(isWrite);
        ThrottleCause cause = resource.IsOnDemand ? ThrottleCause.Ceiling : ThrottleCause.Provisioned;
        if (mode == ThroughputMode.Strict)
        {
            if (resource.IsOnDemand && resource.WarmUnits(isWrite) is var warm && (units == 0 || warm < units))
            {
                (units, cause) = (warm, ThrottleCause.KeyRange);
            }

            if (units > TableUnitsMax)
            {
                (units, cause) = (TableUnitsMax, ThrottleCause.Quota);
            }
        }

        // No cluster serves more, and a burst of any larger rate could overflow the totals.
        return new BucketLimit(2.0 * Math.Min(units, int.MaxValue), cause, units > 0 && mode != ThroughputMode.Off);
    }
}
