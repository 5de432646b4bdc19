using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;

namespace DynaCluster.Routing.Caching;

/// <summary>
/// Keeps a group's marks up to date while the group is being read, by asking its leader what has changed. Each response
/// grants a lease, without which reads bypass the cache. Thread-safe.
/// </summary>
internal sealed class GroupWatch(uint group, GroupMarks marks, IPartitionChannel leaders, CacheSettings settings)
    : BackgroundTask(settings.Failed)
{
    /// <summary>How long a watch response is valid after its request was sent. Clock rates may differ by 10%.</summary>
    private static readonly TimeSpan s_cacheLeaseDuration = 0.9 * Limits.CacheLagMax;

    /// <summary>The pause between watches of a group, so that other nodes' writes invalidate a hot key at most this
    /// often.</summary>
    internal static readonly TimeSpan CacheWatchPause = TimeSpan.FromMilliseconds(10);

    /// <summary>A group that has had no read for this long is no longer watched.</summary>
    internal static readonly TimeSpan CacheWatchIdle = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private TaskCompletionSource _read = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _wasRead;
    private volatile Lease? _lease;
    private ulong _wantedEpoch;
    private long? _readAt;

    public GroupMarks Marks => marks;

    /// <summary>Notes a read, which starts the watch or keeps it going.</summary>
    /// <returns>The index that the read must show; null if the marks may be too old.</returns>
    public long? NeedOf(uint tag, ulong rangeEpoch, long now)
    {
        if (!_wasRead || rangeEpoch > Volatile.Read(ref _wantedEpoch))
        {
            lock (_lock)
            {
                (_wasRead, _wantedEpoch) = (true, Math.Max(_wantedEpoch, rangeEpoch));
                _read.TrySetResult();
            }
        }

        // A lease is published after its marks, so it is read before them (hazard D8).
        return _lease is { } lease && lease.RangeEpoch == rangeEpoch
            && settings.Time.GetElapsedTime(lease.SentAt, now) < s_cacheLeaseDuration
            ? marks.NeedOf(tag)
            : null;
    }

    protected override async Task ActAsync()
    {
        await WaitForReadsAsync();
        ulong epoch = Volatile.Read(ref _wantedEpoch);
        long after = _lease is { } last && last.RangeEpoch == epoch ? last.Through : 0;
        long sentAt = settings.Time.GetTimestamp(); // a late response must not extend the lease (hazard D7)
        WatchResponse? response = await AskAsync(new WatchRequest { Group = group, RangeEpoch = epoch, After = after });
        if (response is not null)
        {
            marks.RaiseAll(response.Reset ? response.Through : 0);
            foreach (uint tag in response.Tags)
            {
                marks.Raise(tag, response.Through);
            }

            _lease = new Lease(epoch, response.Through, sentAt);
        }

        await Task.Delay(response is null ? s_retryPause : CacheWatchPause, settings.Time, Stopping);
    }

    private async Task WaitForReadsAsync()
    {
        Task read;
        lock (_lock)
        {
            if (_wasRead)
            {
                (_wasRead, _readAt) = (false, settings.Time.GetTimestamp());
                _read = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            read = _read.Task;
        }

        if (_readAt is not { } at || settings.Time.GetElapsedTime(at) > CacheWatchIdle)
        {
            await read.OnContext().WaitAsync(Stopping);
        }
    }

    /// <returns>Null if no leader has responded in time.</returns>
    private async Task<WatchResponse?> AskAsync(WatchRequest request)
    {
        using CancellationTokenSource late = new(s_cacheLeaseDuration, settings.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(late.Token, Stopping);
        try
        {
            return await leaders.AskAsync(request, ending.Token) is { Error: null } response ? response : null;
        }
        catch (OperationCanceledException) when (!Stopping.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>The marks include the changes up to an index, and so all that were acknowledged before a time.
    /// </summary>
    private sealed record Lease(ulong RangeEpoch, long Through, long SentAt);
}
