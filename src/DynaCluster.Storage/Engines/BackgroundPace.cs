using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Spreads compactions, and flushes for which nothing waits, over time. At full speed they would take the processors
/// from requests, and their data would reach the disk ahead of the log's next syncs. One limit applies to all stores of
/// the process, and serves flushes first. Thread-safe.
/// </summary>
public sealed unsafe class BackgroundPace : IDisposable
{
    internal const long SlowestBytesPerSecond = 32 * 1024 * 1024;

    internal const long SlowestCompactionBytesPerSecond = 8 * 1024 * 1024;

    /// <summary>Compactions get the rate that would repay their debt in this time, on top of what new writes need.
    /// </summary>
    internal const int RepaymentSeconds = 300;

    /// <summary>Each further file in a level 0 doubles the rate, so that it is high before writes are slowed down.
    /// </summary>
    internal const int Level0FilesBeforeHurry = RocksTuning.Level0FilesBeforeCompaction + 2;

    /// <summary>Stands for no limit. RocksDB keeps the unused rest of a period's bytes when the rate falls, so a much
    /// higher rate would let a whole flush pass.</summary>
    internal const long FastestBytesPerSecond = 4L * 1024 * 1024 * 1024;

    /// <summary>The limit is at least this many times the rate of writes, because compactions rewrite each byte about
    /// that often in a large store.</summary>
    internal const int WriteRateFactor = 16;

    /// <summary>The rate of writes is measured each time that this much has been written, and at least once a second.
    /// </summary>
    internal const long SampleBytes = 1024 * 1024;

    private const long PeriodMicroseconds = 2_000;

    /// <summary>RocksDB's default: one in this many periods serves compactions before flushes.</summary>
    private const int Fairness = 10;

    /// <summary>Env::IO_USER, which is served first.</summary>
    private const int UserPriority = 3;

    /// <summary>GenericRateLimiter::SetBytesPerSecond, which the C API lacks. The last letter names its parameter's
    /// type, which is long long on macOS.</summary>
    private static readonly string s_setRateSymbol =
        "_ZN7rocksdb18GenericRateLimiter17SetBytesPerSecondE" + (OperatingSystem.IsMacOS() ? "x" : "l");

    /// <summary>GenericRateLimiter::Request.</summary>
    private static readonly string s_requestSymbol = "_ZN7rocksdb18GenericRateLimiter7RequestE"
        + (OperatingSystem.IsMacOS() ? "x" : "l") + "NS_3Env10IOPriorityEPNS_10StatisticsE";

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly delegate* unmanaged<nint, long, void> _setRate;
    private readonly delegate* unmanaged<nint, long, int, nint, void> _request;
    private nint _limiter;
    private int _nudges;
    private bool _isDisposed;
    private long _writtenBytes;
    private (long At, long Bytes) _sample;
    private double _writeRate;
    private CompactionDebt? _debt;
    private int _pacedFlushes;
    private int _waiters;

    internal BackgroundPace(TimeProvider time)
    {
        (_time, _sample) = (time, (time.GetTimestamp(), 0));
        if (NativeLibrary.TryGetExport(RocksLibrary.Load(), s_setRateSymbol, out nint setRate)
            && NativeLibrary.TryGetExport(RocksLibrary.Load(), s_requestSymbol, out nint request))
        {
            _request = (delegate* unmanaged<nint, long, int, nint, void>)request;
            _setRate = (delegate* unmanaged<nint, long, void>)setRate;
            _limiter = RocksNative.rocksdb_ratelimiter_create(FastestBytesPerSecond, PeriodMicroseconds, Fairness);
        }
    }

    /// <summary>The current limit.</summary>
    internal long BytesPerSecond { get; private set; } = FastestBytesPerSecond;

    internal bool IsLimited => BytesPerSecond < FastestBytesPerSecond;

    /// <summary>How often the limit was lifted.</summary>
    internal long Lifts { get; private set; }

    /// <summary>Lifts the limit until the result is disposed of. Call it before waiting for any flush.</summary>
    public IDisposable Hurry() => new Scope(this, pacedFlushes: 0, waiters: 1);

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            DestroyIfUnused();
        }
    }

    /// <summary>
    /// The limiter's threads wait until a time of the wall clock, so a clock that is set back stops them all. Any
    /// further request hands out the next period's bytes and wakes them. It may block until the next nudge.
    /// </summary>
    /// <returns>False if there is no limiter.</returns>
    internal bool Nudge()
    {
        lock (_gate)
        {
            if (_limiter == 0)
            {
                return false;
            }

            _nudges++;
        }

        _request(*(nint*)_limiter, 1, UserPriority, 0);
        lock (_gate)
        {
            _nudges--;
            DestroyIfUnused();
            return true;
        }
    }

    /// <summary>Sets the limit until the result is disposed of, unless something waits.</summary>
    internal IDisposable Slow() => new Scope(this, pacedFlushes: 1, waiters: 0);

    /// <param name="debt">Null to let compactions run at full speed.</param>
    internal void PaceCompactions(CompactionDebt? debt)
    {
        lock (_gate)
        {
            _debt = debt;
            if (_time.GetElapsedTime(_sample.At).TotalSeconds >= 1)
            {
                SampleWriteRate();
            }

            Change(pacedFlushes: 0, waiters: 0);
        }
    }

    /// <summary>Makes a store obey the limit, unless this system's RocksDB cannot change it.</summary>
    internal void ApplyTo(nint options)
    {
        if (_limiter != 0)
        {
            RocksNative.rocksdb_options_set_ratelimiter(options, _limiter);
        }
    }

    internal void NoteWritten(long bytes)
    {
        long written = Interlocked.Add(ref _writtenBytes, bytes);
        if (written / SampleBytes == (written - bytes) / SampleBytes)
        {
            return;
        }

        lock (_gate)
        {
            SampleWriteRate();
            Change(pacedFlushes: 0, waiters: 0);
        }
    }

    private void DestroyIfUnused()
    {
        if (_isDisposed && _nudges == 0 && _limiter != 0)
        {
            RocksNative.rocksdb_ratelimiter_destroy(_limiter);
            _limiter = 0;
        }
    }

    private void SampleWriteRate()
    {
        (long At, long Bytes) now = (_time.GetTimestamp(), Volatile.Read(ref _writtenBytes));
        double seconds = Math.Max(_time.GetElapsedTime(_sample.At, now.At).TotalSeconds, 1e-9);
        (_writeRate, _sample) = ((now.Bytes - _sample.Bytes) / seconds, now);
    }

    private double ChooseRate()
    {
        double needed = WriteRateFactor * _writeRate;
        double flushing = _pacedFlushes > 0 ? Math.Max(needed, SlowestBytesPerSecond) : 0;
        if (_waiters > 0 || _debt?.Pressure > 0 || (_debt is null && flushing == 0))
        {
            return FastestBytesPerSecond;
        }

        return _debt is not { } debt ? flushing : Math.Max(
            flushing,
            (Math.Max(needed, SlowestCompactionBytesPerSecond) + ((double)debt.Bytes / RepaymentSeconds))
                * Math.Pow(2, Math.Max(0, debt.Level0Files - Level0FilesBeforeHurry)));
    }

    private void Change(int pacedFlushes, int waiters)
    {
        lock (_gate)
        {
            (_pacedFlushes, _waiters) = (_pacedFlushes + pacedFlushes, _waiters + waiters);
            long rate = (long)Math.Min(ChooseRate(), FastestBytesPerSecond);
            if (rate != BytesPerSecond && _limiter != 0)
            {
                (BytesPerSecond, Lifts) = (rate, Lifts + (rate == FastestBytesPerSecond ? 1 : 0));
                _setRate(*(nint*)_limiter, rate); // the C API's handle begins with a shared pointer to the limiter
            }
        }
    }

    private sealed class Scope : IDisposable
    {
        private readonly (BackgroundPace Pace, int PacedFlushes, int Waiters) _change;

        public Scope(BackgroundPace pace, int pacedFlushes, int waiters)
        {
            _change = (pace, pacedFlushes, waiters);
            pace.Change(pacedFlushes, waiters);
        }

        public void Dispose() => _change.Pace.Change(-_change.PacedFlushes, -_change.Waiters);
    }
}
