using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>A strongly consistent table in the output of <c>dyna region status</c>.</summary>
/// <param name="ReachedRegions">The regions in which a node of the stretch cluster responds.</param>
internal sealed record StrongTablePart(
    string Table, string State, string Owner, bool HasQuorum, IReadOnlyList<string> ReachedRegions)
{
    public string? LeaderRegion { get; init; }

    public string? Witness { get; init; }

    public required IReadOnlyList<MirrorPart> Mirrors { get; init; }

    public static StrongTablePart Of(StrongTableReport report) => new(
        report.Table, report.State, report.Owner, report.Stretch?.HasQuorum == true,
        [.. report.Stretch?.ReachedZones ?? []])
    {
        LeaderRegion = report.Stretch is { HasQuorum: true, LeaderZone.Length: > 0 } led ? led.LeaderZone : null,
        Witness = report.Witness.Length > 0 ? report.Witness : null,
        Mirrors = [.. report.Mirrors.Select(static one => new MirrorPart(one.Region, one.State, one.LagMs))],
    };
}

/// <param name="State">following, copying or unknown.</param>
internal sealed record MirrorPart(string Region, string State, long LagMs);
