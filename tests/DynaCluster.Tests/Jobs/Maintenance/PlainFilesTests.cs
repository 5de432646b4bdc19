using DynaCluster.Archive.Formats;
using DynaCluster.Jobs.Maintenance;
using DynaCluster.Jobs.Timelines;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Tests.Jobs.Maintenance;

public sealed class PlainFilesTests
{
    [Fact]
    public void The_archive_is_listed_again_only_after_somebody_else_has_deleted_files() => RecoveryBed.Run(async bed =>
    {
        await bed.BackUpAsync();
        bed.Archive.Files["old/a/1"] = bed.Archive.Files["old/b/2"] = [1];
        ClusterArchive archive = bed.Node.Serving!.Jobs!.Archive;
        using PlainFiles plain = new(archive, new EncryptedStore(archive, new("", new MasterKeys([]))), "old");
        Assert.Equal(2, (await plain.UpdateAsync(default)).Length);
        int listings = 0;
        bed.Archive.Called = (verb, key) => listings += verb == "LIST" && key.Contains("old") ? 1 : 0;
        await archive.DeleteAsync("old/a/1", default);
        Assert.Equal(["old/b/2"], await plain.UpdateAsync(default));
        Assert.Equal(0, listings);
        bed.Archive.Files.Remove("old/b/2");
        Assert.Empty(await plain.UpdateAsync(default));
    });
}
