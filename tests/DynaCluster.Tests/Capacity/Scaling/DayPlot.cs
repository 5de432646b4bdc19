using System.Globalization;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Capacity.Scaling;

/// <summary>One minute of the simulated day, in write units per second.</summary>
internal sealed record DayPoint(double Demand, double Served, long Provisioned);

/// <summary>The traffic of the simulated day, and its plot on the how-to page.</summary>
internal static class DayPlot
{
    private const string Page = "docs/how-to/auto-scaling-day.svg";
    private const int Left = 60, Top = 70, Width = 720, Height = 225, UnitsMax = 1500, MinutesPerPoint = 4;

    /// <summary>A quiet night, a working day, and a sale in the evening that exceeds the target's maximum.</summary>
    public static double Demand(int minute)
    {
        double Peak(double hour, double hours) => Math.Exp(-Math.Pow(((minute / 60.0) - hour) / hours, 2));
        return Math.Round(30 + (520 * Peak(11, 2.5)) + (380 * Peak(15.5, 2)) + (minute / 60 == 20 ? 1420 : 0));
    }

    public static void Check(List<DayPoint> day, int min, int max)
    {
        string path = Path.Combine(Repository.Instance.Root, Page), drawn = Draw(day, min, max);
        if (Environment.GetEnvironmentVariable("DYNACLUSTER_GENERATE") == "reference")
        {
            File.WriteAllText(path, drawn);
        }

        Assert.True(File.ReadAllText(path) == drawn, $"{Page} is outdated. Run ./dev generate reference.");
    }

    private static string Draw(List<DayPoint> day, int min, int max)
    {
        static int Y(double units) => Top + Height - (int)Math.Round(units * Height / UnitsMax);
        string Line(Func<DayPoint, double> value) => string.Join(' ', day.Chunk(MinutesPerPoint).Select(
            (some, at) => string.Create(
                CultureInfo.InvariantCulture, $"{Left + (at * MinutesPerPoint / 2)},{Y(some.Average(value))}")));
        IEnumerable<string> rows = Enumerable.Range(0, 4).Select(static step => 500 * step).Select(static units
            => $"""<path class="grid" d="M{Left} {Y(units)}h{Width}"/>"""
                + $"""<text x="{Left - 8}" y="{Y(units) + 4}" text-anchor="end">{units}</text>""");
        IEnumerable<string> hours = Enumerable.Range(0, 9).Select(static step
            => $"""<text x="{Left + (90 * step)}" y="{Top + Height + 20}" text-anchor="middle">{3 * step}:00</text>""");
        return $$"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 810 330" role="img" aria-labelledby="title">
            <title id="title">Provisioned write units follow a simulated day of traffic</title>
            <style>
              svg { font: 13px system-ui, sans-serif; } rect { fill: #ffffff; } text { fill: #24292f; }
              polyline, path { fill: none; stroke-width: 2; } .grid { stroke: #d0d7de; stroke-width: 1; }
              .demand { stroke: #8c959f; stroke-dasharray: 4 3; } .served { stroke: #1f6feb; }
              .units { stroke: #bf5700; }
              @media (prefers-color-scheme: dark) {
                rect { fill: #0d1117; } text { fill: #e6edf3; } .grid { stroke: #3d444d; } .units { stroke: #f0883e; }
              }
            </style>
            <rect width="810" height="330" rx="6"/>
            <text x="{{Left}}" y="26" font-size="15" font-weight="600">
              Write units per second, with a target of 70 % between {{min}} and {{max}} units
            </text>
            <path class="units" d="M60 46h24"/><text x="90" y="50">provisioned</text>
            <path class="served" d="M190 46h24"/><text x="220" y="50">served</text>
            <path class="demand" d="M290 46h24"/><text x="320" y="50">requested</text>
            {{string.Join('\n', rows.Concat(hours))}}
            <polyline class="demand" points="{{Line(static one => one.Demand)}}"/>
            <polyline class="served" points="{{Line(static one => one.Served)}}"/>
            <polyline class="units" points="{{Line(static one => one.Provisioned)}}"/>
            </svg>

            """;
    }
}
