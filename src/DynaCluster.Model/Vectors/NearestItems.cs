using DynaCluster.Model.Tables;

namespace DynaCluster.Model.Vectors;

/// <param name="Key">The storage key of the entry, which breaks ties.</param>
/// <param name="Item">An encoded map; empty if the response would be too large with it.</param>
/// <param name="Size">Of the item, as DynamoDB counts it.</param>
public readonly record struct NearItem(float Score, ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Item, int Size);

/// <summary>
/// The best results of a search so far, best first, each key once. It keeps only the items that fit into a response,
/// and the scores of the others (hazard V12). Not thread-safe.
/// </summary>
public sealed class NearestItems(VectorDistance distance, int count)
{
    private readonly List<NearItem> _items = new(count + 1);

    public IReadOnlyList<NearItem> Items => _items;

    /// <summary>The score that a further item must reach; null while there is room for any.</summary>
    public float? Worst => _items.Count < count ? null : _items[^1].Score;

    /// <summary>The memory that the kept items take.</summary>
    public long Bytes { get; private set; }

    /// <summary>The size of all results, as DynamoDB counts it.</summary>
    public long Size { get; private set; }

    public bool Admits(float score, ReadOnlySpan<byte> key) => _items.Count < count || Precedes(score, key, _items[^1]);

    /// <summary>An entry that is read twice, perhaps in two versions, keeps its first result (hazard V9).</summary>
    public void Add(NearItem item)
    {
        if (!Admits(item.Score, item.Key.Span) || _items.Exists(known => known.Key.Span.SequenceEqual(item.Key.Span)))
        {
            return;
        }

        int at = _items.FindIndex(known => Precedes(item.Score, item.Key.Span, known));
        _items.Insert(at < 0 ? _items.Count : at, item);
        if (_items.Count > count)
        {
            _items.RemoveAt(count);
        }

        (Size, Bytes) = (0, 0);
        for (int i = 0; i < _items.Count; i++)
        {
            if ((Size += _items[i].Size) > Limits.SearchResponseBytesMax)
            {
                _items[i] = _items[i] with { Item = default };
            }

            Bytes += _items[i].Item.Length;
        }
    }

    private bool Precedes(float score, ReadOnlySpan<byte> key, in NearItem other)
        => score == other.Score ? key.SequenceCompareTo(other.Key.Span) < 0
            : score > other.Score == (distance == VectorDistance.DotProduct);
}
