using DynaCluster.Model;
using DynaCluster.Tests.Node.Items;

namespace DynaCluster.Tests.Jobs.Journals;

public sealed class JournalArchiverTests
{
    [Fact]
    public void Changes_that_fill_several_pages_are_all_archived_before_they_are_confirmed()
        => RecoveryBed.Run(async bed =>
        {
            await bed.ProtectAsync();
            string[] keys = [.. Enumerable.Range(0, 100).Select(static number => $"key-{number}")
                .Where(key => NodeItems.GroupOf(bed.Catalog, NodeItems.Key(key)) == 1).Take(3)];
            string page = new('x', Limits.ArchivePageBytes);
            await bed.TransactAsync([.. keys.Select(key => NodeItems.Map(("pk", key), ("text", page)))]);

            Assert.Equal(await bed.ReadAsync(), await bed.RestoreAsync());
        });
}
