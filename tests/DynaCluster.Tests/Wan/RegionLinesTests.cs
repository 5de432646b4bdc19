using System.Net;
using DynaCluster.Wan;

namespace DynaCluster.Tests.Wan;

public sealed class RegionLinesTests
{
    private const string Home = "10.1.0.5";
    private const string Away = "10.2.0.5";

    private readonly RegionLines _lines = new(
        [("home", IPNetwork.Parse("10.1.0.0/24")), ("away", IPNetwork.Parse("10.2.0.0/24"))],
        new Line(40, 0, IsCut: false),
        new Random(1));

    [Fact]
    public void A_packet_takes_as_long_as_its_line()
    {
        _lines.Change(new LineOrder { From = "away", DelayMilliseconds = 90 });
        Assert.Equal(TimeSpan.FromMilliseconds(40), Hold(Home, Away));
        Assert.Equal(TimeSpan.FromMilliseconds(90), Hold(Away, Home));
    }

    [Fact]
    public void A_line_may_be_cut_in_one_direction()
    {
        _lines.Change(new LineOrder { To = "away", IsCut = true });
        Assert.Null(Hold(Home, Away));
        Assert.NotNull(Hold(Away, Home));
    }

    [Fact]
    public void As_many_are_lost_as_was_said()
    {
        _lines.Change(new LineOrder { LossPercent = 20 });
        int lost = Enumerable.Range(0, 10_000).Count(_ => Hold(Home, Away) is null);
        Assert.InRange(lost, 1_800, 2_200);
    }

    [Fact]
    public void What_an_order_does_not_name_stays()
    {
        _lines.Change(new LineOrder { IsCut = true });
        _lines.Change(new LineOrder { IsCut = false });
        Assert.Equal(TimeSpan.FromMilliseconds(40), Hold(Home, Away));
    }

    [Fact]
    public void An_order_for_a_region_that_does_not_exist_is_refused()
    {
        LineAnswer answer = _lines.Change(new LineOrder { From = "hoem", IsCut = true });
        Assert.False(answer.IsDone);
        Assert.Contains("home, away", answer.Text, StringComparison.Ordinal);
        Assert.NotNull(Hold(Home, Away));
    }

    [Fact]
    public void What_comes_from_elsewhere_is_lost() => Assert.Null(Hold("10.3.0.5", Away));

    private TimeSpan? Hold(string from, string to) => _lines.HoldOf(
        [0x45, .. new byte[11], .. Bytes(from), .. Bytes(to)]);

    private static byte[] Bytes(string address) => IPAddress.Parse(address).GetAddressBytes();
}
