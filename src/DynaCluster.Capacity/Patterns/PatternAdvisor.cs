using System.Globalization;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Patterns;

/// <summary>Finds the classic mistakes in the patterns of a cluster. docs/how-to/access-patterns.md states the
/// thresholds, which are low enough for a test suite to reach.</summary>
internal sealed class PatternAdvisor(ClusterPatterns observed, CatalogSnapshot catalog, long nowMs)
{
    private const int RepetitionsMin = 10;
    private const int DiscardedPerReadMin = 10;
    private const int IndexWriteUnitsMin = 100;
    private const int LargeItemBytes = 4096;
    private const int ItemToUpdateRatioMin = 10;

    /// <summary>A key is hot with these requests and this share, or with far more requests and a smaller one.</summary>
    private static readonly (long Requests, double Share)[] s_hot = [(200, 0.5), (100_000, 0.1)];

    /// <param name="isComplete">Every node has reported. Otherwise, a missing node may have served the reads of an
    /// index or the other keys of a table.</param>
    /// <returns>Within each kind, the costliest first.</returns>
    public IEnumerable<PatternFinding> Find(bool isComplete)
    {
        AccessPattern[] patterns = [.. observed.Patterns.OrderByDescending(one => one.ReadUnits + one.WriteUnits)];

        // An index that should replace a Scan must not be deleted.
        HashSet<(string, string?)> needed =
            [.. patterns.Where(DiscardsMost).Select(one => (one.Shape.Table, RemedyOf(one)?.Index))];
        IEnumerable<PatternFinding> ofResources = !isComplete ? [] : observed.Indexes
            .Where(one => IsUnused(one) && !needed.Contains((one.Table, one.Index)))
            .OrderByDescending(static one => one.WriteUnits).Select(UnusedIndex)
            .Concat(observed.Keys.Where(IsHot).OrderByDescending(static one => one.KeyRequests).Select(HotKey));
        return patterns.Where(DiscardsMost).Select(WastefulRead)
            .Concat(patterns.Where(IsSmallUpdate).Select(SmallUpdate))
            .Concat(ofResources).OrderBy(static one => one.Kind);
    }

    private static string Number(double value) => value.ToString("#,0.#", CultureInfo.InvariantCulture);

    private static string Percent(long part, long whole)
        => string.Create(CultureInfo.InvariantCulture, $"{Math.Min(100, 100.0 * part / whole):0.#} %");

    private static bool DiscardsMost(AccessPattern pattern)
        => pattern is { Shape.Condition.Length: > 0, Details.FirstPages: >= RepetitionsMin and var reads }
            && pattern.ItemsRead - pattern.ItemsReturned is var discarded
            && discarded > pattern.ItemsReturned && discarded >= DiscardedPerReadMin * reads;

    private static bool IsSmallUpdate(AccessPattern pattern)
        => pattern is { Shape.Kind: PatternKind.Update, ItemsWritten: >= RepetitionsMin and var updates }
            && pattern.Details.UpdatedItemBytes >= LargeItemBytes * updates
            && pattern.Details.UpdatedItemBytes >= ItemToUpdateRatioMin * pattern.Details.UpdateBytes;

    private bool IsUnused(IndexUse index)
        => index is { IsRead: false, WriteUnits: >= IndexWriteUnitsMin }
            && MayExist(index.Table, index.Index, static status => status != IndexStatus.Creating);

    private bool IsHot(HottestKey key)
        => Array.Exists(s_hot, least => key.KeyRequests >= Math.Max(least.Requests, least.Share * key.Requests))
            && (key.Index.Length == 0 || MayExist(key.Table, key.Index, static _ => true));

    /// <summary>Deleting an index ends its findings, but deleting its table does not, because tests do that.</summary>
    private bool MayExist(string table, string index, Func<IndexStatus, bool> counts)
        => catalog.Find(table)?.Definition.Gsis
            .Any(one => one.Name == index && one.Status != IndexStatus.Deleting && counts(one.Status)) != false;

    private ScanRemedy? RemedyOf(AccessPattern read) => ScanRemedy.Of(read, catalog.Find(read.Shape.Table)?.Definition);

    private PatternFinding WastefulRead(AccessPattern pattern)
    {
        bool isScan = pattern.Shape.Kind == PatternKind.Scan;
        ScanRemedy? remedy = RemedyOf(pattern);
        PatternFinding finding = About(pattern, remedy is null ? FindingKind.WastefulFilter : FindingKind.RepeatedScan);
        finding.Evidence = $"{Number(pattern.Details.FirstPages)} {(isScan ? "Scans" : "Queries")} read "
            + $"{Number(pattern.ItemsRead)} items and returned {Number(pattern.ItemsReturned)} "
            + $"({Percent(pattern.ItemsReturned, pattern.ItemsRead)}), for {Number(pattern.ReadUnits)} read units.";
        finding.UpdateTable = remedy?.UpdateTable ?? "";
        finding.Remedy = remedy?.Text ?? "Discarded items cost as much as returned ones. " + (isScan
            ? "Query a GSI instead, once for each alternative of an OR. Its key can be a top-level copy of the "
                + "compared value, or an attribute that only the matching items have."
            : "Select the filtered attribute in the key condition. Query an index that has it as its sort key, or "
                + "move it into a sort key.");
        return finding;
    }

    private PatternFinding SmallUpdate(AccessPattern pattern)
    {
        long updates = pattern.ItemsWritten;
        PatternFinding finding = About(pattern, FindingKind.SmallUpdate);
        finding.Evidence = $"{Number(updates)} updates of about {Number(pattern.Details.UpdateBytes / updates)} bytes "
            + $"rewrote items of {Number(pattern.Details.UpdatedItemBytes / updates)} bytes on average, for "
            + $"{Number(pattern.WriteUnits)} write units.";
        finding.Remedy = "An update is charged for the whole item. Move the attributes that change into a small item "
            + "of their own, for example under the same partition key with another sort key.";
        return finding;
    }

    private PatternFinding UnusedIndex(IndexUse index)
    {
        PatternFinding finding = About(index.Table, index.Index, FindingKind.UnusedIndex, observed.SinceMs);
        finding.Evidence = $"Writes to the index cost {Number(index.WriteUnits)} write units, and no request read it.";
        finding.Remedy = "Delete the index, unless it is read more rarely than this period shows"
            + (catalog.Find(index.Table)?.Definition.IsGlobal() == true ? " or in another region" : "")
            + ". `dyna usage --by index --days 90` shows earlier reads in this region.";
        return finding;
    }

    private PatternFinding HotKey(HottestKey key)
    {
        PatternFinding finding = About(key.Table, key.Index, FindingKind.HotKey, observed.KeysSinceMs);
        finding.Evidence = $"One partition key had about {Number(key.KeyRequests)} of {Number(key.Requests)} requests "
            + $"({Percent(key.KeyRequests, key.Requests)}).";
        finding.Remedy = "One leader serves all requests of a key. Spread its writes over several keys, for example "
            + "with a suffix, and cache its reads. " + (finding.IsTableDeleted
                ? "To see the key, run `dyna hot-keys` before the table is deleted."
                : $"`dyna hot-keys {key.Table}{(key.Index.Length > 0 ? " --index " + key.Index : "")}` shows the key.");
        return finding;
    }

    private PatternFinding About(AccessPattern pattern, FindingKind kind)
    {
        PatternFinding finding = About(pattern.Shape.Table, pattern.Shape.Index, kind, pattern.FirstMs);
        (finding.Shape, finding.ToMs) = (pattern.Shape, pattern.LastMs);
        return finding;
    }

    private PatternFinding About(string table, string index, FindingKind kind, long fromMs) => new()
    {
        Kind = kind,
        Table = table,
        Index = index,
        FromMs = fromMs,
        ToMs = nowMs,
        IsTableDeleted = catalog.Find(table) is null,
    };
}
