using DynaCluster.Protocol;

namespace DynaCluster.Tests.Jobs.Timelines;

/// <summary>What the archive keeps although a caller with a bug wants it deleted.</summary>
public sealed class ClusterArchiveTests
{
    [Theory]
    [InlineData("another/timeline/backups/1")]
    [InlineData("OWN/keys")]
    public void Files_outside_the_timelines_of_the_cluster_stay(string pattern) => RecoveryBed.Run(async bed =>
    {
        await bed.BackUpAsync();
        List<string> violations = bed.Violations = [];
        string directory = pattern.Replace("OWN", bed.Catalog.Cluster.ClusterId, StringComparison.Ordinal);
        bed.Archive.Files[$"{directory}/file"] = [1];

        await Assert.ThrowsAsync<IOException>(
            () => bed.Node.Serving!.Jobs!.Archive.DiscardAsync(directory, CancellationToken.None));

        Assert.Single(bed.FilesWith(directory));
        Assert.Contains("its own timelines", Assert.Single(violations));
    });

    [Fact]
    public void A_backup_stays_while_a_restore_reads_it() => RecoveryBed.Run(async bed =>
    {
        await bed.FillAsync(1, count: 3);
        Job backup = await bed.BackUpAsync();
        string[] files = bed.FilesWith(backup.Directory);
        List<string> violations = bed.Violations = [];
        bed.Rejects = static request => request is ReplicationRequest; // the restore cannot finish
        await bed.BeginRestoreAsync(backup);

        await Assert.ThrowsAsync<IOException>(
            () => bed.Node.Serving!.Jobs!.Archive.DiscardAsync(backup.Directory, CancellationToken.None));

        Assert.Equal(files, bed.FilesWith(backup.Directory));
        Assert.Contains("while a job uses it", Assert.Single(violations));
    });
}
