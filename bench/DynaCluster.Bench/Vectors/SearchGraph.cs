using System.Globalization;
using System.Text;
using DynaCluster.Bench.Clusters;

namespace DynaCluster.Bench.Vectors;

/// <summary>Plots latency against the number of vectors. Both axes are logarithmic.</summary>
internal static class SearchGraph
{
    private const int Left = 70;
    private const int Right = 520;
    private const int Top = 70;
    private const int Bottom = 330;

    /// <summary>From 0.01 ms to 1,000 ms.</summary>
    private const int Decades = 5;

    public static string Draw(int[] sizes, (string Name, double[] Milliseconds)[] curves)
    {
        double X(int size) => Left + 30
            + ((Right - Left - 30) * Math.Log((double)size / sizes[0]) / Math.Log(Math.Max(2.0, sizes[^1] / sizes[0])));
        StringBuilder svg = new();
        svg.AppendLine(CultureInfo.InvariantCulture, $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 640 385" role="img" aria-labelledby="title">
            <title id="title">Search latency against the number of vectors</title>
            {GroupGraph.Style}
            <rect class="ground" width="640" height="385" rx="6"/>
            <text class="text" x="20" y="26" font-size="15" font-weight="600">Median latency of a search in ms</text>
            <text class="faint" x="20" y="46">
              384 dimensions; faiss on 1 core,
              DynaCluster over HTTP on {Environment.ProcessorCount} cores
            </text>
            <text class="faint" x="{(Left + Right) / 2}" y="{Bottom + 42}" text-anchor="middle">vectors</text>
            """);
        foreach (double value in Enumerable.Range(-2, Decades + 1).Select(static power => Math.Pow(10, power)))
        {
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <line class="grid" x1="{Left}" x2="{Right}" y1="{Y(value):F1}" y2="{Y(value):F1}"/>
                <text class="faint" x="{Left - 8}" y="{Y(value) + 4:F1}" text-anchor="end">{value:#,0.##}</text>
                """);
        }

        Array.ForEach(sizes, size => svg.AppendLine(
            CultureInfo.InvariantCulture,
            $"""<text class="faint" x="{X(size):F1}" y="{Bottom + 20}" text-anchor="middle">{size:N0}</text>"""));
        foreach ((string name, double[] values) in curves)
        {
            bool isOurs = name == "DynaCluster";
            (double X, double Y)[] points = [.. sizes.Zip(values, (size, value) => (X(size), Y(value)))];
            string line =
                string.Join(' ', points.Select(static at => FormattableString.Invariant($"{at.X:F1},{at.Y:F1}")));
            svg.AppendLine(CultureInfo.InvariantCulture, $"""
                <polyline class="range" fill="none" stroke-dasharray="{(isOurs ? "none" : "3 4")}" points="{line}"/>
                <text class="text" x="{points[^1].X + 12:F1}" y="{points[^1].Y + 4:F1}">{name}</text>
                """);
            Array.ForEach(points, at => svg.AppendLine(
                CultureInfo.InvariantCulture,
                $"""<circle class="{(isOurs ? "bar" : "faint")}" cx="{at.X:F1}" cy="{at.Y:F1}" r="4.5"/>"""));
        }

        return svg.AppendLine("</svg>").ToString();
    }

    private static double Y(double milliseconds)
        => Bottom - ((Bottom - Top) * (Math.Log10(milliseconds) + 2) / Decades);
}
