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
    private long? _freshAt;
    private long? _heardAt;
    private (long Index, long HeardAt)? _awaited;

    /// <summary>
    /// Records a commit index that the current term's leader has reported itself, and this replica's applied index.
    /// </summary>
    public void Heard(long leaderCommit, long applied)
    {
        long now = time.GetTimestamp();
        lock (_gate)
        {
            _heardAt = now;
            CheckAwaited(applied);
            if (applied >= leaderCommit)
            {
                _freshAt = now;
            }
            else
            {
                // Keep the oldest pending report, because it is applied first. Newer reports are taken after that.
                _awaited ??= (leaderCommit, now);
            }
        }
    }

    /// <summary>Whether a leader has reported recently, however far behind this replica is.</summary>
    public bool HearsLeader()
    {
        lock (_gate)
        {
            return _heardAt is { } at && time.GetElapsedTime(at) < Limits.FollowerLagMax;
        }
    }

    public bool IsFresh(long applied)
    {
        lock (_gate)
        {
            CheckAwaited(applied);
            return _freshAt is { } at && time.GetElapsedTime(at) < Limits.FollowerLagMax;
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
