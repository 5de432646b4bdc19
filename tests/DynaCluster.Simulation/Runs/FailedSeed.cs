namespace DynaCluster.Simulation.Runs;

/// <summary>A line of failed-seeds.txt: the arguments of a run that once failed, and a comment.</summary>
/// <param name="Comment">The commit that fixed the failure, and its cause.</param>
public sealed record FailedSeed(Scenario Scenario, string Comment)
{
    public const string File = "tests/DynaCluster.Simulation/failed-seeds.txt";

    private const string Resource = "failed-seeds.txt";

    /// <summary>The line to add for a run that has just failed.</summary>
    public static FailedSeed Of(Scenario scenario, RunReport report)
        => new(scenario, $"(the commit that fixes it) {report.Findings[0].Text.Split(Environment.NewLine)[0]}");

    /// <exception cref="FormatException">The line does not have the arguments of one run and a comment.</exception>
    public static FailedSeed Parse(string line)
        => line.StartsWith("--seed ", StringComparison.Ordinal) && line.Split(" # ", 2) is [var arguments, var comment]
            && new SimulationCommand().Parse(arguments) is [var scenario]
            ? new FailedSeed(scenario, comment)
            : throw new FormatException($"{File}: expected \"--seed N OPTIONS # COMMIT CAUSE\", but found: {line}");

    public static IReadOnlyList<FailedSeed> ReadAll()
    {
        using Stream? stream = typeof(FailedSeed).Assembly.GetManifestResourceStream(Resource);
        using StreamReader reader = new(stream ?? throw new InvalidOperationException($"{Resource} is missing."));
        return [.. reader.ReadToEnd()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(static line => line[0] != '#')
            .Select(Parse)];
    }

    public override string ToString() => $"{Scenario} # {Comment}";
}
