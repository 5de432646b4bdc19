using DynaCluster.Chaos.Lifetime;
using DynaCluster.Chaos.Reports;

namespace DynaCluster.Tests.Chaos.Reports;

public sealed class LifetimeReportTests
{
    [Fact]
    public void The_page_plots_every_sample_and_needs_nothing_from_elsewhere()
    {
        string page = LifetimeReport.PageOf(Findings(days: 40));
        Assert.Matches(@"<polyline [^>]* points='([\d.]+,[\d.]+ ?){40}'/>", page);
        Assert.DoesNotContain("src=", page, StringComparison.Ordinal);
        Assert.DoesNotContain("://", page, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_shows_servers_incidents_and_violations_as_text()
    {
        LifetimeFindings findings = Findings(days: 40) with { Former = "<old>" };
        findings.Incidents.Add((1, "kill <n1>", 2));
        findings.Violations.Add("lost <v7>");
        string page = LifetimeReport.PageOf(findings);
        Assert.All(["old", "n1", "v7"], name =>
        {
            Assert.Contains($"&lt;{name}&gt;", page, StringComparison.Ordinal);
            Assert.DoesNotContain($"<{name}>", page, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Only_a_run_without_a_violation_is_called_clean()
    {
        LifetimeFindings findings = Findings(days: 40);
        Assert.EndsWith("\nClean, after 5 writes.", LifetimeReport.TextOf(findings), StringComparison.Ordinal);
        findings.Violations.Add("lost");
        Assert.EndsWith(
            "\nVIOLATION lost\n1 violation(s), after 5 writes.",
            LifetimeReport.TextOf(findings),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(34, "Memory (MB): growth is not judged, because that needs 35 days")]
    [InlineData(35, "Memory (MB): 100, 100, 100 in the thirds after day 14")]
    public void The_text_says_whether_growth_was_judged(int days, string expected)
        => Assert.StartsWith(expected, LifetimeReport.TextOf(Findings(days)), StringComparison.Ordinal);

    private static LifetimeFindings Findings(int days)
    {
        Gauge gauge = new("memory", "Memory", "MB", Noise: 20);
        gauge.Samples.AddRange(Enumerable.Range(1, days).Select(static day => ((double)day, 100.0)));
        return new(days, Seed: 1, Former: "old", [gauge]) { Checked = "5 writes" };
    }
}
