using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

/// <summary>What `dyna capacity` and `dyna hot-keys` show.</summary>
public sealed class CapacityViewTests
{
    [Fact]
    public void A_row_has_the_limit_the_bounds_and_the_last_hour()
    {
        ResourceStatus table = Table("orders", new() { Units = 7_200, PeakPerSecond = 9.5, Throttled = 1_234 });
        table.Writes.Scaling =
            new() { MinUnits = 5, MaxUnits = 50, Policies = { new TrackingPolicy { TargetPercent = 70 } } };
        Assert.Matches(
            @"\norders +off +write +10 +5 to 50 at 70 % +2 +9\.5 +1,234\n", Text(new() { Resources = { table } }));
    }

    [Theory]
    [InlineData(false, CapacityView.TablesShownMax)]
    [InlineData(true, 100)]
    public void Of_many_tables_the_throttled_and_the_busiest_are_listed(bool showsAll, int listed)
    {
        CapacityStatusResponse status = new();
        status.Resources.Add(Enumerable.Range(0, 100)
            .Select(static at => Table($"t{at:D2}", new() { Units = at, Throttled = at == 3 ? 1 : 0 })));
        string[] names =
        [
            .. CapacityView.Cluster(status, showsAll).Where(static line => line.StartsWith('t'))
                .Select(static line => line[..3]).Distinct(),
        ];
        Assert.Equal((listed, true, true), (names.Length, names.Contains("t03"), names.Contains("t99")));
    }

    [Theory]
    [InlineData(0, "No table would have been throttled")]
    [InlineData(40, "orders: 40 of 100 write units were above the limit")]
    public void The_preview_names_the_tables_that_would_have_been_throttled(double excess, string text)
        => Assert.Contains(
            CapacityView.Preview(
                new() { Resources = { Table("orders", new() { Units = 100, ExcessUnits = excess }) } },
                ThroughputMode.On),
            line => line.Contains(text, StringComparison.Ordinal));

    [Theory]
    [InlineData(9, false, false, true)]
    [InlineData(10, false, false, false)]
    [InlineData(9, true, false, false)]
    [InlineData(9, false, true, false)]
    public void It_warns_only_if_more_is_provisioned_than_a_known_peak(
        double peak, bool isOnDemand, bool isCatalogDown, bool warns)
    {
        CapacityStatusResponse status = new() { PeakReadUnits = 10, PeakWriteUnits = peak };
        status.Resources.Add(new ResourceStatus(Table("orders", new())) { IsOnDemand = isOnDemand });
        status.UnreachableGroups.Add(isCatalogDown ? [0] : []);
        Assert.Equal(warns, Text(status).Contains("10 provisioned, peak", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("nodes 3, 4 are unreachable")]
    [InlineData("group 5 is unreachable")]
    public void Unreachable_nodes_and_groups_are_named(string text) => Assert.Contains(
        text, Text(new() { UnreachableNodes = { 3, 4 }, UnreachableGroups = { 5 } }), StringComparison.Ordinal);

    [Fact]
    public void A_hot_key_has_its_share_and_leader_and_no_control_characters()
    {
        HotKey key =
            new() { Table = "orders", PartitionKey = { "a\e[2J\nb" }, Requests = 160, Group = 2, LeaderNode = 3 };
        Assert.Matches(
            "^ +160 +25\\.0 % +2 +node 3 +orders +a\uFFFD\\[2J\uFFFDb$",
            HotKeyView.Lines(new(), new() { Total = 640, Keys = { key } }).Last());
    }

    private static string Text(CapacityStatusResponse status)
        => string.Join('\n', CapacityView.Cluster(status, showsAll: false));

    private static ResourceStatus Table(string name, BucketHistory writes) => new()
    {
        Table = name,
        Reads = new() { Limit = 10, LastHour = new() },
        Writes = new() { Limit = 10, LastHour = writes },
    };
}
