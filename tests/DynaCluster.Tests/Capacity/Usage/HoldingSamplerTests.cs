using DynaCluster.Capacity.Coordinating;
using DynaCluster.Capacity.Metering;
using DynaCluster.Capacity.Usage;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Simulation.Nodes;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Capacity.Usage;

public sealed class HoldingSamplerTests
{
    private const int Tables = 40;

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, Tables)]
    public async Task Every_table_gets_its_own_size_also_from_a_node_that_ignores_other_tables(
        bool readsOtherTables, int requests)
    {
        FakeTimeProvider time = new();
        CapacityCatalog catalog = new(time);
        uint[] tables = [.. Enumerable.Range(0, Tables).Select(number => catalog.Create(0, $"table{number}").Id)];
        Group group = new(readsOtherTables);
        Coordinators coordinators = new(catalog.View, time, static _ => null);
        await using HoldingSampler sampler = new(coordinators, new CapacityContext
        {
            Catalog = catalog.View,
            Channel = group,
            Partitions = new PartitionClient(
                group, new ScriptedView(() => catalog.View.Current.Map), time, new Random(1)),
            Process = 1,
            Time = time,
            Failed = static _ => { },
        });

        await sampler.SampleAsync(
            time.GetUtcNow().ToUnixTimeMilliseconds() + UsageRules.HourMs, "", TestContext.Current.CancellationToken);

        Assert.Equal(
            tables.Select(static table => (table, Group.SizeOf(table))),
            group.Samples.Select(static one => (one.Table, one.Resources[0].StoredBytes)).Order());
        Assert.Equal(requests, group.Requests);
    }

    /// <summary>The one data group, and a catalog without backups.</summary>
    private sealed class Group(bool readsOtherTables) : IPartitionChannel
    {
        public List<TableHoldings> Samples { get; } = [];

        public int Requests { get; private set; }

        public static long SizeOf(uint table) => 1000L * table;

        public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        {
            switch (request)
            {
                case TableStatisticsRequest count:
                    Requests++;
                    return new(new TableStatisticsResponse
                    {
                        SizeBytes = SizeOf(count.Target.Table),
                        Others =
                        {
                            count.OtherTables.Where(_ => readsOtherTables)
                                .Select(static table => new TableStatisticsResponse { SizeBytes = SizeOf(table) }),
                        },
                    });
                case CatalogRequest change:
                    Samples.AddRange(change.Capacity.Samples.Tables);
                    return new(new CatalogResponse());
                default:
                    return new(new JobResponse());
            }
        }
    }
}
