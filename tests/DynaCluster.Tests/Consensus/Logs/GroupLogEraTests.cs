using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Log;

namespace DynaCluster.Tests.Consensus.Logs;

/// <summary>Logs after an accepted loss.</summary>
public sealed class GroupLogEraTests
{
    private static readonly long s_floor = TermEras.FirstTermAt(new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task HazardX16_A_confirmed_replica_leads_above_the_floor_also_after_a_start_without_it()
    {
        GroupLogBed first = await GroupLogBed.OpenAsync();
        await first.LeadAsync();
        await first.DisposeAsync();
        await (await GroupLogBed.OpenAsync(first.Store, new RecordingState { TermFloor = s_floor })).DisposeAsync();

        await using GroupLogBed bed = await GroupLogBed.OpenAsync(first.Store);
        Assert.Equal(new Ballot(s_floor, 0), bed.Log.Ballot);
    }

    [Fact]
    public async Task A_floor_does_not_erase_a_vote_in_its_term()
    {
        GroupLogBed first = await GroupLogBed.OpenAsync();
        await first.FollowAsync(s_floor - 1);
        await first.LeadAsync();
        await first.DisposeAsync();

        await using GroupLogBed bed =
            await GroupLogBed.OpenAsync(first.Store, new RecordingState { TermFloor = s_floor });
        Assert.Equal(new Ballot(s_floor, GroupLogBed.Replica), bed.Log.Ballot);
    }

    [Theory]
    [InlineData(2, false)] // the leader's first entry is in the trimmed part of the log
    [InlineData(2, true)]
    [InlineData(8, false)]
    [InlineData(8, true)]
    public async Task HazardX15_A_newer_replica_acknowledges_nothing_and_gives_way(long shared, bool isProbe)
    {
        await using GroupLogBed bed = await GroupLogBed.OpenAsync();
        long old = await bed.LeadAsync();
        await bed.AppliedAsync(await bed.AppendAsync(old, 8, (int)GroupLog.LogCutBytes));
        bed.State.Flush();
        await bed.AppliedAsync(await bed.AppendAsync(old, 1, 10, after: 8));
        await bed.Node.CommitOnceAsync();
        Assert.Equal(8, bed.Log.Start.Index);

        long term = s_floor + 1;
        await bed.FollowAsync(term);
        ReceiveVerdict verdict = isProbe
            ? await bed.ReceiveAsync(term, new LogPosition(shared + 1, term))
            : await bed.ReceiveAsync(term, new LogPosition(shared, old), GroupLogBed.Entries(term, shared + 1, 1));
        Assert.Equal((ReceiveVerdict.Busy, true, 9), (verdict, bed.State.HasGivenWay, bed.Log.LastIndex));
    }
}
