using System.Text.Json.Nodes;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

public sealed class UsageViewTests
{
    [Theory]
    [InlineData(12_345.678, 12_345.678, "12,345.68")]
    [InlineData(12_345.678, 0.001, "<0.01")]
    [InlineData(12_345.678, 0, "0")]
    [InlineData(0.000_123_4, 0.000_123_4, "0.0001234")]
    [InlineData(1e-15, 1e-15, "<0.00000001")]
    [InlineData(0, 0, "0")]
    public void Only_zero_is_shown_as_zero(double largest, double amount, string text)
        => Assert.Equal(text, UsageView.MoneyUpTo(largest)(amount));

    [Fact]
    public void The_total_compares_the_sums_of_the_rows()
    {
        string text = string.Join('\n', UsageView.Of(Report(UsageGrouping.Table, Row("a", 1e6, 1), Row("b", 2e7, 1))));
        Assert.Matches(@"\na +1\.00 +5\.00 +on-demand ", text);
        Assert.Matches(@"\n\(total\) +21\.00 +10\.00 +provisioned ", text);
    }

    [Fact]
    public void By_operation_only_the_total_has_a_provisioned_cost()
    {
        UsageRow reads = new(Row("", 1e6, 0)) { Operation = "GetItem" };
        JsonObject json = Report(UsageGrouping.Operation, Row("", 0, 2), reads).ToJson();
        Assert.All(json["rows"]!.AsArray(), static row => Assert.Null(row!["provisionedCost"] ?? row["cheaper"]));
        Assert.Equal(10, (double)json["total"]!["provisionedCost"]!);
    }

    [Fact]
    public void A_region_without_usage_has_a_row()
        => Assert.Contains(
            UsageView.Of(Report(UsageGrouping.Region)),
            static line => line.StartsWith("eu-west-1 ", StringComparison.Ordinal));

    [Fact]
    public void A_period_without_usage_is_a_sentence() => Assert.Equal(
        ["No usage in eu-west-1 since 1970-01-01 (UTC) is recorded."], UsageView.Of(Report(UsageGrouping.Table)));

    [Fact]
    public void Csv_escapes_a_name_that_a_spreadsheet_would_run() => Assert.StartsWith(
        "row,eu-west-1,'-A1,,,0,", Csv(Row("-A1", 0, 0))[1], StringComparison.Ordinal);

    [Fact]
    public void Csv_has_small_amounts_without_an_exponent()
        => Assert.Contains(",EUR,0.0000005,", Csv(Row("a", 0.5, 0))[1], StringComparison.Ordinal);

    [Fact]
    public void Csv_has_a_header_the_rows_and_the_total()
        => Assert.Equal(["kind", "row", "total", ""], Csv(Row("a", 1, 1)).Select(static line => line.Split(',')[0]));

    private static string[] Csv(UsageRow row) => Report(UsageGrouping.Table, row).ToCsv().Split("\r\n");

    private static UsageRow Row(string table, double readUnits, double neededHours)
        => new()
        {
            Table = table,
            ReadUnits = readUnits,
            NeededReadUnitHours = neededHours,
            Held = new(),
            Latest = new()
        };

    private static UsageReport Report(UsageGrouping by, params UsageRow[] rows) => new(
        new UsageRequest { By = by, Days = 1 }, [new UsageResponse { Region = "eu-west-1", Rows = { rows } }],
        PriceList.Parse(PriceListTests.Text, "p.json"));
}
