using DynaCluster.Protocol;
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

    /// <summary>The keys of GSI entries start with an id whose highest bit is set.</summary>
    private static bool HasIndexEntries(SplitBed bed) => bed.Cluster.DataGroups.Any(group =>
    {
        using IStorageCursor cursor = bed.Cluster.Copy(group)!.State // the only node is never stopped
            .OpenCursor(ColumnFamily.LocalIndex, [0x80], [], reverse: false);
        return cursor.MoveNext();
    });
}
