using DynaCluster.Consensus;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model.Files;
using DynaCluster.Tests.Consensus.Logs;

namespace DynaCluster.Tests.Consensus;

/// <summary>A <see cref="RaftGroup"/> that was removed from the voters while it was unreachable.</summary>
public sealed class RemovedVoterTests
{
    /// <summary>On a busy machine, an election or a timeout may interrupt a step, which is then repeated.</summary>
    private const int AttemptsMax = 20;

    private const string Meanwhile = "meanwhile";

    [Fact]
    public async Task A_voter_that_missed_its_removal_catches_up_and_leads_after_it_is_added_again()
    {
        await using RaftClusterBed bed = await RaftClusterBed.RunAsync(3);
        LogPosition before = await bed.CommitAsync("before");
        ulong leader = (await bed.LeaderAsync()).Replica;
        ulong removed = bed.Running.First(replica => replica != leader);
        await bed.AppliedAsync(removed, before.Index);
        bed.Isolate(removed);
        await RepeatAsync("the removal", () => TryRemoveAsync(bed, removed));
        LogPosition missed = await bed.CommitAsync("missed", removed);
        bed.Heal();
        Assert.Contains(removed, bed.Group(removed).Members.Voters);

        await RepeatAsync("catching up", () => TryCatchUpAsync(bed, removed));
        Assert.DoesNotContain(removed, bed.Group(removed).Members.Voters);
        await bed.AppliedAsync(removed, missed.Index);

        await bed.AddVoterAsync(removed);
        await RepeatAsync("the transfer", () => TryCommitUnderAsync(bed, removed, "after"));
        LogPosition last = await bed.CommitAsync(Meanwhile);
        foreach (ulong replica in bed.Running)
        {
            await bed.AppliedAsync(replica, last.Index);
            Assert.Equal([1UL, 2UL, 3UL], bed.Group(replica).Members.Voters);
            Assert.Equal(["before", "missed", "after"], bed.Texts(replica).Except([Meanwhile]));
        }
    }

    private static async Task RepeatAsync(string step, Func<Task<bool>> tryStep)
    {
        for (int attempt = 1; !await tryStep(); attempt++)
        {
            Assert.True(attempt < AttemptsMax, $"All {AttemptsMax} attempts at {step} have failed.");
        }
    }

    /// <summary>A leader changes or confirms a membership only after it has committed an entry of its term.</summary>
    private static async Task<ulong> SettledLeaderAsync(RaftClusterBed bed, ulong removed)
    {
        await bed.CommitAsync(Meanwhile, removed);
        return (await bed.LeaderAsync(removed)).Replica;
    }

    private static async Task<bool> TryRemoveAsync(RaftClusterBed bed, ulong removed)
        => await bed.Group(await SettledLeaderAsync(bed, removed)).RemoveVoterAsync(removed, bed.Token)
            is MembershipRefusal.None or MembershipRefusal.NotOneVoter; // an earlier attempt has removed it

    private static async Task<bool> TryCatchUpAsync(RaftClusterBed bed, ulong removed)
    {
        using SnapshotClient leader = new(
            GroupLogBed.Identity.Cluster, bed.AddressOf(await SettledLeaderAsync(bed, removed)), TimeProvider.System)
        {
            Space = FreeSpace.Unlimited,
        };
        return (await bed.Group(removed).CatchUpAsync(leader, bed.Token)).Outcome == CatchUpOutcome.CaughtUp;
    }

    /// <returns>Whether the target was the leader that committed the entry.</returns>
    private static async Task<bool> TryCommitUnderAsync(RaftClusterBed bed, ulong target, string text)
    {
        ulong leader = (await bed.LeaderAsync()).Replica;
        if (leader != target)
        {
            await bed.Group(leader).TransferLeadershipAsync(target, bed.Token);
        }

        LogPosition committed = await bed.CommitAsync(text);
        (leader, Leadership leadership) = await bed.LeaderAsync();
        return leader == target && leadership.Term == committed.Term;
    }
}
