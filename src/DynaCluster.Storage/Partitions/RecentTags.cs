using DynaCluster.Model.Keys;

namespace DynaCluster.Storage.Partitions;

/// <summary>
/// The <see cref="ChangeTags"/> of a replica's latest changes, each with the index of its log entry. They are only in
/// memory. One thread adds them, and any thread may read.
/// </summary>
/// <param name="applied">The index after which the changes begin.</param>
/// <param name="capacity">A power of two.</param>
public sealed class RecentTags(long applied, int capacity)
{
    private const int FirstCapacity = 16;

    private readonly Lock _lock = new();
    private uint[] _tags = [];
    private long[] _indexes = [];
    private long _count;

    /// <summary>The ring has all tags of the entries after this index.</summary>
    private long _since = applied;

    /// <summary>The last entry whose tags are complete.</summary>
    private long _through = applied;

    /// <param name="tags">Receives the tags of the entries after that index, unless some are missing.</param>
    /// <returns>The last index that is covered, and whether the ring reaches back far enough.</returns>
    public (long Through, bool IsComplete) Read(long after, ISet<uint> tags)
    {
        lock (_lock)
        {
            bool isComplete = after >= _since && after <= _through;
            for (long at = _count - 1; isComplete && at >= Math.Max(0, _count - _tags.Length); at--)
            {
                int slot = (int)(at & (_tags.Length - 1));
                if (_indexes[slot] <= after)
                {
                    break;
                }

                if (_indexes[slot] <= _through)
                {
                    tags.Add(_tags[slot]);
                }
            }

            return (_through, isComplete);
        }
    }

    public void Add(long index, ChangeTags tags)
    {
        lock (_lock)
        {
            Add(index, tags.Key);
            Add(index, tags.Hash);
            Add(index, tags.Table);
        }
    }

    /// <summary>
    /// Discards the recorded changes up to this index. Called for an entry that may change the result of any read.
    /// </summary>
    public void Clear(long index)
    {
        lock (_lock)
        {
            _since = index;
        }
    }

    /// <summary>Called when the entries up to the index have been added, and before they count as applied (hazard
    /// D12).</summary>
    public void Cover(long index)
    {
        lock (_lock)
        {
            _through = index;
        }
    }

    private void Add(long index, uint tag)
    {
        if (_count == _tags.Length && _tags.Length < capacity)
        {
            int length = Math.Min(capacity, Math.Max(FirstCapacity, 2 * _tags.Length));
            Array.Resize(ref _tags, length);
            Array.Resize(ref _indexes, length);
        }

        int slot = (int)(_count++ & (_tags.Length - 1));
        _since = Math.Max(_since, _indexes[slot]); // an entry that is partly overwritten is a gap (hazard D5)
        (_tags[slot], _indexes[slot]) = (tag, index);
    }
}
