using System.Buffers;
using DynaCluster.Model;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Storage.Engines.Gaps;

/// <summary>
/// Reads the segments between the known gaps of a range, and adds the gaps that it finds. Like
/// <see cref="RocksCursor"/>, it returns keys and values as they are stored. It must stay on the thread that opened
/// it, because RocksDB counts skipped tombstones for each thread.
/// </summary>
internal sealed class GapCursor : IStorageCursor
{
    /// <summary>Passing this many tombstones takes about as long as a seek.</summary>
    private const long GapTombstonesMin = 16;

    /// <summary>A scan meets many gaps, and would displace those of queries.</summary>
    private const long ScanGapTombstonesMin = 1024;

    private readonly RocksEngine _engine;
    private readonly ColumnFamily _family;
    private readonly GapView _view;
    private readonly CursorMode _mode;
    private nint _counters;
    private RocksCursor? _segment;

    /// <summary>The part of the range that follows the present segment.</summary>
    private (byte[] Low, byte[] High) _rest;

    private int _passedGaps;
    private byte[] _previous = [];
    private int _previousLength = -1;
    private long _skipped;
    private bool _ended;

    public GapCursor(RocksEngine engine, ColumnFamily family, GapView view, CursorMode mode)
    {
        (_engine, _family, _view, _rest) = (engine, family, view, (view.Low, view.High));
        _mode = mode with { Snapshot = view.Snapshot };
        _counters = RocksNative.rocksdb_perfcontext_create();
        RocksNative.rocksdb_set_perf_level(RocksNative.PerfCounts);
        engine.CursorOpened();
    }

    public ReadOnlySpan<byte> Key => Segment.Key;

    public ReadOnlySpan<byte> Value => Segment.Value;

    private RocksCursor Segment => _segment ?? throw new InvariantBrokenException("the cursor is on an entry");

    private long Tombstones => (long)RocksNative.rocksdb_perfcontext_metric(_counters, RocksNative.SkippedDeletes);

    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_counters == 0, this);
        if (_ended)
        {
            return false;
        }

        KeepKey();
        (long before, int gapsBefore) = (Tombstones, _passedGaps);
        _ended = true; // also if a step throws
        bool isFound;
        while (!(isFound = _segment?.MoveNext() == true))
        {
            if (_segment is { HasMissed: true })
            {
                return false;
            }

            if (!OpenSegment())
            {
                break;
            }
        }

        long skipped = Tombstones - before;
        _skipped += skipped;
        if (skipped >= (_mode.Use.IsScan ? ScanGapTombstonesMin : GapTombstonesMin) || _passedGaps - gapsBefore > 1)
        {
            AddGap(isFound ? Plaintext(Key) : null, skipped);
        }

        _ended = !isFound;
        return isFound;
    }

    public void Dispose()
    {
        if (_counters == 0)
        {
            return;
        }

        _segment?.Dispose();
        RocksNative.rocksdb_set_perf_level(RocksNative.PerfDisabled);
        RocksNative.rocksdb_perfcontext_destroy(_counters);
        _counters = 0;
        ArrayPool<byte>.Shared.Return(_previous);
        _engine.GapsOf(_family).Close(_view);
        _engine.Reclamation.NoteSkipped(new DeletedRange(_family, _view.Low, _view.High), _skipped);
        _engine.CursorClosed();
    }

    /// <returns>False at the end of the range.</returns>
    private bool OpenSegment()
    {
        _segment?.Dispose();
        _segment = null;
        while (Keys.IsBelow(_rest.Low, _rest.High))
        {
            (byte[] low, byte[] high) = _rest;
            Gap? gap = _passedGaps < _view.Gaps.Length ? _view.Gaps[_passedGaps] : null;
            if (gap is not null && !(_mode.IsReverse ? Keys.IsBelow(gap.High, high) : Keys.IsBelow(low, gap.Low)))
            {
                _rest = _mode.IsReverse ? (low, gap.Low) : (gap.High, high);
                _passedGaps++;
                continue;
            }

            byte[] edge = _mode.IsReverse ? gap?.High ?? low : gap?.Low ?? high;
            _rest = _mode.IsReverse ? (low, edge) : (edge, high);
            _segment = new RocksCursor(
                _engine, _family, _mode.IsReverse ? edge : low, _mode.IsReverse ? high : edge, _mode);
            return true;
        }

        return false;
    }

    private void KeepKey()
    {
        if (_segment is null)
        {
            return;
        }

        ReadOnlySpan<byte> key = _segment.Key;
        if (_previous.Length < key.Length)
        {
            ArrayPool<byte>.Shared.Return(_previous);
            _previous = ArrayPool<byte>.Shared.Rent(key.Length);
        }

        key.CopyTo(_previous);
        _previousLength = key.Length;
    }

    /// <param name="found">Null at the end of the range.</param>
    private void AddGap(byte[]? found, long tombstones)
    {
        byte[]? previous = _previousLength < 0 ? null : Plaintext(_previous.AsSpan(0, _previousLength));
        (byte[]? below, byte[]? above) = _mode.IsReverse ? (found, previous) : (previous, found);
        Gap gap = new(below is null ? _view.Low : Keys.After(below), above ?? _view.High, tombstones);
        if (Keys.IsBelow(gap.Low, gap.High))
        {
            _engine.GapsOf(_family).Add(_view, gap);
        }
    }

    private byte[] Plaintext(ReadOnlySpan<byte> stored)
    {
        if (_engine.Cipher is not { } cipher)
        {
            return stored.ToArray();
        }

        byte[] key = new byte[stored.Length - AesSiv.IvBytes];
        cipher.DecryptKey(stored, key);
        return key;
    }
}
