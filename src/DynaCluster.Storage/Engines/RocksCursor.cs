using System.Runtime.InteropServices;
using DynaCluster.Model;

namespace DynaCluster.Storage.Engines;

/// <param name="Snapshot">0 to read the newest state.</param>
internal readonly record struct CursorMode(bool IsReverse, CursorUse Use, nint Snapshot = 0);

/// <summary>A RocksDB iterator and the native memory for its bounds, which the iterator points to.</summary>
internal sealed unsafe class RocksCursor : IStorageCursor
{
    private const int ReadaheadBytesMax = 256 * 1024;

    /// <summary>A cursor that reads less than this needs one or two blocks from each file.</summary>
    private const int ReadaheadBytesMin = 16 * 1024;

    /// <summary>One step on the cache passes at most this many dead entries. More count as a miss.</summary>
    private const ulong CachedSkipsMax = 128;

    private readonly RocksEngine _engine;
    private readonly CachedReads? _cached = CachedReads.Current;
    private readonly bool _reverse;
    private byte* _bounds;
    private nint _options;
    private nint _iterator;
    private bool _begun;
    private bool _ended;

    public RocksCursor(
        RocksEngine engine, ColumnFamily family, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, CursorMode mode)
    {
        engine.CursorOpened();
        _engine = engine;
        _reverse = mode.IsReverse;
        low = low.IsEmpty ? low : StoreCipher.Stored(engine.Cipher, family, low);
        high = high.IsEmpty ? high : StoreCipher.Stored(engine.Cipher, family, high);
        _bounds = (byte*)NativeMemory.Alloc((nuint)(low.Length + high.Length + 1));
        low.CopyTo(new Span<byte>(_bounds, low.Length));
        high.CopyTo(new Span<byte>(_bounds + low.Length, high.Length));
        _options = RocksNative.rocksdb_readoptions_create();
        if (!low.IsEmpty)
        {
            RocksNative.rocksdb_readoptions_set_iterate_lower_bound(_options, _bounds, (nuint)low.Length);
        }

        if (!high.IsEmpty)
        {
            RocksNative.rocksdb_readoptions_set_iterate_upper_bound(
                _options, _bounds + low.Length, (nuint)high.Length);
        }

        if (mode.Snapshot != 0)
        {
            RocksNative.rocksdb_readoptions_set_snapshot(_options, mode.Snapshot);
        }

        SetUse(mode.Use);
        _iterator = RocksNative.rocksdb_create_iterator_cf(engine.Handle, _options, engine.Family(family));
    }

    /// <summary>The cursor has ended before the end of its range, because it may read only the cache.</summary>
    public bool HasMissed { get; private set; }

    public ReadOnlySpan<byte> Key
    {
        get
        {
            nuint length;
            byte* key = RocksNative.rocksdb_iter_key(PositionedIterator(), &length);
            return new ReadOnlySpan<byte>(key, (int)length);
        }
    }

    public ReadOnlySpan<byte> Value
    {
        get
        {
            nuint length;
            byte* value = RocksNative.rocksdb_iter_value(PositionedIterator(), &length);
            return new ReadOnlySpan<byte>(value, (int)length);
        }
    }

    public bool MoveNext()
    {
        ObjectDisposedException.ThrowIf(_iterator == 0, this);
        if (_ended)
        {
            return false;
        }

        if (!_begun)
        {
            _begun = true;
            Begin();
        }
        else if (_reverse)
        {
            RocksNative.rocksdb_iter_prev(_iterator);
        }
        else
        {
            RocksNative.rocksdb_iter_next(_iterator);
        }

        if (RocksNative.rocksdb_iter_valid(_iterator) != 0)
        {
            return true;
        }

        // Report the iterator's error, because an unreadable block must not look like the end of the range.
        _ended = true;
        nint error = 0;
        RocksNative.rocksdb_iter_get_error(_iterator, &error);
        if (_cached is null)
        {
            _engine.Check(error);
        }
        else if (_engine.IsIncomplete(error))
        {
            HasMissed = true;
            _cached.Miss();
        }

        return false;
    }

    public void Dispose()
    {
        if (_iterator == 0)
        {
            return;
        }

        RocksNative.rocksdb_iter_destroy(_iterator);
        RocksNative.rocksdb_readoptions_destroy(_options);
        NativeMemory.Free(_bounds);
        _iterator = 0;
        _options = 0;
        _bounds = null;
        _engine.CursorClosed();
    }

    private void SetUse(CursorUse use)
    {
        if (_cached is not null)
        {
            RocksNative.rocksdb_readoptions_set_read_tier(_options, RocksNative.CacheTier);
            if (use.SkipsGaps)
            {
                RocksNative.rocksdb_readoptions_set_max_skippable_internal_keys(_options, CachedSkipsMax);
            }

            return;
        }

        // A scan may fill a cache that has free capacity, so that repeated scans of a small table stay fast.
        if (use.IsScan && !_engine.Resources.HasCacheRoomFor(use.ExpectedBytes))
        {
            RocksNative.rocksdb_readoptions_set_fill_cache(_options, 0);
        }

        if (use.ExpectedBytes >= ReadaheadBytesMin && !_reverse)
        {
            RocksNative.rocksdb_readoptions_set_readahead_size(
                _options, (nuint)Math.Min(use.ExpectedBytes, ReadaheadBytesMax));
        }
    }

    /// <summary>
    /// Returns the iterator after checking that it is positioned on an entry. Otherwise RocksDB would read invalid
    /// memory.
    /// </summary>
    private nint PositionedIterator()
    {
        ObjectDisposedException.ThrowIf(_iterator == 0, this);
        Invariant.That(_begun && !_ended);
        return _iterator;
    }

    private void Begin()
    {
        // These seeks respect the bounds in the read options.
        if (_reverse)
        {
            RocksNative.rocksdb_iter_seek_to_last(_iterator);
        }
        else
        {
            RocksNative.rocksdb_iter_seek_to_first(_iterator);
        }
    }
}
