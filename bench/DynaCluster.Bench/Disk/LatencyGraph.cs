using System.Globalization;
using System.Text;
using DynaCluster.Bench.Clusters;
using DynaCluster.Cli.Bench;

namespace DynaCluster.Bench.Disk;

internal sealed record LatencyCurve(string Name, IReadOnlyList<StepResult> Points);

/// <summary>Plots latency against throughput, with one panel for each workload.</summary>
internal static class LatencyGraph
{
    private const int Columns = 3;
    private const int PanelWidth = 260;
    private const int PanelHeight = 210;
    private const int PlotWidth = 180;
    private const int PlotHeight = 135;
    private const int Top = 60;

    /// <summary>The vertical axis is logarithmic, from 0.1 ms to 100 ms.</summary>
    private const int Decades = 3;

    public static string Draw(IReadOnlyList<LatencyCurve> curves)
    {
        int width = Columns * PanelWidth;
        int height = Top + ((curves.Count + Columns - 1) / Columns * PanelHeight);
        StringBuilder svg = new();
        svg.AppendLine(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" role="img" aria-labelledby="title">
            <title id="title">Latency against throughput for YCSB workloads A to F</title>
            {GroupGraph.Style}
            <rect class="ground" width="{width}" height="{height}" rx="6"/>
            <text class="text" x="20" y="26" font-size="15" font-weight="600">
              Latency in ms against operations per second
            </text>
            <text class="faint" x="20" y="46">upper line: p99; lower line: p50; from the scheduled time</text>
            """);
        foreach ((int at, LatencyCurve curve) in curves.Index())
        {
            (int x, int y) = (55 + (at % Columns * PanelWidth), Top + 35 + (at / Columns * PanelHeight));
            svg.AppendLine(CultureInfo.InvariantCulture, $"""<g transform="translate({x} {y})">""");
            DrawPanel(svg, curve);
            svg.AppendLine("</g>");
        }

        return svg.AppendLine("</svg>").ToString();
    }

    private static void DrawPanel(StringBuilder svg, LatencyCurve curve)
    {
        double right = GroupGraph.RoundUp(curve.Points.Max(static point => point.PerSecond));
        svg.AppendLine(CultureInfo.InvariantCulture, $"""<text class="text" y="-12">{curve.Name}</text>""");
        foreach (double value in Enumerable.Range(-1, Decades + 1).Select(static power => Math.Pow(10, power)))
        {
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <line class="grid" x2="{PlotWidth}" y1="{Y(value):F1}" y2="{Y(value):F1}"/>
                <text class="faint" x="-8" y="{Y(value) + 4:F1}" text-anchor="end">{value:0.#}</text>
                """);
        }

        foreach (double share in (double[])[0, 0.5, 1])
        {
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <text class="faint" x="{share * PlotWidth}" y="{PlotHeight + 20}"
                  text-anchor="middle">{share * right:N0}</text>
                """);
        }

        foreach (double percentile in (double[])[0.5, 0.99])
        {
            (double X, double Y)[] points = [.. curve.Points.Select(
                point => (point.PerSecond / right * PlotWidth, Y(point.Latency.At(percentile))))];
            svg.Append("<polyline class=\"range\" fill=\"none\" points=\"")
                .AppendJoin(' ', points.Select(static at => FormattableString.Invariant($"{at.X:F1},{at.Y:F1}")))
                .AppendLine("\"/>");
            foreach ((double x, double y) in points)
            {
                svg.AppendLine(
                    CultureInfo.InvariantCulture, $"""<circle class="bar" cx="{x:F1}" cy="{y:F1}" r="3.5"/>""");
            }
        }
    }

    /// <summary>A value above the axis is drawn above the panel's top line.</summary>
    private static double Y(double milliseconds) => PlotHeight * (1 - ((Math.Log10(milliseconds) + 1) / Decades));
}
