using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.Metering;

public sealed class TableMeterTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void HazardK03_many_threads_stop_at_the_grant_and_lose_no_unit()
    {
        const int threads = 16, units = 20_000;
        TableMeter meter = MeterOf(ThroughputMode.On, units);
        int admitted = 0;
        Thread[] all = [.. Enumerable.Range(0, threads).Select(_ => new Thread(() =>
        {
            for (int i = 0; i < units && meter.Admit(0, isWrite: false) is null; i++)
            {
                meter.Charge(MeteredOperation.GetItem, 0, isWrite: false, 0.5);
                Interlocked.Increment(ref admitted);
            }
        }))];
        Array.ForEach(all, static thread => thread.Start());
        Array.ForEach(all, static thread => thread.Join());
        Assert.Equal(admitted, meter.Of(0).Cells.Sum(Slots.Spent(isWrite: false)));
        Assert.InRange(admitted, 2 * units, (2 * units) + threads);
    }

    [Fact]
    public void A_small_grant_is_exact()
    {
        TableMeter meter = MeterOf(ThroughputMode.On, 5);
        for (int i = 0; i < 5; i++)
        {
            Assert.Null(meter.Admit(0, isWrite: true));
            meter.Charge(MeteredOperation.PutItem, 0, isWrite: true, 1);
        }

        Assert.Equal(new Throttle(ThrottleCause.Provisioned, 1), meter.Admit(0, isWrite: true));
        Assert.Null(meter.Admit(0, isWrite: false));
    }

    [Fact]
    public void HazardK22_replicated_writes_are_charged()
    {
        TableMeter meter = MeterOf(ThroughputMode.On, 5);
        meter.Charge(MeteredOperation.Replication, 0, isWrite: true, 5);
        Assert.NotNull(meter.Admit(0, isWrite: true));
    }

    [Theory]
    [InlineData(ThroughputMode.On, 0, 0, 0, ThrottleCause.Ceiling)]
    [InlineData(ThroughputMode.On, 0, 100, 100, ThrottleCause.Ceiling)]
    [InlineData(ThroughputMode.On, 90_000, 0, 90_000, ThrottleCause.Provisioned)]
    [InlineData(ThroughputMode.Strict, 90_000, 0, BucketLimit.TableUnitsMax, ThrottleCause.Quota)]
    [InlineData(ThroughputMode.Strict, 0, 0, 4_000, ThrottleCause.KeyRange)]
    [InlineData(ThroughputMode.Strict, 0, 100, 100, ThrottleCause.Ceiling)]
    [InlineData(ThroughputMode.Strict, 0, 9_000, 4_000, ThrottleCause.KeyRange)]
    public void The_lowest_limit_of_the_mode_applies(
        ThroughputMode mode, long units, long ceiling, long limit, ThrottleCause cause)
    {
        TableDefinition table =
            new CapacityCatalog(_time).Create(units, change: one => one.MaxWriteRequestUnits = ceiling);
        Assert.Equal(new BucketLimit(2 * limit, cause, limit > 0), BucketLimit.Of(new(table), isWrite: true, mode));
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(1_000, 2)]
    [InlineData(0, 8)]
    public void A_table_has_as_many_key_ranges_as_its_units_need(long units, long ranges)
        => Assert.Equal(ranges, new CapacityResource(new CapacityCatalog(_time).Create(units)).KeyRanges);

    private TableMeter MeterOf(ThroughputMode mode, long units)
    {
        CapacityCatalog catalog = new(_time, mode: mode);
        return new TableMeters(catalog.View, _time, cells: 8).Find(catalog.Create(units).Id)!;
    }
}
