using System.Collections.Concurrent;
using System.Diagnostics;
using DynaCluster.Protocol;
using DynaCluster.Telemetry.Traces;

namespace DynaCluster.Routing;

/// <summary>
/// Routes requests to each group's leader, or to its nearest replica. Caches the leader and updates it from
/// non-leaders' redirects and from the local replica, which sees the election when an unreachable leader sends no
/// redirect. Local groups are called without a socket. If no node accepts a request, it ends as "not applied", and the
/// caller retries after a pause. Eventually consistent reads reflect every write previously acknowledged through this
/// node. Thread-safe.
/// </summary>
/// <param name="table">Returns the latest routing table; called for each request.</param>
/// <param name="link">Returns the channel to another node; null if no such node is known.</param>
/// <param name="own">This node's local groups; null if it has none.</param>
public sealed class ClusterPartitions(
    Func<RoutingTable> table, Func<ulong, IPartitionChannel?> link, IPartitionChannel? own)
    : IPartitionChannel
{
    /// <summary>The nodes that one attempt tries: the presumed leader, then the targets of redirects.</summary>
    private const int HopsMax = 3;

    private readonly ConcurrentDictionary<uint, KnownLeader> _leaders = new();
    private readonly ConcurrentDictionary<uint, AnsweredEntry> _answered = new();

    /// <summary>The leader's node according to this node's replica of a group; 0 if there is no local replica, or it
    /// has heard from no leader since the last election began.</summary>
    public required Func<uint, ulong> Heard { get; init; }

    /// <summary>Receives the splits that a group names when it rejects an older range epoch (hazard E6).</summary>
    public required Action<IEnumerable<GroupSplit>> Learn { get; init; }

    public ValueTask<IGroupAnswer> SendAsync(IGroupRequest request, CancellationToken token)
        => Spans.Current is null ? RouteAsync(request, token) : TraceAsync(request, token);

    private async ValueTask<IGroupAnswer> TraceAsync(IGroupRequest request, CancellationToken token)
    {
        using Activity? span = Spans.StartGroup(request.Name, request.Group);
        IGroupAnswer answer = await RouteAsync(request, token);
        if (answer.Error is { } error)
        {
            span?.NoteError(
                error.Type.Length > 0 ? error.Type : error.Fate.ToString(), error.Fate != RequestFate.Refused);
        }

        return answer;
    }

    private ValueTask<IGroupAnswer> RouteAsync(IGroupRequest request, CancellationToken token)
        => request is IReplicaRead { Consistent: false } read
            ? SendToNearestAsync(read, token)
            : SendToLeaderAsync(request, token);

    private async ValueTask<IGroupAnswer> SendToLeaderAsync(IGroupRequest request, CancellationToken token)
    {
        RoutingTable now = table();
        uint group = request.Group;
        ulong node = LeaderOf(group, now);
        for (int hop = 1; ; hop++)
        {
            if (Find(node, now) is not { } channel)
            {
                Forget(group, node, now);
                return request.Refused(NotApplied());
            }

            IGroupAnswer answer = await channel.SendAsync(request, token);
            if (answer.Error is not { Fate: RequestFate.NotApplied } error)
            {
                Note(group, answer);
                return answer;
            }

            if (HasSplit(error) || error.Type == PartitionClient.BusyType)
            {
                return answer; // no other node would accept it now
            }

            if (error.LeaderNode == 0 || error.LeaderNode == node || hop == HopsMax)
            {
                Forget(group, node, now);
                return answer;
            }

            node = error.LeaderNode;
            Remember(group, node);
        }
    }

    /// <summary>Tries the replicas in turn, nearest first. If all fail, returns the last one's response.</summary>
    private async ValueTask<IGroupAnswer> SendToNearestAsync(IReplicaRead request, CancellationToken token)
    {
        RoutingTable now = table();
        uint group = request.Group;
        int count = now.NodesOf(group).Length;
        request.LeastTerm = 0;
        if (_answered.TryGetValue(group, out AnsweredEntry? answered) && answered.Index >= request.LeastIndex)
        {
            (request.LeastIndex, request.LeastTerm) = answered;
        }

        for (int i = 0; i < count; i++)
        {
            if (Find(now.NodesOf(group)[i], now) is { } channel)
            {
                IGroupAnswer answer = await channel.SendAsync(request, token);
                if (answer.Error is not { Fate: RequestFate.NotApplied } error || HasSplit(error) || i == count - 1)
                {
                    return answer;
                }
            }
        }

        return request.Refused(NotApplied());
    }

    /// <summary>The node that last responded for a group or was named as its leader; 0 if none was tried yet.</summary>
    public ulong LeaderOf(uint group) => _leaders.GetValueOrDefault(group).Node;

    /// <summary>Asks a group for the shards of no table, which only its leader lists.</summary>
    public async Task<bool> HasLeaderAsync(uint group, CancellationToken token)
    {
        for (int i = 0; i < table().NodesOf(group).Length; i++) // each failure selects the next node
        {
            if ((await SendToLeaderAsync(new ShardsRequest { Group = group }, token)).Error is null)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The channel to one node, this one included; null if no such node is known.</summary>
    public IPartitionChannel? To(ulong node) => Find(node, table());

    private static RequestError NotApplied() => new() { Fate = RequestFate.NotApplied };

    private bool HasSplit(RequestError error)
    {
        if (error.Splits.Count > 0)
        {
            Learn(error.Splits);
        }

        return error.Splits.Count > 0;
    }

    /// <summary>Records a write's applied index, so that every later read through this node reflects it.</summary>
    private void Note(uint group, IGroupAnswer answer)
    {
        AnsweredEntry? entry = answer switch
        {
            WriteResponse write => new(write.AppliedIndex, write.AppliedTerm),
            TransactResponse transaction => new(transaction.AppliedIndex, transaction.AppliedTerm),
            SettleResponse settled => new(settled.AppliedIndex, settled.AppliedTerm),
            _ => null,
        };
        if (entry is { Index: > 0 })
        {
            _answered.AddOrUpdate(
                group, static (_, next) => next, static (_, known, next) => next.Index > known.Index ? next : known,
                entry);
        }
    }

    private ulong LeaderOf(uint group, RoutingTable now)
    {
        ulong heard = Heard(group);
        if (_leaders.TryGetValue(group, out KnownLeader known) && known.Heard == heard)
        {
            return known.Node;
        }

        // An election has begun or ended since the leader was cached, so the local replica's view is newer.
        ulong node = heard != 0 ? heard
            : known.Node != 0 && known.Node != known.Heard ? known.Node
            : After(group, known.Node, now);
        if (node != 0)
        {
            _leaders[group] = new KnownLeader(node, heard);
        }

        return node;
    }

    private void Remember(uint group, ulong node) => _leaders[group] = new KnownLeader(node, Heard(group));

    /// <summary>Selects the next node, because this one is unreachable, or is not the leader and knows none.</summary>
    private void Forget(uint group, ulong node, RoutingTable now)
    {
        if (After(group, node, now) is var next and not 0)
        {
            Remember(group, next);
        }
    }

    /// <summary>The group's next node after this one, wrapping around to the nearest; 0 if it has none.</summary>
    private static ulong After(uint group, ulong node, RoutingTable now)
    {
        ReadOnlySpan<ulong> nodes = now.NodesOf(group);
        return nodes.Length > 0 ? nodes[(nodes.IndexOf(node) + 1) % nodes.Length] : 0;
    }

    private IPartitionChannel? Find(ulong node, RoutingTable now) => node == now.Self ? own : link(node);

    /// <param name="Node">The node to send requests to.</param>
    /// <param name="Heard">The leader according to the local replica when this was recorded.</param>
    private readonly record struct KnownLeader(ulong Node, ulong Heard);

    /// <summary>The latest log entry that a group's write responses have named.</summary>
    private sealed record AnsweredEntry(long Index, long Term);
}
