using DynaCluster.Storage.Engines;

namespace DynaCluster.Storage.Rows;

/// <summary>A cursor over one range of the <see cref="RowCache"/>, whose rows are all from one applied index.</summary>
public sealed unsafe class CachedCursor : IStorageCursor
{
    private readonly bool _reverse;
    private readonly bool _hasEnd;
    private RowBlock* _block;

    /// <summary>The offsets of the rows that have not been returned yet.</summary>
    private (int Start, int End) _rest;

    private int _current;

    /// <param name="block">The cursor takes over the reference.</param>
    internal CachedCursor(RowBlock* block, ReadOnlySpan<byte> low, ReadOnlySpan<byte> high, bool reverse)
    {
        RangeRows rows = new(block->Content);
        _block = block;
        (_reverse, _rest) = (reverse, rows.Find(low, high));
        _hasEnd = reverse ? !Keys.IsBelow(low, rows.Low) : !Keys.IsBelow(rows.High, high);
    }

    /// <summary>The cursor has ended where the cached range ends, and the store may have more. The caller must discard
    /// the rows and read the store, because the store may also be at a later index.</summary>
    public bool IsCutShort { get; private set; }

    public ReadOnlySpan<byte> Key => RangeRows.KeyAt(Content, _current);

    public ReadOnlySpan<byte> Value => RangeRows.ValueAt(Content, _current);

    private ReadOnlySpan<byte> Content
        => _block is null ? throw new ObjectDisposedException(nameof(CachedCursor)) : _block->Content;

    public bool MoveNext()
    {
        if (_rest.Start == _rest.End)
        {
            IsCutShort = !_hasEnd;
            return false;
        }

        if (_reverse)
        {
            _current = _rest.End = RangeRows.StartOf(Content, _rest.End);
        }
        else
        {
            (_current, _rest.Start) = (_rest.Start, RangeRows.EndOf(Content, _rest.Start));
        }

        return true;
    }

    public void Dispose()
    {
        if (_block is not null)
        {
            RowBlock.Release(_block);
            _block = null;
        }
    }
}
