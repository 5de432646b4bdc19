using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Flows;

namespace DynaCluster.Consensus.Replication;

/// <summary>
/// Confirms that no leader with a higher term exists: a majority of the latest membership reports that its term is not
/// higher. Each caller joins a round that starts after it arrives; callers that arrive during a round share the next.
/// Voters that confirm promise not to vote for a while, and during that lease the leader needs no further round.
/// </summary>
public sealed class ReadBarrier : IAsyncDisposable
{
    /// <summary>A group's read barrier requests that may be outstanding at one voter.</summary>
    internal const int ConfirmationsUnansweredMax = 64;

    /// <summary>Readers that one round confirms are resumed sequentially in batches of this size.</summary>
    private const int ConfirmationsToldTogether = 8;

    /// <summary>A leader serves reads without a new confirmation for this long after it requested one. It is 10%
    /// shorter than the vote promise, because the clock rates of two nodes may differ.</summary>
    public static readonly TimeSpan ReadLeaseDuration = 0.9 * Limits.VotePromiseDuration;

    private readonly AskConfirmation _requestConfirmation;
    private readonly List<Task> _requests = [];
    private readonly Lock _gate = new();
    private readonly GroupLog _log;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<ulong, int> _outstanding = [];
    private readonly AsyncSignal _work = new();
    private TaskCompletionSource<long> _nextRound = NewRound();
    private int _nextRoundReaders;
    private volatile ReadLease? _lease;
    private Task _running = Task.CompletedTask;
    private ITimer? _renewal;
    private Task<long>? _readerBatch;
    private long _unleasedTerm;

    public ReadBarrier(GroupLog log, AskConfirmation ask)
    {
        _log = log;
        _requestConfirmation = ask;
    }

    /// <summary>How long a round's confirmation is valid, measured from the start of the round, before
    /// <see cref="ClusterTiming.Scale"/>.</summary>
    public TimeSpan LeaseDuration { get; init; } = ReadLeaseDuration;

    /// <summary>The number of rounds started.</summary>
    public long RoundCount { get; private set; }

    public void Start()
    {
        _renewal = _log.Timing.RenewsIdleLease
            ? _log.Time.CreateTimer(_ => RenewIfLeading(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan)
            : null;
        _running = RunAsync();
    }

    /// <summary>
    /// Whether this replica, the leader of the term, holds a valid lease, so that no later leader can have been
    /// elected. If so, it has committed every write that was acknowledged before the call.
    /// </summary>
    public bool HoldsLease(long term)
    {
        if (_lease is not { } lease || lease.Term != term || !ReferenceEquals(lease.Members, _log.Members)
            || _log.Term != term) // this replica may itself have voted for another candidate
        {
            return false;
        }

        long now = _log.Time.GetTimestamp();
        if (now >= lease.RenewAt && lease.TryRenew())
        {
            _work.Set();
        }

        return now < lease.End;
    }

    /// <summary>
    /// Disables the lease for the rest of the term. The leader is about to ask another replica to stand for election,
    /// and the voters will not wait for the lease to expire.
    /// </summary>
    public void GiveUpLease(long term)
    {
        lock (_gate)
        {
            _unleasedTerm = Math.Max(_unleasedTerm, term); // a transfer of an earlier term may still be running
            _lease = null;
        }
    }

    /// <summary>
    /// Joins the next confirmation round. Completes within the timeouts of two rounds, even if no voter responds.
    /// </summary>
    /// <returns>This replica's term if a majority confirmed it; otherwise 0.</returns>
    public Task<long> ConfirmAsync()
    {
        Task<long> batch;
        bool isFirst;
        lock (_gate)
        {
            isFirst = _nextRoundReaders == 0;
            if (_nextRoundReaders++ % ConfirmationsToldTogether == 0)
            {
                _readerBatch = ResumeBatchAsync(_nextRound.Task);
            }

            batch = _readerBatch!; // set by the first reader of each batch
        }

        if (isFirst)
        {
            _work.Set();
        }

        return batch.OnContext();
    }

    /// <summary>Stops the barrier. Readers that are still waiting get no confirmation.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelOnContextAsync();
        _work.Set();
        await _running;
        _renewal?.Dispose();
        _nextRound.TrySetResult(0);
    }

    private static TaskCompletionSource<long> NewRound() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>
    /// Creates the task that one small batch of readers awaits. A batch resumes sequentially on one thread, in parallel
    /// with other batches, because waking a thread costs more than resuming a reader.
    /// </summary>
    private static async Task<long> ResumeBatchAsync(Task<long> round) => await round;

    private async Task RunAsync()
    {
        while (true)
        {
            await _work.WaitAsync();
            await Task.Yield(); // let arriving readers join: a round costs the same for one as for many
            if (_stopping.IsCancellationRequested)
            {
                break;
            }

            TaskCompletionSource<long> round;
            lock (_gate)
            {
                round = _nextRound;
                _nextRound = NewRound();
                _nextRoundReaders = 0;
            }

            RoundCount++;
            round.TrySetResult(await AskAsync(_log.Term, _log.Members));
            await RemoveCompletedRequestsAsync();
        }

        foreach (Task request in _requests)
        {
            await request;
        }
    }

    private async Task<long> AskAsync(long term, Membership members)
    {
        long begun = _log.Time.GetTimestamp();
        ulong self = _log.Identity.Replica;
        var round = new Round(members);
        round.Note(self, isConfirmed: true);
        foreach (ulong voter in members.Voters)
        {
            if (voter != self)
            {
                _requests.Add(AskAsync(voter, term, round));
            }
        }

        if (!await round.Decision.OnContext() || _log.Term != term)
        {
            return 0;
        }

        RecordLease(term, members, begun);
        return term;
    }

    private void RecordLease(long term, Membership members, long begun)
    {
        long duration = (long)(_log.Timing.Scale(LeaseDuration).TotalSeconds * _log.Time.TimestampFrequency);
        lock (_gate)
        {
            _lease = term == _unleasedTerm ? null
                : new ReadLease(term, members, begun + (duration / 2), begun + duration);
        }

        if (_renewal is not null)
        {
            TimeSpan due = (_log.Timing.Scale(LeaseDuration) / 3) - _log.Time.GetElapsedTime(begun);
            _renewal.Change(due > TimeSpan.Zero ? due : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>A former leader must stop, because the promises of the voters would prevent an election.</summary>
    private void RenewIfLeading()
    {
        if (_log.IsLeading && _lease?.TryRenew() == true)
        {
            _work.Set();
        }
    }

    private async Task AskAsync(ulong voter, long term, Round round)
    {
        bool isConfirmed = false;
        if (TryBegin(voter))
        {
            try
            {
                isConfirmed = await _requestConfirmation(voter, term, _stopping.Token);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
            {
            }
            finally
            {
                End(voter);
            }
        }

        round.Note(voter, isConfirmed);
    }

    /// <summary>Reserves a request to the voter. Limits the outstanding requests to an unresponsive replica.</summary>
    private bool TryBegin(ulong voter)
    {
        lock (_gate)
        {
            int outstanding = _outstanding.GetValueOrDefault(voter);
            _outstanding[voter] = outstanding < ConfirmationsUnansweredMax ? outstanding + 1 : outstanding;
            return outstanding < ConfirmationsUnansweredMax;
        }
    }

    private void End(ulong voter)
    {
        lock (_gate)
        {
            _outstanding[voter]--;
        }
    }

    private async Task RemoveCompletedRequestsAsync()
    {
        for (int i = _requests.Count - 1; i >= 0; i--)
        {
            if (_requests[i].IsCompleted)
            {
                await _requests[i];
                _requests.RemoveAt(i);
            }
        }
    }

    private sealed class Round(Membership members)
    {
        private readonly VoteCount _count = new(members);

        // The continuation runs inline, because it does little work and a thread switch would cost more.
        private readonly TaskCompletionSource<bool> _decision = new();

        public Task<bool> Decision => _decision.Task;

        public void Note(ulong replica, bool isConfirmed)
        {
            bool isWon;
            lock (_count)
            {
                _count.Note(replica, isConfirmed);
                isWon = _count.IsWon;
                if (!isWon && !_count.IsLost)
                {
                    return;
                }
            }

            _decision.TrySetResult(isWon);
        }
    }
}
