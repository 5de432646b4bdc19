using System.Globalization;
using System.Text.RegularExpressions;

namespace DynaCluster.Model.Quantities;

/// <summary>A number followed by a unit, as users type it: 64MB, 1.5 GiB, 30s.</summary>
internal static partial class UnitNumber
{
    [GeneratedRegex(@"^(?<number>[0-9]*\.?[0-9]+([eE][+-]?[0-9]+)?|[0-9]+\.)\s*(?<unit>[A-Za-z]*)$")]
    private static partial Regex Form { get; }

    /// <param name="units">What one of each is; "" is a number without a unit.</param>
    /// <param name="value">Whole: what is smaller than one is cut off.</param>
    /// <returns>False: it is no such number, its unit is unknown, or it is too large.</returns>
    public static bool TryParse(string text, IReadOnlyDictionary<string, long> units, out long value)
    {
        value = 0;
        Match match = Form.Match(text.Trim());
        if (!match.Success || !units.TryGetValue(match.Groups["unit"].Value, out long unit)
            || !decimal.TryParse(
                match.Groups["number"].ValueSpan, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
                CultureInfo.InvariantCulture, out decimal number)
            || number > (decimal)long.MaxValue / unit
            || (unit == 1 && number != decimal.Truncate(number)))
        {
            return false;
        }

        value = (long)(number * unit);
        return true;
    }
}
