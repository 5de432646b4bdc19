using System.Globalization;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server;

public sealed class MemoryOptionTests
{
    [Fact(Explicit = true)]
    public async Task The_option_limits_the_heap_and_sizes_the_cache()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--memory", "2GiB"]);
        using HttpClient http = new();
        string[] lines =
            (await http.GetStringAsync(server.Admin + "/metrics", TestContext.Current.CancellationToken)).Split('\n');
        long MebibytesOf(string metric) => (long)double.Parse(
            lines.Single(line => !line.StartsWith('#') && line.Contains(metric)).Split('}')[^1].Trim().Split(' ')[0],
            CultureInfo.InvariantCulture) >> 20;
        Assert.Equal((512, 979), (MebibytesOf("heap_limit"), MebibytesOf("cache_limit")));
    }

    [Theory]
    [InlineData("100MB", "memory must be at least 512MiB")]
    [InlineData("100TiB", "this machine or container has only about")]
    public async Task A_limit_that_is_too_low_or_too_high_is_rejected(string limit, string reason)
    {
        (int exitCode, string output) = await ServerProcess.RunAsync("--ephemeral", "--memory", limit);
        Assert.NotEqual(0, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }
}
