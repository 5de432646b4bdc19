using System.Globalization;
using DynaCluster.Capacity.Scaling;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Capacity.Scaling;

public sealed class ScheduleTimesTests
{
    /// <summary>A Tuesday.</summary>
    private static readonly DateTimeOffset s_now = new(2030, 1, 1, 0, 0, 30, TimeSpan.Zero);

    [Theory]
    [InlineData("cron(0 8 ? * 1 *)", "", "2030-01-06 08:00, 2030-01-13 08:00")]
    [InlineData("cron(0 8 ? * 7 *)", "", "2030-01-05 08:00, 2030-01-12 08:00")]
    [InlineData("cron(0 8 ? * SUN)", "", "2030-01-06 08:00, 2030-01-13 08:00")]
    [InlineData("cron(0 8 ? * 1-2,6 *)", "", "2030-01-04 08:00, 2030-01-06 08:00, 2030-01-07 08:00")]
    [InlineData("cron(0 8 ? * 2/2 *)", "", "2030-01-02 08:00, 2030-01-04 08:00, 2030-01-07 08:00")]
    [InlineData("cron(0 8 ? * MON/2 *)", "", "2030-01-02 08:00, 2030-01-04 08:00, 2030-01-07 08:00")]
    [InlineData("cron(0 8 ? * 2#2 *)", "", "2030-01-14 08:00, 2030-02-11 08:00")]
    [InlineData("cron(0 8 ? * 6L *)", "", "2030-01-25 08:00, 2030-02-22 08:00")]
    [InlineData("cron(0 8 L * ? *)", "", "2030-01-31 08:00, 2030-02-28 08:00")]
    [InlineData("cron(0/20 0 * * ? *)", "", "2030-01-01 00:20, 2030-01-01 00:40, 2030-01-02 00:00")]
    [InlineData("cron(0 0 1 1 ? 2031,2035-2036)", "", "2031-01-01 00:00, 2035-01-01 00:00, 2036-01-01 00:00, never")]
    [InlineData("cron(0 0 30 2 ? *)", "", "never")]
    [InlineData("cron(0 0 1 1 ? 2032)", "Asia/Tokyo", "2031-12-31 15:00, never")]
    [InlineData("cron(30 2 30-31 3 ? 2030)", "Europe/Berlin", "2030-03-30 01:30, 2030-03-31 01:00, never")]
    [InlineData("cron(30 2 27-28 10 ? 2030)", "Europe/Berlin", "2030-10-27 00:30, 2030-10-28 01:30, never")]
    [InlineData("at(2030-07-01T12:00:00)", "America/New_York", "2030-07-01 16:00, never")]
    [InlineData("at(2029-07-01T12:00:00)", "", "never")]
    [InlineData("rate(90 minutes)", "", "2030-01-01 01:30, 2030-01-01 03:00")]
    [InlineData("rate(1 day)", "", "2030-01-02 00:00, 2030-01-03 00:00")]
    public void HazardK24_an_action_is_due_at_these_times(string expression, string zone, string times)
        => Assert.Equal(times, TimesOf(new() { Expression = expression, TimeZone = zone }, times.Split(',').Length));

    [Fact]
    public void An_action_is_due_only_between_its_start_and_its_end() => Assert.Equal(
        "2030-01-03 00:00, 2030-01-04 00:00, never",
        TimesOf(
            new()
            {
                Expression = "rate(1 day)",
                StartMs = s_now.AddDays(2).ToUnixTimeMilliseconds(),
                EndMs = s_now.AddDays(3).ToUnixTimeMilliseconds(),
            },
            3));

    [Theory]
    [InlineData("")]
    [InlineData("cron(0 8 * * * *)")]
    [InlineData("cron(0 8 ? * ? *)")]
    [InlineData("cron(0 8 ? * 0 *)")]
    [InlineData("cron(0 8 ? * 8 *)")]
    [InlineData("cron(60 8 * * ? *)")]
    [InlineData("cron(0 8 * * ? 2200)")]
    [InlineData("cron(0 8 * * ? */0)")]
    [InlineData("cron(0 8 * * ? * *)")]
    [InlineData("cron(H 8 * * ? *)")]
    [InlineData("cron(@daily)")]
    [InlineData("rate(0 minutes)")]
    [InlineData("rate(5 seconds)")]
    [InlineData("at(2030-02-30T00:00:00)")]
    [InlineData("at(0001-01-01T00:00:00)")]
    public void An_invalid_expression_is_rejected(string expression) => Assert.Equal(
        ApiErrors.ScheduleExpressionInvalid, ScheduleTimes.Parse(new() { Expression = expression }, s_now).Error);

    [Theory]
    [InlineData("Mars/Olympus")]
    [InlineData("../../../etc/localtime")]
    [InlineData("Europe")]
    public void An_unknown_zone_is_rejected(string zone) => Assert.Equal(
        ApiErrors.TimeZoneUnknown(zone),
        ScheduleTimes.Parse(new() { Expression = "rate(1 day)", TimeZone = zone }, s_now).Error);

    private static string TimesOf(ScalingSchedule schedule, int count)
    {
        ScheduleTimes times = ScheduleTimes.Parse(schedule, s_now).Value;
        long at = s_now.ToUnixTimeMilliseconds();
        return string.Join(", ", Enumerable.Range(0, count).Select(_ => (at = times.NextAfter(at)) == 0
            ? "never"
            : DateTimeOffset.FromUnixTimeMilliseconds(at).ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture)));
    }
}
