using System.Globalization;
using DynaCluster.Protocol;
using static DynaCluster.Cli.Views.CapacityText;

namespace DynaCluster.Cli.Views;

/// <summary>The text output of dyna usage.</summary>
internal static class UsageView
{
    private const int DecimalsMax = 8;

    public static IEnumerable<string> Of(UsageReport report)
    {
        UsageRequest request = report.Request;
        string scope = (request.Table.Length > 0 ? $"of {Terminal.Plain(request.Table)} " : "")
            + (request.By == UsageGrouping.Region ? "" : $"in {report.Responses[0].Region} ")
            + $"since {report.From} (UTC)";
        UsageLine[] lines = [.. report.Lines, report.Total];
        return lines.Length == 1 ? [$"No usage {scope} is recorded."] :
        [
            $"Usage {scope}. Sizes are today's.",
            .. TableOf(request.By)
                .Number("Requests", static one => Count(one.Usage.Requests))
                .Number("Throttled", static one => Count(one.Usage.Throttled))
                .Number("Read units", static one => Units(one.Usage.ReadUnits))
                .Number(
                    "Saved by cache", static one
                        => Units(one.Usage.SavedReadUnits), report.Total.Usage.SavedReadUnits > 0)
                .Number("Write units", static one => Units(one.Usage.WriteUnits))
                .Number("Replicated", static one => Units(one.Usage.ReplicatedWriteUnits))
                .Number("Stream reads", static one => Count(one.Usage.StreamReads))
                .Number("Vector searches", static one => Size(one.Usage.VectorSearchBytes), HasVectors(report.Total))
                .Number("Vector writes", static one => Size(one.Usage.VectorWriteBytes), HasVectors(report.Total))
                .Number("Storage", static one => Size(one.Usage.Latest.StoredBytes))
                .Number("Backups", static one => Size(one.Usage.Latest.BackupBytes))
                .Number("PITR", static one => Size(one.Usage.Latest.RecoveryBytes))
                .Lines(lines),
            .. report.Prices is { } prices ? Costs(lines, request.By, prices.Currency) : [],
            .. Monthly(report),
        ];
    }

    /// <summary>Formats amounts with the same decimal places: at least two, and enough for four digits of the largest.
    /// </summary>
    internal static Func<double?, string> MoneyUpTo(double largest)
    {
        int decimals = largest > 0 ? Math.Clamp(3 - (int)Math.Floor(Math.Log10(largest)), 2, DecimalsMax) : 2;
        double step = Math.Pow(10, -decimals);
        string Format(double amount) => amount.ToString($"N{decimals}", CultureInfo.InvariantCulture);
        return amount => amount is not { } known ? "-"
            : known == 0 ? "0"
            : known < step ? "<" + Format(step)
            : Format(known);
    }

    private static IEnumerable<string> Costs(UsageLine[] lines, UsageGrouping by, string currency)
    {
        static UsageCost Cost(UsageLine line) => line.Cost!; // there are prices
        UsageCost total = Cost(lines[^1]);
        double provisioned = total.Provisioned ?? 0;

        // The cheaper mode sets the precision, so that both sides of the comparison have digits.
        Func<double?, string> money = MoneyUpTo(
            new[] { total.OnDemand, provisioned }.Where(static one => one > 0).DefaultIfEmpty(total.BothModes).Min());
        return
        [
            "",
            $"Cost in {currency}",
            .. TableOf(by)
                .Number("On demand", one => money(Cost(one).OnDemand))
                .Number("Provisioned", one => money(Cost(one).Provisioned))
                .Text("Cheaper", static one => Cost(one).Cheaper ?? "-")
                .Number(
                    "Actually provisioned", one => money(Cost(one).ActuallyProvisioned),
                    total.ActuallyProvisioned is not null)
                .Number("Storage", one => money(Cost(one).Storage))
                .Number("Backups", one => money(Cost(one).Backups))
                .Number("PITR", one => money(Cost(one).Recovery))
                .Number("Streams", one => money(Cost(one).Streams))
                .Number("Vectors", one => money(Cost(one).Vectors), HasVectors(lines[^1]))
                .Lines(lines),
            "",
            $"With storage, backups, PITR{(HasVectors(lines[^1]) ? ", vectors" : "")} and streams: "
                + $"{money(total.OnDemand + total.BothModes)} {currency} on demand, "
                + $"{money(provisioned + total.BothModes)} {currency} provisioned.",
            "Provisioned is what auto scaling would have needed, hour by hour, at 70 % utilization.",
            .. total.MustBeOnDemand ? ["A table with a vector index must stay on demand."] : (string[])[],
            .. by switch
            {
                UsageGrouping.Operation => ["Operations share provisioned capacity, so only the total compares."],
                UsageGrouping.Index => ["An index always has the billing mode of its table."],
                _ => (string[])[],
            },
        ];
    }

    private static string[] Monthly(UsageReport report)
    {
        if (report is not { Monthly: var (onDemand, provisioned), Prices.Currency: var currency })
        {
            return [];
        }

        Func<double?, string> money = MoneyUpTo(Math.Max(onDemand, provisioned));
        string period = report.Hours >= 2
            ? string.Create(CultureInfo.InvariantCulture, $"{report.Hours:N0} hours")
            : string.Create(CultureInfo.InvariantCulture, $"{report.Hours * 60:N1} minutes");
        return
        [
            "",
            $"A month at the rate of these {period}: {money(onDemand)} {currency} on demand, {money(provisioned)} "
                + $"{currency} provisioned.",
        ];
    }

    private static TextTable<UsageLine> TableOf(UsageGrouping by) => new TextTable<UsageLine>().Text(
        by == UsageGrouping.Index ? "Table/index" : by.ToString(),
        line => line.IsTotal ? "(total)" : by switch
        {
            UsageGrouping.Region => line.Region,
            UsageGrouping.Operation => NullIfEmpty(line.Usage.Operation) ?? "(stored data)",
            _ => Name(line.Usage.Table, line.Usage.Index),
        });

    private static bool HasVectors(UsageLine line) => line.Usage.VectorSearchBytes + line.Usage.VectorWriteBytes > 0;

    private static string Size(long bytes) => bytes == 0 ? "0" : JobView.Size(bytes);
}
