using System.Text.Json;
using DynaCluster.Cli.Commands;
using DynaCluster.Cli.Views;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Cli.Views;

public sealed class RegionViewTests
{
    [Fact]
    public void Lag_is_drawn_against_its_highest() => Assert.Equal("▁▄█", RegionView.Drawn([0, 500, 1000]));

    [Fact]
    public void Without_lag_the_line_is_flat() => Assert.Equal("▁▁▁", RegionView.Drawn([0, 0, 0]));

    [Fact]
    public void A_long_time_is_drawn_short_and_keeps_its_peaks()
    {
        long[] lags = new long[180];
        lags[90] = 7;
        string drawn = RegionView.Drawn(lags);
        Assert.Equal((36, 18), (drawn.Length, drawn.IndexOf('█', StringComparison.Ordinal)));
    }

    [Fact]
    public void The_json_has_the_members_that_scripts_rely_on()
    {
        JsonElement json = JsonSerializer.Deserialize<JsonElement>(RegionsReport.Of(Status()).ToJson());
        Assert.Equal("us", json.GetProperty("region").GetString());
        JsonElement region = json.GetProperty("regions")[0];
        Assert.Equal("eu", region.GetProperty("name").GetString());
        Assert.True(region.GetProperty("reachable").GetBoolean());
        JsonElement link = region.GetProperty("links")[0];
        Assert.Equal("copying", link.GetProperty("state").GetString());
        Assert.Equal(12, link.GetProperty("pendingRecords").GetInt32());
        Assert.Equal(300, link.GetProperty("lagMs").GetInt32());
    }

    [Theory]
    [InlineData(0, CliExitCodes.Done)]
    [InlineData(3, CliExitCodes.Failed)]
    internal void Scripts_learn_from_the_exit_code_whether_regions_differ(ulong differing, int exitCode)
        => Assert.Equal(exitCode, RegionCommands.ExitCodeOf(new VerifyTableResponse { Differing = differing }));

    private static RegionStatusResponse Status() => new()
    {
        Own = new RegionDefinition { Name = "us" },
        Regions =
        {
            new RegionReport
            {
                Definition = new RegionDefinition { Name = "eu" },
                Reachable = true,
                Links =
                {
                    new LinkReport
                    {
                        Table = "things",
                        Group = 1,
                        State = new ShippingState { Place = new ShippingPlace(), PendingRecords = 12 },
                        LagMs = 300,
                    },
                },
            },
        },
    };
}
