using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Node.Splitting;

namespace DynaCluster.Tests.Node.Hosting;

public sealed class TableLifecycleTests
{
    [Fact]
    public void A_deleted_table_leaves_no_entries_of_its_global_index() => SplitBed.Run(async bed =>
    {
        BackupClient client = new(bed.Cluster, bed.Client);
        await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Kept, 1));
        await client.UntilAsync(_ => HasIndexEntries(bed));

        await client.ChangeAsync(
            new CatalogRequest { DeleteTable = new DeleteTableChange { Name = "rows" } },
            static catalog => catalog.Find("rows") is null);

        Assert.False(HasIndexEntries(bed));
    });

    [Theory]
    [InlineData("rows")]
    [InlineData("rows/index/by-value-and-count")]
    public void A_table_stays_in_the_catalog_until_every_group_has_dropped_it_and_its_index(string failing)
    {
        (int failures, bool isRepaired) = (0, false);
        IGroupAnswer? Intercept(IGroupRequest request)
        {
            if (isRepaired || request is not SchemaRequest { Group: 2, Dropped: true } drop
                || drop.Table.Name != failing)
            {
                return null;
            }

            failures++;
            return request.Refused(new RequestError { Fate = RequestFate.Unknown });
        }

        SplitBed.Run(nodes: 3, new ElasticForms { Intercept = (_, _, request) => Intercept(request) }, async bed =>
        {
            BackupClient client = new(bed.Cluster, bed.Client);
            await bed.WaitUntilActiveAsync();
            await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Other, 1));
            await client.UntilAsync(_ => HasIndexEntries(bed));
            Assert.Single(await client.ReadTableAsync(bed.Table.Schema.Id));

            CatalogSnapshot waiting = await client.ChangeAsync(
                new CatalogRequest { DeleteTable = new DeleteTableChange { Name = "rows" } },
                catalog => failures >= 3 || catalog.Find("rows") is null);
            Assert.Equal(TableStatus.Deleting, waiting.Find("rows")?.Definition.Status);

            isRepaired = true;
            await client.UntilAsync(static catalog => catalog.Find("rows") is null);
            Assert.Empty(await client.ReadTableAsync(bed.Table.Schema.Id));
            Assert.False(HasIndexEntries(bed));
        });
    }

    /// <summary>The keys of GSI entries start with an id whose highest bit is set.</summary>
    private static bool HasIndexEntries(SplitBed bed) => bed.Cluster.DataGroups.Any(group =>
    {
        using IStorageCursor cursor = bed.Cluster.Copy(group)!.State // no node is ever stopped
            .OpenCursor(ColumnFamily.LocalIndex, [0x80], [], reverse: false);
        return cursor.MoveNext();
    });
}
