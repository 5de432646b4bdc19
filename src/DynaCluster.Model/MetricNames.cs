using System.Collections.Concurrent;

namespace DynaCluster.Model;

/// <summary>
/// Bounds the cardinality of metric labels as tables and indexes are created and deleted. Thread-safe.
/// </summary>
/// <param name="others">The label for all new names once <see cref="MetricTablesMax"/> names are known.</param>
public sealed class MetricNames<T>(T others)
    where T : notnull
{
    /// <summary>Tables that metrics report separately; the others are counted together.</summary>
    private const int MetricTablesMax = 500;

    private readonly ConcurrentDictionary<T, T> _known = new();

    public T Of(T name)
        => _known.Count < MetricTablesMax
            ? _known.GetOrAdd(name, name)
            : _known.GetValueOrDefault(name, others);
}
