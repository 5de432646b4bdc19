using DynaCluster.Consensus.Logs;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>What all groups of a node together keep of its log.</summary>
public sealed class NodeLogPinnedTests
{
    private const int EntryBytes = (int)GroupLog.LogCutBytes;

    /// <summary>Written until it is looked at, and again until what was flushed is cut off.</summary>
    private const long Slack = 3 * NodeLog.NodeLogWeighBytes;

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public async Task Hazard24_Groups_of_equal_size_keep_no_more_than_the_node_may(int count)
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync();
        List<Writer> writers = [];
        for (uint group = 100; writers.Count < count; group++)
        {
            writers.Add(await Writer.OpenAsync(bed, group));
        }

        long most = 0;
        for (long written = 0; written < 3 * NodeLog.NodeLogPinnedBytesMax; written += count * EntryBytes)
        {
            foreach (Writer writer in writers)
            {
                await writer.AppendAsync();
                most = Math.Max(most, writers.Sum(static one => one.Log.PinnedBytes));
            }
        }

        foreach (Writer writer in writers)
        {
            await writer.Log.DisposeAsync();
        }

        Assert.InRange(most, NodeLog.NodeLogPinnedBytesMax / 2, NodeLog.NodeLogPinnedBytesMax + Slack);
    }

    private sealed class Writer(GroupLogBed bed, GroupLog log, long term)
    {
        private long _last;

        public GroupLog Log => log;

        public static async Task<Writer> OpenAsync(GroupLogBed bed, uint group)
        {
            GroupLog log = await bed.OpenOtherAsync(group, new RecordingState { FlushesWhenAsked = true });
            ValueTask<long> incrementing = log.IncrementTermAsync(GroupLogBed.Replica);
            await bed.Node.CommitOnceAsync();
            long term = await incrementing;
            log.BeginLeadership(term);
            return new Writer(bed, log, term);
        }

        public async Task AppendAsync()
        {
            _last = log.TryAppend(term, _last, new byte[EntryBytes])?.Index
                ?? throw new InvalidOperationException("refused");
            await bed.Node.CommitOnceAsync();
            await log.WaitForAppliedAsync(_last, TestContext.Current.CancellationToken);
        }
    }
}
