using DynaCluster.Model;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// While this scope is open, the calling thread reads only what the engines have in memory. A read that needs the disk
/// is a miss: it finds nothing or ends its cursor, so the caller must discard whatever it computed in the scope. The
/// scope must not span an await. Outside a scope, reads wait for the disk.
/// </summary>
public sealed class CachedReads : IDisposable
{
    [ThreadStatic]
    private static CachedReads? s_threadScope;

    private bool _isOpen;
    private bool _throws;
    private List<StoredKey>? _missedKeys;

    private CachedReads()
    {
    }

    public bool HasMissed { get; private set; }

    /// <summary>The keys of the point reads that missed. The list stays valid after the scope has ended.</summary>
    public IReadOnlyList<StoredKey> MissedKeys => _missedKeys ?? (IReadOnlyList<StoredKey>)[];

    /// <summary>The open scope of this thread; null if reads may wait for the disk.</summary>
    public static CachedReads? Current => s_threadScope is { _isOpen: true } open ? open : null;

    /// <summary>Whether this thread is in a scope whose results must be discarded.</summary>
    public static bool IsDiscarded => Current is { HasMissed: true };

    /// <param name="throws">The first miss throws <see cref="CacheMissException"/>, for callers that must not continue
    /// with a wrong value.</param>
    public static CachedReads Begin(bool throws = false)
    {
        CachedReads scope = s_threadScope ??= new CachedReads();
        Invariant.That(!scope._isOpen);
        (scope._isOpen, scope._throws, scope.HasMissed, scope._missedKeys) = (true, throws, false, null);
        return scope;
    }

    public void Dispose() => _isOpen = false;

    public void Miss(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        (_missedKeys ??= []).Add(new StoredKey(family, key.ToArray()));
        Miss();
    }

    public void Miss()
    {
        HasMissed = true;
        if (_throws)
        {
            throw new CacheMissException(MissedKeys);
        }
    }
}

public readonly record struct StoredKey(ColumnFamily Family, byte[] Key);

/// <summary>A read in a <see cref="CachedReads"/> scope needs the disk.</summary>
/// <param name="keys">The key of a point read; empty for a cursor.</param>
public sealed class CacheMissException(IReadOnlyList<StoredKey> keys) : Exception("A read needs the disk.")
{
    public IReadOnlyList<StoredKey> Keys => keys;
}
