using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Sequencing;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Tests.Node.Splitting;

/// <summary>The parent delivers all changes before a split, so only the parent keeps a journal recording or a Kinesis
/// feed that has ended.</summary>
public sealed class SplitFeedTests
{
    [Fact]
    public void A_child_inherits_only_the_recording_that_has_not_ended() => SplitBed.Run(async bed =>
    {
        TableDefinition table = await bed.WaitUntilActiveAsync();
        foreach (uint generation in (uint[])[1, 2])
        {
            table = new TableDefinition(table)
            {
                Version = table.Version + 1,
                Recording = new() { Generation = generation, IsActive = true },
            };
            JournalRequest mark = new() { Group = 1, Mark = new() { Table = table } };
            Assert.Null((await bed.AskAsync(mark)).Error);
        }

        GroupSplit split = await bed.SplitAsync();

        async Task<(uint Generation, bool HasEnded)[]> RecordingsAsync(uint group) =>
        [
            .. (await bed.AskAsync(new JournalRequest { Group = group })).Recordings
                .Select(static one => (one.Generation, one.EndIndex != 0)),
        ];
        Assert.Equal([(1U, true), (2U, false)], await RecordingsAsync(split.Parent));
        Assert.Equal([(2U, false)], await RecordingsAsync(split.Child));
    });

    [Fact]
    public void A_child_inherits_only_the_Kinesis_feed_that_has_not_ended() => SplitBed.Run(async bed =>
    {
        await bed.WaitUntilActiveAsync();
        bed.Cluster.IsKinesisDown = true; // a feed that has ended stays until its changes are delivered
        await ChangeAsync(bed, "old", KinesisStatus.Enabling, KinesisStatus.Active);
        Assert.True(await bed.Client.WriteAsync(bed.Table.Update(SplitBed.Moved, 1)) is { Error: null });
        await ChangeAsync(bed, "old", KinesisStatus.Disabling, KinesisStatus.Disabled);
        await ChangeAsync(bed, "new", KinesisStatus.Enabling, KinesisStatus.Active);

        GroupSplit split = await bed.SplitAsync();

        Assert.Equal(("old new", 2), await FeedsAsync(bed, split.Parent));
        Assert.Equal(("new", 1), await FeedsAsync(bed, split.Child));
    });

    private static async Task ChangeAsync(SplitBed bed, string stream, KinesisStatus change, KinesisStatus settled)
        => await new BackupClient(bed.Cluster, bed.Client).ChangeAsync(
            new CatalogRequest { Kinesis = new() { Table = "rows", StreamArn = stream, Status = change } },
            catalog => catalog.Find("rows")!.Definition.Kinesis
                .Any(one => one.StreamArn == stream && one.Status == settled));

    /// <summary>Checkpoints are counted separately, because one without a feed would keep changes forever.</summary>
    private static async Task<(string Streams, int Checkpoints)> FeedsAsync(SplitBed bed, uint group)
    {
        await bed.AskAsync(new JournalRequest { Group = group }); // the group has a leader that has applied everything
        using PartitionState state = new(group, bed.Cluster.Copy(group)!.State, bed.Cluster.World.Time, faults: null);
        return (
            string.Join(' ', KinesisFeeds.All(state).Select(static feed => feed.StreamArn)),
            MetaRecords.All(state, RecordKind.KinesisCheckpoint, KinesisCheckpoint.Parser).Count);
    }
}
