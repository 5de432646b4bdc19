namespace DynaCluster.Cli.Bench;

/// <summary>Draws latency against the scheduled rate as SVG, for <see cref="BenchPage"/>. The latency axis is
/// logarithmic.</summary>
internal sealed class LatencyPlot
{
    private const int Left = 70;
    private const int Top = 40;
    private const int Width = 750;
    private const int Height = 340;

    private static readonly (string Name, string Style, double Share)[] s_series =
        [("p50", "p50", 0.5), ("p99", "p99", 0.99), ("p99.9", "p999", 0.999)];

    private readonly RatePoint[] _points;
    private readonly double _targetMs;
    private readonly double _rateStep;
    private readonly int _rateSteps;
    private readonly int _lowestPower;
    private readonly int _powers;

    /// <param name="points">At least one, by ascending rate.</param>
    public LatencyPlot(IReadOnlyList<RatePoint> points, double targetMs)
    {
        (_points, _targetMs) = ([.. points.Where(static one => one.Result.Latency.P50 > 0)], targetMs);
        int rate = points[^1].Rate;
        double power = Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(rate / 6.0))));
        _rateStep = power * ((int[])[1, 2, 5, 10]).First(factor => rate <= 6 * factor * power);
        _rateSteps = (int)Math.Ceiling(rate / _rateStep);
        double[] latencies =
            [targetMs, .. _points.SelectMany(static one => s_series.Select(line => one.Result.Latency.At(line.Share)))];
        _lowestPower = (int)Math.Floor(Math.Log10(latencies.Min()));
        _powers = (int)Math.Floor(Math.Log10(latencies.Max())) + 1 - _lowestPower;
    }

    public string Draw() => $"""
        <svg viewBox="0 0 {Left + Width + 40} {Top + Height + 55}" role="img" aria-label="Latency against rate">
        {string.Join('\n', Enumerable.Range(_lowestPower, _powers + 1).Select(DrawLatencyLine))}
        {string.Join('\n', Enumerable.Range(0, _rateSteps + 1).Select(DrawRateLine))}
        <text x="{Left + (Width / 2)}" y="{Top + Height + 45}" text-anchor="middle">operations per second</text>
        <text x="{Left - 10}" y="18" text-anchor="end">ms</text>
        <line class="target" x1="{Left}" x2="{Left + Width}" y1="{Y(_targetMs):F1}" y2="{Y(_targetMs):F1}"/>
        <line class="target" x1="{Left + 300}" x2="{Left + 328}" y1="14" y2="14"/>
        <text x="{Left + 336}" y="18">target for p99: {_targetMs:0.###} ms</text>
        {string.Join('\n', s_series.Select(DrawSeries))}
        </svg>
        """;

    private double X(double rate) => Left + (Width * rate / (_rateStep * _rateSteps));

    private double Y(double milliseconds)
        => Top + (Height * (1 - ((Math.Log10(milliseconds) - _lowestPower) / _powers)));

    private string DrawLatencyLine(int power)
    {
        double value = Math.Pow(10, power);
        return $"""
            <line class="grid" x1="{Left}" x2="{Left + Width}" y1="{Y(value):F1}" y2="{Y(value):F1}"/>
            <text x="{Left - 10}" y="{Y(value) + 4:F1}" text-anchor="end">{value:#,0.###}</text>
            """;
    }

    private string DrawRateLine(int step)
    {
        double rate = step * _rateStep;
        return $"""
            <line class="grid" x1="{X(rate):F1}" x2="{X(rate):F1}" y1="{Top}" y2="{Top + Height}"/>
            <text x="{X(rate):F1}" y="{Top + Height + 22}" text-anchor="middle">{rate:N0}</text>
            """;
    }

    private string DrawSeries((string Name, string Style, double Share) series, int number)
    {
        double LatencyOf(RatePoint point) => point.Result.Latency.At(series.Share);
        IEnumerable<string> marks = _points.Select(one => $"""
            <circle class="{(one.Holds ? "held" : "missed")}" cx="{X(one.Rate):F1}" cy="{Y(LatencyOf(one)):F1}" r="4">
            <title>{one.Rate:N0}/s: {series.Name} {BenchReport.Milliseconds(LatencyOf(one))} ms</title></circle>
            """);
        int legend = Left + 20 + (90 * number);
        return $"""
            <g class="{series.Style}">
            <polyline points="{legend},14 {legend + 24},14"/><text x="{legend + 32}" y="18">{series.Name}</text>
            <polyline points="{string.Join(' ', _points.Select(one => $"{X(one.Rate):F1},{Y(LatencyOf(one)):F1}"))}"/>
            {string.Join('\n', marks)}
            </g>
            """;
    }
}
