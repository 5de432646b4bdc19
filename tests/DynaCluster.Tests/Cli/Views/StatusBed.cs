using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

/// <summary>A cluster of nodes in zones of their own with one group, as it says of itself how it is.</summary>
internal static class StatusBed
{
    /// <summary>Twenty minutes after the silent nodes were heard last.</summary>
    public static readonly DateTimeOffset Now = new(2030, 1, 2, 12, 0, 0, TimeSpan.Zero);

    /// <param name="nodes">Each has a voter of the group; the first one that lives leads.</param>
    public static ClusterStatusResponse Cluster(int nodes = 3, ulong[]? silent = null, ulong[]? removed = null)
    {
        (silent, removed) = (silent ?? [], removed ?? []);
        ulong[] ids = [.. Enumerable.Range(1, nodes).Select(static id => (ulong)id)];
        ulong leader = ids.FirstOrDefault(id => !silent.Contains(id));
        return new ClusterStatusResponse
        {
            ClusterId = "c",
            Region = "us-east-1",
            AnsweredBy = leader,
            Nodes = { ids.Select(id => Node(id, !silent.Contains(id), removed.Contains(id))) },
            Groups =
            {
                new GroupReport
                {
                    Group = 2,
                    LowHash = 0x4000000000000000,
                    HighHash = ulong.MaxValue,
                    LeaderNode = leader,
                    Replicas = { ids.Select(id => Replica(id, silent.Contains(id), id == leader)) },
                },
            },
        };
    }

    /// <summary>A cluster whose nodes have so many gigabytes for data.</summary>
    public static ClusterStatusResponse WithDisks(params long[] gigabytes)
    {
        ClusterStatusResponse status = Cluster(gigabytes.Length);
        foreach ((NodeReport node, long size) in status.Nodes.Zip(gigabytes))
        {
            node.Load = new() { Bytes = 2_000_000, CapacityBytes = size * 1_000_000_000, Processors = 4, Cpu = 0.25 };
        }

        return status;
    }

    private static NodeReport Node(ulong id, bool alive, bool isRemoved) => new()
    {
        Definition = new NodeDefinition
        {
            Id = id,
            Zone = $"zone-{id}",
            NodeAddress = $"127.0.0.1:2120{id}",
            GrpcAddress = $"127.0.0.1:2130{id}",
            HttpAddress = $"127.0.0.1:2110{id}",
            Storage = true,
            Level = FeatureLevels.Supported,
            State = isRemoved ? NodeState.Removed : NodeState.Active,
        },
        Alive = alive,
        Silence = alive ? "" : "no answer",
        SilentSinceMs = alive ? 0 : Now.AddMinutes(-20).ToUnixTimeMilliseconds(),
    };

    private static ReplicaReport Replica(ulong node, bool isSilent, bool leads)
    {
        int applied = leads ? 90 : 80;
        return new ReplicaReport
        {
            Replica = node,
            Node = node,
            Voter = true,
            State = isSilent ? null : new ReplicaState
            {
                Role = leads ? ReplicaRole.Leader : ReplicaRole.Follower,
                AppliedIndex = applied,
                CommitIndex = applied,
            },
        };
    }
}
