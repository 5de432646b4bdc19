using DynaCluster.Model;
using DynaCluster.Replication;
using DynaCluster.Replication.Sync;

namespace DynaCluster.Tests.Replication.Sync;

public sealed class RecentLagsTests
{
    private static readonly LaneKey s_lane = new(1, 2, 3);

    private readonly RecentLags _lags = new();

    [Fact]
    public void There_is_one_value_for_each_second()
    {
        Note(10, 5);
        Note(11, 6);
        Assert.Equal([5, 6], _lags.Of(s_lane));
    }

    [Fact]
    public void Of_several_looks_in_a_second_the_highest_counts()
    {
        Note(10, 5);
        Note(10, 9);
        Note(10, 2);
        Assert.Equal([9], _lags.Of(s_lane));
    }

    [Fact]
    public void A_second_without_a_look_is_like_the_one_before()
    {
        Note(10, 5);
        Note(13, 0);
        Assert.Equal([5, 5, 5, 0], _lags.Of(s_lane));
    }

    [Fact]
    public void Only_the_last_minutes_are_kept()
    {
        Note(10, 5);
        Note(10 + (2 * Limits.RecentLagSeconds), 7);
        Assert.Equal((Limits.RecentLagSeconds, 7), (_lags.Of(s_lane).Count, _lags.Of(s_lane)[^1]));
    }

    [Fact]
    public void A_lane_that_is_gone_is_forgotten()
    {
        Note(10, 5);
        _lags.Note(11, new Dictionary<LaneKey, long>());
        Assert.Empty(_lags.Of(s_lane));
    }

    private void Note(long second, long lag) => _lags.Note(second, new Dictionary<LaneKey, long> { [s_lane] = lag });
}
