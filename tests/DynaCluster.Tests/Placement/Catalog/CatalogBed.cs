using System.Collections.Frozen;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Rules;
using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Tests.Placement.Catalog;

/// <summary>A catalog in memory with nodes and placements, changed by the real rules.</summary>
internal sealed class CatalogBed
{
    private static readonly DateTimeOffset s_now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<string, byte[]> _state = new(StringComparer.Ordinal);

    public CatalogBed(int groups)
    {
        Apply(edit =>
        {
            NodeRules.DefineCluster(
                edit,
                ClusterDefinitions.Create(Guid.Empty, "us-east-1", "000000000000", groups, s_now),
                Node(1, "a") with { Id = 1, State = NodeState.Active });
            return new Outcome<int>();
        });
    }

    public CatalogSnapshot Snapshot
    {
        get
        {
            CatalogEdit edit = Edit();
            return new CatalogSnapshot
            {
                Revision = 1,
                Cluster = edit.FindCluster()!, // defined by the constructor
                Nodes = edit.ReadNodes().ToFrozenDictionary(node => node.Id),
                Placements = edit.FindCluster()!.Groups.Select(range => range.Group).Prepend(0U)
                    .Select(group => edit.FindPlacement(group)!)
                    .ToFrozenDictionary(placement => placement.Group),
                Map = new(edit.FindCluster()!.Groups.Select(one => (one.Group, one.LowHash, Math.Max(1, one.Epoch)))),
                LastReplicaId = edit.ReadCounters().LastReplicaId,
            };
        }
    }

    /// <summary>A node as it says who it is; the number makes incarnation and address.</summary>
    public static NodeDraft Node(byte number, string zone) => new(number, zone);

    public Outcome<NodeDefinition> Register(NodeDraft node) => Apply(
        edit => NodeRules.RegisterNode(edit, new RegisterNodeChange { Node = node }, s_now));

    /// <summary>By force.</summary>
    public Outcome<NodeDefinition> Remove(ulong node)
        => Apply(edit => NodeRules.RemoveNode(edit, new() { Node = node, Force = true }, [], default));

    /// <summary>As the cluster allows it while these nodes answer, with all replicas that are placed there.</summary>
    public Outcome<NodeDefinition> Remove(ulong node, params ulong[] living)
    {
        GroupPlacement[] placements = [.. Snapshot.Placements.Values];
        NodeStatus[] answers = [.. living.Select(one => new NodeStatus
        {
            Node = one,
            Replicas =
            {
                placements.SelectMany(placement => placement.Replicas.Where(replica => replica.Node == one)
                    .Select(replica => new ReplicaState
                    {
                        Group = placement.Group,
                        Replica = replica.Replica,
                        Role = ReplicaRole.Follower,
                        Voters = { placement.Replicas.Select(static voter => voter.Replica) },
                    })),
            },
        })];
        return Apply(edit => NodeRules.RemoveNode(edit, new RemoveNodeChange { Node = node }, answers, default));
    }

    public Outcome<GroupPlacement> Place(PlaceGroupChange change)
        => Apply(edit => NodeRules.PlaceGroup(edit, change));

    public Outcome<GroupPlacement> Settle(uint group) => Apply(edit => NodeRules.SettleGroup(
        edit, new SettleGroupChange { Group = group, Epoch = edit.FindPlacement(group)!.Epoch }));

    private CatalogEdit Edit() => new(key => _state.TryGetValue(Convert.ToHexString(key), out byte[]? value)
        ? value.AsMemory()
        : default(ReadOnlyMemory<byte>?));

    public Outcome<T> Apply<T>(Func<CatalogEdit, Outcome<T>> rule)
    {
        CatalogEdit edit = Edit();
        Outcome<T> outcome = rule(edit);
        foreach (CatalogMutation mutation in edit.Mutations)
        {
            _state[Convert.ToHexString(mutation.Key)] = mutation.Value!; // nothing is deleted by these rules
        }

        return outcome;
    }

    /// <param name="Id">Only of the first node, which nobody registers.</param>
    public sealed record NodeDraft(byte Number, string Zone, ulong Id = 0, NodeState State = NodeState.Unspecified)
    {
        public byte Address { get; init; } = Number;

        public static implicit operator NodeDefinition(NodeDraft draft) => new()
        {
            Id = draft.Id,
            State = draft.State,
            Zone = draft.Zone,
            Storage = true,
            NodeAddress = $"127.0.0.{draft.Address}:8002",
            Incarnation = ByteString.CopyFrom(Enumerable.Repeat(draft.Number, 16).ToArray()),
        };
    }
}
