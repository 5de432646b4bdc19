using DynaCluster.Cli.Commands;
using DynaCluster.Cli.Lab;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using DynaCluster.Tests.Cli.Views;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Protocol.Safety;

/// <summary>What dyna says of how safe the data is, and how `dyna status --check` ends.</summary>
public sealed class DataSafetyTests
{
    public static TheoryData<int, ulong[], ulong[], int, string> Clusters => new()
    {
        { 3, [], [], CliExitCodes.Done, "All 3 nodes are up: each group has 3 replicas and tolerates a node failure." },
        {
            3, [3], [], CliExitCodes.Failed,
            "1 of 3 nodes unreachable since 11:40: one more failure would stop all groups."
        },
        {
            3, [2, 3], [], CliExitCodes.Unwritable,
            "2 of 3 nodes unreachable, the first since 11:40: no group accepts writes."
        },
        { 1, [], [], CliExitCodes.Done, "1 node: each group runs on one replica, so a disk failure loses data." },
        { 3, [], [3], CliExitCodes.Failed, "Both nodes are up: all groups are available, but replicas are missing." },
    };

    [Theory]
    [MemberData(nameof(Clusters))]
    public void The_state_of_a_cluster_is_told_in_a_sentence_and_an_exit_code(
        int nodes, ulong[] silent, ulong[] removed, int exitCode, string sentence)
    {
        DataSafety safety = DataSafety.Of(StatusBed.Cluster(nodes, silent, removed));
        Assert.Equal(sentence, safety.Tell(new FakeTimeProvider(StatusBed.Now)));
        Assert.Equal(exitCode, StatusCommand.ExitCodeOf(safety));
    }

    [Fact]
    public void A_silence_that_began_on_another_day_is_told_with_the_day()
        => Assert.Contains(
            "unreachable since 2030-01-02 11:40",
            DataSafety.Of(StatusBed.Cluster(silent: [3])).Tell(new FakeTimeProvider(StatusBed.Now.AddDays(1))),
            StringComparison.Ordinal);

    [Theory]
    [InlineData(1, CliExitCodes.Unwritable, "writes wait for stretch nodes in all three regions")]
    [InlineData(3, CliExitCodes.Done, "tolerates a node failure")]
    public void A_stretch_cluster_needs_its_three_regions(int nodes, int exitCode, string sentence)
    {
        ClusterStatusResponse status = StatusBed.Cluster(nodes);
        status.Nodes[0].Definition.StretchZones.Add(["a", "b", "c"]);

        DataSafety safety = DataSafety.Of(status);
        Assert.Contains(sentence, safety.Tell(TimeProvider.System), StringComparison.Ordinal);
        Assert.Equal(exitCode, StatusCommand.ExitCodeOf(safety));
    }

    [Fact]
    public void A_leader_that_only_a_minority_can_follow_takes_no_writes()
    {
        ClusterStatusResponse status = StatusBed.Cluster(silent: [2, 3]);
        Assert.Equal(1UL, status.Groups[0].LeaderNode); // it does not know it yet
        Assert.False(DataSafety.Of(status).IsWritable);
    }

    [Theory]
    [InlineData(1, "a disk is nearly full; a node failure would stop all groups", CliExitCodes.Done)]
    [InlineData(2, "disks are nearly full, so only deletes are accepted", CliExitCodes.Unwritable)]
    public void Most_disks_have_to_have_room(int full, string sentence, int exitCode)
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        foreach (NodeReport node in status.Nodes.Take(full))
        {
            node.DiskNearlyFull = true;
        }

        DataSafety safety = DataSafety.Of(status);
        Assert.Contains(sentence, safety.Tell(TimeProvider.System), StringComparison.Ordinal);
        Assert.Equal(exitCode, StatusCommand.ExitCodeOf(safety));
    }

    [Fact]
    public void A_copy_that_needs_a_snapshot_is_not_there_yet()
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        status.Groups[0].Replicas[1].State.NeedsSnapshot = true;
        Assert.Equal(2, GroupCopies.Of(status, status.Groups[0]).There);
    }

    [Theory]
    [InlineData(ReplicaDamage.Unreadable, false, false)]
    [InlineData(ReplicaDamage.Outvoted, false, false)]
    [InlineData(ReplicaDamage.Disputed, false, false)]
    [InlineData(ReplicaDamage.None, true, false)]
    [InlineData(ReplicaDamage.None, false, true)]
    public void A_replica_counts_only_if_it_is_intact_and_makes_progress(ReplicaDamage damage, bool stalls, bool hangs)
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        ReplicaState state = status.Groups[0].Replicas[1].State;
        (state.Damage, state.Stalled, state.DiskHangs) = (damage, stalls, hangs);
        DataSafety safety = DataSafety.Of(status);
        Assert.Equal((false, CliExitCodes.Failed), (safety.ToleratesNodeFailure, StatusCommand.ExitCodeOf(safety)));
        Assert.Contains("a node failure would stop", safety.Tell(TimeProvider.System), StringComparison.Ordinal);
    }

    [Fact]
    public void A_failed_link_fails_the_check()
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        status.Nodes[0].FailedLinks.Add(2);
        DataSafety safety = DataSafety.Of(status);
        Assert.Equal(CliExitCodes.Failed, StatusCommand.ExitCodeOf(safety));
        Assert.Contains("node 1 cannot reach node 2", safety.Tell(TimeProvider.System), StringComparison.Ordinal);
    }

    [Fact]
    public void A_paused_replica_fails_the_check()
    {
        ClusterStatusResponse status = StatusBed.Cluster();
        status.Nodes[2].Load = new() { DiskCritical = true };
        Assert.NotEqual(0, StatusCommand.ExitCodeOf(DataSafety.Of(status)));
    }

    /// <summary>A node was removed and another one is dead: one copy is left, of three that the group had.</summary>
    [Fact]
    public void One_copy_of_three_is_not_healthy()
    {
        ClusterStatusResponse status = StatusBed.Cluster(silent: [3], removed: [2]);
        GroupCopies copies = GroupCopies.Of(status, status.Groups[0]);
        Assert.Equal((1, 3), (copies.There, copies.Wanted));
        Assert.False(LabSnapshot.IsHealthy(status, 0));
    }

    [Fact]
    public void A_cluster_whose_nodes_all_answer_is_healthy()
        => Assert.True(LabSnapshot.IsHealthy(StatusBed.Cluster(), 3));
}
