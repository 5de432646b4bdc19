using System.Text.RegularExpressions;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Disasters;

/// <summary>Runs the commands in the code blocks of a page of the manual, with a test's paths in place of its examples.
/// </summary>
internal sealed class Runbook(string page, string workingFolder)
{
    public const string Data = "/var/lib/dynacluster";

    private readonly HashSet<string> _ran = [];

    /// <summary>The page's commands.</summary>
    private string[] Commands { get; } =
    [
        .. Regex.Matches(File.ReadAllText(Path.Combine(ServerBinary.Root, "docs", page)), "```([^`]+)```")
            .Select(static block => block.Groups[1].Value.Trim()),
    ];

    /// <param name="start">The beginning of exactly one command.</param>
    /// <param name="values">The examples to replace, each followed by its value.</param>
    public async Task<(int ExitCode, string Output)> TryAsync(string start, params string[] values)
    {
        string command = Assert.Single(Commands, one => one.StartsWith(start, StringComparison.Ordinal));
        _ran.Add(command);
        command = values.Chunk(2)
            .Aggregate(command, (text, one) => text.Replace(one[0], one[1], StringComparison.Ordinal));
        string program = command.StartsWith("dyna ", StringComparison.Ordinal) ? LabCli.Executable : ServerBinary.Path;
        (int code, string output) = await Shell.RunAsync($"cd {workingFolder} && {program} {command.Split(' ', 2)[1]}");
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {command}\n{output}");
        return (code, output);
    }

    /// <inheritdoc cref="TryAsync"/>
    public async Task<string> RunAsync(string start, params string[] values)
    {
        (int code, string output) = await TryAsync(start, values);
        Assert.True(code == 0, $"{start}: {code} {output}");
        return output;
    }

    /// <param name="elsewhere">The beginnings of the commands that another test runs.</param>
    public void AssertAllRan(params string[] elsewhere) => Assert.DoesNotContain(
        Commands.Except(_ran), command => !elsewhere.Any(one => command.StartsWith(one, StringComparison.Ordinal)));
}
