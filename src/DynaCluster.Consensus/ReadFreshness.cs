using DynaCluster.Model;

namespace DynaCluster.Consensus;

/// <summary>
/// Decides whether a follower may serve eventually consistent reads: since startup, it must have applied up to a commit
/// index that a leader reported recently. Otherwise a restarted, partitioned or restored replica could return data that
/// is minutes old. Thread-safe.
/// </summary>
public sealed class ReadFreshness(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly long _startedAt = time.GetTimestamp();
    private long? _freshAt;
    private long? _heardAt;
    private (long Index, long HeardAt)? _awaited;

    public ClusterTiming Timing { get; init; } = ClusterTiming.Local;

    /// <summary>The value for a heartbeat's response, which the leader returns in its next heartbeat.</summary>
    public long Stamp => time.GetTimestamp();

    /// <summary>Records that the current term's leader has sent something.</summary>
    public void NoteContact()
    {
        lock (_gate)
        {
            _heardAt = time.GetTimestamp();
        }
    }

    /// <summary>
    /// Records the commit index in a heartbeat of the current term's leader, and this replica's applied index.
    /// </summary>
    /// <param name="echo">The <see cref="Stamp"/> that the leader had received when it read its commit index. The index
    /// is at least as new as that, however long the heartbeat was in transit. It is 0 if the leader has none yet.
    /// </param>
    public void Heard(long leaderCommit, long applied, long echo)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            _heardAt = now;
            CheckAwaited(applied);
            if (echo == 0 || echo < _startedAt || echo > now || echo < _freshAt)
            {
                return; // a stamp outside this range is that of an earlier process, or was overtaken
            }

            if (applied >= leaderCommit)
            {
                (_freshAt, _awaited) = (echo, null);
            }
            else
            {
                // Keep the oldest pending report, because it is applied first. Newer reports are taken after that.
                _awaited ??= (leaderCommit, echo);
            }
        }
    }

    /// <summary>Whether a leader has reported recently, however far behind this replica is.</summary>
    public bool HearsLeader()
    {
        lock (_gate)
        {
            return _heardAt is { } at && time.GetElapsedTime(at) < Timing.Scale(Limits.FollowerLagMax);
        }
    }

    public bool IsFresh(long applied)
    {
        lock (_gate)
        {
            CheckAwaited(applied);
            return _freshAt is { } at && time.GetElapsedTime(at) < Timing.Scale(Limits.FollowerLagMax);
        }
    }

    private void CheckAwaited(long applied)
    {
        if (_awaited is { } awaited && applied >= awaited.Index)
        {
            _freshAt = awaited.HeardAt;
            _awaited = null;
        }
    }
}
