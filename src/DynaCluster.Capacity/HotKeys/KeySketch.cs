using DynaCluster.Protocol;
using Google.Protobuf;

namespace DynaCluster.Capacity.HotKeys;

/// <summary>One sampled request for a key.</summary>
/// <param name="Id">A hash of the resource and the whole key.</param>
/// <param name="Hash">The key's position on the ring.</param>
/// <param name="Key">The storage key after its hash.</param>
/// <param name="Weight">The requests that the sample stands for.</param>
internal readonly record struct KeySample(
    uint Table, uint Resource, ulong Id, ulong Hash, ReadOnlyMemory<byte> Key, int Weight);

/// <summary>
/// Finds the most frequent keys with the space-saving algorithm (Metwally et al., 2005): a new key takes over the
/// lowest counter. Every key with more than one part in <paramref name="capacity"/> of the total has a counter. Not
/// thread-safe.
/// </summary>
internal sealed class KeySketch(int capacity)
{
    /// <summary>Longer keys are cut.</summary>
    public const int KeyBytesMax = 128;

    /// <summary>A binary heap with the lowest count first.</summary>
    private readonly List<KeyCount> _heap = [];
    private readonly Dictionary<ulong, int> _positions = [];

    public long Total { get; private set; }

    /// <summary>In no particular order. They change with later samples.</summary>
    public IReadOnlyList<KeyCount> Counters => _heap;

    /// <summary>Adds the counters of several sketches.</summary>
    /// <returns>New counters, the highest first.</returns>
    public static IEnumerable<KeyCount> Merge(IEnumerable<KeyCount> counters, int limit) => counters
        .GroupBy(static one => one.Id, static (_, same) => new KeyCount(same.First())
        {
            Count = same.Sum(static one => one.Count),
            Overcount = same.Sum(static one => one.Overcount),
        })
        .OrderByDescending(static one => one.Count).ThenBy(static one => one.Id).Take(limit);

    public void Add(in KeySample sample)
    {
        Total += sample.Weight;
        if (!_positions.TryGetValue(sample.Id, out int at))
        {
            at = Admit(sample);
        }

        _heap[at].Count += sample.Weight;
        while (at > 0 && _heap[(at - 1) / 2].Count > _heap[at].Count)
        {
            at = Swap(at, (at - 1) / 2);
        }

        for (int child = (2 * at) + 1; child < _heap.Count; child = (2 * at) + 1)
        {
            child += child + 1 < _heap.Count && _heap[child + 1].Count < _heap[child].Count ? 1 : 0;
            if (_heap[child].Count >= _heap[at].Count)
            {
                break;
            }

            at = Swap(at, child);
        }
    }

    private int Admit(in KeySample sample)
    {
        int at = _heap.Count < capacity ? _heap.Count : 0;
        if (at == _heap.Count)
        {
            _heap.Add(new KeyCount());
        }
        else
        {
            _positions.Remove(_heap[at].Id);
        }

        KeyCount counter = _heap[at];
        (counter.Table, counter.Resource, counter.Id, counter.Hash) =
            (sample.Table, sample.Resource, sample.Id, sample.Hash);
        counter.Key = ByteString.CopyFrom(sample.Key.Span[..Math.Min(sample.Key.Length, KeyBytesMax)]);
        (counter.IsCut, counter.Overcount) = (sample.Key.Length > KeyBytesMax, counter.Count);
        return _positions[sample.Id] = at;
    }

    private int Swap(int from, int to)
    {
        (_heap[from], _heap[to]) = (_heap[to], _heap[from]);
        (_positions[_heap[from].Id], _positions[_heap[to].Id]) = (from, to);
        return to;
    }
}
