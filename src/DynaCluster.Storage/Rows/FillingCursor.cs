using System.Buffers;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Rows;

/// <summary>What a fill needs to know from the time before its cursor was opened.</summary>
internal sealed record RangeFill(long Owner, RowKind Kind, long Version, byte[] Low, byte[] High)
{
    public required bool IsReverse { get; init; }
}

/// <summary>A cursor of the store. When it is disposed of, the range that it has read enters the row cache.</summary>
internal sealed unsafe class FillingCursor(IStorageCursor stored, RowCache cache, RangeFill fill) : IStorageCursor
{
    private const int FirstBufferBytes = 16 * 1024;

    private readonly CachedReads? _scope = CachedReads.Current;

    /// <summary>The records of <see cref="RangeRows"/>, in the order in which they were read.</summary>
    private byte[] _records = [];

    private int _length;
    private bool _hasEnded;
    private bool _isAbandoned;

    public ReadOnlySpan<byte> Key => stored.Key;

    public ReadOnlySpan<byte> Value => stored.Value;

    public bool MoveNext()
    {
        bool wasAbandoned = _isAbandoned;
        _isAbandoned = true; // if the store throws, the cursor may have passed a row
        _hasEnded = !stored.MoveNext();
        _isAbandoned = wasAbandoned || (_hasEnded ? _scope is { HasMissed: true } : !TryRecord()); // hazard L5
        return !_hasEnded;
    }

    public void Dispose()
    {
        stored.Dispose();
        if (!_isAbandoned && (_hasEnded || _length > 0))
        {
            Fill(_records.AsSpan(0, _length));
        }

        ArrayPool<byte>.Shared.Return(_records);
        (_records, _isAbandoned) = ([], true);
    }

    private bool TryRecord()
    {
        int length = _length + RangeRows.LengthOf(Key, Value);
        if (length > cache.BlockBytesMax)
        {
            return false;
        }

        if (length > _records.Length)
        {
            byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(2 * length, FirstBufferBytes));
            _records.AsSpan(0, _length).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_records);
            _records = larger;
        }

        _length += RangeRows.Write(_records.AsSpan(_length), Key, Value);
        return true;
    }

    private void Fill(ReadOnlySpan<byte> records)
    {
        ReadOnlySpan<byte> last = _hasEnded ? default : RangeRows.KeyAt(records, RangeRows.StartOf(records, _length));
        ReadOnlySpan<byte> low = _hasEnded || !fill.IsReverse ? fill.Low : last;
        ReadOnlySpan<byte> high = _hasEnded || fill.IsReverse ? fill.High : Keys.After(last);
        RowName name = cache.NameOf(fill.Owner, fill.Kind, GroupRows.PartitionOf(fill.Low));
        RowBlock* block = RowBlock.Create(name, RangeRows.LengthOf(low, high) + records.Length);
        Span<byte> rows = block->Content[RangeRows.Write(block->Content, low, high)..];
        for (int start = 0, end; start < records.Length; start = end)
        {
            end = RangeRows.EndOf(records, start);
            records[start..end].CopyTo(rows[(fill.IsReverse ? records.Length - end : start)..]);
        }

        cache.Fill(name, fill.Version, block);
    }
}
