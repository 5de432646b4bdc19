using DynaCluster.Cli;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Cli.Views;

public sealed class PriceListTests
{
    /// <summary>All prices differ, so that a mix-up changes a result.</summary>
    internal const string Text = """
        {"currency": "EUR", "perMillionReadUnits": 1, "perMillionWriteUnits": 2, "perMillionReplicatedWriteUnits": 3,
         "perMillionStreamReads": 4, "perReadUnitHour": 5, "perWriteUnitHour": 6, "perStorageGbMonth": 7,
         "perBackupGbMonth": 8, "perRecoveryGbMonth": 9}
        """;

    private const double GbMonth = 730.0 * 1024 * 1024 * 1024;

    private static readonly PriceList s_prices = PriceList.Parse(Text, "p.json");

    [Fact]
    public void The_example_file_is_valid()
        => Assert.Equal("USD", PriceList.Read(Path.Combine(Repository.Instance.Root, "samples/prices.json")).Currency);

    [Fact]
    public void Each_quantity_is_multiplied_by_its_own_price() => Assert.Equal(
        new UsageCost(321, 650, 65_000) { Storage = 7, Backups = 80, Recovery = 900, Streams = 2 },
        s_prices.CostOf(
            new UsageRow
            {
                ReadUnits = 1e6,
                WriteUnits = 1e7,
                ReplicatedWriteUnits = 1e8,
                StreamReads = 500_000,
                NeededReadUnitHours = 10,
                NeededWriteUnitHours = 100,
                Held = new HoldingHours
                {
                    ReadUnits = 1_000,
                    WriteUnits = 10_000,
                    StoredBytes = GbMonth,
                    BackupBytes = 10 * GbMonth,
                    RecoveryBytes = 100 * GbMonth,
                },
            },
            compares: true));

    [Theory]
    [InlineData(4e6, "on-demand")]
    [InlineData(5e6, "equal")]
    [InlineData(6e6, "provisioned")]
    public void The_cheaper_mode_is_named(double readUnits, string cheaper) => Assert.Equal(
        cheaper,
        s_prices.CostOf(new() { ReadUnits = readUnits, NeededReadUnitHours = 1, Held = new() }, true).Cheaper);

    [Fact]
    public void A_table_that_was_never_provisioned_has_no_such_cost()
        => Assert.Null(s_prices.CostOf(new() { NeededReadUnitHours = 1, Held = new() }, true).ActuallyProvisioned);

    [Theory]
    [InlineData("perReadUnitHour", "perReadHour", "has the unknown member \"perReadHour\"")]
    [InlineData("\"perReadUnitHour\": 5,", "", "lacks perReadUnitHour.")]
    [InlineData("perReadUnitHour", "perWriteUnitHour", "has the member perWriteUnitHour twice")]
    [InlineData(": 5", ": -5", "has an invalid perReadUnitHour")]
    [InlineData(": 5", ": \"5\"", "has an invalid perReadUnitHour")]
    [InlineData(": 5", ": null", "has an invalid perReadUnitHour")]
    [InlineData(": 5", ": 1e999", "has an invalid perReadUnitHour")]
    [InlineData(": 5", ": 0,5", "is not valid JSON. Check line 2")]
    [InlineData("\"EUR\"", "1", "has an invalid currency")]
    [InlineData("EUR", " ", "has an invalid currency")]
    [InlineData("EUR", "\\u001b[2J", "has an invalid currency")]
    [InlineData("EUR", "\\ud800", "has a string with an invalid \\u escape")]
    [InlineData(Text, "[]", "must contain a JSON object")]
    [InlineData(Text, "", "is not valid JSON")]
    public void An_invalid_file_is_rejected_with_the_member_at_fault(string from, string to, string message)
        => Assert.StartsWith(
            "The price file p.json " + message,
            Assert.Throws<CliException>(
                () => PriceList.Parse(Text.Replace(from, to, StringComparison.Ordinal), "p.json")).Message,
            StringComparison.Ordinal);
}
