using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Scaling;

/// <summary>Computes the units that a target's policies ask for.</summary>
internal static class TargetTracking
{
    /// <summary>The minutes that must all be well below the target before units are lowered.</summary>
    public const int ScaleInMinutes = 15;

    private const int ScaleOutMinutes = 2;
    private const double ScaleInPoints = 20;

    /// <param name="rates">Units per second in the latest known minutes, newest first.</param>
    /// <returns>The largest result within the target's bounds, and its policy; the current units if none applies.
    /// </returns>
    public static (long Units, string Policy) Decide(ScalingTarget target, long units, double[] rates, long nowMs)
        => target.Policies.Select(policy => (Decide(target, policy, units, rates, nowMs), policy.Name))
            .DefaultIfEmpty((units, "")).MaxBy(static one => one.Item1);

    private static long Decide(ScalingTarget target, TrackingPolicy policy, long units, double[] rates, long nowMs)
    {
        double Percent(double rate) => 100 * rate / units;
        long UnitsFor(IEnumerable<double> minutes) => Math.Clamp(
            (long)Math.Ceiling(Math.Round(100 * minutes.Max() / policy.TargetPercent, 6)), target.MinUnits,
            target.MaxUnits);

        int cooldown = target.ScaledOutTo > 0 ? policy.ScaleOutCooldown : policy.ScaleInCooldown;
        bool isCooling = nowMs - target.ScaledAtMs < cooldown * 1000L;
        if (rates.Length >= ScaleOutMinutes
            && rates.Take(ScaleOutMinutes).All(one => Percent(one) > policy.TargetPercent))
        {
            long wanted = UnitsFor(rates.Take(ScaleOutMinutes));
            return target.IsScaleOutSuspended || (isCooling && wanted <= target.ScaledOutTo)
                ? units
                : Math.Max(units, wanted);
        }

        bool isLow = rates.Length >= ScaleInMinutes
            && Percent(rates.Take(ScaleInMinutes).Max()) <= Math.Max(0, policy.TargetPercent - ScaleInPoints);
        return isLow && !isCooling && !policy.DisablesScaleIn && !target.IsScaleInSuspended
            ? Math.Min(units, UnitsFor(rates.Take(ScaleInMinutes)))
            : units;
    }
}
