using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Nodes;

/// <summary>How a node joins a cluster that has a controller, and finds and retires its replicas there.</summary>
public sealed partial class SimulatedNode
{
    private const string Account = "000000000000";

    private NodeDefinition? _definition;

    /// <summary>The node's id in the catalog; 0 until its present disk has joined.</summary>
    public ulong Id => _definition?.Id ?? 0;

    /// <summary>The process whose node port is open; null if there is none.</summary>
    internal NodeLife? Listening => _life is { Process.IsAlive: true, IsListening: true } life ? life : null;

    /// <summary>The process that responds to Hello, as one does while it joins; null if there is none.</summary>
    internal NodeLife? Greeting => Listening ?? (_definition is null && IsAlive ? _life : null);

    /// <summary>Replaces the file catalog.copy.</summary>
    internal CatalogCopy? SavedCatalog { get; set; }

    /// <summary>The node that created the cluster has none, as when it was started alone.</summary>
    internal IReadOnlyList<string> Seeds => Disk.Rebuild is { } plan ? plan.Seeds
        : Id == DiskNode.FounderId && !IsCopy && !KnowsCopies ? []
        : [.. from node in _cluster.Nodes
              where node != this && (node.IsCopy == IsCopy || KnowsCopies)
              select NodeCalls.AddressOf(node.Number)];

    /// <summary>Makes this the node that creates the cluster.</summary>
    internal void Found()
    {
        _definition = NewDefinition();
        _definition.Id = DiskNode.FounderId;
    }

    internal async Task RetireAsync(NodeLog log, ReplicaIdentity replica)
    {
        if (_cluster.Watch.Voters.IsNeeded(replica.Group, replica.Replica))
        {
            _cluster.Found(Checker.Placement, $"node {Number} deletes {replica}, which is a voter");
        }

        await GroupLog.RetireAsync(log, replica);
        Disk.DeleteState(replica.Group);
        _replicas.Remove(replica.Group);
        _life?.Engines.Remove(replica.Group);
        _cluster.MoveCount++;
        CheckMajorities(replica.Group);
    }

    private void ForgetCluster()
    {
        if (_cluster.Forms.HasController)
        {
            (_definition, SavedCatalog) = (null, null);
            _replicas.Clear();
        }
    }

    private NodeDefinition NewDefinition()
    {
        byte[] incarnation = new byte[NodeRules.NodeIncarnationBytes];
        _world.Random.NextBytes(incarnation);
        return new NodeDefinition
        {
            Zone = _cluster.Forms.StretchZones is { Count: > 0 } regions
                ? regions[Number % regions.Count]
                : $"zone-{(IsCopy ? Number - _cluster.Forms.Nodes : Number) % _cluster.ZoneCount}",
            StretchZones = { _cluster.Forms.StretchZones },
            NodeAddress = NodeCalls.AddressOf(Number),
            Incarnation = ByteString.CopyFrom(incarnation),
            State = NodeState.Active,
            Level = FeatureLevels.Supported,
            Storage = true,
            Replicator = true,
            Kinesis = true,
        };
    }

    /// <summary>Replaces <c>ClusterEntry</c>: a new disk registers through any node that knows the cluster.</summary>
    private async Task<NodeDefinition> JoinAsync(NodeLife life)
    {
        NodeCalls calls = new(_cluster, life);
        NodeDefinition joining = _definition ?? NewDefinition();
        life.Incarnation = joining.Incarnation;
        while (_definition is null)
        {
            JoinRequest request = new() { Node = joining, Region = _cluster.Forms.Region, Account = Account };
            try
            {
                JoinResponse response = await calls.CallAsync(
                    calls.Find(Seeds[_world.Random.Next(Seeds.Count)]),
                    async seed => await seed.Control!.Member.Admission.AdmitAsync(request, default), // it listens
                    ClusterClient.ClusterJoinDuration, CancellationToken.None);
                _definition = response.Refusal.Length == 0
                    ? response.Node?.Clone()
                    : throw new SimulationException(response.Refusal);
            }
            catch (IOException)
            {
                // Another seed is tried.
            }

            await Task.Delay(_definition is null ? Limits.JoinPause : TimeSpan.Zero, life.Process.Time);
        }

        return _definition;
    }

    /// <summary>The replicas that the node starts with, by the rules of <see cref="DiskNode"/>.</summary>
    private List<ReplicaPlacement> FindReplicas(ILogStore store)
    {
        List<ReplicaPlacement> found = [];
        foreach (uint group in _cluster.Groups)
        {
            if (GroupLog.FindIdentity(store, group) is { } known)
            {
                found.Add(new ReplicaPlacement(known));
                continue;
            }

            Disk.DeleteState(group); // left by an interrupted split, fetch or retirement
            _replicas.Remove(group);
            if (Id == DiskNode.FounderId && group <= _cluster.Forms.DataGroups && !GroupLog.IsRetired(store, group))
            {
                Membership founding = _cluster.Founding(group);
                found.Add(new(new ReplicaIdentity(_cluster.Id, group, founding.Voters[0])) { Founding = founding });
            }
        }

        return found;
    }
}
