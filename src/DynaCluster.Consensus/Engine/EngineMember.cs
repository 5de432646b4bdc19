using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DynaCluster.Consensus.Frames;

namespace DynaCluster.Consensus.Engine;

/// <summary>
/// Represents a replica to the Raft engine, which sends it vote requests and heartbeats. The local replica always
/// votes for itself.
/// </summary>
internal sealed class EngineMember(EngineCluster cluster, ulong replica) : IRaftClusterMember, IDisposable
{
    private static readonly Dictionary<string, string> s_noMetadata = [];

    private IRaftClusterMember.ReplicationState _state;

    event Action<ClusterMemberStatusChangedEventArgs> IClusterMember.MemberStatusChanged
    {
        add { }
        remove { }
    }

    public ulong Replica => replica;

    public EndPoint EndPoint { get; } = ReplicaEndPoint.Of(replica);

    public bool IsLeader => ReferenceEquals(cluster.Leader, this);

    public bool IsRemote => replica != cluster.Parts.Replica;

    public ClusterMemberStatus Status => ClusterMemberStatus.Available;

    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State => ref _state;

    public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh, CancellationToken token)
        => ValueTask.FromResult<IReadOnlyDictionary<string, string>>(s_noMetadata);

    /// <summary>
    /// Returns the decision of the whole round. Every member returns the same value, so the engine's tally equals that
    /// decision.
    /// </summary>
    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        VoteRound round = cluster.RequestVotes(term, replica);
        bool isWon = await round.Decision.WaitAsync(token);
        if (isWon)
        {
            cluster.NoteWon(term);
        }

        return new Result<bool> { Term = Math.Max(term, round.HigherTerm), Value = isWon };
    }

    public async Task<Result<PreVoteResult>> PreVoteAsync(
        long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        bool isWon = await cluster.RequestPreVotesAsync(term, replica, token);
        return new Result<PreVoteResult>
        {
            Term = term,
            Value = isWon ? PreVoteResult.Accepted : PreVoteResult.RejectedByFollower,
        };
    }

    async Task<Result<ReplicationStatus>> IRaftClusterMember.AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken token)
    {
        TermAnswer answer = await cluster.SendHeartbeatAsync(replica, term, token)
            ?? throw new MemberUnavailableException(this);
        return new Result<ReplicationStatus>
        {
            Term = answer.Term,
            Value = new ReplicationStatus
            {
                Result = answer.IsYes ? HeartbeatResult.ReplicatedWithLeaderTerm : HeartbeatResult.Rejected,
                LastIndex = prevLogIndex,
            },
        };
    }

    Task<Result<HeartbeatResult>> IRaftClusterMember.InstallSnapshotAsync(
        long term,
        IRaftLogEntry snapshot,
        long snapshotIndex,
        IDataTransferObject configuration,
        long configurationVersion,
        CancellationToken token)
        => throw new NotSupportedException("Snapshots are not transferred through the Raft engine.");

    public Task<long?> SynchronizeAsync(long commitIndex, CancellationToken token) => Task.FromResult<long?>(null);

    public Task<bool> ResignAsync(CancellationToken token) => Task.FromResult(false);

    /// <summary>Does nothing, because every call has its own cancellation token.</summary>
    public ValueTask CancelPendingRequestsAsync() => ValueTask.CompletedTask;

    public void Dispose()
    {
    }
}
