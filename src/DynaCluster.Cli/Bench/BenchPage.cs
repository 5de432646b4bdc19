using System.Net;

namespace DynaCluster.Cli.Bench;

/// <summary>The results of dyna bench as one HTML file, which has no scripts and loads nothing.</summary>
internal static class BenchPage
{
    private const string Style = """
        :root { color-scheme: light dark; --ground: #fff; --text: #1c2128; --faint: #59636e; --grid: #d8dee4;
          --p50: #1a7f64; --p99: #0b62d6; --p999: #8250df; --miss: #c2410c }
        @media (prefers-color-scheme: dark) { :root { --ground: #14181d; --text: #e6edf3; --faint: #9aa5b1;
          --grid: #333b44; --p50: #46c9a2; --p99: #62a8ff; --p999: #bd9bff; --miss: #ff9a62 } }
        body { font: 15px/1.5 system-ui, sans-serif; max-width: 860px; margin: 2rem auto; padding: 0 1rem;
          background: var(--ground); color: var(--text); overflow-wrap: anywhere }
        h1 { font-size: 1.35rem } h2 { font-size: 1.1rem; margin-top: 2rem }
        .wide { overflow-x: auto } svg { width: 100%; min-width: 560px }
        svg text { fill: var(--faint); font-size: 13px } .grid { stroke: var(--grid) }
        .p50 { color: var(--p50) } .p99 { color: var(--p99) } .p999 { color: var(--p999) }
        polyline { fill: none; stroke: currentColor; stroke-width: 2 }
        circle { fill: currentColor; stroke: currentColor; stroke-width: 1.5 } circle.missed { fill: var(--ground) }
        .target { stroke: var(--miss); stroke-dasharray: 6 4 }
        table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; white-space: nowrap }
        th, td { text-align: right; padding: .25rem .6rem; border-bottom: 1px solid var(--grid) }
        tr.missed td:last-child { color: var(--miss) } tr.best { font-weight: 600 }
        dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1.5rem } dd { margin: 0 }
        dt, .caption { color: var(--faint) }
        """;

    public static string Render(BenchReport report) => $"""
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <title>Load test: {Escape(report.Plan.Step.Mix.ToString())}</title>
        <style>
        {Style}
        </style>
        </head>
        <body>
        <h1>{Escape(report.Headline)}</h1>
        {Join(report.Notes(), static note => $"<p>{Escape(note)}</p>")}
        <h2>Latency against rate</h2>
        <div class="wide">{new LatencyPlot(report.ByRate, report.Plan.TargetMs).Draw()}</div>
        <p class="caption">Latency counts from the time at which an operation was scheduled. Hollow points are rates
        that did not hold.</p>
        <h2>Rates</h2>
        {RateTable(report)}
        {OperationTable(report.Best ?? report.ByRate[0])}
        {FailureList(report)}
        <h2>Settings</h2>
        <dl>{Join(report.Settings, static one => $"<dt>{one.Name}</dt><dd>{Escape(one.Value)}</dd>")}</dl>
        </body>
        </html>

        """;

    private static string Escape(string text) => WebUtility.HtmlEncode(Views.Terminal.Plain(text));

    private static string Join<T>(IEnumerable<T> parts, Func<T, string> html) => string.Join('\n', parts.Select(html));

    private static string Row(string style, IEnumerable<string> cells)
        => $"""<tr class="{style}">{string.Concat(cells.Select(static cell => $"<td>{Escape(cell)}</td>"))}</tr>""";

    private static string Table(IEnumerable<string> titles, string rows) => $"""
        <div class="wide"><table>
        <tr>{string.Concat(titles.Select(static title => $"<th>{title}</th>"))}</tr>
        {rows}
        </table></div>
        """;

    private static string RateTable(BenchReport report) => Table(
        BenchReport.Columns.Select(static column => column.Title),
        Join(report.ByRate, point => Row(
            point == report.Best ? "best" : point.Holds ? "held" : "missed",
            BenchReport.Columns.Select(column => column.Cell(point)))));

    private static string OperationTable(RatePoint point) => $"<h2>Operations at {point.Rate:N0}/s</h2>\n" + Table(
        ["operation", "succeeded", "p50 ms", "p99 ms", "p99.9 ms", "max ms"],
        Join(point.Result.Operations, static one => Row(
            "operation",
            [
                LoadMix.NameOf(one.Key), $"{one.Value.Count:N0}",
                .. ((double[])[0.5, 0.99, 0.999, 1]).Select(share => BenchReport.Milliseconds(one.Value.At(share))),
            ])));

    private static string FailureList(BenchReport report)
    {
        string items = Join(
            report.ByRate.SelectMany(static point => point.Result.Failures.Select(one => (point.Rate, Kind: one))),
            static one => $"<li>At {one.Rate:N0}/s, {one.Kind.Count:N0} × {Escape(one.Kind.First.ToString())}</li>");
        return items.Length == 0 ? "" : $"<h2>Failures</h2>\n<ul>{items}</ul>";
    }
}
