using System.Text.RegularExpressions;
using DynaCluster.Processes;
using DynaCluster.Tests.Architecture;

namespace DynaCluster.Tests.Tooling;

public sealed class DevCommandTests
{
    public DevCommandTests() => ScratchRepository.RequireScripts();

    [Fact]
    public async Task The_help_lists_exactly_the_suites_that_exist()
        => Assert.Equal(
            TierTests.Suites.Keys.Order(),
            Regex.Matches(await RunAsync("./dev test --help"), @"(?m)^  ([a-z0-9-]+)  ")
                .Select(static match => match.Groups[1].Value).Order());

    [Theory]
    [InlineData("no-such-name")]
    [InlineData("test no-such-name")]
    [InlineData("bench no-such-name")]
    [InlineData("generate no-such-name")]
    public async Task An_unknown_name_is_rejected_with_the_list_of_names(string arguments)
    {
        (int exitCode, string output) = await Shell.RunAsync($"'{Repository.Instance.Root}/dev' {arguments}");
        Assert.Equal(2, exitCode);
        Assert.Contains("named no-such-name.\n\nusage: ./dev ", output);
    }

    [Fact]
    public async Task The_suite_upgrade_rejects_another_commit()
    {
        (int exitCode, string output) = await Shell.RunAsync($"'{Repository.Instance.Root}/dev' test upgrade --from x");
        Assert.Equal(2, exitCode);
        Assert.Contains("Omit --from.", output);
    }

    private static Task<string> RunAsync(string line) => Shell.MustAsync($"cd '{Repository.Instance.Root}' && {line}");
}
