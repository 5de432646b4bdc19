using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Simulation.Disks;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>The long tail that a large group keeps while one of its three voters is away.</summary>
public sealed class LogRetentionTests : IAsyncDisposable
{
    private const int Mebibyte = 1024 * 1024;
    private const int ShortTail = (int)(GroupLog.GroupLogTailBytesMax / Mebibyte);
    private const int Missed = ShortTail + 16;
    private const ulong Present = 1;
    private const ulong Away = 2;

    private static readonly Membership s_voters = new(Present, Away, GroupLogBed.Replica);

    private readonly FakeTimeProvider _time = new();
    private readonly SimulatedSpace _space = new();
    private GroupLogBed _bed = null!; // set by MissAsync

    public ValueTask DisposeAsync() => _bed.DisposeAsync();

    [Theory]
    [InlineData(4 * Missed + 8, Missed)]
    [InlineData(4 * (ShortTail + 8), ShortTail + 8)]
    [InlineData(2 * ShortTail, ShortTail)]
    public async Task A_group_keeps_up_to_a_quarter_of_its_size(int groupMebibytes, int expected)
    {
        await MissAsync(groupMebibytes);
        Assert.Equal(expected, await ReviewAsync());
    }

    [Fact]
    public async Task An_idle_group_frees_its_tail_when_the_voter_has_caught_up()
    {
        await MissAsync();
        _bed.Log.Acknowledged(Away, _bed.Log.Term, durable: Missed, applied: 0);
        Assert.Equal(0, await ReviewAsync());
        Assert.Equal(Missed, _bed.Log.Start.Index);
    }

    [Fact]
    public async Task The_long_tail_ends_when_the_voter_would_be_replaced()
    {
        await MissAsync();
        _time.Advance(GroupLogBed.LongTailAge - TimeSpan.FromSeconds(1));
        Assert.Equal(Missed, await ReviewAsync());
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ShortTail, await ReviewAsync());
    }

    [Fact]
    public async Task The_long_tail_ends_before_the_disk_is_low()
    {
        await MissAsync();
        _space.Free = (3 * _space.ReserveBytes) - 1;
        Assert.False(_space.IsLow);
        Assert.Equal(ShortTail, await ReviewAsync());
    }

    [Fact]
    public async Task The_long_tail_ends_when_its_entries_take_too_much_memory()
    {
        await MissAsync();
        Assert.Equal(ShortTail, await ReviewAsync(new RetentionLimits(long.MaxValue, Missed - 1)));
    }

    [Fact]
    public async Task At_the_limit_of_the_node_a_tail_that_helps_no_voter_goes_first()
    {
        await MissAsync();
        RecordingState state = new() { Bytes = 4L * (ShortTail + 8) * Mebibyte };
        await using GroupLog outrun = await _bed.OpenOtherAsync(group: 9, state, s_voters);
        await AppendAsync(outrun, state);

        long limit = (long)(Missed + ShortTail + 1) * Mebibyte;
        Assert.Equal(Missed + ShortTail, await ReviewAsync(new RetentionLimits(limit, long.MaxValue)));
        Assert.Equal(0, _bed.Log.Start.Index);
    }

    [Fact]
    public async Task A_restart_keeps_the_tail_and_can_shorten_it()
    {
        await MissAsync();
        await _bed.DisposeAsync();
        RecordingState state = new(_bed.State.Flush()) { Bytes = _bed.State.Bytes };
        _bed = await GroupLogBed.OpenAsync(_bed.Store, state, time: _time);
        Assert.Equal(Missed, await ReviewAsync());
        Assert.Equal(ShortTail, await ReviewAsync(default(RetentionLimits)));
    }

    [Theory]
    [InlineData(2048, 65_536, 16_384, 1 << 20)]
    [InlineData(65_536, 1_024, 256, 16 << 20)]
    public async Task The_limits_follow_the_memory_and_the_descriptors(
        long memoryMebibytes, int descriptors, long mebibytes, long entries)
    {
        _bed = await GroupLogBed.OpenAsync();
        Assert.Equal(
            new RetentionLimits(mebibytes << 20, entries),
            RetentionLimits.For(MemoryShares.Within(memoryMebibytes << 20), new(descriptors), Limits.LogSegmentBytes));
    }

    private async Task MissAsync(long groupMebibytes = 1024)
    {
        _bed = await GroupLogBed.OpenAsync(null, new() { Bytes = groupMebibytes * Mebibyte }, s_voters, _time);
        await AppendAsync(_bed.Log, _bed.State);
    }

    /// <summary>Entries of 1 MiB, which are applied and flushed.</summary>
    private async Task AppendAsync(GroupLog log, RecordingState state)
    {
        ValueTask<long> incrementing = log.IncrementTermAsync(GroupLogBed.Replica);
        await _bed.Node.CommitOnceAsync();
        long term = await incrementing;
        log.BeginLeadership(term);
        byte[] payload = new byte[Mebibyte];
        for (long last = 0; last < Missed;)
        {
            last = log.TryAppend(term, last, payload)!.Value.Index;
            await _bed.Node.CommitOnceAsync();
            log.Acknowledged(Present, term, durable: last, applied: last);
            await log.WaitForAppliedAsync(last, TestContext.Current.CancellationToken);
            state.Flush();
        }
    }

    /// <returns>The mebibytes that the node retains.</returns>
    private async Task<long> ReviewAsync(RetentionLimits? limits = null)
    {
        await using LogRetention retention =
            new(_bed.Node, limits ?? new(RetentionLimits.NodeBytesMax, long.MaxValue), _space, static _ => { });
        long bytes = retention.Review();
        await _bed.Node.CommitOnceAsync();
        return bytes / Mebibyte;
    }
}
