using DynaCluster.Cli.Bench;

namespace DynaCluster.Tests.Cli.Bench;

public sealed class RateSearchTests
{
    [Theory]
    [InlineData(20)]
    [InlineData(249)]
    [InlineData(250)]
    [InlineData(7_300)]
    [InlineData(3_000_000)]
    public void The_result_is_within_five_percent_of_the_highest_rate(int highest)
    {
        List<(int Rate, bool Holds, bool IsOverloaded)> tried = Search(rate => rate <= highest, 1.5 * highest);
        Assert.InRange(BestOf(tried), highest / 1.05, highest);
        Assert.Equal(tried.Distinct(), tried);
    }

    [Fact]
    public void One_stall_at_a_low_rate_does_not_end_the_search()
        => Assert.InRange(BestOf(Search(static rate => rate is not 500 and <= 9000, 20_000)), 8500, 9000);

    [Fact]
    public void An_overloaded_server_gets_no_higher_rate()
        => Assert.Equal(2000, Search(static rate => rate <= 1200, capacity: 1300).Max(static one => one.Rate));

    [Theory]
    [InlineData(7)]
    [InlineData(900)]
    public void No_rate_exceeds_the_maximum(int rateMax)
    {
        List<(int Rate, bool Holds, bool IsOverloaded)> tried = Search(static _ => true, int.MaxValue, rateMax);
        Assert.Equal((rateMax, rateMax), (BestOf(tried), tried.Max(static one => one.Rate)));
    }

    [Fact]
    public void A_search_ends_if_no_rate_holds()
        => Assert.Equal([250, 500, 125, 62, 31, 15], Search(static _ => false, 1000).Select(static one => one.Rate));

    private static int BestOf(List<(int Rate, bool Holds, bool IsOverloaded)> tried)
        => tried.Where(static one => one.Holds).Max(static one => one.Rate);

    private static List<(int Rate, bool Holds, bool IsOverloaded)> Search(
        Func<int, bool> holds, double capacity, int rateMax = RateSearch.RateMax)
    {
        List<(int Rate, bool Holds, bool IsOverloaded)> tried = [];
        while (RateSearch.Next(tried, rateMax) is { } rate)
        {
            tried.Add((rate, holds(rate), rate > capacity));
            Assert.True(tried.Count <= 25, "The search does not end.");
        }

        return tried;
    }
}
