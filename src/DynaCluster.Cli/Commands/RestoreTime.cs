using System.CommandLine;
using System.Globalization;
using DynaCluster.Model.Quantities;

namespace DynaCluster.Cli.Commands;

/// <summary>An option such as --at, whose value is in Unix milliseconds, or 0 for the latest time.</summary>
internal static class RestoreTime
{
    /// <summary>Earlier numbers are more likely a date or an age than Unix seconds.</summary>
    private const decimal UnixSecondsMin = 1_000_000_000;

    private static readonly string[] s_forms = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", "yyyy-MM-dd'T'HH:mm"];

    public static Option<long?> Option(string purpose, TimeProvider time, string name = "--at") => new(name)
    {
        Description = purpose + " TIME is ISO 8601 with a time zone (2030-01-02T12:00:00Z), Unix seconds, an age such "
            + "as 10m or 2h, or the word latest.",
        HelpName = "TIME",
        CustomParser = result =>
        {
            string text = result.Tokens.Single().Value;
            long? parsed = Parse(text, time.GetUtcNow());
            if (parsed is null)
            {
                result.AddError(ParseIso(text + "Z") is not null
                    ? $"{name} {text} has no time zone. Append Z for UTC, or an offset such as +02:00."
                    : $"{name} {text} is not a valid time. Use ISO 8601 with a time zone (2030-01-02T12:00:00Z), Unix "
                        + "seconds, an age such as 10m, or the word latest.");
            }

            return parsed;
        },
    };

    /// <summary>Whether a valid time means the same whenever it is used.</summary>
    public static bool IsFixed(string text)
        => Parse(text, DateTimeOffset.MaxValue) is > 0 and var time && time == Parse(text, DateTimeOffset.UnixEpoch);

    /// <returns>Null if the text is not a valid time.</returns>
    internal static long? Parse(string text, DateTimeOffset now)
    {
        if (text == "latest")
        {
            return 0;
        }

        if (decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal seconds))
        {
            return seconds >= UnixSecondsMin && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
                ? (long)(seconds * 1000)
                : null;
        }

        long? time = char.IsAsciiLetter(text.LastOrDefault()) && Duration.TryParse(text, out TimeSpan age)
            ? now.ToUnixTimeMilliseconds() - (long)age.TotalMilliseconds
            : ParseIso(text);
        return time > 0 ? time : null;
    }

    private static long? ParseIso(string text) => DateTimeOffset.TryParseExact(
        text.Replace(' ', 'T'),
        [.. s_forms.SelectMany(static form => (string[])[form + "'Z'", form + "zzz", form + "zz"])],
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal,
        out DateTimeOffset time)
        ? time.ToUnixTimeMilliseconds()
        : null;
}
