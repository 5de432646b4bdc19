using System.Diagnostics.Metrics;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Capacity.Metering;

/// <summary>Exposes the meters' counters as metrics. They are read on demand, so requests pay nothing for them.
/// </summary>
internal sealed class CapacityMetrics(TableMeters meters, CatalogView catalog)
{
    private static readonly bool[] s_kinds = [false, true];

    /// <summary>A table that was deleted and created again must not appear twice.</summary>
    private IEnumerable<TableMeter> Tables => meters.All
        .Where(one => catalog.Current.Find(one.Definition.Id) is not null).Select(one => one.Follow(catalog.Current));

    public void Observe(Meter meter)
    {
        foreach ((bool isWrite, MetricDefinition total, MetricDefinition byIndex, MetricDefinition provisioned) in
            (IEnumerable<(bool, MetricDefinition, MetricDefinition, MetricDefinition)>)
            [
                (false, MetricList.ReadUnits, MetricList.IndexReadUnits, MetricList.ProvisionedReadUnits),
                (true, MetricList.WriteUnits, MetricList.IndexWriteUnits, MetricList.ProvisionedWriteUnits),
            ])
        {
            meter.Observe(total, () => ByTable(cells => UnitsOfClients(cells, isWrite)));
            meter.Observe(byIndex, () =>
                from table in Tables
                from index in table.Resources.Skip(1)
                select Instruments.Of(UnitsOfClients(index.Cells, isWrite), table.Definition.Name, index.IndexName));
            meter.Observe(provisioned, () =>
                from table in Tables
                from resource in CapacityResource.AllOf(table.Definition)
                where !resource.IsOnDemand
                select Instruments.Of(resource.Units(isWrite), table.Definition.Name, resource.IndexName));
        }

        meter.Observe(MetricList.ReplicatedWriteUnits, () => ByTable(
            static cells => cells.Sum(Slots.Halves(MeteredOperation.Replication, isWrite: true)) / 2.0));
        meter.Observe(VectorMetricList.SearchBytes, () => ByTable(
            static cells => cells.Sum(Slots.VectorBytes(MeteredOperation.SearchVectors))));
        meter.Observe(VectorMetricList.WriteBytes, () => ByTable(static cells => Enum.GetValues<MeteredOperation>()
            .Where(static one => one != MeteredOperation.SearchVectors).Sum(one => cells.Sum(Slots.VectorBytes(one)))));
        meter.Observe(MetricList.FailedConditions, () => ByTable(static cells => cells.Sum(Slots.FailedConditions)));
        meter.Observe(MetricList.ReturnedItems, () => ByTable(static cells => cells.Sum(Slots.ReturnedItems)));
        meter.Observe(MetricList.ThrottledRequests, Throttles);
    }

    private static double UnitsOfClients(MeterCells cells, bool isWrite)
        => Enum.GetValues<MeteredOperation>().Where(static one => one != MeteredOperation.Replication)
            .Sum(one => cells.Sum(Slots.Halves(one, isWrite))) / 2.0;

    private IEnumerable<(double, object[])> ByTable(Func<MeterCells, double> read)
        => from table in Tables
           let value = table.Resources.Sum(one => read(one.Cells))
           where value > 0
           select Instruments.Of(value, table.Definition.Name);

    private IEnumerable<(double, object[])> Throttles()
        => from table in Tables
           from resource in table.Resources
           from cause in Enum.GetValues<ThrottleCause>()
           from isWrite in s_kinds
           let count = resource.Cells.Sum(Slots.Throttled(cause, isWrite))
           where count > 0
           select Instruments.Of(
               count, table.Definition.Name, resource.IndexName,
               ThrottlingReason.NameOf(cause, resource.IndexName.Length > 0, isWrite),
               cause == ThrottleCause.Overload ? "overload" : "limit");
}
