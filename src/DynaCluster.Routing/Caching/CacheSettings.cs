namespace DynaCluster.Routing.Caching;

/// <summary>The settings of a <see cref="CachingChannel"/>.</summary>
/// <param name="Bytes">The memory for entries and marks together.</param>
/// <param name="Time">Its timestamps must advance while the machine is suspended.</param>
/// <param name="Failed">Called if a watch ends with an exception.</param>
public sealed record CacheSettings(long Bytes, TimeProvider Time, Action<Exception> Failed)
{
    /// <summary>The number of groups that share the memory for marks.</summary>
    public required Func<int> CountGroups { get; init; }

    /// <summary>Whether a group has one replica, whose GSI reads wait for every acknowledged write.</summary>
    public required Func<uint, bool> IsAlone { get; init; }

    /// <summary>Keeps clients from choosing keys that collide in the hash table.</summary>
    public required long Seed { get; init; }
}
