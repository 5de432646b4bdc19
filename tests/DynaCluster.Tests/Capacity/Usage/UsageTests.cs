using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Usage;
using DynaCluster.Model;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.Usage;

public sealed class UsageTests
{
    private const long Day = UsageRules.DayMs;
    private const long Start = 21_915 * Day; // when virtual time begins

    private readonly CapacityCatalog _catalog = new(new FakeTimeProvider());

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void HazardK21_each_unit_is_booked_once_whatever_is_lost_or_repeated(int seed) => CapacityCluster.Run(
        3, default, async cluster =>
        {
            uint table = cluster.Catalog.Create(0).Id;
            (double units, cluster.LostAnswers) = (0, 0.4);
            for (int step = 0; step < 400; step++)
            {
                (int node, int more) = (cluster.Random.Next(3), cluster.Random.Next(1, 50));
                units += cluster.Nodes[node].Write(table, more) ? more : 0;
                cluster.Leader = cluster.Random.Next(-1, 3);
                if (step % 50 == 49)
                {
                    await BookAsync(cluster, node); // as a clean stop does
                    cluster.Restart(node);
                }

                await cluster.PassAsync(cluster.Random.Next(20));
            }

            await Task.WhenAll(Enumerable.Range(0, 6).Select(node => BookAsync(cluster, node % 3)));
            UsageRow row = Assert.Single(Query(cluster.Catalog, UsageGrouping.Table).Rows);
            Assert.Equal((units, 400), (row.WriteUnits, row.Requests));
        },
        seed);

    [Fact]
    public void HazardK11_a_node_books_all_its_tables_in_one_entry_and_an_idle_one_none()
        => CapacityCluster.Run(3, default, async cluster =>
        {
            uint[] tables =
                [.. Enumerable.Range(0, 50).Select(number => cluster.Catalog.Create(0, $"table{number}").Id)];
            int before = cluster.Catalog.Entries;
            Array.ForEach(tables, table => cluster.Nodes[1].Write(table, 1));
            await cluster.PassAsync(3600);
            Assert.Equal(
                (1, 50), (cluster.Catalog.Entries - before, Query(cluster.Catalog, UsageGrouping.Table).Rows.Count));
        });

    [Fact]
    public void A_deleted_table_keeps_its_usage() => CapacityCluster.Run(1, default, async cluster =>
    {
        cluster.Nodes[0].Write(cluster.Catalog.Create(0).Id, 7);
        cluster.Catalog.Delete();
        await BookAsync(cluster, 0);
        Assert.Equal(7, Assert.Single(Query(cluster.Catalog, UsageGrouping.Table).Rows).WriteUnits);
        Assert.Empty(cluster.Nodes[0].Meters.All);
    });

    [Fact]
    public void Needed_units_cover_the_busiest_five_minutes_of_each_hour()
        => CapacityCluster.Run(1, default, async cluster =>
    {
        cluster.Catalog.Create(0);
        await cluster.ConsumeAsync(5, 70);
        await cluster.ConsumeAsync(60, 7);
        await cluster.PassAsync(10);
        double NeededAfter(params int[] halfHours)
        {
            TableHoldings table = new() { Table = 1, Name = "tab", Resources = { new Holdings() } };
            Array.ForEach(halfHours, half => cluster.Catalog.Change(
                new() { Samples = new() { UntilMs = Start + (half * UsageRules.HourMs / 2), Tables = { table } } }));
            return Assert.Single(Query(cluster.Catalog, UsageGrouping.Region).Rows).NeededWriteUnitHours;
        }

        Assert.Equal(
            [(100 + 10) / 2, 100 + 10, 100 + 10 + 1], [NeededAfter(1, 2), NeededAfter(3, 4), NeededAfter(5, 6)]);
        Assert.Equal(70 * 120, UsageRecords.FindOldest(cluster.Catalog.State, Start).UsageState.PeakWriteHalves);
    });

    [Fact]
    public void Holdings_count_once_for_their_time_and_not_while_the_cluster_is_down()
    {
        foreach (double hour in (double[])[0.25, 0.5, 0.5, 0.25, 0.6, 10])
        {
            TableHoldings table = new() { Table = 1, Name = "tab", Resources = { new Holdings { ReadUnits = 10 } } };
            Assert.Null(_catalog.Change(new()
            {
                Samples = new() { UntilMs = Start + (long)(hour * UsageRules.HourMs), Tables = { table } },
            }));
        }

        UsageRow row = Assert.Single(Query(_catalog, UsageGrouping.Index).Rows);
        Assert.Equal((11, 1.1, 10),
            (Math.Round(row.Held.ReadUnits, 6), Math.Round(row.NeededReadUnitHours, 6), row.Latest.ReadUnits));
    }

    [Fact]
    public void HazardK11_the_oldest_days_are_deleted_by_age_and_by_size()
    {
        long today = Start + (Limits.UsageDaysMax * Day);
        for (int day = 0; day < 10; day++)
        {
            OperationUsage used = new() { Operation = nameof(MeteredOperation.GetItem), Requests = 1 };
            TableUsage table =
                new() { Table = 1, Name = "tab", Resources = { new ResourceUsage { Operations = { used } } } };
            _catalog.Change(
                new() { Booking = new() { Sequence = day + 1, SinceMs = Start + (day * Day), Tables = { table } } });
        }

        CapacityResponse old = UsageRecords.FindOldest(_catalog.State, today);
        Assert.Single(old.Trim.Keys);
        CapacityChange trim =
            new() { Trim = UsageRecords.FindOldest(_catalog.State, today, old.UsageState.Bytes / 2).Trim };
        _catalog.Change(trim);
        _catalog.Change(trim);
        Assert.Equal(old.UsageState.Bytes / 2, UsageRecords.FindOldest(_catalog.State, today).UsageState.Bytes);
        Assert.Equal(
            5, UsageRecords.Query(_catalog.State, new() { Days = Limits.UsageDaysMax }, today).Rows.Single().Requests);
    }

    private static UsageResponse Query(CapacityCatalog catalog, UsageGrouping by)
        => UsageRecords.Query(catalog.State, new UsageRequest { Days = 1, By = by }, Start + Day - 1);

    private static async Task BookAsync(CapacityCluster cluster, int node)
    {
        cluster.Leader = 0;
        CapacityNode own = cluster.Nodes[node];
        while (!await own.Process.CallAsync(() => new ValueTask<bool>(own.Booker.BookAsync(CancellationToken.None))))
        {
            await cluster.PassAsync(0.1);
        }
    }
}
