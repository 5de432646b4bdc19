using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Replication;
using DynaCluster.Model.Flows;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Consensus.Replication;

public sealed class FollowerPauseTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task HazardE30_A_paused_follower_gets_entries_only_if_the_others_do_not_commit_them(bool commits)
    {
        await using ReplicatorBed bed = await ReplicatorBed.LeadAsync(8, 9);
        EntriesRequest request = (await bed.SentToAsync(9)).Request;
        if (commits)
        {
            await bed.TakeAsync(8, 1);
            await bed.Bed.AppliedAsync(1);
        }

        (SimulatedWorld world, bool isSent) = (new(1), false);
        ValueTask<EntriesAnswer?> Send(ulong replica, EntriesRequest entries, CancellationToken token)
        {
            isSent = true;
            return default;
        }

        FollowerPause pause = new(bed.Bed.Log, Send, static replica => replica == 9, world.Time);
        async Task SendTwiceAsync()
        {
            await pause.SendAsync(9, request, CancellationToken.None);
            await pause.SendAsync(9, request, CancellationToken.None);
        }

        world.Run(() => SendTwiceAsync().EndsWithinAsync(TimeSpan.FromMinutes(1), world.Time)); // virtual
        Assert.Equal(!commits, isSent);
    }
}
