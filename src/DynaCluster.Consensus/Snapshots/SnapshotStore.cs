using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Consensus.Snapshots;

/// <summary>
/// Holds what a node serves to replicas that are new or too far behind: checkpoints of its groups' states, and the log
/// entries after them. Each requester has at most one checkpoint. An idle checkpoint expires, and so does the hold that
/// prevents log truncation.
/// </summary>
public sealed class SnapshotStore : IDisposable
{
    /// <summary>Snapshots that a node serves concurrently.</summary>
    internal const int SnapshotsMax = 4;

    /// <summary>A snapshot, or a hold on the log, that has been unused for this long is released.</summary>
    internal static readonly TimeSpan SnapshotIdleDuration = TimeSpan.FromMinutes(2);

    /// <summary>A learner that has not fetched for this long is no longer considered caught up.</summary>
    private static readonly TimeSpan s_learnerSilenceMax = TimeSpan.FromSeconds(5);

    private readonly Guid _cluster;
    private readonly Dictionary<string, Checkpoint> _checkpoints = [];
    private readonly ITimer _expiry;
    private readonly string _folder;
    private readonly Lock _gate = new();
    private readonly Dictionary<(uint Group, ulong Asker), RetainedLog> _holds = [];
    private readonly Dictionary<uint, ServedGroup> _servedGroups = [];
    private readonly TimeProvider _time;
    private long _number;

    /// <param name="folder">The directory for checkpoints, which the constructor empties. It must be on the same file
    /// system as the states, because checkpoints use hard links.</param>
    public SnapshotStore(
        Guid cluster, string folder, TimeProvider time, TransferThrottle throttle, ReadScheduler? diskReads = null)
    {
        DiskReads = diskReads ?? ReadScheduler.Inline;
        _cluster = cluster;
        _folder = folder;
        _time = time;
        Throttle = throttle;
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true); // left by an earlier process, and no longer fetchable
        }

        _expiry = time.CreateTimer(_ => Expire(), null, SnapshotIdleDuration, SnapshotIdleDuration / 4);
    }

    /// <summary>Runs the reads of the files and entries that are served.</summary>
    internal ReadScheduler DiskReads { get; }

    internal TransferThrottle Throttle { get; }

    public void Register(uint group, SnapshotOrigin origin)
    {
        lock (_gate)
        {
            _servedGroups.Add(group, new ServedGroup(origin));
        }
    }

    /// <summary>
    /// Stops serving the group, and completes when no checkpoint of it is being created any more. Existing checkpoints
    /// are kept.
    /// </summary>
    public Task UnregisterAsync(uint group)
    {
        lock (_gate)
        {
            foreach (((uint of, ulong requester), RetainedLog retained) in
                _holds.Where(one => one.Key.Group == group).ToArray())
            {
                _holds.Remove((of, requester));
                retained.Hold.Dispose();
            }

            return _servedGroups.Remove(group, out ServedGroup? served) ? served.EndAsync() : Task.CompletedTask;
        }
    }

    /// <summary>
    /// Returns how many committed entries a learner lacks, if it has its own log and has fetched recently. Otherwise
    /// returns null, also for a learner that is still fetching its state, however recent that state is.
    /// </summary>
    public long? LagOf(uint group, ulong learner)
    {
        lock (_gate)
        {
            return _servedGroups.TryGetValue(group, out ServedGroup? served)
                && _holds.TryGetValue((group, learner), out RetainedLog retained)
                && retained.HasLog && _time.GetElapsedTime(retained.UsedAt) <= s_learnerSilenceMax
                ? Math.Max(0, served.Origin.Log.CommitIndex + 1 - retained.First)
                : null;
        }
    }

    public void Dispose()
    {
        _expiry.Dispose();
        lock (_gate)
        {
            foreach (RetainedLog hold in _holds.Values)
            {
                hold.Hold.Dispose();
            }

            _holds.Clear();
            foreach (Checkpoint checkpoint in _checkpoints.Values)
            {
                checkpoint.Delete();
            }

            _checkpoints.Clear();
        }
    }

    /// <summary>
    /// Creates a checkpoint for the requester, replacing any that it already has. Blocks while the state is flushed.
    /// </summary>
    /// <returns>Null if this node has no intact replica of the group, or serves too many checkpoints.</returns>
    internal SnapshotManifest? Prepare(SnapshotRequest request)
    {
        ServedGroup? served;
        Checkpoint fresh;
        string folder;
        lock (_gate)
        {
            served = Find(request.Cluster.Span, request.Group);
            Drop(old => old.Group == request.Group && old.Asker == request.Replica);
            if (served is null || served.Origin.IsDamaged() || _checkpoints.Count >= SnapshotsMax)
            {
                return null;
            }

            // Hold the log first: the checkpoint may include more than the current applied index, but never less.
            long first = served.Origin.Log.AppliedIndex + 1;
            TryHoldLog(served.Origin, (request.Group, request.Replica), first, hasLog: false);
            string id = Checkpoint.IdOf(request.Group, request.Replica, ++_number);
            folder = Path.Combine(_folder, id);
            fresh = new Checkpoint(id, request.Group, request.Replica, folder) { UsedAt = _time.GetTimestamp() };
            _checkpoints.Add(id, fresh);
            served.CheckpointsInProgress++;
        }

        try
        {
            Directory.CreateDirectory(_folder);
            served.Origin.Checkpoint(folder);
            return fresh.Manifest();
        }
        finally
        {
            lock (_gate)
            {
                served.CheckpointsInProgress--;
                served.CompleteIfIdle();
            }
        }
    }

    /// <returns>Null if the checkpoint does not exist or has expired.</returns>
    internal Checkpoint? FindCheckpoint(string id)
    {
        lock (_gate)
        {
            if (_checkpoints.GetValueOrDefault(id) is not { } found)
            {
                return null;
            }

            found.UsedAt = _time.GetTimestamp();
            if (_holds.TryGetValue((found.Group, found.Asker), out RetainedLog retained))
            {
                _holds[(found.Group, found.Asker)] = retained with { UsedAt = found.UsedAt }; // needed after the copy
            }

            return found;
        }
    }

    /// <inheritdoc cref="ReplicatedState.Suspect"/>
    public void Suspect(SnapshotRequest request)
    {
        lock (_gate)
        {
            Find(request.Cluster.Span, request.Group)?.Origin.Suspect();
        }
    }

    internal void Release(string id)
    {
        lock (_gate)
        {
            Drop(checkpoint => checkpoint.Id == id);
        }
    }

    /// <summary>
    /// Returns the committed entries after a position, if this node leads the group. Any replica can serve a request
    /// for only the membership at that position.
    /// </summary>
    public LogResponse FetchLog(LogRequest request)
    {
        SnapshotOrigin? origin;
        lock (_gate)
        {
            origin = Find(request.Cluster.Span, request.Group)?.Origin;
        }

        if (origin is not { Log: var log } || !(log.IsLeading || request.MembersOnly))
        {
            return new LogResponse { Answer = LogAnswer.NotLeading };
        }

        var position = new LogPosition(request.Index, request.Term);
        var response = new LogResponse { Term = log.Term, CommitIndex = log.CommitIndex };
        bool isRetained;
        lock (_gate)
        {
            bool hasLog = position.Index > 0 && !request.MembersOnly;
            isRetained = TryHoldLog(origin, (request.Group, request.Replica), position.Index + 1, hasLog);
        }

        if (!isRetained || log.FindMembersAt(position.Index) is not { } members)
        {
            response.Answer = LogAnswer.CutOff;
            return response;
        }

        if (!log.Contains(position))
        {
            response.Answer = LogAnswer.Conflict;
            return response;
        }

        response.Answer = LogAnswer.Entries;
        response.Members = Google.Protobuf.ByteString.CopyFrom(members.Encode());
        if (!request.MembersOnly)
        {
            SnapshotEntries.Read(log, position.Index + 1, response);
        }

        return response;
    }

    private ServedGroup? Find(ReadOnlySpan<byte> cluster, uint group)
        => cluster.Length == 16 && new Guid(cluster, bigEndian: true) == _cluster
            ? _servedGroups.GetValueOrDefault(group)
            : null;

    private bool TryHoldLog(SnapshotOrigin origin, (uint Group, ulong Asker) requester, long first, bool hasLog)
    {
        if (origin.Log.TryHold(first) is not { } hold)
        {
            return false;
        }

        if (_holds.Remove(requester, out RetainedLog before))
        {
            before.Hold.Dispose();
        }

        _holds.Add(requester, new RetainedLog(hold, first, hasLog, _time.GetTimestamp()));
        return true;
    }

    private void Drop(Predicate<Checkpoint> which)
    {
        foreach (Checkpoint? checkpoint in _checkpoints.Values.Where(one => which(one)).ToArray())
        {
            _checkpoints.Remove(checkpoint.Id);
            checkpoint.Delete();
        }
    }

    private void Expire()
    {
        lock (_gate)
        {
            Drop(checkpoint => IsIdle(checkpoint.UsedAt));
            foreach (((uint Group, ulong Asker) requester, RetainedLog retained) in _holds.Where(one
                => IsIdle(one.Value.UsedAt)).ToArray())
            {
                _holds.Remove(requester);
                retained.Hold.Dispose();
            }
        }
    }

    private bool IsIdle(long usedAt) => _time.GetElapsedTime(usedAt) > SnapshotIdleDuration;

    /// <param name="First">The first entry that the requester is missing.</param>
    /// <param name="HasLog">Whether the requester has durably stored everything before that entry.</param>
    private readonly record struct RetainedLog(IDisposable Hold, long First, bool HasLog, long UsedAt);

    /// <summary>A group that may be copied. Guarded by the snapshot store's lock.</summary>
    private sealed class ServedGroup(SnapshotOrigin origin)
    {
        private TaskCompletionSource? _ended;

        public SnapshotOrigin Origin => origin;

        /// <summary>The number of checkpoints that are being created.</summary>
        public int CheckpointsInProgress { get; set; }

        public Task EndAsync()
        {
            _ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            CompleteIfIdle();
            return _ended.Task;
        }

        public void CompleteIfIdle()
        {
            if (CheckpointsInProgress == 0)
            {
                _ended?.TrySetResult();
            }
        }
    }
}
