using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Adapts a <see cref="GroupLog"/> for the Raft engine: term, vote and log indexes. Entries bypass this adapter; the
/// one entry that the engine appends after an election signals that it has won. The class derives from the engine's own
/// log only because the engine's interface has an internal member. That log stays empty, and every member that the
/// engine calls is reimplemented here.
/// </summary>
internal sealed class EngineLog : WriteAheadLog, IPersistentState, IAuditTrail<IRaftLogEntry>, IAuditTrail
{
    private const int SmallestChunkBytes = 4096;

    private readonly GroupLog _log;
    private volatile bool _detached;

    /// <param name="folder">The directory for the engine's own, unused log files. The constructor empties it.</param>
    public EngineLog(GroupLog log, string folder)
        : base(UnusedLogOptions(folder), IStateMachine.CreateNoOp()) => _log = log;

    /// <summary>
    /// Called when the engine has won the election for a term. Appends the term's first entry and returns its position,
    /// or returns null if this replica may not lead.
    /// </summary>
    public required Func<long, LogPosition?> Elected { get; init; }

    /// <summary>Called when the engine has incremented its term to stand for election.</summary>
    public required Action Standing { get; init; }

    /// <summary>Called when the engine reads the last index, which is the first step of a candidate.</summary>
    public required Action ReadingLastIndex { get; init; }

    long IPersistentState.Term => _log.Term;

    long IAuditTrail.LastCommittedEntryIndex => _log.CommitIndex;

    long IAuditTrail.LastEntryIndex
    {
        get
        {
            ReadingLastIndex();
            return _log.LastIndex;
        }
    }

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    /// <summary>
    /// Disconnects the engine from the log, so that an engine that failed to stop can change nothing.
    /// </summary>
    public void Detach() => _detached = true;

    /// <summary>Does nothing, because the log is recovered before the engine starts.</summary>
    Task IAuditTrail.InitializeAsync(CancellationToken token) => Task.CompletedTask;

    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        ulong vote = _log.Ballot.VotedFor;
        return vote == 0 || id == ReplicaEndPoint.MemberId(vote);
    }

    async ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        ThrowIfDetached();
        long term = await _log.IncrementTermAsync(ReplicaEndPoint.Replica(member));
        Standing();
        return term;
    }

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        ThrowIfDetached();
        return _log.UpdateTermAsync(term, resetLastVote);
    }

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        ThrowIfDetached();
        return _log.VoteAsync(ReplicaEndPoint.Replica(member));
    }

    /// <summary>Does nothing, because <see cref="GroupLog"/> computes the commit index itself.</summary>
    ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token) => ValueTask.FromResult(0L);

    ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token)
        => _log.WaitForAppliedAsync(index, token);

    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token)
        => _log.WaitForAppliedAsync(_log.AppliedIndex + 1, token);

    ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        ThrowIfDetached();
        if (entry.IsConfiguration || !entry.TryGetMemory(out ReadOnlyMemory<byte> payload) || payload.Length > 0)
        {
            throw new NotSupportedException("The Raft engine may append only the empty first entry of a term.");
        }

        return Elected(entry.Term) is { } position
            ? ValueTask.FromResult(position.Index)
            : throw new NotLeaderException();
    }

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken token)
        => throw new NotSupportedException("Snapshots are not transferred through the Raft engine.");

    /// <summary>Accepts only an empty list of entries, which is what a heartbeat carries.</summary>
    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
        => entries.RemainingCount == 0
            ? ValueTask.CompletedTask
            : throw new NotSupportedException("Log entries are not replicated through the Raft engine.");

    /// <summary>
    /// Returns the term at one index for a metadata read. Any other read returns no entries, because the engine sends
    /// only heartbeats.
    /// </summary>
    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
    {
        if (!reader.LogEntryMetadataOnly)
        {
            return reader.ReadAsync<NoEntries.Entry, NoEntries>(NoEntries.Instance, null, token);
        }

        // If the entry is gone, the nearest known term will do: a truncated prefix is below any candidate's last entry,
        // and a truncated suffix has been replaced.
        long term = _log.TermAt(startIndex) ?? (startIndex > _log.LastIndex ? _log.Last : _log.Start).Term;
        return reader.ReadAsync<NoEntries.Entry, NoEntries.Entry[]>([new NoEntries.Entry(term)], null, token);
    }

    private static Options UnusedLogOptions(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true); // a torn file of the unused log must not prevent the start
        }

        return new Options { Location = folder, ChunkSize = SmallestChunkBytes, ConcurrencyLevel = 1 };
    }

    private void ThrowIfDetached()
    {
        if (_detached)
        {
            throw new OperationCanceledException("The Raft engine has been replaced.");
        }
    }
}
