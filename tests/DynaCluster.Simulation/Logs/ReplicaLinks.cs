using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Simulation.Logs;

/// <summary>What is done with a message: answers are given by the last argument, at any time or never.</summary>
public delegate void ReceiveMessage(ulong from, RaftMessage message, Action<RaftMessage> answer);

/// <summary>
/// The frames of all groups of one process: the way out, and to the replicas that it hosts. A frame for another cluster
/// or another replica than this one is refused.
/// </summary>
public sealed class ReplicaLinks
{
    private readonly Dictionary<long, TaskCompletionSource<RaftMessage?>> _calls = [];
    private readonly SortedDictionary<uint, (ReplicaIdentity Replica, ReceiveMessage Receive)> _hosted = [];
    private readonly Func<uint, ulong, int?> _findNode;
    private readonly NetworkPort _port;
    private readonly Random _random;
    private long _lastCall;

    /// <param name="findNode">Returns the node of a group's replica, or null if it is unknown.</param>
    public ReplicaLinks(SimulatedNetwork network, int node, SimulatedProcess process, Func<uint, ulong, int?> findNode)
    {
        Process = process;
        _lastCall = (long)process.Id << 32; // as with TCP, no answer to an earlier process may reach this one
        _findNode = findNode;
        _random = network.Random;
        _port = network.Attach(node, process, message => Receive((RaftFrame)message));
    }

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    public SimulatedProcess Process { get; }

    public ElectionSlots Elections { get; } = new();

    public ulong Run { get; init; }

    /// <summary>Whether the process accepts requests from another one's run.</summary>
    public Func<ulong, bool> Accepts { get; init; } = static _ => true;

    /// <summary>Frames that were for somebody else.</summary>
    public long RefusedCount { get; private set; }

    /// <summary>By chance at least the one and at most the other.</summary>
    public long NextTicks(long min, long max) => _random.NextInt64(min, max + 1);

    public void Host(ReplicaIdentity identity, ReceiveMessage receive) => _hosted[identity.Group] = (identity, receive);

    public void Leave(ReplicaIdentity identity) => _hosted.Remove(identity.Group);

    /// <summary>To a replica of the same group; lost when nobody knows where it is.</summary>
    public void Send(ReplicaIdentity from, ulong to, RaftMessage message) => Send(from, to, call: 0, message);

    /// <returns>Null: no answer in time. The message may have arrived.</returns>
    public Task<RaftMessage?> CallAsync(ReplicaIdentity from, ulong to, RaftMessage message, CancellationToken token)
        => CallAsync(from, to, message, new RaftTiming(Timing).Answer, token);

    public async Task<RaftMessage?> CallAsync(
        ReplicaIdentity from, ulong to, RaftMessage message, TimeSpan timeout, CancellationToken token)
    {
        long call = ++_lastCall;
        TaskCompletionSource<RaftMessage?> answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls.Add(call, answered);
        using ITimer patience = Process.Time.CreateTimer(
            _ => answered.TrySetResult(null), null, timeout, Timeout.InfiniteTimeSpan);
        Send(from, to, call, message);
        try
        {
            return await answered.Task.OnContext().WaitAsync(token);
        }
        finally
        {
            _calls.Remove(call);
        }
    }

    private void Send(ReplicaIdentity from, ulong to, long call, RaftMessage message)
    {
        if (_findNode(from.Group, to) is { } node)
        {
            SendTo(node, from, to, call, message);
        }
    }

    private void SendTo(int node, ReplicaIdentity from, ulong to, long call, RaftMessage message)
        => _port.Send(
            node,
            new RaftFrame(from.Cluster, from.Group, from.Replica, to, call, message)
            {
                FromNode = _port.Node,
                FromRun = Run,
            });

    private void Receive(RaftFrame frame)
    {
        if (!_hosted.TryGetValue(frame.Group, out (ReplicaIdentity Replica, ReceiveMessage Receive) hosted)
            || hosted.Replica.Cluster != frame.Cluster || hosted.Replica.Replica != frame.To
            || (frame.Call >= 0 && !Accepts(frame.FromRun)))
        {
            RefusedCount++;
        }
        else if (frame.Call >= 0)
        {
            hosted.Receive(frame.From, frame.Message, answer =>
            {
                if (frame.Call > 0)
                {
                    SendTo(frame.FromNode, hosted.Replica, frame.From, -frame.Call, answer);
                }
            });
        }
        else if (_calls.TryGetValue(-frame.Call, out TaskCompletionSource<RaftMessage?>? answered))
        {
            answered.TrySetResult(frame.Message);
        }
    }
}
