using System.Diagnostics;
using System.Runtime.InteropServices;
using DynaCluster.Consensus.Faults;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>
/// The log shared by all groups of a node, with group commit: one loop takes all pending records, makes them durable
/// with one write and one sync, and notifies the groups. <see cref="CommitOnceAsync"/> is one iteration, which a
/// <see cref="NodeLogThread"/> or a simulator repeats. A store failure terminates the process, and nothing from that
/// write is ever acknowledged.
/// </summary>
public sealed class NodeLog
{
    /// <summary>Records of all groups that wait for the node log's next sync. Further appends are rejected.</summary>
    internal const int NodeLogQueueRecordsMax = 16_384;
    internal const int NodeLogQueueBytesMax = 64 * 1024 * 1024;

    /// <summary>The log that a whole node may retain before a state flush is requested.</summary>
    internal const long NodeLogPinnedBytesMax = 40L * 1024 * 1024;

    /// <summary>A node may retain this much log per group if the total exceeds the node's limit above. Smaller flushes
    /// cost the disk more than they free.</summary>
    private const long NodeLogPinnedBytesPerGroup = 1024 * 1024;

    /// <summary>The node checks its groups' log retention each time this much has been written.</summary>
    internal const long NodeLogWeighBytes = 1024 * 1024;

    private readonly FatalStop _fatal;
    private readonly Lock _gate = new();
    private readonly List<GroupLog> _groups = [];
    private bool _committing;
    private long _commitBegunAt;
    private PendingCommit _filling = new();
    private PendingCommit _spare = new();
    private bool _stopped;
    private long _bytesSinceRetentionCheck;
    private Action _wake = static () => { };

    public NodeLog(ILogStore store, FatalStop fatal)
    {
        Store = store;
        _fatal = fatal;
    }

    public ILogStore Store { get; }

    /// <summary>The clock that times the voters' promises not to vote.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    /// <summary>A larger machine may retain this much more log before a state flush is requested.</summary>
    public long ExtraPinnedBytes { get; init; }

    /// <summary>How long a group keeps entries in its long tail. Set it only with a <see cref="LogRetention"/>, which
    /// bounds those tails.</summary>
    public TimeSpan LongTailAge { get; init; }

    /// <summary>Whether the groups' tasks run on <see cref="Loops.RaftLoop"/>s, which use the machine's own threads and
    /// time.</summary>
    public bool UsesLoops { get; init; }

    /// <summary>Runs the reads of entries that are no longer in memory.</summary>
    public ReadScheduler DiskReads { get; init; } = ReadScheduler.Inline;

    /// <summary>The number of commits since startup. A commit is one write and one sync.</summary>
    public long CommitCount { get; private set; }

    /// <summary>How long the current commit has been waiting for the disk, or zero if none is running.</summary>
    public TimeSpan CommitAge
        => Volatile.Read(ref _commitBegunAt) is var at and not 0 ? Time.GetElapsedTime(at) : TimeSpan.Zero;

    public long OperationCount { get; private set; }

    internal GroupLog[] Groups
    {
        get
        {
            lock (_gate)
            {
                return [.. _groups];
            }
        }
    }

    /// <param name="wake">Called without the node log's lock whenever work is added to an empty queue.</param>
    public void Drive(Action wake)
    {
        lock (_gate)
        {
            _wake = wake;
        }

        wake();
    }

    /// <summary>Commits everything that is queued. Calls must not overlap.</summary>
    /// <returns>Whether anything was queued.</returns>
    public async ValueTask<bool> CommitOnceAsync()
    {
        if (!TryTakeCommit(out PendingCommit? commit))
        {
            return false;
        }

        try
        {
            if (commit.Batch.Count > 0)
            {
                ReachBeforeSync(commit.Batch);
                Volatile.Write(ref _commitBegunAt, Time.GetTimestamp());
                await Store.CommitAsync(commit.Batch);
                Volatile.Write(ref _commitBegunAt, 0);
            }

            if (commit.Renews)
            {
                Store.Renew();
            }
        }
        catch (Exception e)
        {
            Stop(
                "the log could not be written and synced. Check the device and its free space, then restart the node",
                e);
            return false;
        }

        FailPoints.Reach(FailPoint.SyncedBeforeTold);
        CommitCount++;
        OperationCount += commit.Batch.Count;
        foreach ((GroupLog? group, LogEnd end) in commit.Appended)
        {
            group.OnDurable(end);
        }

        foreach (TaskCompletionSource waiter in commit.Waiters)
        {
            waiter.TrySetResult();
        }

        long written = commit.Tidies ? NodeLogWeighBytes : commit.Batch.Bytes; // an idle node frees space too
        Recycle(commit);
        CheckRetention(written);
        return true;
    }

    /// <summary>Runs <see cref="ILogStore.Renew"/> once. It never completes if the node stops first.</summary>
    public Task RenewAsync()
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue(commit =>
        {
            commit.Renews = true;
            commit.Waiters.Add(waiter);
        });
        return waiter.Task;
    }

    /// <summary>Runs <see cref="ILogStore.Tidy"/> even if nothing is written.</summary>
    internal void RequestTidy() => Queue(static commit => commit.Tidies = true);

    internal void Register(GroupLog group)
    {
        lock (_gate)
        {
            _groups.Add(group);
        }
    }

    internal void Deregister(GroupLog group)
    {
        lock (_gate)
        {
            _groups.Remove(group);
        }
    }

    /// <summary>Queues contiguous records of a group, all or none, so that they become durable together.</summary>
    /// <param name="bounded">Whether a full queue rejects the records. False for the few records that Raft itself
    /// needs.</param>
    /// <returns>False if the records were not queued, because the queue is full or the node is stopping.</returns>
    internal bool TryAppend(GroupLog group, in LogTail tail, bool bounded)
    {
        Action? wake;
        lock (_gate)
        {
            LogBatch batch = _filling.Batch;
            bool full = batch.Count > 0 && (batch.Count + tail.Records.Length > NodeLogQueueRecordsMax
                || batch.Bytes + tail.Bytes > NodeLogQueueBytesMax);
            if (_stopped || (bounded && full))
            {
                return false;
            }

            wake = WakeIfEmpty();
            if (tail.Replaces)
            {
                batch.TruncateSuffix(group.Identity.Group, tail.First);
            }

            for (int i = 0; i < tail.Records.Length; i++)
            {
                batch.Append(group.Identity.Group, tail.First + i, tail.Records[i]);
            }

            CollectionsMarshal.GetValueRefOrAddDefault(_filling.Appended, group, out _) = tail.End;
        }

        wake?.Invoke();
        return true;
    }

    /// <summary>
    /// Completes when everything queued so far is in the store. It never completes if the node stops first. Await it
    /// before reading the log of a group that was open earlier.
    /// </summary>
    internal Task SettleAsync()
    {
        lock (_gate)
        {
            if (!_committing && _filling.Batch.Count == 0)
            {
                return Task.CompletedTask;
            }
        }

        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue(commit => commit.Waiters.Add(waiter));
        return waiter.Task;
    }

    /// <summary>
    /// Queues metadata values for one atomic write and completes when they are durable. It never completes if the node
    /// stops first.
    /// </summary>
    internal Task WriteAsync(GroupLog group, params (LogMetadataKey Key, byte[] Value)[] values)
    {
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue(commit =>
        {
            foreach ((LogMetadataKey key, byte[]? value) in values)
            {
                commit.Batch.SetMetadata(group.Identity.Group, key, value);
            }

            commit.Waiters.Add(waiter);
        });
        return waiter.Task;
    }

    /// <summary>
    /// Queues a snapshot's metadata together with the truncation of the log, and completes when both are durable. It
    /// never completes if the node stops first. The group must not be open.
    /// </summary>
    /// <param name="keepsTail">Whether the entries after <paramref name="index"/> are kept.</param>
    internal Task InstallAsync(
        uint group, bool keepsTail, long index, params (LogMetadataKey Key, byte[] Value)[] values)
    {
        Invariant.That(!IsOpen(group));
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue(commit =>
        {
            if (keepsTail)
            {
                commit.Batch.TruncatePrefix(group, index);
            }
            else
            {
                commit.Batch.TruncateSuffix(group, 1);
            }

            foreach ((LogMetadataKey key, byte[]? value) in values)
            {
                commit.Batch.SetMetadata(group, key, value);
            }

            commit.Waiters.Add(waiter);
        });
        return waiter.Task;
    }

    /// <summary>
    /// Removes the entries from <paramref name="first"/> on and completes when that is durable. It never completes if
    /// the node stops first. The group must not be open.
    /// </summary>
    internal Task TruncateSuffixAsync(uint group, long first)
    {
        Invariant.That(!IsOpen(group));
        var waiter = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Queue(commit =>
        {
            commit.Batch.TruncateSuffix(group, first);
            commit.Waiters.Add(waiter);
        });
        return waiter.Task;
    }

    /// <summary>Queues the removal of the entries up to the new start, together with the new start itself.</summary>
    internal void TruncatePrefix(GroupLog group, LogStart start)
        => Queue(commit =>
        {
            commit.Tidies = true;
            commit.Batch.TruncatePrefix(group.Identity.Group, start.Position.Index);
            commit.Batch.SetMetadata(group.Identity.Group, LogMetadataKey.Start, start.Encode());
        });

    /// <summary>
    /// Ends the process. If the fatal stop is a test double that returns, the log accepts no more writes.
    /// </summary>
    internal void Stop(string message, Exception cause)
    {
        lock (_gate)
        {
            if (_stopped)
            {
                return;
            }

            _stopped = true;
        }

        _fatal(message, cause);
    }

    [Conditional(FailPoints.Condition)]
    private static void ReachBeforeSync(LogBatch batch)
    {
        foreach (ref readonly LogOperation operation in batch.Operations)
        {
            if (operation.Kind == LogOperationKind.Append
                && LogRecord.Kind(operation.Bytes.Span) == LogEntryKind.Configuration)
            {
                FailPoints.Reach(FailPoint.MembershipBeforeOwnSync);
            }
        }

        FailPoints.Reach(FailPoint.AppendedBeforeSync);
    }

    private bool IsOpen(uint group)
    {
        lock (_gate)
        {
            return _groups.Exists(open => open.Identity.Group == group);
        }
    }

    private void Queue(Action<PendingCommit> add)
    {
        Action? wake;
        lock (_gate)
        {
            if (_stopped)
            {
                return;
            }

            wake = WakeIfEmpty();
            add(_filling);
        }

        wake?.Invoke();
    }

    private Action? WakeIfEmpty() => _filling.Batch.Count == 0 ? _wake : null;

    private bool TryTakeCommit(out PendingCommit commit)
    {
        lock (_gate)
        {
            commit = _filling;
            if (_stopped || commit is { Batch.Count: 0, Waiters.Count: 0, Tidies: false })
            {
                return false;
            }

            Invariant.That(!_committing);
            _committing = true;
            _filling = _spare;
            return true;
        }
    }

    private void Recycle(PendingCommit commit)
    {
        commit.Clear();
        lock (_gate)
        {
            _spare = commit;
            _committing = false;
        }
    }

    /// <summary>
    /// Asks the groups that pin the most log to flush, until the remaining groups together are within the limit. A few
    /// large flushes cost less than many small ones.
    /// </summary>
    private static void FlushLargestGroups(GroupLog[] groups, long max)
    {
        foreach (GroupLog group in groups)
        {
            group.TruncateFlushed(); // an idle group would never truncate by itself
        }

        (GroupLog Log, long Bytes)[] kept = Array.ConvertAll(
            groups, static group => (Log: group, Bytes: group.PinnedBytes));
        long pinned = kept.Sum(static group => group.Bytes);
        foreach ((GroupLog? log, long bytes) in kept.OrderByDescending(static group => group.Bytes))
        {
            if (pinned <= max)
            {
                return;
            }

            log.RequestFlush();
            pinned -= bytes;
        }
    }

    private void CheckRetention(long written)
    {
        _bytesSinceRetentionCheck += written;
        if (_bytesSinceRetentionCheck < NodeLogWeighBytes)
        {
            return;
        }

        _bytesSinceRetentionCheck = 0;
        GroupLog[] groups = Groups;
        long max = Math.Max(NodeLogPinnedBytesMax + ExtraPinnedBytes, groups.Length * NodeLogPinnedBytesPerGroup);
        if (groups.Sum(static group => group.PinnedBytes) > max)
        {
            FlushLargestGroups(groups, max);
        }

        try
        {
            Store.Tidy();
        }
        catch (Exception e)
        {
            Stop("the log could not release disk space. Check the device and its free space, then restart the node", e);
        }
    }

    /// <summary>The data that one commit makes durable, and its waiters.</summary>
    private sealed class PendingCommit
    {
        public LogBatch Batch { get; } = new();

        /// <summary>The last entry of each group in the batch, in the order of the groups' first appends.</summary>
        public Dictionary<GroupLog, LogEnd> Appended { get; } = [];

        public List<TaskCompletionSource> Waiters { get; } = [];

        public bool Renews { get; set; }

        public bool Tidies { get; set; }

        public void Clear()
        {
            (Renews, Tidies) = (false, false);
            Batch.Clear();
            Appended.Clear();
            Waiters.Clear();
        }
    }
}
