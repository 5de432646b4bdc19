using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Logs;

/// <summary>What reads and writes need to know about entries that are committed, but not applied here.</summary>
public sealed partial class GroupLog
{
    /// <summary>A read checks at most this much of the log, because it holds the log's lock meanwhile.</summary>
    private const int CheckedBytesMax = 1024 * 1024;
    private const int CheckedEntriesMax = 256;

    private static readonly TimeSpan s_slowSync = TimeSpan.FromMilliseconds(5);

    /// <summary>The state will accept every unapplied entry up to this index.</summary>
    private long _certain;

    /// <inheritdoc cref="IReplicatedLog.IsDelayedByDisk"/>
    public bool IsDelayedByDisk(long index) => index > DurableIndex && _node.CommitAge > Timing.Scale(s_slowSync);

    /// <inheritdoc cref="IReplicatedLog.MayAffect"/>
    public bool MayAffect(LogPosition committed, Func<ReadOnlyMemory<byte>, bool> affects)
    {
        lock (_gate)
        {
            // A follower may still have a deposed leader's entries at these indexes.
            if (committed.Index > QuorumIndex && !Holds(committed))
            {
                return true;
            }

            bool isTooLong = committed.Index - _applied > CheckedEntriesMax || _unappliedBytes > CheckedBytesMax;
            for (long index = _applied + 1; index <= committed.Index; index++)
            {
                if (isTooLong || _recent.Count == 0 || index < _recent.First)
                {
                    return true;
                }

                LogEntry entry = _recent.Get(index);
                if (entry.Kind == LogEntryKind.Application && affects(entry.Payload))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Waits for an index, which a leader whose disk hangs may never apply.</summary>
    /// <returns>False if <paramref name="lost"/> was cancelled first.</returns>
    /// <inheritdoc cref="WaitForAppliedAsync" path="/exception"/>
    public async ValueTask<bool> TryWaitForAppliedAsync(long index, CancellationToken lost, CancellationToken token)
    {
        if (AppliedIndex >= index)
        {
            return true;
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(lost, token);
        try
        {
            await WaitForAppliedAsync(index, ending.Token);
            return true;
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Shows the state further committed entries, until one is not certain to apply (hazard L13).</summary>
    /// <returns>The last certain entry; null if there is no new one.</returns>
    private LogPosition? AdvanceCertain(long committed)
    {
        long before = _certain = Math.Max(_certain, _applied);
        while (_certain < committed && _recent.Count > 0 && _certain + 1 >= _recent.First
            && _state.WillAccept(_recent.Get(_certain + 1)))
        {
            _certain++;
        }

        return _certain > before ? new LogPosition(_certain, TermOf(_certain)) : null;
    }
}
