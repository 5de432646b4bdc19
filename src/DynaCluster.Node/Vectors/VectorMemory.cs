namespace DynaCluster.Node.Vectors;

/// <summary>The memory for the codes of all replicas of a node. Thread-safe.</summary>
/// <param name="resized">Called with the bytes in use whenever they change.</param>
public sealed class VectorMemory(long bytesMax, Action<long> resized, TimeProvider time)
{
    /// <summary>A set that is in use is never evicted, so two large sets do not displace each other (hazard V13).
    /// </summary>
    internal static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(1);

    /// <summary>Builds leave the rest for the rows that writes add to finished sets.</summary>
    private const double BuildShare = 0.95;

    private readonly Lock _lock = new();

    /// <summary>The sets, least recently used first.</summary>
    private readonly LinkedList<Holder> _holders = new();
    private long _used;

    public long UsedBytes => Volatile.Read(ref _used);

    /// <param name="evict">Called when the memory is needed. It must end in <see cref="Leave"/>.</param>
    internal LinkedListNode<Holder> Join(Action evict)
    {
        lock (_lock)
        {
            return _holders.AddLast(new Holder(evict) { UsedAt = time.GetTimestamp() });
        }
    }

    internal void NoteUse(LinkedListNode<Holder> holder)
    {
        lock (_lock)
        {
            if (holder.List is not null)
            {
                holder.Value.UsedAt = time.GetTimestamp();
                _holders.Remove(holder);
                _holders.AddLast(holder);
            }
        }
    }

    internal void Leave(LinkedListNode<Holder> holder)
    {
        lock (_lock)
        {
            holder.List?.Remove(holder);
        }
    }

    /// <summary>If the bytes do not fit, the least recently used idle set is evicted, so that a later call may
    /// succeed.</summary>
    internal bool TryTake(long bytes, bool isBuilding)
    {
        Holder? idle;
        lock (_lock)
        {
            if (_used + bytes <= bytesMax * (isBuilding ? BuildShare : 1))
            {
                resized(_used += bytes);
                return true;
            }

            idle = _holders.First?.Value is { } first && time.GetElapsedTime(first.UsedAt) >= IdleTime ? first : null;
        }

        idle?.Evict();
        return false;
    }

    internal void Return(long bytes)
    {
        lock (_lock)
        {
            resized(_used -= bytes);
        }
    }

    internal sealed record Holder(Action Evict)
    {
        public long UsedAt { get; set; }
    }
}
