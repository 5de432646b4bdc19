using System.Text.Json.Nodes;

namespace DynaCluster.Cluster.Tests.Cli.Doctor;

/// <summary>The output of dyna doctor --json.</summary>
internal sealed class DoctorReport
{
    private readonly JsonNode[] _findings;

    public DoctorReport((int ExitCode, string Output) run)
    {
        Assert.True(run.ExitCode is 0 or 3, run.Output);
        JsonNode json = JsonNode.Parse(run.Output)!;
        _findings = [.. json["findings"]!.AsArray().Concat(json["advice"]!.AsArray()).OfType<JsonNode>()];
        Problems = [.. json["findings"]!.AsArray().Select(static one => (string)one!["check"]!).Order()];
        Assert.Equal((Problems.Length == 0, Problems.Length == 0), (run.ExitCode == 0, (bool)json["passed"]!));
        Assert.All(_findings, static finding => Assert.NotEmpty((string)finding["remedy"]!));
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join(' ', Checks));
    }

    public string[] Problems { get; }

    /// <summary>The checks that have found a problem or given advice.</summary>
    public HashSet<string> Checks => [.. _findings.Select(static one => (string)one["check"]!)];

    /// <returns>The problem, followed by its nodes and tables in brackets.</returns>
    public string this[string check] => string.Join(
        '\n',
        from one in _findings
        where (string?)one["check"] == check
        select $"{one["problem"]} [{string.Join(',', one["nodes"]!.AsArray().Concat(one["tables"]!.AsArray()))}]");

    /// <param name="checks">Separated by spaces.</param>
    public void AssertHas(string checks) => Assert.Empty(checks.Split(' ').Except(Checks));

    /// <inheritdoc cref="AssertHas"/>
    public void AssertLacks(string checks) => Assert.Empty(checks.Split(' ').Intersect(Checks));
}
