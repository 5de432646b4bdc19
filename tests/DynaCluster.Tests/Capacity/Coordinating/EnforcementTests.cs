using CsCheck;
using DynaCluster.Model;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Capacity.Coordinating;

/// <summary>Routers share a table's limit through its coordinator, in virtual time.</summary>
public sealed class EnforcementTests
{
    private const int Rate = 50;

    [Theory]
    [InlineData(1, new[] { 0 })]
    [InlineData(3, new[] { 0 })]
    [InlineData(3, new[] { 2 })]
    [InlineData(3, new[] { 0, 1, 2 })]
    public void The_admitted_rate_is_the_limit_wherever_the_load_is(int nodes, int[] loaded)
        => Run(nodes, async cluster => AssertNear(60 * Rate, await cluster.LoadAsync(60, 3 * Rate, loaded), 0.03));

    [Fact]
    public void The_whole_rate_follows_the_load_to_another_router() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(10, 3 * Rate, 1);
        AssertNear(20 * Rate, await cluster.LoadAsync(20, 3 * Rate, 2), 0.03);
    });

    [Fact]
    public void Nothing_is_throttled_by_default() => CapacityCluster.Run(3, ThroughputMode.Off, async cluster =>
    {
        uint table = cluster.Catalog.Create(1).Id;
        Assert.All(Enumerable.Range(0, 100), _ => Assert.True(cluster.Nodes[1].Write(table, 400)));
        await cluster.PassAsync(1);
        Assert.True(cluster.Nodes[1].Write(table, 400));
    });

    [Fact]
    public void HazardK07_an_excess_is_shown_but_is_no_debt_when_enforcement_begins()
        => CapacityCluster.Run(3, ThroughputMode.Off, async cluster =>
        {
            uint table = cluster.Catalog.Create(10).Id;
            cluster.Nodes[1].Write(table, 1000);
            await cluster.PassAsync(1);
            cluster.Nodes[1].Write(table, 1000); // not reported before the mode changes
            Assert.Equal(990, cluster.Nodes[0].Coordinators.Find(1)!.LastHour(table).Sum(one => one.ExcessUnits), 0);
            Assert.Null(cluster.Catalog.Change(new CapacityChange { Mode = ThroughputMode.On }));
            AssertNear(110, await cluster.LoadAsync(10, 30, 1), 0.05);
        });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Unused_capacity_is_a_burst_of_at_most_five_minutes(int nodes) => Run(nodes, async cluster =>
    {
        await cluster.LoadAsync(1, 1, 0);
        await cluster.PassAsync(1000);
        AssertNear(Rate * (Limits.BurstSeconds + 20), await cluster.LoadAsync(20, 1000, nodes - 1), 0.01);
    });

    [Fact]
    public void HazardK04_a_debt_ends_after_five_minutes() => Run(1, async cluster =>
    {
        cluster.Nodes[0].Write(cluster.Catalog.Table.Id, 3600 * Rate);
        Assert.Equal(0, await cluster.LoadAsync(Limits.BurstSeconds - 2, 0.2, 0));
        await cluster.PassAsync(3);
        Assert.Equal(1, await cluster.LoadAsync(1, 1, 0));
    });

    [Fact]
    public void HazardK01_a_new_coordinator_keeps_the_debt() => Assert.Equal(0, AdmittedInDebt(static _ => { }));

    [Fact]
    public void HazardK01_a_coordinator_that_forgets_the_debt_is_found() => Assert.NotEqual(0, AdmittedInDebt(
        static request => (request as CapacityRequest)?.Reports.Tables.SelectMany(static one => one.Buckets).ToList()
            .ForEach(static bucket => bucket.ClearBalance())));

    [Fact]
    public void HazardK01_a_new_coordinator_keeps_the_burst() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(100, 1, 1);
        cluster.Leader = 2;
        AssertNear(4000, await cluster.LoadAsync(8, 500, 1), 0.02);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void HazardK01_what_an_idle_router_has_spent_is_not_granted_again(int takeovers) => Run(3, async cluster =>
    {
        await cluster.LoadAsync(1, 1, 1);
        for (int takeover = 1; takeover <= takeovers; takeover++)
        {
            await cluster.LoadAsync(60, 2 * Rate, 2);
            await cluster.PassAsync(10);
            cluster.Leader = takeover;
        }

        AssertNear((10 + 20) * Rate, await cluster.LoadAsync(20, 10 * Rate, 1), 0.05);
    });

    [Fact]
    public void HazardK01_a_new_coordinator_keeps_the_burst_of_an_idle_table() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(1, 1, 1);
        await cluster.PassAsync(1000);
        cluster.Leader = 2;
        AssertNear(Rate * (Limits.BurstSeconds + 30), await cluster.LoadAsync(30, 1000, 1), 0.02);
    });

    [Fact]
    public void HazardK01_the_rate_holds_when_the_coordinator_is_killed() => Run(3, async cluster =>
    {
        int admitted = await cluster.LoadAsync(30, 2 * Rate, 0, 1, 2);
        cluster.Leader = -1;
        cluster.Restart(0);
        admitted += await cluster.LoadAsync(1, 2 * Rate, 1, 2);
        cluster.Leader = 1;
        AssertNear(60 * Rate, admitted + await cluster.LoadAsync(29, 2 * Rate, 1, 2), 0.03);
    });

    [Fact]
    public void HazardK02_a_router_that_is_cut_off_continues_at_its_share() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(10, 2 * Rate, 1, 2);
        cluster.CutOff.Add(2);
        Task<int> connected = cluster.LoadAsync(30, 2 * Rate, 1);
        AssertNear(15 * Rate, await cluster.LoadAsync(30, 2 * Rate, 2), 0.15);
        AssertNear(29 * Rate, await connected, 0.05);

        // Its totals settle the excess.
        cluster.CutOff.Clear();
        AssertNear((60 - 14) * Rate, await cluster.LoadAsync(60, 2 * Rate, 1, 2), 0.08);
    });

    [Fact]
    public void HazardK12_a_jump_of_the_wall_clock_fills_no_bucket() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(5, 2 * Rate, 1);
        Array.ForEach(cluster.Nodes, static node => node.Process.Time.Skew = TimeSpan.FromHours(1));
        AssertNear(10 * Rate, await cluster.LoadAsync(10, 4 * Rate, 1), 0.05);
    });

    [Fact]
    public void HazardK20_a_table_that_is_created_again_has_no_debt() => Run(1, async cluster =>
    {
        cluster.Nodes[0].Write(cluster.Catalog.Table.Id, 200 * Rate);
        await cluster.PassAsync(1);
        cluster.Catalog.Delete();
        cluster.Catalog.Create(Rate);
        Assert.Equal(1, await cluster.LoadAsync(1, 1, 0));
    });

    [Fact]
    public void A_changed_limit_takes_effect_at_once() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(5, 2 * Rate, 1);
        Assert.Null(cluster.Catalog.SetUnits(4 * Rate));
        AssertNear(40 * Rate, await cluster.LoadAsync(10, 10 * Rate, 1), 0.05);
    });

    [Fact]
    public void An_unused_table_is_not_reported() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(3, 2 * Rate, 0, 1, 2);
        await cluster.PassAsync(5);
        int reports = 0;
        cluster.Forge = request => reports += request is CapacityRequest ? 1 : 0;
        await cluster.PassAsync(600);
        Assert.Equal(0, reports);
    });

    [Fact]
    public void The_reports_of_an_idle_router_end_when_the_bucket_is_full() => Run(3, async cluster =>
    {
        await cluster.LoadAsync(3, 2 * Rate, 1);
        await cluster.PassAsync(Limits.BurstSeconds + 5);
        cluster.Forge = static request => Assert.IsNotType<CapacityRequest>(request);
        await cluster.PassAsync(600);
    });

    /// <summary>Compares the cluster with one ideal token bucket that is charged for the same requests.</summary>
    [Fact]
    public void Requests_are_admitted_as_by_one_token_bucket()
        => Gen.Select(Gen.Int, Gen.Int[1, 3], Gen.Int[1, 200]).Sample(
        static (seed, nodes, rate) => CapacityCluster.Run(
            nodes, ThroughputMode.On, cluster => CompareAsync(cluster, rate, hasFaults: false), seed),
        iter: 25, threads: 1);

    [Fact]
    public void Faults_add_at_most_the_rate_while_they_last() => Gen.Select(Gen.Int, Gen.Int[1, 200]).Sample(
        static (seed, rate) => CapacityCluster.Run(
            3, ThroughputMode.On, cluster => CompareAsync(cluster, rate, hasFaults: true), seed),
        iter: 25, threads: 1);

    /// <summary>In these runs, the coordinator changes while the router with the newest balance is idle.</summary>
    [Theory]
    [InlineData(-16590230, 57)]
    [InlineData(-533, 171)]
    public void Changes_of_the_coordinator_add_nothing(int seed, int rate)
        => CapacityCluster.Run(3, ThroughputMode.On, cluster => CompareAsync(cluster, rate, hasFaults: true), seed);

    private static async Task CompareAsync(CapacityCluster cluster, int rate, bool hasFaults)
    {
        const int unitsMax = 8;
        uint table = cluster.Catalog.Create(rate).Id;
        Random random = cluster.Random;
        int routers = cluster.Nodes.Length;
        cluster.Nodes[0].Write(table, 1); // the bucket begins with the first request

        // Each router may start a request, and may assume a part of the balance until its report is answered.
        (double balance, double at, double slack) = (rate, cluster.Seconds, routers * ((2 * unitsMax) + (2.0 * rate)));
        for (int phase = 0; phase < 12; phase++)
        {
            (double seconds, double perSecond) = (1 + random.Next(6), 1 + (random.NextDouble() * rate / 2));
            int[] loaded = [.. Enumerable.Range(0, routers).Where(_ => random.Next(2) == 0)];
            slack += hasFaults && Strike(cluster) ? routers * (seconds + 8) * rate : 0;
            for (double until =
                cluster.Seconds + seconds; cluster.Seconds < until; await cluster.PassAsync(1 / perSecond))
            {
                (balance, at) =
                    (Math.Min(Limits.BurstSeconds * rate, balance + (rate * (cluster.Seconds - at))), cluster.Seconds);
                foreach (int node in loaded)
                {
                    int units = 1 + random.Next(unitsMax);
                    bool isAdmitted = cluster.Nodes[node].Write(table, units);
                    Assert.True(!isAdmitted || balance > -slack, $"admitted at a balance of {balance}");
                    Assert.True(isAdmitted || hasFaults || balance < slack, $"throttled at a balance of {balance}");
                    balance -= isAdmitted ? units : 0;
                }
            }
        }
    }

    /// <returns>Whether a router may now spend without the coordinator's knowledge.</returns>
    private static bool Strike(CapacityCluster cluster)
    {
        cluster.CutOff.Clear();
        cluster.LostAnswers = cluster.Random.Next(2) * 0.3;
        int node = cluster.Random.Next(cluster.Nodes.Length);
        switch (cluster.Random.Next(8))
        {
            case 0:
                return cluster.CutOff.Add(node);
            case 1:
                cluster.Restart(node);
                return true;
            case 2 or 3 or 4:
                cluster.Leader = node;
                break;
        }

        return false;
    }

    private static int AdmittedInDebt(Action<IGroupRequest> forge)
    {
        int admitted = -1;
        Run(3, async cluster =>
        {
            cluster.Forge = forge;
            cluster.Nodes[1].Write(cluster.Catalog.Table.Id, 100 * Rate);
            await cluster.LoadAsync(2, 10, 1);
            cluster.Leader = 2;
            admitted = await cluster.LoadAsync(60, 10, 1);
        });
        return admitted;
    }

    private static void Run(int nodes, Func<CapacityCluster, Task> scenario)
        => CapacityCluster.Run(nodes, ThroughputMode.On, cluster =>
        {
            cluster.Catalog.Create(Rate);
            return scenario(cluster);
        });

    private static void AssertNear(double expected, double actual, double part)
        => Assert.InRange(actual, expected * (1 - part), expected * (1 + part));
}
