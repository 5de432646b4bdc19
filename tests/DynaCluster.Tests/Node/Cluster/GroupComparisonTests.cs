using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Node.Cluster;

public sealed class GroupComparisonTests
{
    private static readonly Dictionary<ulong, long> s_resting = new() { [1] = 50, [2] = 50, [3] = 48 };

    [Fact]
    public async Task A_group_that_is_written_slowly_is_compared()
    {
        await using ServedMember member = await ServedMember.OpenAsync();
        using ClusterClients clients = ServedMember.PatientClients();
        ReplicaState replica = new() { Group = 1, Replica = 1, Role = ReplicaRole.Leader };
        member.Status = new NodeStatus { Node = 1, Replicas = { replica } };
        member.OnStatus = () => replica.AppliedIndex++;
        member.OnDigest = request => request.Index > replica.AppliedIndex + 10
            ? new DigestResponse { Late = true, Refusal = "not applied in time" }
            : new DigestResponse { AppliedIndex = request.Index };
        NodeDefinition node = Catalogs.Node(1);
        node.NodeAddress = member.Address;
        GroupPlacement placement = Catalogs.Placement(1, (1, 1));
        NodeQueries questions = new(
            new NodeIdentity(ServedMember.Cluster, 1, Guid.Empty, 1), Catalogs.Of(1, [node], placement), clients);

        VerifyGroupResponse compared = await new GroupComparison(questions, placement, TimeProvider.System)
            .CompareAsync(TestContext.Current.CancellationToken);

        Assert.InRange(compared.Index, replica.AppliedIndex + 1, replica.AppliedIndex + 10);
    }

    [Fact]
    public void A_group_that_nobody_writes_is_read_at_the_highest_applied_index()
        => Assert.Equal(50, GroupComparison.IndexFor(s_resting, s_resting, lead: 64));

    [Fact]
    public void A_group_that_is_written_is_read_above_the_highest_applied_index()
        => Assert.Equal(
            55 + 64,
            GroupComparison.IndexFor(s_resting, new Dictionary<ulong, long>
            {
                [1] =
                55,
                [2] = 54,
                [3] = 48
            }, lead: 64));

    [Fact]
    public void A_follower_that_catches_up_is_no_writing()
        => Assert.Equal(
            50,
            GroupComparison.IndexFor(s_resting, new Dictionary<ulong, long>
            {
                [1] =
                50,
                [2] = 50,
                [3] = 50
            }, lead: 64));

    [Fact]
    public void Those_that_answered_meet_at_their_common_index()
        => Assert.Equal(7, GroupComparison.CommonIndex([At(7), At(7), Silent]));

    [Fact]
    public void Different_indexes_have_none_in_common()
        => Assert.Equal(0, GroupComparison.CommonIndex([At(7), At(8)]));

    [Fact]
    public void A_late_replica_is_asked_again()
        => Assert.False(GroupComparison.IsSettled([At(7), new ReplicaDigest { Late = true, Refusal = "late" }]));

    [Fact]
    public void A_silent_replica_is_not_waited_for()
        => Assert.True(GroupComparison.IsSettled([At(7), At(7), Silent]));

    [Theory]
    [InlineData("a a a", "None None None")]
    [InlineData("a b a", "None Outvoted None")]
    [InlineData("a a -", "None None")]
    [InlineData("a b -", "Disputed Disputed")]
    [InlineData("a b c", "Disputed Disputed Disputed")]
    [InlineData("a - -", "")]
    public void Only_a_majority_of_all_replicas_outvotes_one(string digests, string verdicts)
    {
        VerifyGroupResponse response = new() { Index = 7 };
        response.Replicas.Add(digests.Split(' ').Select(static (digest, at)
            => new ReplicaDigest { Replica = (ulong)at, Digest = digest[0], Refusal = digest == "-" ? "down" : "" }));
        Assert.Equal(
            verdicts,
            string.Join(' ', GroupComparison.Judge(response).OrderBy(one => one.Key).Select(one => one.Value)));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public async Task A_replica_is_outvoted_only_if_it_differs_twice(int differences, int outvoted)
    {
        await using ServedMember first = await ServedMember.OpenAsync(1), second = await ServedMember.OpenAsync(2),
            third = await ServedMember.OpenAsync(3);
        using ClusterClients clients = ServedMember.PatientClients();
        NodeDefinition[] nodes = [.. ((ServedMember[])[first, second, third]).Select((member, at) =>
        {
            ulong id = (ulong)at + 1;
            member.Status = new() { Node = id, Replicas = { new ReplicaState { Group = 1, Replica = id } } };
            member.OnDigest = _ => new() { AppliedIndex = 7, Digest = id == 3 && differences-- > 0 ? 1UL : 0 };
            NodeDefinition node = Catalogs.Node(id);
            (node.NodeAddress, node.Level) = (member.Address, FeatureLevels.Supported);
            return node;
        })];
        GroupPlacement placement = Catalogs.Placement(1, (1, 1), (2, 2), (3, 3));
        NodeQueries queries = new(
            new NodeIdentity(ServedMember.Cluster, 1, Guid.Empty, 1), Catalogs.Of(1, nodes, placement), clients);
        await new GroupComparison(queries, placement, TimeProvider.System)
            .CompareAsync(TestContext.Current.CancellationToken);
        Assert.Equal(outvoted, third.Verdicts.Count(static one => one.Damage == ReplicaDamage.Outvoted));
        Assert.Equal(ReplicaDamage.None, Assert.Single(first.Verdicts).Damage);
    }

    private static ReplicaDigest Silent => new() { Refusal = "silent" };

    private static ReplicaDigest At(long index) => new() { AppliedIndex = index };
}
