using System.Text.Json;
using System.Text.Json.Serialization;
using DynaCluster.Protocol;

namespace DynaCluster.Cli.Views;

/// <summary>The output of `dyna region status --json`. Members may be added, but never changed or removed.</summary>
/// <param name="Region">The region whose outgoing changes the report describes.</param>
internal sealed record RegionsReport(string Region, IReadOnlyList<OtherRegionPart> Regions)
{
    /// <summary>The region that has seen a later state of this one; null if none has.</summary>
    public string? RolledBackWitness { get; init; }

    public IReadOnlyList<StrongTablePart> StrongTables { get; init; } = [];

    public static RegionsReport Of(RegionStatusResponse status)
        => new(status.Own.Name, [.. status.Regions.Select(region => OfRegion(region, status))])
        {
            RolledBackWitness = status.RolledBackWitness.Length > 0 ? status.RolledBackWitness : null,
            StrongTables = [.. status.StrongTables.Select(StrongTablePart.Of)],
        };

    public string ToJson() => JsonSerializer.Serialize(this, RegionsJson.Default.RegionsReport);

    private static OtherRegionPart OfRegion(RegionReport region, RegionStatusResponse status) => new(
        region.Definition.Name, region.Reachable)
    {
        RolledBack = region.IsRolledBack,
        Problem = region.Reachable ? null : region.Problem,
        RoundTripMs = region.RoundTripUs / 1000.0,
        ClockOffsetMs = region.ClockOffsetMs,
        Endpoints = [.. region.Definition.Endpoints],
        Links = [.. region.Links.Select(link => new LinkPart(
            link.Table, link.Group,
            region.IsRolledBack || status.RolledBackWitness.Length > 0 ? "stopped" : StateOf(link.State))
        {
            PendingRecords = link.State.PendingRecords,
            PendingBytes = link.State.PendingBytes,
            CopiedItems = (long)link.State.Place.CopiedItems,
            LagMs = link.LagMs,
            LagHistoryMs = [.. link.LagHistoryMs],
        })],
    };

    private static string StateOf(ShippingState state) => state switch
    {
        { Place.Copied: true } => "following",
        { Detached: true } => "repairing",
        _ => "copying",
    };
}

internal sealed record OtherRegionPart(string Name, bool Reachable)
{
    /// <summary>Why it cannot be reached; null: it can.</summary>
    public string? Problem { get; init; }

    /// <summary>It responds, but is an older copy.</summary>
    public bool RolledBack { get; init; }

    public double RoundTripMs { get; init; }

    /// <summary>Of its clock to this region's.</summary>
    public long ClockOffsetMs { get; init; }

    public required IReadOnlyList<string> Endpoints { get; init; }

    /// <summary>By table and group.</summary>
    public required IReadOnlyList<LinkPart> Links { get; init; }
}

/// <param name="State">following, copying (the region receives the existing items), repairing (it was unavailable for
/// too long) or stopped (one of the regions was rolled back).</param>
internal sealed record LinkPart(string Table, uint Group, string State)
{
    /// <summary>Changes that the region has not got yet.</summary>
    public long PendingRecords { get; init; }

    public long PendingBytes { get; init; }

    public long CopiedItems { get; init; }

    /// <summary>Age of the oldest change that it has not got; 0: it has all.</summary>
    public long LagMs { get; init; }

    /// <summary>One for each of the last seconds, the newest last.</summary>
    public required IReadOnlyList<long> LagHistoryMs { get; init; }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RegionsReport))]
internal sealed partial class RegionsJson : JsonSerializerContext;
