using System.Diagnostics.Metrics;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Router.Metering;

/// <summary>
/// Counts the capacity units that tables consume through this router, as DynamoDB would bill them. Includes writes
/// whose condition failed, although their responses do not report capacity.
/// </summary>
public static class CapacityMeter
{
    public const string MeterName = "DynaCluster.Router";

    private static readonly Meter s_meter = new(MeterName);
    private static readonly Counter<double> s_reads = s_meter.Counter<double>(MetricList.ReadUnits);
    private static readonly Counter<double> s_writes = s_meter.Counter<double>(MetricList.WriteUnits);

    /// <param name="newest">The charges of one request.</param>
    internal static void Book(Charge? newest)
    {
        for (Charge? charge = newest; charge is not null; charge = charge.Previous)
        {
            if ((charge.IsWrite ? s_writes : s_reads) is { Enabled: true } counter)
            {
                counter.Add(charge.Units, new KeyValuePair<string, object?>("table", charge.Table.Name));
            }
        }
    }
}
