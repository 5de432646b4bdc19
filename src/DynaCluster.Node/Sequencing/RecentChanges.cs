namespace DynaCluster.Node.Sequencing;

/// <summary>
/// Maps each key to the log index of its last applied change in this epoch, to check whether a prefetched value is
/// still current. Bounded to two generations; reads older than the evicted changes count as stale. Used only by the
/// sequencer's task.
/// </summary>
internal sealed class RecentChanges
{

    private readonly long _generationBytesMax;
    private readonly int _generationMax;
    private Dictionary<byte[], long> _young = new(ByteKeyComparer.Instance);
    private Dictionary<byte[], long> _old = new(ByteKeyComparer.Instance);
    private long _floor;
    private long _newestOfOld;
    private long _newestOfYoung;
    private long _youngBytes;

    /// <param name="floor">The log index of the epoch's barrier. Changes up to this index are not tracked by
    /// key.</param>
    /// <param name="keysMax">How many keys are remembered.</param>
    /// <param name="bytesMax">How many bytes of keys are remembered.</param>
    public RecentChanges(long floor, int keysMax, long bytesMax = long.MaxValue)
    {
        _floor = floor;
        _newestOfOld = floor;
        _newestOfYoung = floor;
        _generationMax = Math.Max(1, keysMax / 2);
        _generationBytesMax = bytesMax / 2;
    }

    /// <summary>
    /// Whether a read that began at the applied index <paramref name="readTag"/> saw the key's last change.
    /// </summary>
    public bool IsCurrent(ReadOnlySpan<byte> key, long readTag)
    {
        if (readTag < _floor)
        {
            return false;
        }

        if (_young.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out long index)
            || _old.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out index))
        {
            return readTag >= index;
        }

        return true;
    }

    /// <param name="index">The change's log index; never lower than in the previous call.</param>
    public void Note(byte[] key, long index)
    {
        if (!_young.ContainsKey(key))
        {
            if (_young.Count >= _generationMax || _youngBytes + key.Length > _generationBytesMax)
            {
                BeginGeneration();
            }

            _youngBytes += key.Length;
        }

        _young[key] = index;
        _newestOfYoung = index;
    }

    private void BeginGeneration()
    {
        _floor = _newestOfOld;
        _newestOfOld = _newestOfYoung;
        (_old, _young) = (_young, _old);
        _young.Clear();
        _youngBytes = 0;
    }
}
