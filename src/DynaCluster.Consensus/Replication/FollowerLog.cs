using System.Runtime.CompilerServices;
using DynaCluster.Consensus.Faults;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Replication;

/// <summary>A follower's side of <see cref="Replicator"/>.</summary>
/// <param name="hear">Durably adopts the given leader's higher term; it may also decline to.</param>
public sealed class FollowerLog(GroupLog log, Func<ulong, long, ValueTask> hear)
{
    /// <summary>
    /// Appends the entries and responds when they are durable. The method runs synchronously until its first wait, so
    /// entries that are passed in order are appended in order.
    /// </summary>
    /// <param name="request">Its payloads must stay valid until this completes.</param>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<EntriesAnswer> TakeAsync(ulong leader, EntriesRequest request)
    {
        if (request.Term > log.Term)
        {
            await hear(leader, request.Term);
        }

        ValueTask<ReceiveVerdict> receiving = log.ReceiveAsync(request.Term, request.Previous, request.Entries);
        if (!receiving.IsCompleted)
        {
            log.Commit(request.CommitIndex); // the earlier entries are applied while these are synced
        }

        EntriesVerdict verdict = await receiving switch
        {
            ReceiveVerdict.Accepted => EntriesVerdict.Taken,
            ReceiveVerdict.Mismatch => EntriesVerdict.Mismatch,
            ReceiveVerdict.Busy => EntriesVerdict.Busy,
            _ => EntriesVerdict.OtherTerm,
        };
        if (verdict == EntriesVerdict.Taken)
        {
            if (request.Entries.Count > 0)
            {
                FailPoints.Reach(FailPoint.FollowerDurableBeforeAcknowledge);
            }

            log.SetCommonIndex(request.CommonIndex);
            log.Commit(request.CommitIndex);
        }

        return new EntriesAnswer(verdict, log.Term, IndexOf(verdict, request), log.AppliedIndex);
    }

    /// <summary>
    /// Takes the commit index from a leader's heartbeat, if this log contains the committed entry. A restarted replica
    /// that lacks no entries is sent none, so without this it would not apply its last entries.
    /// </summary>
    /// <param name="committed">The last committed entry, with its own term.</param>
    public async ValueTask LearnAsync(long term, LogPosition committed)
    {
        if (await log.ReceiveAsync(term, committed, []) == ReceiveVerdict.Accepted)
        {
            log.Commit(committed.Index);
        }
    }

    /// <summary>
    /// Computes the index for the response. After a mismatch within this log, the leader goes back to the follower's
    /// commit index. The leader has those entries too, and the uncommitted suffix is short.
    /// </summary>
    private long IndexOf(EntriesVerdict verdict, EntriesRequest request)
    {
        if (verdict == EntriesVerdict.Taken)
        {
            return request.Previous.Index + request.Entries.Count;
        }

        long last = log.LastIndex;
        return request.Previous.Index > last ? last : log.CommitIndex;
    }
}
