using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus;

/// <summary>
/// A replicated log of opaque bytes for one partition group, implemented by RaftGroup (DotNext) and SimulatedLog. It
/// exposes no types of the underlying Raft engine. Committed entries are applied to the group's
/// <see cref="ReplicatedState"/> in order, one at a time.
/// </summary>
public interface IReplicatedLog : IAsyncDisposable
{
    uint Group { get; }

    /// <summary>Where the task that appends should run, once the log is started; null for the thread pool.</summary>
    SignalScheduler? Scheduler => null;

    /// <summary>Highest index that is durable on a majority and on this node. Never moves back.</summary>
    long CommitIndex { get; }

    /// <summary>Highest index that is known to be durable on a majority. It exceeds <see cref="CommitIndex"/> while a
    /// leader's own disk is slower than those of its followers.</summary>
    long QuorumIndex => CommitIndex;

    /// <summary>The index of the last entry in this replica's log, committed or not.</summary>
    long LastIndex => CommitIndex;

    /// <summary>The voters according to the latest membership in this replica's log, committed or not.</summary>
    Membership Members { get; }

    /// <summary>The membership at the commit index; null if it is not known.</summary>
    Membership? CommittedMembers => Members;

    /// <summary>The leader as far as this replica knows, or 0 if it knows none. The value may be stale.</summary>
    ulong LeaderReplica { get; }

    /// <summary>
    /// Whether this follower may serve eventually consistent reads (see <see cref="ReadFreshness"/>).
    /// </summary>
    bool IsFresh { get; }

    /// <inheritdoc cref="ReadFreshness.HearsLeader"/>
    bool HearsLeader => IsFresh;

    /// <summary>
    /// Whether the leader has truncated entries that this replica lacks, so that it needs a snapshot.
    /// </summary>
    bool NeedsSnapshot => false;

    /// <inheritdoc cref="Logs.GroupLog.ForgetfulVoters"/>
    IReadOnlyList<ulong> ForgetfulVoters => [];

    /// <summary>
    /// Recovers the log, applies the entries that are known to be committed, and joins the group. A single voter first
    /// increments its term durably, so that (index, term) never identifies two different entries.
    /// </summary>
    Task StartAsync(CancellationToken token);

    /// <summary>
    /// Speeds up the first election of a group that a split has just created. The replica must be started, and must
    /// never have promised its vote (hazard E15).
    /// </summary>
    /// <param name="campaigns">Whether to start an election as soon as a majority has opened the group.</param>
    Task HastenFirstElectionAsync(bool campaigns, CancellationToken token) => Task.CompletedTask;

    /// <summary>Waits until this replica is the leader, and returns the leadership to append under.</summary>
    ValueTask<Leadership> WaitForLeadershipAsync(CancellationToken token);

    /// <summary>
    /// Appends the entry if <paramref name="leadership"/> is still valid and the last application entry appended under
    /// it has the index <paramref name="after"/> (0 if there is none yet). Does not wait for durability, and never
    /// throws for I/O errors.
    /// </summary>
    /// <returns>The entry's position, or null if it was not appended and never will be.</returns>
    LogPosition? TryAppend(Leadership leadership, long after, ReadOnlyMemory<byte> payload);

    /// <summary>
    /// The read barrier. Returns true when the leadership was confirmed after this call began, by a majority or by a
    /// valid lease, and every entry that was committed when the call began is applied here. Returns false if the
    /// leadership has ended or could not be confirmed.
    /// </summary>
    ValueTask<bool> ConfirmLeadershipAsync(Leadership leadership, CancellationToken token);

    /// <summary>The read barrier without its wait. The read must still show everything up to the
    /// <see cref="QuorumIndex"/> from before this call.</summary>
    ValueTask<bool> ConfirmTermAsync(Leadership leadership, CancellationToken token)
        => ConfirmLeadershipAsync(leadership, token);

    /// <summary>False if it is certain that a read has the same result now as after a committed entry.</summary>
    /// <param name="committed">That entry. Its term may be 0 if it is unknown.</param>
    /// <param name="affects">Tests the payload of an unapplied entry. It runs under a lock.</param>
    bool MayAffect(LogPosition committed, Func<ReadOnlyMemory<byte>, bool> affects) => true;

    /// <summary>Whether a committed entry waits for a slow sync here, so that others will apply it sooner.</summary>
    bool IsDelayedByDisk(long index) => false;

    /// <summary>Completes when the state has applied the index.</summary>
    ValueTask WaitForAppliedAsync(long index, CancellationToken token);

    /// <summary>
    /// Transfers leadership to another voter. This replica brings the target up to date and stops leading, and the
    /// target stands for election immediately. If the transfer fails, this replica resumes leading with a new
    /// <see cref="Leadership"/>.
    /// </summary>
    /// <param name="token">Cancels the wait. The transfer may still succeed.</param>
    ValueTask<TransferOutcome> TransferLeadershipAsync(ulong replica, CancellationToken token);

    /// <summary>
    /// Checks whether another replica responds to this one now. Even a learner that has caught up may be unreachable,
    /// because it pulls entries itself. Promoting it could cost the group its majority permanently.
    /// </summary>
    ValueTask<bool> ReachesAsync(ulong replica, CancellationToken token) => ValueTask.FromResult(true);

    /// <summary>
    /// Promotes a replica that has caught up to a voter. The change takes effect when it is appended, and the task
    /// completes when it is committed.
    /// </summary>
    /// <param name="token">Cancels the wait. The change may still take effect.</param>
    ValueTask<MembershipRefusal> AddVoterAsync(ulong replica, CancellationToken token);

    /// <summary>Removes a voter. The leader cannot remove itself, so transfer leadership first.</summary>
    /// <inheritdoc cref="AddVoterAsync"/>
    ValueTask<MembershipRefusal> RemoveVoterAsync(ulong replica, CancellationToken token);
}

/// <summary>One period of leadership. <see cref="Lost"/> is cancelled when it ends.</summary>
public sealed record Leadership(long Term, CancellationToken Lost);

public readonly record struct LogPosition(long Index, long Term);

/// <summary>
/// The state machine that a group's log is applied to; one instance per replica. The log never calls it concurrently.
/// Applying makes no decisions. If it throws a recoverable <see cref="StoreException"/>, the log applies nothing more,
/// but keeps storing entries and voting. Any other exception terminates the process.
/// </summary>
public abstract class ReplicatedState
{
    /// <summary>
    /// The index of the last applied entry of any kind, or 0 if there is none. It survives a restart only as far as the
    /// state was flushed.
    /// </summary>
    public abstract long AppliedIndex { get; }

    public abstract long AppliedTerm { get; }

    /// <summary>Index up to which the applied state is on stable storage: the log may be truncated up to it.</summary>
    public abstract long FlushedIndex { get; }

    /// <summary>A damaged state's replica declines leadership and supplies no snapshots.</summary>
    public virtual bool IsDamaged => false;

    /// <summary>Called when another replica has found a wrong checksum in a snapshot of this state.</summary>
    public virtual void Suspect()
    {
    }

    /// <summary>An existing log that is in a lower term moves to this one when it opens.</summary>
    public virtual long TermFloor { get; init; }

    /// <summary>Called when a leader of a later era has another entry in the place of one that is committed here.
    /// </summary>
    /// <returns>False if this state cannot be replaced.</returns>
    public virtual bool TryGiveWay() => false;

    /// <summary>Returns the number of bytes that a snapshot would have to copy.</summary>
    public virtual long MeasureBytes() => 0;

    /// <summary>
    /// Does any work that must be durable elsewhere before the first of these committed entries is applied.
    /// </summary>
    /// <returns>How many of them may be applied now. With 0, the replica stops leading and calls this again.</returns>
    public virtual ValueTask<int> PrepareAsync(ReadOnlyMemory<LogEntry> entries) => new(entries.Length);

    /// <param name="entries">Contiguous entries of all kinds, starting at AppliedIndex + 1. The payloads are valid only
    /// during the call.</param>
    public abstract void Apply(ReadOnlySpan<LogEntry> entries);

    /// <summary>Whether a committed entry is certain to take effect. Every earlier entry is applied, or has got true.
    /// It runs under the log's lock, and concurrently with <see cref="Apply"/>.</summary>
    public virtual bool WillAccept(in LogEntry entry) => false;

    /// <summary>Reports such an entry, which this leader's own disk may still lack. Calls are concurrent with all
    /// others, and may be out of order.</summary>
    public virtual void NoteReplicated(LogPosition position)
    {
    }

    /// <summary>Requests a flush soon, because this group pins too much of the log. Returns immediately.</summary>
    public abstract void RequestFlush();

    /// <summary>
    /// Creates a consistent copy of the state for other replicas, in a directory that does not exist yet. May block,
    /// and runs concurrently with all other calls.
    /// </summary>
    public virtual void Checkpoint(string folder)
        => throw new NotSupportedException("This state does not support checkpoints.");
}
