using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Tests.Capacity;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Placement.Rules;

public sealed class UnitChangesTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 20, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData("0 1 2 3 4 62 63 64", "yyyynnyn")]
    [InlineData("0 59 61 119 120", "yynyn")]
    [InlineData("237 238 239 239 239 240 241", "yyyynyy")]
    public void Strict_mode_allows_four_decreases_in_the_first_hour_and_then_one_an_hour(string minutes, string allowed)
    {
        CapacityCatalog catalog = new(_time, mode: ThroughputMode.Strict);
        (long units, DateTimeOffset start) = (catalog.Create(100).ReadCapacityUnits, _time.GetUtcNow());
        Assert.Equal(allowed, string.Concat(minutes.Split(' ').Select(int.Parse).Select(minute =>
        {
            _time.SetUtcNow(start.AddMinutes(minute));
            return catalog.SetUnits(--units)?.Type == "LimitExceededException" ? 'n' : 'y';
        })));
        Assert.Null(catalog.SetUnits(200));
    }

    [Fact]
    public void Other_modes_do_not_limit_decreases_and_the_warm_throughput_stays()
    {
        CapacityCatalog catalog = new(_time, mode: ThroughputMode.On);
        catalog.Create(100);
        Assert.All(Enumerable.Range(1, 10), less => Assert.Null(catalog.SetUnits(100 - less)));
        Assert.Equal((10, 100), (catalog.Table.DecreasesToday, catalog.Resource.WarmUnits(isWrite: false)));
    }

    [Fact]
    public void Strict_mode_allows_four_switches_to_on_demand_in_a_day()
    {
        CapacityCatalog catalog = new(_time, mode: ThroughputMode.Strict);
        catalog.Create(5);
        for (int round = 0; round < 4; round++)
        {
            Assert.Null(catalog.Update(new() { BillingMode = BillingMode.PayPerRequest }));
            Assert.Null(catalog.Update(
                new() { BillingMode = BillingMode.Provisioned, ReadCapacityUnits = 5, WriteCapacityUnits = 5 }));
        }

        Assert.Equal(
            ApiErrors.TooManyOnDemandSwitches, catalog.Update(new() { BillingMode = BillingMode.PayPerRequest }));
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Null(catalog.Update(new() { BillingMode = BillingMode.PayPerRequest }));
    }
}
