using DynaCluster.Consensus.Logs;

namespace DynaCluster.Consensus.Replication;

/// <summary>
/// Reports each commit index a short time after the commit. Under a steady load, further entries have carried it to the
/// followers by then, and they need no notice. Thread-safe.
/// </summary>
internal sealed class CommitNotices : IDisposable
{
    /// <summary>A commit is reported after at least this time, and at most twice this time.</summary>
    private static readonly TimeSpan s_delay = TimeSpan.FromMilliseconds(5);

    private readonly GroupLog _log;
    private readonly Action _report;

    /// <summary>Null if the group has a loop, which waits without a timer.</summary>
    private readonly ITimer? _timer;

    /// <summary>The index of the next report; 0 if none is scheduled.</summary>
    private long _scheduled;

    public CommitNotices(GroupLog log, TimeProvider time, Action<long> isDue)
    {
        _log = log;
        _report = () =>
        {
            long commit = Interlocked.Exchange(ref _scheduled, 0);
            isDue(commit);
            if (log.QuorumIndex > commit)
            {
                Schedule();
            }
        };
        _timer = log.Loop is null
            ? time.CreateTimer(_ => _report(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan)
            : null;
    }

    public void Schedule()
    {
        if (_log.QuorumIndex is > 0 and var commit && Interlocked.CompareExchange(ref _scheduled, commit, 0) == 0)
        {
            _log.Loop?.CallAfter(s_delay, _report);
            _timer?.Change(s_delay, Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => _timer?.Dispose();
}
