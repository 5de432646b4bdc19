using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DynaCluster.Files.Csv;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Api;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The result of dyna usage, and its JSON and CSV. Members and columns may only be added.</summary>
/// <param name="Responses">One for each region that responded; the first is the region that dyna connected to.</param>
/// <param name="Prices">Null: no costs are shown.</param>
internal sealed record UsageReport(UsageRequest Request, IReadOnlyList<UsageResponse> Responses, PriceList? Prices)
{
    /// <summary>The regions whose usage is not included.</summary>
    public IReadOnlyList<MissingRegion> Missing { get; init; } = [];

    /// <summary>The first UTC day.</summary>
    public string From => DateTimeOffset.FromUnixTimeMilliseconds(Responses[0].FromMs)
        .ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    /// <summary>By region, a region without usage still has a row.</summary>
    public IEnumerable<UsageLine> Lines =>
        from response in Responses
        from row in Request.By == UsageGrouping.Region ? [Sum(response.Rows)] : response.Rows.AsEnumerable()
        select new UsageLine(response.Region, row, Prices?.CostOf(row, Request.By != UsageGrouping.Operation));

    public UsageLine Total
    {
        get
        {
            UsageRow sum = Sum([.. Responses.SelectMany(static one => one.Rows)]);
            return new UsageLine("", sum, Prices?.CostOf(sum, compares: true)) { IsTotal = true };
        }
    }

    /// <summary>For how long tables have existed in the period; 0 if the server does not report it.</summary>
    public double Hours => Responses.Max(static one => one.Hours);

    /// <summary>The whole cost of a month at the rate of these hours; null without prices or hours.</summary>
    public (double OnDemand, double Provisioned)? Monthly => Total.Cost is { } cost && Hours > 0
        ? ((cost.OnDemand + cost.BothModes) * PriceList.HoursPerMonth / Hours,
            ((cost.Provisioned ?? 0) + cost.BothModes) * PriceList.HoursPerMonth / Hours)
        : null;

    /// <summary>Why the figures are incomplete.</summary>
    public IEnumerable<string> Warnings =>
    [
        .. Responses.Where(static one => one.UnreachableNodes.Count > 0).Select(static one
            => $"Warning: in {one.Region}, {Subject("node", one.UnreachableNodes)} unreachable, so up to five minutes "
                + "of requests may be missing. Run `dyna status`."),
        .. Responses.Where(static one => one.IsCut).Select(static _
            => "Warning: there are too many rows, so the row * is the sum of the rest. Use --table to see one table."),
        .. Missing.Select(static one => $"dyna: The usage of {one.Name} is not included. {one.Reason} {one.Remedy}"),
    ];

    public JsonObject ToJson() => new()
    {
        ["from"] = From,
        ["days"] = Request.Days,
        ["by"] = Request.By.ToString().ToLowerInvariant(),
        ["currency"] = Prices?.Currency,
        ["rows"] = Array(Lines.Select(FieldsOf)),
        ["total"] = FieldsOf(Total),
        ["hours"] = Hours,
        ["monthly"] = Monthly is var (onDemand, provisioned)
            ? new JsonObject { ["onDemandCost"] = onDemand, ["provisionedCost"] = provisioned }
            : null,
        ["regions"] = Array(Responses.Select(static one => new JsonObject
        {
            ["name"] = one.Region,
            ["isCut"] = one.IsCut,
            ["unreachableNodes"] = Ids(one.UnreachableNodes),
        })),
        ["missingRegions"] = Array(Missing.Select(static one
            => new JsonObject { ["name"] = one.Name, ["reason"] = one.Reason, ["remedy"] = one.Remedy })),
    };

    /// <summary>The rows and then the total. Text that a spreadsheet would run as a formula is escaped.</summary>
    public string ToCsv()
    {
        using MemoryStream csv = new();
        using CsvFileWriter writer = new(
            csv, ["kind", .. FieldsOf(Total).Select(static field => field.Key)], isForSpreadsheet: true)
        {
            Filter = Terminal.Plain,
        };
        foreach (UsageLine line in Lines.Append(Total))
        {
            AttributeMap cells = new() { Values = { ["kind"] = new() { S = line.IsTotal ? "total" : "row" } } };
            foreach ((string name, JsonNode? value) in FieldsOf(line))
            {
                cells.Values[name] = new AttributeValue { S = CellOf(value) };
            }

            writer.Write(cells);
        }

        writer.End(CancellationToken.None);
        return Encoding.UTF8.GetString(csv.ToArray()).TrimStart('\uFEFF');
    }

    /// <summary>Numbers are written without an exponent.</summary>
    private static string CellOf(JsonNode? value)
        => value?.GetValueKind() == JsonValueKind.Number && value.AsValue().TryGetValue(out double number)
            ? number.ToString("0.###############", CultureInfo.InvariantCulture)
            : value?.ToString() ?? "";

    private static UsageRow Sum(IReadOnlyList<UsageRow> rows) => new()
    {
        Requests = rows.Sum(static row => row.Requests),
        Throttled = rows.Sum(static row => row.Throttled),
        ReadUnits = rows.Sum(static row => row.ReadUnits),
        SavedReadUnits = rows.Sum(static row => row.SavedReadUnits),
        WriteUnits = rows.Sum(static row => row.WriteUnits),
        ReplicatedWriteUnits = rows.Sum(static row => row.ReplicatedWriteUnits),
        StreamReads = rows.Sum(static row => row.StreamReads),
        VectorSearchBytes = rows.Sum(static row => row.VectorSearchBytes),
        VectorWriteBytes = rows.Sum(static row => row.VectorWriteBytes),
        NeededReadUnitHours = rows.Sum(static row => row.NeededReadUnitHours),
        NeededWriteUnitHours = rows.Sum(static row => row.NeededWriteUnitHours),
        Held = new HoldingHours
        {
            ReadUnits = rows.Sum(static row => row.Held.ReadUnits),
            WriteUnits = rows.Sum(static row => row.Held.WriteUnits),
            StoredBytes = rows.Sum(static row => row.Held.StoredBytes),
            BackupBytes = rows.Sum(static row => row.Held.BackupBytes),
            RecoveryBytes = rows.Sum(static row => row.Held.RecoveryBytes),
        },
        Latest = new Holdings
        {
            StoredBytes = rows.Sum(static row => row.Latest.StoredBytes),
            BackupBytes = rows.Sum(static row => row.Latest.BackupBytes),
            RecoveryBytes = rows.Sum(static row => row.Latest.RecoveryBytes),
        },
    };

    private JsonObject FieldsOf(UsageLine line)
    {
        UsageRow row = line.Usage;
        JsonObject fields = new()
        {
            ["region"] = NullIfEmpty(line.Region),
            ["table"] = NullIfEmpty(row.Table),
            ["index"] = NullIfEmpty(row.Index),
            ["operation"] = NullIfEmpty(row.Operation),
            ["requests"] = row.Requests,
            ["throttled"] = row.Throttled,
            ["readUnits"] = row.ReadUnits,
            ["writeUnits"] = row.WriteUnits,
            ["replicatedWriteUnits"] = row.ReplicatedWriteUnits,
            ["streamReads"] = row.StreamReads,
            ["storageBytes"] = row.Latest.StoredBytes,
            ["backupBytes"] = row.Latest.BackupBytes,
            ["recoveryBytes"] = row.Latest.RecoveryBytes,
            ["storageByteHours"] = row.Held.StoredBytes,
            ["backupByteHours"] = row.Held.BackupBytes,
            ["recoveryByteHours"] = row.Held.RecoveryBytes,
            ["provisionedReadUnitHours"] = row.Held.ReadUnits,
            ["provisionedWriteUnitHours"] = row.Held.WriteUnits,
            ["savedReadUnits"] = row.SavedReadUnits,
            ["neededReadUnitHours"] = row.NeededReadUnitHours,
            ["neededWriteUnitHours"] = row.NeededWriteUnitHours,
        };
        if (line.Cost is { } cost)
        {
            fields["currency"] = Prices?.Currency;
            fields["onDemandCost"] = cost.OnDemand;
            fields["provisionedCost"] = cost.Provisioned;
            fields["actuallyProvisionedCost"] = cost.ActuallyProvisioned;
            fields["storageCost"] = cost.Storage;
            fields["backupCost"] = cost.Backups;
            fields["recoveryCost"] = cost.Recovery;
            fields["streamCost"] = cost.Streams;
            fields["cheaper"] = cost.Cheaper;
            fields["vectorCost"] = cost.Vectors;
        }

        // These come last, so that the earlier columns of the CSV keep their positions.
        fields["vectorSearchBytes"] = row.VectorSearchBytes;
        fields["vectorWriteBytes"] = row.VectorWriteBytes;
        return fields;
    }
}

/// <param name="Cost">Null without prices.</param>
internal sealed record UsageLine(string Region, UsageRow Usage, UsageCost? Cost)
{
    public bool IsTotal { get; init; }
}

/// <summary>A region that did not report its usage, with the reason and what to do, as sentences.</summary>
internal sealed record MissingRegion(string Name, string Reason, string Remedy);
