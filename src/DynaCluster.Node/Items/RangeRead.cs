using System.Diagnostics.CodeAnalysis;
using DynaCluster.Expressions;
using DynaCluster.Model;
using DynaCluster.Model.Items;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Tables;
using DynaCluster.Protocol;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Rows;
using Google.Protobuf;

namespace DynaCluster.Node.Items;

/// <summary>
/// Reads one page of a Query or Scan from an ordered range of items or index entries. The page ends when `limit` items
/// have been evaluated or their DynamoDB sizes reach the page size limit; the item that crosses it is included. Base
/// items fetched for index entries are counted separately against the same limit. A long page is read in
/// two parts, so that the thread which received the request is soon free for point reads. A write may move an entry
/// from one part to the other, or away from its fetched item, so the page is then read again from one snapshot.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The caller gets the response, and disposes it.")]
internal sealed class RangeRead
{
    private const int ReadUnitBytes = 4096;

    /// <summary>A page also ends after this many bytes of its filter and projection have been evaluated, which takes a
    /// fraction of a second. Only those with thousands of entries reach it.</summary>
    private const long EvaluatedPlanBytesMax = 256 * 1024 * 1024;

    /// <summary>Most item collections are small, and readahead applies to every file that a Query visits.</summary>
    private const int QueryReadaheadBytes = 64 * 1024;

    private readonly PartitionState _state;
    private readonly TableSchema _schema;
    private readonly RangeRequest _request;
    private readonly LocalIndexSchema? _index;
    private readonly GlobalIndexSchema? _global;
    private readonly bool _fetches;
    private readonly ItemWriter _output;
    private RangeResponse _response = new();
    private long _fetchedBytes;

    /// <summary>Only the start of a Query enters the row cache. The rest belongs to a walk through a large partition,
    /// which would displace other rows.</summary>
    private bool _fills;

    /// <summary>The version of the page's rows before the first of them was read.</summary>
    private (long Owner, long Writes)? _version;

    /// <summary>Null in the first piece, which fetches through the row cache.</summary>
    private IStorageSnapshot? _items;

    private RangeRead(PartitionState state, TableSchema schema, RangeRequest request, ItemWriter output)
    {
        _state = state;
        _schema = schema;
        _request = request;
        _output = output;
        _global = GlobalOf(schema, request);
        _index = request.Index == 0 || _global is not null
            ? null
            : schema.LocalIndexes.First(index => index.Id == request.Index);
        _fetches = _index is { } index && BaseFetch.IsNeeded(schema, index, request);
    }

    private ColumnFamily Family => _request.Index == 0 ? ColumnFamily.Items : ColumnFamily.LocalIndex;

    private long BytesMax => _request.MaxBytes == 0 ? Limits.PageBytesMax : _request.MaxBytes;

    private bool IsQuery => KeyCodec.HaveSameHash(_request.Low.Span, _request.High.Span);

    /// <param name="first">Null to read the first piece. If that has a <see cref="RangeResponse.Rest"/>, pass it here
    /// to complete it.</param>
    public static RangeResponse Read(
        PartitionState state, TableSchema schema, RangeRequest request, RangeResponse? first = null)
    {
        if (request.Index >= GlobalIndexSchema.FirstId && GlobalOf(schema, request) is null)
        {
            return new RangeResponse(); // the index is not known to the group yet, or was deleted
        }

        using var output = new ItemWriter(Limits.FirstPieceBytes);
        var read = new RangeRead(state, schema, request, output);
        if (first?.Rest is { } rest)
        {
            (read._response, read._fetchedBytes, read._version) = (first, rest.FetchedBytes, rest.Version);
            first.Rest = null;
            read.ReadRest(rest.After);
        }
        else
        {
            read.ReadFirstPiece();
        }

        return read._response;
    }

    private static GlobalIndexSchema? GlobalOf(TableSchema schema, RangeRequest request)
        => request.Index < GlobalIndexSchema.FirstId
            ? null
            : schema.GlobalIndexes.FirstOrDefault(index => index.Id == request.Index);

    /// <summary>Every change of an LSI entry also changes its item, so the items' version covers both.</summary>
    /// <returns>Null for a Scan, whose rows have no common version.</returns>
    private (long Owner, long Writes)? ReadVersion()
    {
        if (_fetches)
        {
            return KeyCodec.ItemEdgeOf(_request.Low.Span, _request.High.Span) is { } edge
                ? _state.Rows.VersionOf(ColumnFamily.Items, edge)
                : null;
        }

        return IsQuery ? _state.Rows.VersionOf(Family, _request.Low.Span) : null;
    }

    private bool IsUnchanged() => _version is { } before && ReadVersion() == before;

    private void ReadFirstPiece()
    {
        (_fills, _version) = (IsQuery && _request.After.IsEmpty, ReadVersion());
        if (!TryNarrow(_request.After.Span, out ReadOnlySpan<byte> low, out ReadOnlySpan<byte> high))
        {
            return;
        }

        if (!_fetches || _version is not null)
        {
            bool isCached = IsQuery && TryReadCached(low, high);
            if (!isCached)
            {
                using IStorageCursor cursor = Open(low, high, isFirstPiece: true);
                ReadRows(cursor, isFirstPiece: true);
            }

            if (IsQuery)
            {
                _state.Rows.CountPage(low, isCached);
            }
        }

        if (_fetches && !IsUnchanged())
        {
            _response = new RangeResponse { Rest = new PageRest([], FetchedBytes: 0, Version: null) };
        }
        else if (_output.Length > 0 && IsQuery && _response.Rest is null)
        {
            // A new array for each page would displace the processor's caches.
            PooledValue items = new(_output.Written);
            _response.Items = UnsafeByteOperations.UnsafeWrap(items.Memory);
            _response.Borrow(items);
        }
        else
        {
            AppendOutput();
        }
    }

    private void ReadRest(ReadOnlySpan<byte> after)
    {
        // An item never moves within its table, and a Scan's page comes from several groups anyway.
        bool isTableScan = _request.Index == 0 && !IsQuery;
        if (!(isTableScan || IsUnchanged()) || !TryReadFrom(after, needsSameVersion: !isTableScan))
        {
            (_response, _fetchedBytes) = (new RangeResponse(), 0);
            TryReadFrom(_request.After.Span, needsSameVersion: false);
        }

        AppendOutput();
    }

    /// <returns>False if the cursor may show another state than the first piece. Nothing has been read then.</returns>
    private bool TryReadFrom(ReadOnlySpan<byte> after, bool needsSameVersion)
    {
        if (!TryNarrow(after, out ReadOnlySpan<byte> low, out ReadOnlySpan<byte> high))
        {
            return true;
        }

        using IStorageCursor cursor = Open(low, high, isFirstPiece: false);
        using IStorageSnapshot? items = _items;
        if (needsSameVersion && !IsUnchanged())
        {
            return false;
        }

        ReadRows(cursor, isFirstPiece: false);
        return true;
    }

    /// <returns>False if nothing of the requested range follows the key.</returns>
    private bool TryNarrow(ReadOnlySpan<byte> after, out ReadOnlySpan<byte> low, out ReadOnlySpan<byte> high)
    {
        low = _request.Low.Span;
        high = _request.High.Span;
        if (!after.IsEmpty && _request.Reverse)
        {
            high = after.SequenceCompareTo(high) < 0 ? after : high;
        }
        else if (!after.IsEmpty && after.SequenceCompareTo(low) >= 0)
        {
            byte[] successor = [.. after, 0];
            low = successor;
        }

        return low.SequenceCompareTo(high) < 0;
    }

    private void AppendOutput()
    {
        if (_output.Length > 0)
        {
            byte[] items = GC.AllocateUninitializedArray<byte>(_response.Items.Length + _output.Length);
            _response.Items.Span.CopyTo(items);
            _output.Written.CopyTo(items.AsSpan(_response.Items.Length));
            _response.Items = UnsafeByteOperations.UnsafeWrap(items);
        }
    }

    /// <returns>False if the row cache lacks a part of the first piece. Nothing has been read then.</returns>
    private bool TryReadCached(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high)
    {
        using CachedCursor? cursor = _state.Rows.OpenCached(Family, low, high, _request.Reverse);
        if (cursor is null)
        {
            return false;
        }

        ReadRows(cursor, isFirstPiece: true);
        if (cursor.IsCutShort)
        {
            (_response, _fetchedBytes) = (new RangeResponse(), 0);
            _output.Truncate(0);
        }

        return !cursor.IsCutShort;
    }

    private IStorageCursor Open(ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool isFirstPiece)
    {
        long expected = IsQuery || isFirstPiece ? Math.Min(BytesMax, QueryReadaheadBytes) : BytesMax;
        CursorUse use = CursorUse.ForPage(_request.Limit, expected, !IsQuery) with { SkipsGaps = !low.IsEmpty };
        ReadPool.NoteResultSize(use.ExpectedBytes); // the readahead takes that much for each file

        if (_fetches && !isFirstPiece)
        {
            (IStorageCursor entries, _items) = _state.OpenIndex(low, high, _request.Reverse, use);
            return entries;
        }

        return _fills
            ? _state.Rows.OpenFilling(Family, low, high, _request.Reverse, use)
            : _state.OpenCursor(Family, low, high, _request.Reverse, use);
    }

    private void ReadRows(IStorageCursor cursor, bool isFirstPiece)
    {
        (bool isTable, long bytesMax) = (_request.Index == 0, BytesMax);
        long planBytes = _request.Filter.Length + _request.Projection.Length;
        while (cursor.MoveNext())
        {
            MapView item = new(isTable ? ItemHeader.ItemOf(cursor.Value) : cursor.Value);
            if (item.Encoded.IsEmpty)
            {
                continue;
            }

            ReadPool.NoteResultSize(_output.Length);
            Evaluate(item, isTable ? ItemHeader.Read(cursor.Value).Size : ItemSize.OfItem(item));
            if (_response.Scanned == _request.Limit || _response.ScannedBytes >= (ulong)bytesMax
                || _fetchedBytes >= bytesMax || _response.Scanned * planBytes >= EvaluatedPlanBytesMax)
            {
                _response.Stopped = true;
                _response.LastKey = UnsafeByteOperations.UnsafeWrap(KeyOf(item));
                break;
            }

            // If at least half of the limit has been read, changing threads would cost more than it saves.
            if (isFirstPiece && (long)_response.ScannedBytes + _fetchedBytes > Limits.FirstPieceBytes
                && (_request.Limit == 0 || 2L * _response.Scanned < _request.Limit))
            {
                _response.Rest = new PageRest(cursor.Key.ToArray(), _fetchedBytes, _version);
                break;
            }
        }
    }

    private void Evaluate(MapView stored, int size)
    {
        _response.Scanned++;
        _response.ScannedBytes += (ulong)size;
        _response.UnbilledBytes += size - BilledSize.OfRead(_schema, stored, size);
        if (!_fetches)
        {
            Add(stored);
            return;
        }

        // Pooled, as for GetItem: one page fetches up to a megabyte of items.
        byte[] key = ItemExtracts.StorageKey(_schema, stored);
        using PooledValue? found =
            _items is null ? _state.Rows.Read(key, _fills) : _items.Read(ColumnFamily.Items, key);
        if (found is not null && ItemHeader.ItemOf(found.Memory.Span) is { IsEmpty: false } item)
        {
            int fetched = ItemHeader.Read(found.Memory.Span).Size;
            _fetchedBytes += fetched;
            _response.FetchUnits += Math.Max(1, (fetched + ReadUnitBytes - 1) / ReadUnitBytes);
            Add(new MapView(item));
        }
    }

    /// <summary>Adds an item to the response if it passes the filter.</summary>
    private void Add(MapView item)
    {
        if (!_request.Filter.IsEmpty && !ConditionEvaluator.Evaluate(_request.Filter.Span, item))
        {
            return;
        }

        _response.Count++;
        if (_request.Select == RangeSelect.Count)
        {
            return;
        }

        if (_request.Projection.IsEmpty)
        {
            _output.Value(new AttributeView(item.Encoded));
        }
        else
        {
            ProjectionEvaluator.Project(_request.Projection.Span, item, _output);
        }
    }

    /// <summary>The key attributes of the table and of the index.</summary>
    private byte[] KeyOf(MapView item)
    {
        using var writer = new ItemWriter(256);
        if (_global is not null)
        {
            ItemExtracts.WriteKey(_schema, _global, item, writer);
        }
        else if (_index is null)
        {
            ItemExtracts.WriteKey(_schema, item, writer);
        }
        else
        {
            ItemExtracts.WriteKey(_schema, _index, item, writer);
        }

        return writer.ToArray();
    }
}
