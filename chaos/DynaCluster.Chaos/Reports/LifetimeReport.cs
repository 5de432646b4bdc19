using System.Net;
using DynaCluster.Chaos.Lifetime;

namespace DynaCluster.Chaos.Reports;

/// <summary>A run with --days, as text and as one page that needs nothing else.</summary>
internal static class LifetimeReport
{
    private const int Left = 70;
    private const int Width = 1100;
    private const int Top = 34;
    private const int Height = 130;

    public static string TextOf(LifetimeFindings findings) => string.Join(
        '\n',
        [
            .. findings.Gauges.Select(static gauge => gauge.Summary),
            .. findings.Violations.Select(static violation => $"VIOLATION {violation}"), VerdictOf(findings),
        ]);

    public static string PageOf(LifetimeFindings findings)
    {
        IEnumerable<string> rows = findings.Incidents.Select(static one
            => $"<tr><td class='n'>{one.Day:0.0}<td>{WebUtility.HtmlEncode(one.Name)}"
                + $"<td class='n'>{one.Seconds:0.0} s");
        return $"""
            <!doctype html><html lang='en'><meta charset='utf-8'><meta name='viewport' content='width=device-width'>
            <title>DynaCluster chaos</title><style>{ReportStyle.Css}</style><main>
            <h1>{findings.Days} days</h1>
            <p class='sub'>Seed {findings.Seed}. {WebUtility.HtmlEncode(findings.Servers)}</p>
            <div class='verdict {(findings.Violations.Count == 0 ? "clean" : "dirty")}'><b>{VerdictOf(findings)}</b>
            <pre>{WebUtility.HtmlEncode(string.Join('\n', findings.Violations))}</pre></div>
            <h2>Costs</h2><p class='sub'>Growth is judged after the shaded days. Each mark is a fault or an action.</p>
            <div class='card'>{string.Concat(findings.Gauges.Select(gauge => Plot(findings, gauge)))}</div>
            <h2>Faults and actions</h2>
            <div class='card'>
            <table><tr><th class='n'>day<th>what<th class='n'>duration{string.Concat(rows)}</table></div>
            </main></html>
            """;
    }

    private static string VerdictOf(LifetimeFindings findings)
        => (findings.Violations.Count == 0 ? "Clean" : $"{findings.Violations.Count} violation(s)")
            + $", after {findings.Checked}.";

    private static string Plot(LifetimeFindings findings, Gauge gauge)
    {
        double most = Math.Max(1, gauge.Samples.Select(static sample => sample.Value).DefaultIfEmpty().Max());
        double X(double day) => Left + (Width * Math.Min(1, day / findings.Days));
        double Y(double value) => Top + (Height * (1 - (value / most)));
        IEnumerable<string> parts =
        [
            .. new[] { 0, most / 2, most }.Select(value =>
                $"<path class='rule' d='M{Left} {Y(value):0}h{Width}'/>"
                + $"<text class='name' x='{Left - 8}' y='{Y(value) + 4:0}'>{value:N0}</text>"),
            .. Enumerable.Range(0, 6).Select(part => findings.Days * part / 5).Select(day =>
                $"<text class='tick' x='{X(day):0}' y='{Y(0) + 22:0}'>day {day}</text>"),
            .. findings.Incidents.Select(one
                => $"<rect class='fault' x='{X(one.Day) - 1:0}' y='{Y(0) + 2:0}' width='3' "
                + $"height='6'><title>{WebUtility.HtmlEncode(one.Name)}</title></rect>"),
        ];
        string points = string.Join(' ', gauge.Samples.Select(sample => $"{X(sample.Day):0.#},{Y(sample.Value):0.#}"));
        return $"""
            <svg viewBox='0 0 {Left + Width + 30} {Top + Height + 36}' role='img' aria-label='{gauge.Name}'>
            <text class='title' x='{Left}' y='20'>{gauge.Summary}</text>
            <rect class='band' x='{Left}' y='{Top}' width='{X(Gauge.FirstDay) - Left:0}' height='{Height}'/>
            {string.Concat(parts)}
            <polyline class='curve {(gauge.KeepsGrowing ? "p99" : "p50")}' points='{points}'/></svg>
            """;
    }
}
