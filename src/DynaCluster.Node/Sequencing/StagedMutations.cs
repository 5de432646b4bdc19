using System.Runtime.InteropServices;
using DynaCluster.Model.Items;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Records;

namespace DynaCluster.Node.Sequencing;

/// <summary>An evaluated mutation that is not yet part of a log entry. A null value means a delete.</summary>
/// <param name="Header">For an item, the header that precedes its value in the log entry, but not in the
/// overlay.</param>
internal readonly record struct StagedMutation(
    RecordKind Kind, byte[] Key, ReadOnlyMemory<byte>? Value, ItemHeader Header = default)
{
    public ColumnFamily Family => Kind.Family();

    /// <summary>If set, the mutation deletes all keys from Key up to, but not including, this one.</summary>
    public byte[]? RangeEnd { get; init; }

    public bool Affects(ColumnFamily family, ReadOnlySpan<byte> key)
        => Family == family && (RangeEnd is null
            ? key.SequenceEqual(Key)
            : key.SequenceCompareTo(Key) >= 0 && key.SequenceCompareTo(RangeEnd) < 0);
}

/// <summary>
/// The mutations that one write has staged, in order, with lookup for the write's own reads. The last few are searched
/// linearly and earlier ones through an index, so a single-item write builds no index and a write of thousands of items
/// still reads quickly.
/// </summary>
internal sealed class StagedMutations
{
    private const int LinearSearchMax = 16;

    private readonly List<StagedMutation> _all = [];
    private readonly Dictionary<byte[], int>[] _indexes;
    private readonly List<int> _indexedRanges = [];
    private int _indexed;

    public StagedMutations()
    {
        _indexes = new Dictionary<byte[], int>[(int)ColumnFamily.Catalog + 1];
        for (int i = 0; i < _indexes.Length; i++)
        {
            _indexes[i] = new Dictionary<byte[], int>(ByteKeyComparer.Instance);
        }
    }

    public ReadOnlySpan<StagedMutation> All => CollectionsMarshal.AsSpan(_all);

    public void Add(in StagedMutation mutation) => _all.Add(mutation);

    public void Clear()
    {
        _all.Clear();
        if (_indexed == 0)
        {
            return;
        }

        _indexed = 0;
        _indexedRanges.Clear();
        foreach (Dictionary<byte[], int> index in _indexes)
        {
            index.Clear();
        }
    }

    /// <summary>Finds the newest mutation that affects a key. Returns false if there is none.</summary>
    public bool TryFind(ColumnFamily family, ReadOnlySpan<byte> key, out StagedMutation newest)
    {
        if (_all.Count - _indexed > LinearSearchMax)
        {
            Index();
        }

        ReadOnlySpan<StagedMutation> all = All;
        int at = all.Length - 1;
        while (at >= _indexed && !all[at].Affects(family, key))
        {
            at--;
        }

        at = at < _indexed ? FindIndexed(family, key) : at;
        newest = at < 0 ? default : all[at];
        return at >= 0;
    }

    private void Index()
    {
        for (; _indexed < _all.Count; _indexed++)
        {
            StagedMutation mutation = _all[_indexed];
            if (mutation.RangeEnd is not null)
            {
                _indexedRanges.Add(_indexed);
            }
            else
            {
                _indexes[(int)mutation.Family][mutation.Key] = _indexed;
            }
        }
    }

    private int FindIndexed(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        if (_indexed == 0)
        {
            return -1;
        }

        int newest = _indexes[(int)family].GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out int at)
            ? at
            : -1;
        foreach (int range in _indexedRanges)
        {
            newest = range > newest && All[range].Affects(family, key) ? range : newest;
        }

        return newest;
    }
}
