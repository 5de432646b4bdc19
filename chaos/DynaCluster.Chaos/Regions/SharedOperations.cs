namespace DynaCluster.Chaos.Regions;

/// <summary>What clients of all regions did to the keys that they share, and saw of them. Thread-safe.</summary>
internal sealed class SharedOperations
{
    private readonly Lock _lock = new();
    private readonly List<SharedWrite> _writes = [];
    private readonly List<SharedRead> _reads = [];

    public IReadOnlyList<SharedWrite> Writes
    {
        get
        {
            lock (_lock)
            {
                return [.. _writes];
            }
        }
    }

    public IReadOnlyList<SharedRead> Reads
    {
        get
        {
            lock (_lock)
            {
                return [.. _reads];
            }
        }
    }

    /// <summary>All that somebody wrote or may have written.</summary>
    public IReadOnlyList<string> Keys
        => [.. Writes.Select(static write => write.Key).Distinct().Order(StringComparer.Ordinal)];

    public void Add(SharedWrite write)
    {
        lock (_lock)
        {
            _writes.Add(write);
        }
    }

    public void Add(SharedRead read)
    {
        lock (_lock)
        {
            _reads.Add(read);
        }
    }
}
