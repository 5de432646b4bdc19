using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Replication;

/// <summary>Withholds entries from a follower whose disk is about to fill up, as long as the other voters commit them
/// (hazard E30). Thread-safe.</summary>
/// <param name="isPaused">Whether a replica should get no entries.</param>
internal sealed class FollowerPause(GroupLog log, SendEntries send, Func<ulong, bool> isPaused, TimeProvider time)
{
    private const int ResumedSeconds = 2;

    /// <summary>An entry that is not committed in this time needs the paused follower.</summary>
    private static readonly TimeSpan s_commitTimeout = TimeSpan.FromMilliseconds(400);

    private long _resumedUntil;

    public ValueTask<EntriesAnswer?> SendAsync(ulong replica, EntriesRequest request, CancellationToken token)
        => Withholds(replica) ? WaitAsync(replica, token) : send(replica, request, token);

    private bool Withholds(ulong replica)
        => isPaused(replica) && time.GetTimestamp() >= Volatile.Read(ref _resumedUntil);

    /// <returns>Null, as for a lost request, so that the replicator makes a new one.</returns>
    private async ValueTask<EntriesAnswer?> WaitAsync(ulong replica, CancellationToken token)
    {
        while (Withholds(replica))
        {
            long last = log.LastIndex;
            await Task.Delay(log.Timing.Extend(s_commitTimeout, roundTrips: 1), time, token);
            if (log.QuorumIndex < last)
            {
                Volatile.Write(ref _resumedUntil, time.GetTimestamp() + (ResumedSeconds * time.TimestampFrequency));
            }
        }

        return null;
    }
}
