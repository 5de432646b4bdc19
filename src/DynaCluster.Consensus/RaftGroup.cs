using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Engine;
using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Replication;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus;

/// <summary>
/// The <see cref="IReplicatedLog"/> of one replica. The Raft engine runs elections and detects failures,
/// <see cref="Replicator"/> sends entries, and <see cref="GroupLog"/> enforces the log's rules. A stalled engine is
/// replaced by a new one over the same log.
/// </summary>
public sealed partial class RaftGroup : IReplicatedLog
{
    private readonly string _folder;
    private readonly Membership _founding;
    private readonly Lock _gate = new();
    private readonly ReplicaIdentity _identity;
    private readonly RaftNode _node;
    private readonly ReplicatedState _state;
    private readonly CancellationTokenSource _stopping = new();

    private readonly ReadFreshness _freshness;
    private readonly ElectionTiming _timing;

    private ReadBarrier? _barrier;
    private volatile EngineRun? _engine;
    private FollowerLog? _follower;
    private GroupLog? _log;
    private ElectionPace? _pace;
    private Task _running = Task.CompletedTask;

    /// <param name="founding">The initial membership, used only if the log does not exist yet.</param>
    /// <param name="folder">The replica's directory. The engine's unused files go into a subdirectory.</param>
    public RaftGroup(
        RaftNode node, ReplicaIdentity identity, Membership founding, ReplicatedState state, string folder)
    {
        _node = node;
        _identity = identity;
        _founding = founding;
        _state = state;
        _folder = folder;
        _freshness = new ReadFreshness(node.Time) { Timing = node.Log.Timing };
        _timing = new ElectionTiming(node.Log.Timing);
    }

    public uint Group => _identity.Group;

    public SignalScheduler? Scheduler => Log.Loop?.Groups;

    public long QuorumIndex => _log?.QuorumIndex ?? 0;

    public long CommitIndex => _log?.CommitIndex ?? 0;

    public long LastIndex => _log?.LastIndex ?? 0;

    public Membership Members => _log?.Members ?? _founding;

    public Membership? CommittedMembers => _log?.FindMembersAt(CommitIndex);

    public ulong LeaderReplica => _leader is var hint && hint.Term == _log?.Term ? hint.Replica : 0;

    public bool HearsLeader => _freshness.HearsLeader();

    public bool IsFresh => _log is { } log && _freshness.IsFresh(log.AppliedIndex);

    public bool NeedsSnapshot { get; private set; }

    public IReadOnlyList<ulong> ForgetfulVoters => _log?.ForgetfulVoters ?? [];

    /// <summary>The number of engines that were replaced because they stalled or failed; 0 on a healthy node.</summary>
    public long RestartCount { get; private set; }

    /// <summary>The current engine.</summary>
    internal EngineRun? Engine => _engine;

    /// <summary>The replica's log, available once the group is started.</summary>
    internal GroupLog Log => _log ?? throw new InvalidOperationException("The group is not started.");

    private string EngineFolder => EngineFolderIn(_folder);

    /// <summary>Whether a replica was ever started in the directory.</summary>
    public static bool RanIn(string folder) => Directory.Exists(EngineFolderIn(folder));

    /// <exception cref="LogStoreException">The replica cannot be started; the message says what to do.</exception>
    public async Task StartAsync(CancellationToken token)
    {
        Invariant.That(_log is null);
        if (RanIn(_folder) && GroupLog.FindIdentity(_node.Log.Store, Group) is null)
        {
            throw LogStoreException.Damaged($"group {Group} has run on this disk before, but its log is missing");
        }

        _log = await GroupLog.OpenAsync(_node.Log, _identity, _founding, _state);
        if (_log.DiscardedFrom > 0)
        {
            _node.Events.OversizedEntryDiscarded(Group, _log.DiscardedFrom);
        }

        _follower = new FollowerLog(_log, AdoptTermAsync);
        _barrier = new ReadBarrier(_log, AskConfirmationAsync);
        _barrier.Start();
        EngineRun engine = await StartEngineAsync(token);
        _node.Links.Register(Group, _identity.Replica, new GroupReceiver(this));
        _node.Snapshots?.Register(Group, SnapshotOrigin.Of(_log, _state));
        _running = RunAsync(engine);
    }

    public LogPosition? TryAppend(Leadership leadership, long after, ReadOnlyMemory<byte> payload)
    {
        LogPosition? position;
        lock (_gate)
        {
            // The check and the append must be atomic. A leadership may be followed by another in the same term, and a
            // stale append would take a position that belongs to the new one.
            position = Holds(leadership) ? Log.TryAppend(leadership.Term, after, payload.Span) : null;
        }

        _engine?.Wake();
        return position;
    }

    public async ValueTask<bool> ConfirmLeadershipAsync(Leadership leadership, CancellationToken token)
    {
        long readIndex = Log.QuorumIndex;
        return await ConfirmTermAsync(leadership, token)
            && await Log.TryWaitForAppliedAsync(readIndex, leadership.Lost, token) && Holds(leadership);
    }

    public bool IsDelayedByDisk(long index) => Log.IsDelayedByDisk(index);

    public bool MayAffect(LogPosition committed, Func<ReadOnlyMemory<byte>, bool> affects)
        => Log.MayAffect(committed, affects);

    public async ValueTask<bool> ConfirmTermAsync(Leadership leadership, CancellationToken token)
    {
        if (!Holds(leadership))
        {
            return false;
        }

        // No other leader can have been elected if this is the only voter, or while the lease is valid.
        if (!Mutations.ReadBarrier
            && !Log.Members.IsAlone(_identity.Replica)
            && !_barrier!.HoldsLease(leadership.Term)) // set by StartAsync
        {
            token.ThrowIfCancellationRequested();
            if (await _barrier.ConfirmAsync() != leadership.Term) // times out soon, so it needs no token
            {
                return false;
            }
        }

        return Holds(leadership);
    }

    public ValueTask WaitForAppliedAsync(long index, CancellationToken token) => Log.WaitForAppliedAsync(index, token);

    public async ValueTask DisposeAsync()
    {
        if (_log is null)
        {
            return;
        }

        if (_node.Snapshots is { } snapshots)
        {
            await snapshots.UnregisterAsync(Group);
        }

        await _node.Links.UnregisterAsync(Group);
        await _stopping.CancelAsync();
        await _running;
        lock (_gate)
        {
            _nextLeadership.TrySetCanceled();
        }

        await _barrier!.DisposeAsync(); // set by StartAsync
        await _log.DisposeAsync();
    }

    /// <inheritdoc cref="GroupLog.TryHold"/>
    public IDisposable? TryHold(long first) => Log.TryHold(first);

    /// <summary>Fetches one batch of entries for this learner from the node of the presumed leader.</summary>
    /// <inheritdoc cref="LogCatchUp.StepAsync"/>
    public Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(SnapshotClient leader, CancellationToken token)
        => LogCatchUp.StepAsync(Log, leader, token);

    private static string EngineFolderIn(string folder) => Path.Combine(folder, "engine");

    private async ValueTask<bool> AskConfirmationAsync(ulong replica, long term, CancellationToken token)
    {
        var route = new FrameRoute(Group, _identity.Replica, replica);
        using PeerReply reply = await _node.Links.ConfirmAsync(route, term, _timing.Answer, token);
        return reply.Outcome == CallOutcome.Answered;
    }
}
