using DynaCluster.Node.Cluster;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Node.Cluster;

public sealed class ClusterSurveyTests
{
    [Fact]
    public void Without_a_leader_an_unreachable_replica_votes_if_the_others_say_so()
    {
        NodeDefinition[] nodes = [Catalogs.Node(1), Catalogs.Node(2), Catalogs.Node(3)];
        ReplicaState follower = new() { Replica = 2, Role = ReplicaRole.Follower, Voters = { 1, 2 } };
        ClusterStatusResponse status = ClusterSurvey.Compose(
            Catalogs.Of(1, nodes, Catalogs.Placement(0, (1, 1), (2, 2), (3, 3))),
            [new NodeStatus { Node = 2, Replicas = { follower } }]);
        Assert.Equal([true, true, false], Assert.Single(status.Groups).Replicas.Select(static one => one.Voter));
    }
}
