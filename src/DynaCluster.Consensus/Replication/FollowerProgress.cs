using DynaCluster.Consensus.Frames;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Log;

namespace DynaCluster.Consensus.Replication;

/// <summary>
/// A leader's replication progress for one voter: which entries to send next, and whether they may be sent now. Probes
/// with one request at a time until one is accepted, then pipelines several. Thread-safe.
/// </summary>
internal sealed class FollowerProgress(ulong replica, long next)
{
    private readonly Lock _gate = new();
    private long _commitSent;
    private int _inFlight;
    private bool _isNoticeDue;
    private bool _isPaused;
    private bool _isProbeDue;
    private bool _isProbing = true;
    private bool _isReading;
    private long _matched;
    private bool _needsStored;
    private long _next = next;
    private List<LogEntry>? _stored;
    private int _probeRound;

    public ulong Replica => replica;

    /// <summary>
    /// Whether the follower lacks the position before the first entry of the leader's log. It then needs a snapshot,
    /// and is probed periodically to see whether it has installed one.
    /// </summary>
    public bool IsBehindStart { get; private set; }

    /// <summary>Allows an empty request to carry the commit index if there are no entries to send.</summary>
    /// <param name="commit">No request is needed if an earlier one has carried this index.</param>
    public void AskNotice(long commit)
    {
        lock (_gate)
        {
            _isNoticeDue = _commitSent < commit;
        }
    }

    /// <summary>Sends an empty request if there are no entries to send, to check that the logs still match.</summary>
    public void AskProbe()
    {
        lock (_gate)
        {
            _isProbeDue = true;
        }
    }

    /// <summary>The next request, if there is anything to send and it may be sent now.</summary>
    public Sending? TryTake(GroupLog log, long term)
    {
        lock (_gate)
        {
            _needsStored = false;
            if (_isPaused || _inFlight >= (_isProbing ? 1 : log.Timing.EntriesRequestsInFlightMax))
            {
                return null;
            }

            long start = log.Start.Index;
            _next = Math.Max(_next, start + 1); // earlier entries are truncated; the follower may have the start
            long commit = log.QuorumIndex;
            long last = log.LastIndex;
            bool hasNotice = _isProbeDue || (_isNoticeDue && commit > _commitSent);
            bool needsResponse = _next <= last || _isProbeDue || _isProbing;
            (_isNoticeDue, _isProbeDue) = (false, false);
            if ((_next > last && !hasNotice && !IsBehindStart) || TryRead(log, last) is not var (previous, entries))
            {
                return null;
            }

            _inFlight += needsResponse ? 1 : 0;
            _next = previous.Index + 1 + entries.Count;
            _commitSent = commit;
            var request = new EntriesRequest(term, previous, entries, commit)
            {
                CommonIndex = log.CommonIndex,
                IsNotice = !needsResponse,
            };
            return new Sending(request, start, _probeRound, _matched);
        }
    }

    /// <summary>The index to read from, if <see cref="TryTake"/> has needed entries that are only on the disk.
    /// </summary>
    public long? TryBeginRead()
    {
        lock (_gate)
        {
            if (!_needsStored || _isReading)
            {
                return null;
            }

            _isReading = true;
            return _next;
        }
    }

    public void EndRead(List<LogEntry> entries)
    {
        lock (_gate)
        {
            (_stored, _isReading) = (entries, false);
        }
    }

    /// <summary>Checks whether the follower lacks an entry that it had acknowledged before the request was sent. If so,
    /// all of its acknowledgements are forgotten. Call it before <see cref="Note"/>.</summary>
    public bool HasLostEntries(in Sending sending, in EntriesAnswer? answer)
    {
        if (answer is not { Verdict: EntriesVerdict.Mismatch } || sending.Request.Previous.Index > sending.Matched)
        {
            return false;
        }

        lock (_gate)
        {
            _matched = 0;
        }

        return true;
    }

    /// <summary>Records the outcome of a request that is not a notice.</summary>
    /// <returns>False if nothing more is sent until <see cref="Resume"/> is called.</returns>
    public bool Note(in Sending sending, in EntriesAnswer? answer)
    {
        lock (_gate)
        {
            _inFlight--;
            if (answer is { Verdict: EntriesVerdict.Taken } taken)
            {
                _matched = Math.Max(_matched, taken.Index);

                // Advance even if the request was presumed lost, because its entries may have been truncated since.
                _next = Math.Max(_next, _matched + 1);
                _isProbing &= sending.ProbeRound != _probeRound;
                IsBehindStart = false;
                return true;
            }

            bool isMismatch = answer is { Verdict: EntriesVerdict.Mismatch };
            long retried = sending.Request.Previous.Index + 1;
            if (sending.ProbeRound != _probeRound)
            {
                GoBackTo(isMismatch ? _next : retried); // failures arrive in any order
                return true;
            }

            _probeRound++;
            _isProbing = true;
            _commitSent = 0;
            GoBackTo(isMismatch ? Math.Min(retried - 1, answer!.Value.Index + 1) : retried); // not null on mismatch
            IsBehindStart = isMismatch && sending.Request.Previous.Index <= sending.Start;
            _isPaused = !isMismatch || IsBehindStart;
            return !_isPaused;
        }
    }

    public void Resume()
    {
        lock (_gate)
        {
            _isPaused = false;
        }
    }

    private void GoBackTo(long index) => _next = Math.Max(Math.Min(_next, index), _matched + 1);

    private (LogPosition Previous, List<LogEntry> Entries)? TryRead(GroupLog log, long last)
    {
        (List<LogEntry>? stored, _stored) = (_stored, null);
        if (log.TermAt(_next - 1) is not { } term)
        {
            return null;
        }

        List<LogEntry> entries = [];
        if (_next <= last && !IsBehindStart)
        {
            if (stored is [var first, ..] && first.Index == _next)
            {
                entries = stored;
            }
            else if (!log.TryReadRecent(_next, last, Limits.EntriesRequestBytesMax, entries))
            {
                _needsStored = true;
                return null;
            }
        }

        return (new LogPosition(_next - 1, term), entries);
    }

    /// <summary>A request in flight.</summary>
    /// <param name="Start">The index before the log's first entry when the request was sent.</param>
    /// <param name="ProbeRound">Increases when probing restarts. Responses from an earlier turn do not decide where to
    /// resume.</param>
    /// <param name="Matched">The index that the follower had acknowledged when the request was sent.</param>
    public readonly record struct Sending(EntriesRequest Request, long Start, int ProbeRound, long Matched);
}
