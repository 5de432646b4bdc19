using DynaCluster.Chaos.Runs;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Processes;

/// <summary>./dev chaos rejects a mistake in its command line before it starts a cluster.</summary>
public sealed class ChaosArgumentTests
{
    [Theory(Explicit = true)]
    [InlineData("--dayz 2", "'--dayz'")]
    [InlineData("--days abc", "--days must be a whole number from 2 to 3000.")]
    [InlineData("--days 1", "--days must be a whole number from 2 to 3000.")]
    [InlineData("--days", "'--days'")]
    [InlineData("--days 2 --minutes 1", "--minutes cannot be combined with --days.")]
    [InlineData("--former /bin/true", "--former needs --days.")]
    [InlineData("--days 2 --former /no/such/server", "Omit --former")]
    [InlineData("--days 2 --former /bin/true", "/bin/true is not a DynaCluster server.")]
    [InlineData("--days 2 --report /no/such/report.html", "Give --report a file")]
    [InlineData("--minutes 1 --report /", "Give --report a file")]
    public async Task A_mistake_is_explained(string arguments, string expected)
    {
        string program = Path.Combine(ServerBinary.OutputOf("chaos/DynaCluster.Chaos"), "DynaCluster.Chaos");

        (int exitCode, string output) = await Shell.RunAsync($"'{program}' {arguments}");

        Assert.Contains(expected, output);
        Assert.Equal(2, exitCode);
    }

    [Fact(Explicit = true)]
    public async Task The_checks_accept_a_server_and_change_no_file()
    {
        await using RunFolder folder = await RunFolder.CreateAsync();
        File.WriteAllText(folder.At("earlier.html"), "earlier");

        ArgumentChecks.CheckReport(folder.At("earlier.html"));
        ArgumentChecks.CheckReport(folder.At("new.html"));

        Assert.Equal("earlier", File.ReadAllText(folder.At("earlier.html")));
        Assert.False(File.Exists(folder.At("new.html")));
        string relative = Path.GetRelativePath(Environment.CurrentDirectory, ServerBinary.Path);
        Assert.Equal(ServerBinary.Path, await ArgumentChecks.CheckFormerAsync(relative));
    }
}
