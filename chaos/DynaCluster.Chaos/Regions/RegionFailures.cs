using System.Globalization;
using DynaCluster.Chaos.Nemeses;
using DynaCluster.Chaos.Reports;
using DynaCluster.Chaos.Workloads;

namespace DynaCluster.Chaos.Regions;

/// <summary>Requests that failed in a region while something else was hit: regions go on alone. Where a group got
/// another leader meanwhile, which a busy machine brings about, or the region still suffered from the fault before,
/// they are not counted.</summary>
internal static class RegionFailures
{
    /// <param name="samples">Of each region.</param>
    public static IEnumerable<string> Of(
        IReadOnlyList<FaultSpan> spans, IReadOnlyList<IReadOnlyList<Sample>> samples, IReadOnlyList<string> names)
        => from span in spans
           from region in Enumerable.Range(0, samples.Count)
           where span.Region != region || span.Nemesis.StartsWith(LinkNemesis.Kind, StringComparison.Ordinal)
           where !span.Broken.Contains(region)
           let failed = samples[region].Where(sample => sample.Kind.Length > 0
               && sample.Kind is not ("TransactionCanceledException" or "TransactionConflictException")
               && !span.Moved.Any(moved => moved == (region, sample.Group)
                   || (sample.Group == 0 && moved.Region == region)) // 0 stands for several groups
               && sample.At - (sample.Milliseconds / 1000) >= span.Begin && sample.At <= span.End).ToArray()
           where failed.Length > 0
           let kinds = TextReport.Errors(failed).Select(static error => $"{error.Count} × {error.Kind}")
           select string.Create(
               CultureInfo.InvariantCulture,
               $"{failed.Length} requests in {names[region]} failed during {span.Nemesis} ({span.Detail}) at "
               + $"{span.Begin:0.0} s: {string.Join(", ", kinds)}");
}
