using System.Globalization;
using System.Text.RegularExpressions;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;

namespace DynaCluster.Capacity.Scaling;

/// <summary>The times at which a scheduled action is due: at(…), rate(…) or AWS's cron(…) with six fields.</summary>
public sealed partial class ScheduleTimes
{
    private const int FirstYear = 1970;
    private const int LastYear = 2199;

    private readonly ScalingSchedule _schedule;

    /// <summary>The first time after a given one, without regard to the start and the end.</summary>
    private readonly Func<DateTimeOffset, DateTimeOffset?> _next;

    private ScheduleTimes(ScalingSchedule schedule, Func<DateTimeOffset, DateTimeOffset?> next)
        => (_schedule, _next) = (schedule, next);

    /// <param name="origin">Where a rate without a start time is counted from.</param>
    public static Outcome<ScheduleTimes> Parse(ScalingSchedule schedule, DateTimeOffset origin)
    {
        if (FindZone(schedule.TimeZone) is not { } zone)
        {
            return ApiErrors.TimeZoneUnknown(schedule.TimeZone);
        }

        Match match = Expression().Match(schedule.Expression);
        string text = match.Groups["text"].Value;
        Func<DateTimeOffset, DateTimeOffset?>? next = match.Groups["kind"].Value switch
        {
            "at" => ParseAt(text, zone),
            "rate" => ParseRate(
                text, schedule.StartMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(schedule.StartMs) : origin),
            "cron" => ParseCron(text.Split(' ', StringSplitOptions.RemoveEmptyEntries), zone),
            _ => null,
        };
        return next is null ? ApiErrors.ScheduleExpressionInvalid : new ScheduleTimes(schedule, next);
    }

    /// <returns>The first time after a given one, as Unix milliseconds; 0 if there is none.</returns>
    public long NextAfter(long unixMs)
        => _next(DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(unixMs, _schedule.StartMs - 1)))
            ?.ToUnixTimeMilliseconds() is { } next && (_schedule.EndMs == 0 || next <= _schedule.EndMs)
            ? next
            : 0;

    private static TimeZoneInfo? FindZone(string name)
        => name is "" or "UTC" or "Etc/UTC" ? TimeZoneInfo.Utc
            : ZoneName().IsMatch(name) && TimeZoneInfo.TryFindSystemTimeZoneById(name, out TimeZoneInfo? zone) ? zone
            : null;

    private static Func<DateTimeOffset, DateTimeOffset?>? ParseAt(string text, TimeZoneInfo zone)
    {
        if (!DateTime.TryParseExact(
                text, "yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime local)
            || local.Year is < FirstYear or > LastYear)
        {
            return null;
        }

        DateTimeOffset at = new(local, zone.GetUtcOffset(local));
        return after => at > after ? at : null;
    }

    private static Func<DateTimeOffset, DateTimeOffset?>? ParseRate(string text, DateTimeOffset origin)
    {
        if (Rate().Match(text) is not { Success: true } match)
        {
            return null;
        }

        long period = long.Parse(match.Groups["count"].Value, CultureInfo.InvariantCulture)
            * match.Groups["unit"].Value switch { "minute" => 60_000, "hour" => 3_600_000, _ => 86_400_000 };
        return after => after < origin
            ? origin
            : origin.AddMilliseconds((((long)(after - origin).TotalMilliseconds / period) + 1) * period);
    }

    private static Func<DateTimeOffset, DateTimeOffset?>? ParseCron(string[] fields, TimeZoneInfo zone)
    {
        // The year may be left out. As at AWS, one of the two days must be a question mark.
        if (fields is not [var minute, var hour, var day, var month, var weekday, .. { Length: <= 1 } rest]
            || (day == "?") == (weekday == "?") || ParseYears(rest.FirstOrDefault() ?? "*") is not { } years
            || TranslateWeekdays(weekday) is not { } translated
            || !Cronos.CronExpression.TryParse(
                $"{minute} {hour} {day} {month} {translated}", out Cronos.CronExpression? cron))
        {
            return null;
        }

        return after =>
        {
            foreach (int year in years.Where(one => one >= after.Year - 1))
            {
                DateTime first = new(year, 1, 1);
                DateTimeOffset start = new(first, zone.GetUtcOffset(first));
                DateTimeOffset? next =
                    cron.GetNextOccurrence(start > after ? start : after, zone, inclusive: start > after);
                if (next is null || TimeZoneInfo.ConvertTime(next.Value, zone).Year == year)
                {
                    return next;
                }
            }

            return null;
        };
    }

    /// <summary>AWS counts weekdays from 1 for Sunday, and Cronos from 0. A step or an ordinal is no weekday. A step
    /// without an end gets Saturday as its end, because Cronos would go on to 7, which is Sunday again.</summary>
    private static string? TranslateWeekdays(string field)
        => field == "L" ? "6"
            : Weekday().Matches(field).All(static day => day.Value is [>= '1' and <= '7'])
                ? string.Join(',', Weekday().Replace(field, static day => ((char)(day.Value[0] - 1)).ToString())
                    .Split(',').Select(static part => part.Split('/') is [not "*" and var first, var step]
                        && !first.Contains('-') ? $"{first}-6/{step}" : part))
                : null;

    /// <returns>Ascending; null if the field is invalid.</returns>
    private static SortedSet<int>? ParseYears(string field)
    {
        SortedSet<int> years = [];
        foreach (Match part in field.Split(',').Select(static one => Years().Match(one)))
        {
            int? Number(string name)
                => part.Groups[name].Success ? int.Parse(part.Groups[name].Value, CultureInfo.InvariantCulture) : null;
            int low = Number("low") ?? FirstYear, step = Number("step") ?? 1;
            int high = Number("high") ?? (Number("low") is null || Number("step") is not null ? LastYear : low);
            if (!part.Success || low < FirstYear || high > LastYear || low > high || step == 0)
            {
                return null;
            }

            years.UnionWith(Enumerable.Range(0, ((high - low) / step) + 1).Select(i => low + (i * step)));
        }

        return years;
    }

    [GeneratedRegex(@"^(?<kind>at|rate|cron)\((?<text>[^()]{1,500})\)\z")]
    private static partial Regex Expression();

    [GeneratedRegex(@"^(?<count>[1-9][0-9]{0,4}) (?<unit>minute|hour|day)s?\z")]
    private static partial Regex Rate();

    [GeneratedRegex("(?<![/#0-9])[0-9]+")]
    private static partial Regex Weekday();

    [GeneratedRegex(@"^(\*|(?<low>[0-9]{4})(-(?<high>[0-9]{4}))?)(/(?<step>[0-9]{1,3}))?\z")]
    private static partial Regex Years();

    /// <summary>The name becomes part of a file's path.</summary>
    [GeneratedRegex(@"^[A-Za-z][A-Za-z0-9_+-]{0,30}(/[A-Za-z0-9_+-]{1,30}){0,2}\z")]
    private static partial Regex ZoneName();
}
