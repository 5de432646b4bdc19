using System.Globalization;

namespace DynaCluster.Protocol;

/// <summary>How long a table's streams keep their records. Null stands for the default.</summary>
public sealed partial class StreamRetention
{
    /// <summary>The table's tag that sets the hours.</summary>
    public const string Tag = "dynacluster:stream-retention-hours";

    public const uint DefaultHours = 24;
    public const uint HoursMax = 168;

    /// <returns>Null if the text is not a valid value of the tag.</returns>
    public static uint? ParseHours(string? text)
        => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint hours)
            && hours is >= DefaultHours and <= HoursMax
            ? hours
            : null;

    /// <summary>The hours that a table's tags ask for. An older version may have stored an invalid value.</summary>
    public static uint HoursOf(IEnumerable<TableTag> tags)
        => ParseHours(tags.FirstOrDefault(static tag => tag.Key == Tag)?.Value) ?? DefaultHours;

    /// <summary>The period that is in effect.</summary>
    /// <param name="day">The default period, which tests shorten. All other periods scale with it.</param>
    public static TimeSpan PeriodOf(StreamRetention? retention, DateTimeOffset now, TimeSpan day)
        => retention is null ? day : day * retention.HoursAt(now, day) / DefaultHours;

    /// <summary>The retention after a change. A shorter period waits for a day, so that a mistake can be undone before
    /// it deletes records.</summary>
    public static StreamRetention Change(StreamRetention? before, uint hours, DateTimeOffset now)
    {
        uint effective = before?.HoursAt(now, TimeSpan.FromHours(DefaultHours)) ?? DefaultHours;
        return hours >= effective ? new() { Hours = hours } : new()
        {
            Hours = hours,
            FormerHours = effective,
            ShortenedAtMs = hours >= before?.Hours ? before.ShortenedAtMs : now.ToUnixTimeMilliseconds(),
        };
    }

    private uint HoursAt(DateTimeOffset now, TimeSpan day)
        => now.ToUnixTimeMilliseconds() - ShortenedAtMs < day.TotalMilliseconds ? Math.Max(Hours, FormerHours) : Hours;
}
