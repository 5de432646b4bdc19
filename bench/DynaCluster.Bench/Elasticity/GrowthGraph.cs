using System.Globalization;
using System.Text;
using DynaCluster.Bench.Clusters;
using DynaCluster.Bench.Logs;

namespace DynaCluster.Bench.Elasticity;

/// <summary>Plots throughput and p99 latency for each second, and marks the phases.</summary>
internal static class GrowthGraph
{
    private const string Title = "From 3 nodes and 1 group to 6 nodes and 7 groups, on one machine";
    private const double Width = 660;
    private const double Height = 130;

    public static string Draw(LatencyHistogram[] seconds, IEnumerable<(string Name, double From)> phases)
    {
        StringBuilder svg = new($"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 780 440" role="img" aria-labelledby="title">
            <title id="title">{Title}</title>
            {GroupGraph.Style}
            <rect class="ground" width="780" height="440" rx="6"/>
            <text class="text" x="20" y="26" font-size="15" font-weight="600">{Title}</text>
            <g transform="translate(80 0)">

            """);
        foreach ((string name, double from) in phases.Append(("", seconds.Length)))
        {
            double x = Width * from / seconds.Length;
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <line class="grid" x1="{x:F1}" x2="{x:F1}" y1="44" y2="405"/>
                <text class="faint" x="{x + 4:F1}" y="56">{name}</text>
                <text class="faint" x="{x:F1}" y="422" text-anchor="middle">{from:F0} s</text>
                """);
        }

        DrawPanel(svg, "requests per second", 220, [.. seconds.Select(static one => one.Count)]);
        DrawPanel(svg, "p99 in ms", 400, [.. seconds.Select(static one => one.Percentile(0.99) / 1000)]);
        return svg.AppendLine("</g></svg>").ToString();
    }

    private static void DrawPanel(StringBuilder svg, string name, double bottom, double[] values)
    {
        double top = GroupGraph.RoundUp(Math.Max(1, values.Max()));
        double Y(double value) => bottom - (Height * value / top);
        svg.AppendLine(CultureInfo.InvariantCulture, $"""<text class="text" x="4" y="{Y(top) - 8}">{name}</text>""");
        foreach (double value in (double[])[0, top / 2, top])
        {
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <line class="grid" x2="{Width}" y1="{Y(value):F1}" y2="{Y(value):F1}"/>
                <text class="faint" x="-8" y="{Y(value) + 4:F1}" text-anchor="end">{value:#,0.##}</text>
                """);
        }

        svg.Append("<polyline class=\"range\" fill=\"none\" points=\"")
            .AppendJoin(' ', values.Select((value, at) =>
                FormattableString.Invariant($"{Width * (at + 0.5) / values.Length:F1},{Y(value):F1}")))
            .AppendLine("\"/>");
    }
}
