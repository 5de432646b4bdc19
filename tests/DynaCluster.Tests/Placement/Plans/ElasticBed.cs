using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Plans;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Tests.Placement.Catalog;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Placement.Plans;

/// <summary>A catalog with nodes in three zones, and the reports that those nodes would send.</summary>
internal sealed class ElasticBed
{
    public const long Gibibyte = 1L << 30;

    public ElasticBed(int nodes, int groups)
    {
        Catalog = new CatalogBed(groups);
        Grow(nodes);
        Converge();
    }

    public CatalogBed Catalog { get; }

    public FakeTimeProvider Time { get; } = new();

    public HashSet<ulong> Down { get; } = [];

    public Func<uint, ReplicaLoad> LoadOf { get; set; } = static _ => new ReplicaLoad { Bytes = Gibibyte };

    public Action<NodeStatus> Adjust { get; set; } = static _ => { };

    public ClusterLoad Load => new(Catalog.Snapshot, Statuses());

    public void Grow(int nodes)
    {
        for (int number = 1; number <= nodes; number++)
        {
            Assert.Null(Register((byte)number));
        }
    }

    public ApiError? Register(byte number)
    {
        NodeDefinition node = CatalogBed.Node(number, "abc".Substring((number - 1) % 3, 1));
        return Catalog.Apply(edit => NodeRules.RegisterNode(edit, new() { Node = node }, default)).Error;
    }

    public Outcome<CatalogResponse> Change(TopologyChange change)
        => Catalog.Apply(edit => new TaskRules(edit, Time.GetUtcNow()).Apply(change));

    public ClusterTask Begin(ClusterTaskKind kind, ulong node, ulong replacement = 0)
        => Change(new() { Begin = new() { Kind = kind, Node = node, Replacement = replacement } }).Value.Task;

    public GroupSplit Issue(uint group)
    {
        CatalogSnapshot now = Catalog.Snapshot;
        GroupSplit split = new() { Parent = group, RangeEpoch = now.Map!.EpochOf(group), Index = 7 };
        (split.LowHash, split.HighHash) = now.Map.Find(group)!.Value;
        split.Hash = (split.LowHash / 2) + (split.HighHash / 2);
        split.Founders.Add(now.Placements[group].Replicas
            .Select(one => new SplitFounder { Node = one.Node, ParentReplica = one.Replica }));
        return Change(new() { IssueSplit = split }).Value.Split;
    }

    public void Record(GroupSplit split) => Catalog.Apply(edit =>
    {
        SplitRules.Record(edit, split);
        return new Outcome<int>();
    });

    /// <summary>Begins every move that may run at the same time.</summary>
    public List<PlaceGroupChange> BeginMoves()
    {
        (NodeStatus[] statuses, List<PlaceGroupChange> moves) = (Statuses(), []);
        while (PlacementPlan.Next(Catalog.Snapshot, statuses) is { } move)
        {
            Assert.Null(Catalog.Place(move).Error);
            moves.Add(move);
            Assert.InRange(moves.Count, 1, 1000);
        }

        return moves;
    }

    /// <returns>The bytes that were moved.</returns>
    public long Converge()
    {
        long bytes = 0;
        for (int round = 0; BeginMoves() is [_, ..] moves; round++)
        {
            Assert.InRange(round, 0, 1000);
            moves.ForEach(move => Catalog.Settle(move.Group));
            bytes += moves.Sum(move => LoadOf(move.Group).Bytes);
        }

        return bytes;
    }

    public long[] BytesByNode()
    {
        ClusterLoad load = Load;
        return [.. load.Nodes.Select(node => load.GroupsOn(node.Id).Sum(one => LoadOf(one.Group).Bytes))];
    }

    public NodeStatus[] Statuses()
    {
        CatalogSnapshot now = Catalog.Snapshot;
        Dictionary<ulong, NodeStatus> statuses = now.Nodes.Keys.Except(Down).ToDictionary(
            node => node,
            node => new NodeStatus
            {
                Node = node,
                Load = new NodeLoad { CapacityBytes = 2000 * Gibibyte, Processors = 8, GroupsMax = 513 },
                UnreachableMs = { Down.ToDictionary(one => one, _ => long.MaxValue) },
            });
        foreach (GroupPlacement group in now.Placements.Values)
        {
            PlacedReplica[] up = [.. group.Replicas.Where(one => statuses.ContainsKey(one.Node))];
            foreach (PlacedReplica replica in up)
            {
                statuses[replica.Node].Replicas.Add(new ReplicaState
                {
                    Group = group.Group,
                    Replica = replica.Replica,
                    Role = replica == up[group.Group % up.Length] ? ReplicaRole.Leader : ReplicaRole.Follower,
                    Voters = { group.Replicas.Select(one => one.Replica) },
                    Load = new ReplicaLoad(LoadOf(group.Group)) { RangeEpoch = now.Map!.EpochOf(group.Group) },
                });
            }
        }

        statuses.Values.ToList().ForEach(Adjust);
        return [.. statuses.Values];
    }
}
