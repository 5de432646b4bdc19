using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Replication;

/// <summary>
/// Replicates a leader's log to the voters of the latest membership for one term. It starts at the election, even if
/// application entries may not be appended yet. Acknowledgements go to the <see cref="GroupLog"/>, which alone decides
/// what is committed.
/// </summary>
public sealed class Replicator : IAsyncDisposable
{
    /// <summary>How long a leader waits to retry a voter that did not respond or could not accept entries.</summary>
    internal const int EntriesRetryMilliseconds = 50;

    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMilliseconds(EntriesRetryMilliseconds);

    private readonly GroupLog _log;
    private readonly CommitNotices _notices;
    private readonly SendEntries _send;
    private readonly List<ValueTask> _sending = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private readonly AsyncSignal _work = new();
    private TaskCompletionSource? _acknowledged;
    private volatile FollowerProgress[] _followers = [];
    private volatile ExceptionDispatchInfo? _sendFault;
    private Task _running = Task.CompletedTask;
    private Membership? _members;

    /// <summary>The commit index that every follower should have been sent by now.</summary>
    private long _dueCommit;

    public Replicator(GroupLog log, long term, SendEntries send, TimeProvider time)
    {
        _log = log;
        _send = send;
        _time = time;
        _notices = new CommitNotices(log, time, AskNotices);
        _work.Scheduler = log.Loop?.Links;
        Term = term;
    }

    public long Term { get; }

    /// <summary>The voters that lack entries which the log no longer has, and so need a snapshot.</summary>
    public IEnumerable<ulong> Behind => _followers.Where(static f => f.IsBehindStart).Select(static f => f.Replica);

    /// <summary>Completes when the term ends or replication is stopped. It faults only because of a bug.</summary>
    public Task Running => _running;

    /// <summary>True once it sends nothing more. <see cref="Running"/> may still wait for a read of the disk.</summary>
    public bool IsStopped => _stopping.IsCancellationRequested;

    /// <summary>Called once with the exception that ends replication.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <summary>Called with a voter that has lost entries which it had acknowledged.</summary>
    public Action<ulong>? LostEntries { get; init; }

    public void Start()
    {
        _log.FollowerLags += Probe;
        _log.MembersChanged += _work.Set;
        _log.QuorumAdvanced += ScheduleNotices;
        _running = ReplicateAsync();
    }

    /// <summary>Signals that there may be something to send. Almost free if there are no followers.</summary>
    public void Wake()
    {
        // If the caller sees no followers yet, the barrier ensures that the send loop sees the caller's append when it
        // adds them.
        Interlocked.MemoryBarrier();
        if (_followers.Length > 0)
        {
            _work.Set();
        }
    }

    /// <summary>Completes when a voter has everything up to the index on its disk.</summary>
    public async Task WaitForAcknowledgedAsync(ulong replica, long index, CancellationToken token)
    {
        while (_log.AcknowledgedBy(replica).Durable < index)
        {
            var next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            next = Interlocked.CompareExchange(ref _acknowledged, next, null) ?? next;
            if (_log.AcknowledgedBy(replica).Durable < index)
            {
                await next.Task.OnContext().WaitAsync(token);
            }
        }
    }

    public void Stop()
    {
        _log.FollowerLags -= Probe;
        _log.MembersChanged -= _work.Set;
        _log.QuorumAdvanced -= ScheduleNotices;
        _work.Scheduler = null; // the caller of DisposeAsync must not continue on the loop
        _stopping.Cancel();
        _work.Set();
    }

    public async ValueTask DisposeAsync()
    {
        Stop();
        await _running;
    }

    private bool IsOver => _stopping.IsCancellationRequested || _log.Term != Term;

    /// <summary>Returns the state of a completed request to its pool.</summary>
    private static bool TryRecycle(ValueTask sending)
    {
        if (!sending.IsCompleted)
        {
            return false;
        }

        sending.GetAwaiter().GetResult();
        return true;
    }

    /// <summary>The send loop, which is the only task that starts requests.</summary>
    private async Task ReplicateAsync()
    {
        try
        {
            while (!IsOver)
            {
                SyncFollowers();
                _sending.RemoveAll(TryRecycle);
                foreach (FollowerProgress follower in _followers)
                {
                    follower.AskNotice(Volatile.Read(ref _dueCommit));
                    SendDue(follower);
                }

                _sendFault?.Throw();
                await _work.WaitAsync();
            }
        }
        catch (Exception fault)
        {
            Failed?.Invoke(fault);
            throw;
        }
        finally
        {
            Stop();
            foreach (ValueTask sending in _sending)
            {
                await sending;
            }

            _notices.Dispose();
        }
    }

    private void Probe(ulong replica)
    {
        Array.Find(_followers, follower => follower.Replica == replica)?.AskProbe();
        _work.Set();
    }

    private void SyncFollowers()
    {
        if (_log.Members is var members && !ReferenceEquals(members, _members))
        {
            (_members, long next) = (members, Math.Max(1, _log.LastIndex));
            _followers = [.. members.Voters.Where(v => v != _log.Identity.Replica).Select(v =>
                _followers.FirstOrDefault(f => f.Replica == v) ?? new FollowerProgress(v, next))];
        }
    }

    [SuppressMessage("Reliability", "CA2012", Justification = "The send loop consumes each of them once.")]
    private void SendDue(FollowerProgress follower)
    {
        while (follower.TryTake(_log, Term) is { } sending)
        {
            _sending.Add(GuardAsync(SendAsync(follower, sending)));
        }

        if (follower.TryBeginRead() is { } first)
        {
            _sending.Add(GuardAsync(ReadStoredAsync(follower, first)));
        }
    }

    /// <summary>The other followers do not wait while the disk is read for one that lags.</summary>
    private async ValueTask ReadStoredAsync(FollowerProgress follower, long first)
    {
        List<LogEntry> entries = await _log.ReadAsync(first, Limits.EntriesRequestBytesMax);
        if (entries.Count == 0)
        {
            await Task.Delay(s_retryDelay, _time, _stopping.Token);
        }

        follower.EndRead(entries);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask SendAsync(FollowerProgress follower, FollowerProgress.Sending sending)
    {
        EntriesAnswer? answer = await _send(follower.Replica, sending.Request, _stopping.Token);
        if (sending.Request.IsNotice)
        {
            return; // if it is lost, the next heartbeat has the commit index too
        }

        if (answer is { Verdict: EntriesVerdict.Taken } taken)
        {
            _log.Acknowledged(follower.Replica, Term, taken.Index, taken.Applied);
            Interlocked.Exchange(ref _acknowledged, null)?.TrySetResult();
        }
        else if (follower.HasLostEntries(sending, answer))
        {
            _log.NoteLostEntries(follower.Replica);
            LostEntries?.Invoke(follower.Replica);
        }

        bool continues = follower.Note(sending, answer);
        if (!continues)
        {
            _work.Set();
            await Task.Delay(s_retryDelay, _time, _stopping.Token);
            follower.Resume();
        }
    }

    /// <summary>Wakes the sending loop when a task ends, and passes its fault on to that loop.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask GuardAsync(ValueTask task)
    {
        try
        {
            await task;
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
        }
        catch (Exception fault)
        {
            Interlocked.CompareExchange(ref _sendFault, ExceptionDispatchInfo.Capture(fault), null);
        }

        _work.Set();
    }

    private void ScheduleNotices()
    {
        if (_followers.Length > 0)
        {
            _notices.Schedule();
        }
    }

    private void AskNotices(long commit)
    {
        Volatile.Write(ref _dueCommit, commit);
        _work.Set();
    }
}
