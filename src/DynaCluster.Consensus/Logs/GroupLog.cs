using DynaCluster.Consensus.Loops;
using DynaCluster.Model;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// One replica's log of one partition group, independent of the Raft engine. Decides what may be appended, what is
/// durable and committed, what is applied and when, and what may be truncated. Thread-safe. I/O errors are never
/// thrown; they terminate the process.
/// </summary>
public sealed partial class GroupLog : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly NodeLog _node;
    private readonly RecentEntries _recent = new();
    private readonly ReplicatedState _state;

    private long _applied;
    private Ballot _ballot;
    private long _commit;
    private bool _disposed;
    private long _durable;
    private long _last;
    private LogStart _start;
    private long _term;

    private GroupLog(NodeLog node, ReplicaIdentity identity, ReplicatedState state, LogStart start, Ballot ballot)
    {
        _node = node;
        _state = state;
        _start = start;
        _ballot = ballot;
        _term = ballot.Term;
        _latestMembers = start.Members;
        Identity = identity;
        Loop = node.UsesLoops ? RaftLoop.For(identity.Group) : null;
        _applySignal.Scheduler = Loop?.Groups;
    }

    public ReplicaIdentity Identity { get; }

    /// <summary>Where the group's tasks run; null for their context or the thread pool.</summary>
    public RaftLoop? Loop { get; }

    /// <inheritdoc cref="NodeLog.Time"/>
    public TimeProvider Time => _node.Time;

    public ClusterTiming Timing => _node.Timing;

    /// <summary>The position before the first entry that is still in the log.</summary>
    public LogPosition Start => Volatile.Read(ref _start).Position;

    public long LastIndex => Volatile.Read(ref _last);

    /// <summary>The index up to which the log is on this node's disk.</summary>
    public long DurableIndex => Volatile.Read(ref _durable);

    /// <summary>The index up to which the log is committed. It never exceeds the durable index or decreases.</summary>
    public long CommitIndex => Volatile.Read(ref _commit);

    public long AppliedIndex => Volatile.Read(ref _applied);

    /// <summary>The first entry that opening the log discarded because it was too large to replicate; 0: none.
    /// </summary>
    public long DiscardedFrom { get; private set; }

    public Ballot Ballot => Read(() => _ballot);

    /// <summary>
    /// Opens a replica's log and checks it against the state. If the log does not exist, it is created. Its identity
    /// and initial membership are then durable before this method returns, and therefore before the first vote.
    /// </summary>
    /// <param name="founding">The initial membership, used only if the log does not exist yet.</param>
    /// <exception cref="LogStoreException">The log is damaged, belongs to another replica, or does not match the
    /// state.</exception>
    public static async ValueTask<GroupLog> OpenAsync(
        NodeLog node, ReplicaIdentity identity, Membership founding, ReplicatedState state)
    {
        Invariant.That(identity.Replica > 0);
        await node.SettleAsync();
        LogContents contents = node.Store.Recover(identity.Group);
        byte[]? stored = StoredIdentity(node.Store, identity.Group);
        CheckNotRetired(node.Store, identity);
        GroupLog log = stored is not null
            ? OpenExisting(node, identity, stored, state)
            : CreateNew(node, identity, founding, state, contents);
        log.Recover(contents);
        if (log.FindUnreplicableTail(contents) is { } first)
        {
            await node.TruncateSuffixAsync(identity.Group, first);
            log = OpenExisting(node, identity, stored, state);
            log.Recover(node.Store.Recover(identity.Group));
            log.DiscardedFrom = first;
        }

        node.Register(log);
        if (stored is null)
        {
            await node.WriteAsync(
                log,
                (LogMetadataKey.Identity, identity.Encode()),
                (LogMetadataKey.Start, log._start.Encode()),
                (LogMetadataKey.Ballot, log._ballot.Encode()));
        }
        else if (log._ballot.Term < state.TermFloor)
        {
            await log.UpdateTermAsync(state.TermFloor, resetVote: true);
        }

        log._applying = log.ApplyCommittedAsync();
        log.RaiseCommit(log.FindEndAsSingleVoter());
        return log;
    }

    /// <summary>
    /// Stops applying entries and ends all waits. Entries that are already queued still become durable.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_disposed)
            {
                return;
            }

            _disposed = true;
        }

        _node.Deregister(this);
        _applySignal.Scheduler = null; // the caller must not continue on the loop
        _applySignal.Set();
        await _applying;
        CancelWaiters();
        CancelDurableWaiters();
    }

    private static GroupLog OpenExisting(
        NodeLog node, ReplicaIdentity identity, ReadOnlySpan<byte> stored, ReplicatedState state)
    {
        CheckIdentity(identity, stored);
        byte[]? ballot = node.Store.ReadMetadata(identity.Group, LogMetadataKey.Ballot);
        byte[]? start = node.Store.ReadMetadata(identity.Group, LogMetadataKey.Start);
        var log = new GroupLog(
            node,
            identity,
            state,
            LogStart.Decode(start) ?? throw Unreadable(identity.Group, "start"),
            Logs.Ballot.Decode(ballot) ?? throw Unreadable(identity.Group, "ballot"));
        log._startupPromiseUntil = log.PromiseEnd();
        return log;
    }

    private static void CheckIdentity(ReplicaIdentity identity, ReadOnlySpan<byte> stored)
    {
        ReplicaIdentity found = ReplicaIdentity.Decode(stored) ?? throw Unreadable(identity.Group, "identity");
        if (found != identity)
        {
            throw new LogStoreException(
                LogStoreFault.WrongIdentity,
                $"The log of group {identity.Group} belongs to {found}, not to {identity}. Use this node's own data "
                + "directory, or start the node with an empty one so that it rejoins as a new replica.");
        }
    }

    private static GroupLog CreateNew(
        NodeLog node, ReplicaIdentity identity, Membership founding, ReplicatedState state, LogContents contents)
        => contents.Last == 0 && state.AppliedIndex == 0
            ? new GroupLog(node, identity, state, new LogStart(default, founding), default)
            : throw LogStoreException.Damaged(
                $"group {identity.Group} has data, but its log has no replica identity");

    private static LogStoreException Unreadable(uint group, string what)
        => LogStoreException.Damaged($"the {what} record of group {group} cannot be read");

    private void Recover(LogContents contents)
    {
        uint group = Identity.Group;
        if (contents.Last != 0 && contents.First != _start.Position.Index + 1)
        {
            throw LogStoreException.Damaged(group, _start.Position.Index + 1, "the first entry is missing");
        }

        _last = Math.Max(contents.Last, _start.Position.Index);
        _durable = _last;
        _terms.AddRange(contents.Terms);
        RecoverMembership(contents);
        RecoverSize(contents);
        if (_ballot.Term < TermOf(_last))
        {
            throw LogStoreException.Damaged(group, _last, "the entry's term is later than the stored current term");
        }

        var applied = new LogPosition(_state.AppliedIndex, _state.AppliedTerm);
        if (applied.Index > _last)
        {
            throw LogStoreException.Damaged(
                group, applied.Index, $"the state has applied this entry, but the log ends at {_last}");
        }

        if (applied.Index < _start.Position.Index)
        {
            throw LogStoreException.Damaged(
                group, applied.Index + 1,
                $"the state needs this entry, but the log begins after {_start.Position.Index}");
        }

        if (TermOf(applied.Index) != applied.Term)
        {
            throw LogStoreException.Damaged(group, applied.Index, "the log and the state disagree on the entry's term");
        }

        _applied = applied.Index;
        _commit = applied.Index;
    }

    /// <summary>
    /// Finds the first entry that is too large for a frame and cannot have been committed. No other voter has such an
    /// entry or any entry after it, so they can be committed only if the group had a single voter, then or later.
    /// Otherwise, discarding them is the same as never having appended them, while keeping them would block every term
    /// that this replica wins.
    /// </summary>
    private long? FindUnreplicableTail(LogContents contents)
    {
        List<(long Index, Membership Members)> memberships = [(0, _start.Members), .. _memberships];
        int lastAlone = memberships.FindLastIndex(static one => one.Members.Voters.Count <= 1);
        long sharedSince = lastAlone + 1 < memberships.Count ? memberships[lastAlone + 1].Index : long.MaxValue;
        return contents.Oversized.Where(index => index > Math.Max(sharedSince, _applied))
            .Cast<long?>().FirstOrDefault();
    }

    private T Read<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }
}
