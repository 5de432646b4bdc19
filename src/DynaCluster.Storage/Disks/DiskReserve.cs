using DynaCluster.Model.Files;

namespace DynaCluster.Storage.Disks;

/// <summary>
/// Keeps some disk space free so that deletes, trims and flushes can always proceed. Below the reserve, writes that add
/// data are rejected with a retryable error. Far below it, the ballast is released, and it is recreated when space
/// returns. Thread-safe. Checks free space at most once a second, or more often if the reserve is small.
/// </summary>
public sealed class DiskReserve : FreeSpace, IDisposable
{
    /// <summary>Writes that add data are accepted again when free space exceeds the reserve by an eighth.</summary>
    private const int HysteresisDivisor = 8;

    /// <summary>
    /// An upper bound on how fast a disk fills. It sets the sampling interval, so that no more than the reserve can be
    /// used up between two samples.
    /// </summary>
    private const double FillBytesPerSecondMax = 1024 * 1024 * 1024;

    private static readonly TimeSpan s_intervalMin = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_intervalMax = TimeSpan.FromSeconds(1);

    private readonly Func<DiskSpace> _probe;
    private readonly long? _reserveBytes;
    private readonly Ballast? _ballast;
    private readonly TimeProvider _time;
    private readonly Lock _sampling = new();
    private DiskSpace _space;
    private long _capacityBytes;
    private long _freeBytes;
    private long _sampledAt;
    private TimeSpan _interval;
    private volatile bool _isNearlyFull;

    /// <param name="probe">Measures the disk's current space. If it throws IOException, the last sample stays in
    /// use.</param>
    /// <param name="reserveBytes">If null, <see cref="DiskShares"/> derives the reserve from the largest capacity that
    /// has been sampled.</param>
    /// <param name="ballast">The ballast file, or null for none. It is created immediately if there is space.</param>
    public DiskReserve(Func<DiskSpace> probe, long? reserveBytes, Ballast? ballast, TimeProvider time)
    {
        _probe = probe;
        _reserveBytes = reserveBytes;
        _ballast = ballast;
        _time = time;
        Sample();
    }

    public override bool IsNearlyFull
    {
        get
        {
            if (_time.GetElapsedTime(Interlocked.Read(ref _sampledAt)) >= _interval && _sampling.TryEnter())
            {
                try
                {
                    Sample();
                }
                finally
                {
                    _sampling.Exit();
                }
            }

            return _isNearlyFull;
        }
    }

    /// <summary>The disk space at the last sample.</summary>
    public DiskSpace Space
    {
        get
        {
            lock (_sampling)
            {
                return _space;
            }
        }
    }

    /// <summary>
    /// The free space at the last sample, including the ballast, which is compared with the reserve. Reading it never
    /// waits for the disk.
    /// </summary>
    public override long FreeBytes => Math.Max(0, Interlocked.Read(ref _freeBytes));

    public override long ReserveBytes
        => _reserveBytes ?? new DiskShares(Interlocked.Read(ref _capacityBytes)).ReserveBytes;

    /// <summary>Measures the disk now, after a write has found it full, and releases the ballast.</summary>
    public override void NoteFull()
    {
        lock (_sampling)
        {
            Sample();
            _ballast?.GiveUp();
        }
    }

    public void Dispose() => _ballast?.Dispose();

    private void Sample()
    {
        try
        {
            _space = _probe();
            Interlocked.Exchange(ref _capacityBytes, Math.Max(_capacityBytes, _space.Room));
        }
        catch (IOException)
        {
            // Keep the last sample, because a failed probe does not show whether the disk is full.
        }

        Interlocked.Exchange(ref _sampledAt, _time.GetTimestamp());
        long reserve = ReserveBytes;
        _interval = reserve == 0
            ? s_intervalMax
            : TimeSpan.FromSeconds(Math.Clamp(
                reserve / FillBytesPerSecondMax, s_intervalMin.TotalSeconds, s_intervalMax.TotalSeconds));

        // The ballast counts as free space, because it can be released for deletes and flushes.
        long free = _space.Available + (_ballast?.ReservedBytes ?? 0);
        Interlocked.Exchange(ref _freeBytes, free);
        _isNearlyFull = _isNearlyFull ? free < reserve + (reserve / HysteresisDivisor) : free < reserve;
        if (_ballast is null)
        {
            return;
        }

        if (_isNearlyFull && _space.Available < _ballast.Bytes)
        {
            _ballast.GiveUp();
        }
        else if (!_isNearlyFull && _space.Available > 2 * _ballast.Bytes)
        {
            _ballast.Take();
        }
    }
}
