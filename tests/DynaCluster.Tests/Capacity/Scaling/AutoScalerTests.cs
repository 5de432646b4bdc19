using DynaCluster.Capacity.Metering;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Time;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Capacity.Scaling;

/// <summary>Auto scaling with real reports and real catalog rules, in virtual time.</summary>
public sealed class AutoScalerTests
{
    private const long Start = 1_893_456_000_000; // when virtual time begins

    [Fact]
    public void HazardK23_scaling_up_and_down_leaves_the_table_active() => Run(async cluster =>
    {
        cluster.Forge = _ => Assert.Equal(TableStatus.Active, cluster.Catalog.Table.Status);
        await cluster.ConsumeAsync(4, 140);
        Assert.Equal((200, 100), (cluster.Catalog.Table.WriteCapacityUnits, cluster.Catalog.Table.ReadCapacityUnits));
        await cluster.PassAsync(14 * 60);
        Assert.Equal(200, cluster.Catalog.Table.WriteCapacityUnits);
        await cluster.PassAsync(2 * 60);
        Assert.Equal(
            ["Setting write capacity units to 10.", "Setting write capacity units to 200."],
            cluster.Catalog.Activities().Select(static one => one.Description));
        Assert.Equal(200, cluster.Catalog.Resource.WarmUnits(isWrite: true));
    });

    [Fact]
    public void HazardK19_a_new_coordinator_does_not_take_unknown_minutes_for_idle() => Run(async cluster =>
    {
        await cluster.ConsumeAsync(20, 60);
        cluster.Leader = 1;
        await cluster.PassAsync(14 * 60);
        Assert.Equal(100, cluster.Catalog.Table.WriteCapacityUnits);
        await cluster.PassAsync(3 * 60);
        Assert.Equal(10, cluster.Catalog.Table.WriteCapacityUnits);
    });

    [Fact]
    public void HazardK08_a_change_that_was_computed_from_other_units_is_ignored() => Run(async cluster =>
    {
        bool isChanged = false;
        cluster.Forge = request =>
        {
            if (request is CatalogRequest { Capacity.Scale: not null } && !isChanged)
            {
                isChanged = cluster.Catalog.SetUnits(250) is null;
            }
        };
        await cluster.ConsumeAsync(5, 140);
        Assert.Equal((true, 250), (isChanged, cluster.Catalog.Table.WriteCapacityUnits));
    });

    [Fact]
    public void HazardK24_an_action_runs_once_when_leaders_change_and_answers_are_lost() => Run(async cluster =>
    {
        ScalingSchedule schedule =
            new() { Name = "s", Expression = "rate(1 minute)", MinUnits = 150, NextMs = Start + 60_000 };
        cluster.Catalog.Edit(new() { IsWrite = true, PutSchedule = schedule });
        cluster.LostAnswers = 0.5;
        for (int step = 0; step < 630; step++)
        {
            cluster.Leader = cluster.Random.Next(3);
            await cluster.PassAsync(1);
        }

        Assert.Equal(10, cluster.Catalog.Activities()
            .Count(static one => one.Cause.StartsWith("scheduled", StringComparison.Ordinal)));
        Assert.Equal(150, cluster.Catalog.Table.WriteCapacityUnits);
    });

    [Fact]
    public void Actions_that_were_missed_run_in_the_order_of_their_last_times() => Run(async cluster =>
    {
        const long hour = 3_600_000;
        foreach ((string name, long first, long min) in (IEnumerable<(string, long, long)>)[("a", 1, 300),
            ("b", 2, 20)])
        {
            cluster.Catalog.Edit(new()
            {
                IsWrite = true,
                PutSchedule = new()
                {
                    Name = name,
                    Expression = "rate(2 hours)",
                    MinUnits = min,
                    NextMs = Start + (first * hour)
                },
            });
        }

        cluster.Leader = -1;
        await cluster.PassAsync(3.5 * 3600);
        cluster.Leader = 0;
        await cluster.PassAsync(10);
        Assert.Equal(300, cluster.Catalog.Resource.Target(isWrite: true)!.MinUnits);
    });

    [Fact]
    public void HazardK20_targets_and_activities_are_deleted_with_their_table() => Run(async cluster =>
    {
        await cluster.ConsumeAsync(4, 140);
        Assert.NotEmpty(cluster.Catalog.Activities());
        cluster.Catalog.Delete();
        cluster.Catalog.Create(100);
        Assert.Empty(cluster.Catalog.Activities());
        Assert.Empty(cluster.Catalog.View.Current.Tables.Scaled);
    });

    [Fact]
    public void An_on_demand_table_is_warm_for_twice_its_peak() => CapacityCluster.Run(1, default, async cluster =>
    {
        cluster.Catalog.Create(0);
        await cluster.ConsumeAsync(4, 3_000);
        await cluster.PassAsync(3600);
        Assert.Equal(6_000, cluster.Catalog.Resource.WarmUnits(isWrite: true));
    });

    [Fact]
    public void A_provisioned_table_needs_write_scaling_to_get_a_replica() => RunRegions(static (first, second) =>
    {
        first.Catalog.Create(100);
        Assert.Equal(ApiErrors.ReplicaOfProvisioned, first.Catalog.AddReplica(second.Catalog));
        first.Catalog.Scale(10, 500);
        first.Catalog.Scale(20, 600, isWrite: false);
        Assert.Null(first.Catalog.AddReplica(second.Catalog));
        Assert.Equal((500, 600),
            (second.Catalog.Resource.Target(true)!.MaxUnits, second.Catalog.Resource.Target(false)!.MaxUnits));
        return Task.CompletedTask;
    });

    [Fact]
    public void Read_units_are_scaled_for_each_region() => RunRegions(static (first, second) =>
    {
        MakeGlobal(first, second);
        first.Catalog.Edit(
            new() { Region = second.Catalog.Region, Replace = new() { MinUnits = 300, MaxUnits = 400 } });
        second.Catalog.Hear(first.Catalog);
        first.Catalog.Hear(second.Catalog);
        TableReplica there = first.Catalog.Table.Global.Find(RegionId.Of(second.Catalog.Region))!;
        Assert.Equal(
            (100, 300, 300),
            (first.Catalog.Resource.Units(false), second.Catalog.Resource.Units(false), there.ReadCapacityUnits));
        return Task.CompletedTask;
    });

    [Fact]
    public void HazardK08_every_region_raises_shared_units_and_one_lowers_them_to_the_highest_use()
        => RunRegions(static async (first, second) =>
        {
            MakeGlobal(first, second);
            async Task UseAsync(int minutes, double perSecond)
            {
                for (int minute = 0; minute < minutes; minute++)
                {
                    await second.ConsumeAsync(1, perSecond);
                    first.Catalog.Hear(second.Catalog);
                    second.Catalog.Hear(first.Catalog);
                }
            }

            await UseAsync(30, 140);
            Assert.Equal(200, first.Catalog.Table.WriteCapacityUnits);
            await UseAsync(20, 35);
            Assert.Equal((50, 50), (first.Catalog.Table.WriteCapacityUnits, second.Catalog.Table.WriteCapacityUnits));
            Assert.Equal(
                ("Setting write capacity units to 50.", "Setting write capacity units to 200."),
                (first.Catalog.Activities().Single().Description, second.Catalog.Activities().Single().Description));
        });

    [Fact]
    public void HazardK19_shared_units_are_not_lowered_while_a_region_is_silent()
        => RunRegions(static async (first, second) =>
    {
        MakeGlobal(first, second);
        await first.PassAsync(3600);
        Assert.Equal((100, 100), (first.Catalog.Table.WriteCapacityUnits, second.Catalog.Table.WriteCapacityUnits));
        first.Catalog.Hear(second.Catalog);
        await first.PassAsync(70);
        Assert.Equal(10, first.Catalog.Table.WriteCapacityUnits);
    });

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public void A_day_of_traffic_is_followed_within_the_bounds()
        => CapacityCluster.Run(1, ThroughputMode.On, async cluster =>
    {
        const int min = 100, max = 1200;
        cluster.Catalog.Create(min);
        cluster.Catalog.Scale(min, max);
        List<DayPoint> day = [];
        for (int minute = 0; minute < 24 * 60; minute++)
        {
            TableMeter meter = cluster.Nodes[0].Meters.Find(cluster.Catalog.Table.Id)!;
            (double demand, long before) = (DayPlot.Demand(minute), meter.Of(0).Cells.Sum(Slots.Spent(true)));
            for (int step = 0; step < 30; step++)
            {
                cluster.Nodes[0].Write(cluster.Catalog.Table.Id, (int)(2 * demand));
                await cluster.PassAsync(2);
            }

            double served = (meter.Of(0).Cells.Sum(Slots.Spent(true)) - before) / 120.0;
            day.Add(new DayPoint(demand, served, cluster.Catalog.Table.WriteCapacityUnits));
        }

        Assert.Equal((min, max), (day.Min(static one => one.Provisioned), day.Max(static one => one.Provisioned)));
        Assert.InRange(day[^1].Provisioned, min, 2 * day[^1].Demand + min);
        Assert.All(day.Where(static one => one.Demand < 0.7 * max),
            static one => Assert.InRange(one.Served, one.Demand - 1, max));
        Assert.Contains(day, static one => one.Served < 0.9 * one.Demand); // above the maximum, after the burst
        DayPlot.Check(day, min, max);
    });

    private static void MakeGlobal(CapacityCluster first, CapacityCluster second)
    {
        first.Catalog.Create(100);
        first.Catalog.Scale(10, 500);
        Assert.Null(first.Catalog.AddReplica(second.Catalog));
    }

    /// <summary>The first region has the smaller id.</summary>
    private static void RunRegions(Func<CapacityCluster, CapacityCluster, Task> scenario)
    {
        SimulatedWorld world = new(1);
        string[] names = [.. ((string[])["us-east-1", "eu-west-1"]).OrderBy(RegionId.Of)];
        world.Run(() => scenario(new(world, 1, default, names[0]), new(world, 1, default, names[1])));
    }

    private static void Run(Func<CapacityCluster, Task> scenario) => CapacityCluster.Run(3, default, cluster =>
    {
        cluster.Catalog.Create(100);
        cluster.Catalog.Scale(10, 500);
        return scenario(cluster);
    });
}
