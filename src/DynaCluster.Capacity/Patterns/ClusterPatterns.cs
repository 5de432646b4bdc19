using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Patterns;

/// <summary>The sums of the nodes' reports, for the tables and indexes that a caller may see.</summary>
internal sealed class ClusterPatterns
{
    private readonly long _observedMs;

    /// <param name="isShown">Receives a table, and one of its indexes or an empty name.</param>
    public ClusterPatterns(IReadOnlyList<PatternReport> reports, Func<string, string, bool> isShown)
    {
        SinceMs = reports.Select(static one => one.SinceMs).DefaultIfEmpty().Max();
        KeysSinceMs = reports.Select(static one => one.KeysSinceMs).DefaultIfEmpty().Min();
        _observedMs = reports.Select(static one => one.ObservedMs).Where(static ms => ms > 0)
            .DefaultIfEmpty(long.MaxValue).Min();
        Patterns = [.. reports.SelectMany(static one => one.Patterns)
            .Where(one => isShown(one.Shape.Table, one.Shape.Index))
            .GroupBy(static one => one.Shape, static (_, same) => Sum([.. same]))];

        // The reads from before SinceMs may be lost, so writes count only on nodes that have no earlier requests.
        Indexes = [.. reports.SelectMany(static report => report.Indexes, (report, use)
                => report.ObservedMs < SinceMs ? new IndexUse(use) { WriteUnits = 0 } : use)
            .Where(one => isShown(one.Table, one.Index))
            .GroupBy(static one => (one.Table, one.Index), static (_, same) => new IndexUse(same.First())
            {
                IsRead = same.Any(static one => one.IsRead),
                WriteUnits = same.Sum(static one => one.WriteUnits),
            })];
        Keys = [.. reports.SelectMany(static one => one.Keys).Where(one => isShown(one.Table, one.Index))
            .GroupBy(static one => (one.Table, one.Index), static (name, same) => new HottestKey(
                name.Table, name.Index, same.Sum(static one => one.Requests),
                same.SelectMany(static one => one.Busiest).GroupBy(static key => key.Key, static key => key.Value)
                    .Select(static counts => counts.Sum()).DefaultIfEmpty().Max()))];
    }

    /// <summary>From this Unix time on, all of the nodes have counted.</summary>
    public long SinceMs { get; }

    public long KeysSinceMs { get; }

    public IReadOnlyList<AccessPattern> Patterns { get; }

    public IReadOnlyList<IndexUse> Indexes { get; }

    public IReadOnlyList<HottestKey> Keys { get; }

    /// <summary>Whether a node was started or reset while another was already observing.</summary>
    public bool IsLate(PatternReport report) => report.HasLostCounts || report.SinceMs > _observedMs;

    /// <summary>The patterns for a response: the highest first, with percentiles instead of their details.</summary>
    public IEnumerable<AccessPattern> Top(PatternOrder order, int limit, CatalogSnapshot catalog) => Patterns
        .OrderByDescending(one => order switch
        {
            PatternOrder.Requests => one.Requests,
            PatternOrder.Time => one.TotalMicroseconds,
            PatternOrder.Errors => one.Errors.Values.Sum(),
            PatternOrder.Discarded => one.ItemsRead - one.ItemsReturned,
            PatternOrder.Throttled => one.Errors.Where(static error => ApiErrors.IsThrottling(error.Key))
                .Sum(static error => error.Value),
            _ => one.ReadUnits + one.WriteUnits,
        })
        .ThenByDescending(static one => one.Requests).ThenBy(static one => one.FirstMs).Take(limit)
        .Select(one => new AccessPattern(one)
        {
            MedianMicroseconds = LatencyBuckets.Percentile(one.Details.Latencies, 0.5),
            P99Microseconds = LatencyBuckets.Percentile(one.Details.Latencies, 0.99),
            IsTableDeleted = catalog.Find(one.Shape.Table) is null,
            Details = null,
        });

    private static AccessPattern Sum(AccessPattern[] same)
    {
        AccessPattern sum = same.MaxBy(static one => one.ItemsReturned)!; // it knows a Scan's types, if any node does
        foreach (AccessPattern one in same.Where(one => !ReferenceEquals(one, sum)))
        {
            (sum.FirstMs, sum.LastMs) = (Math.Min(sum.FirstMs, one.FirstMs), Math.Max(sum.LastMs, one.LastMs));
            sum.Requests += one.Requests;
            sum.ReadUnits += one.ReadUnits;
            sum.WriteUnits += one.WriteUnits;
            sum.ItemsRead += one.ItemsRead;
            sum.ItemsReturned += one.ItemsReturned;
            sum.ItemsWritten += one.ItemsWritten;
            sum.TotalMicroseconds += one.TotalMicroseconds;
            sum.Details.FirstPages += one.Details.FirstPages;
            sum.Details.UpdatedItemBytes += one.Details.UpdatedItemBytes;
            sum.Details.UpdateBytes += one.Details.UpdateBytes;
            for (int i = 0; i < LatencyBuckets.Count; i++)
            {
                sum.Details.Latencies[i] += one.Details.Latencies[i];
            }

            foreach ((string type, long count) in one.Errors)
            {
                sum.Errors[type] = sum.Errors.GetValueOrDefault(type) + count;
            }
        }

        return sum;
    }
}

/// <summary>The requests of a table or GSI in the last minutes.</summary>
/// <param name="KeyRequests">Those of its busiest partition key.</param>
internal sealed record HottestKey(string Table, string Index, long Requests, long KeyRequests);
