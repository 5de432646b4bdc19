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

    /// <summary>Each arena keeps what was freed in it, so the caches' memory multiplies with their number.</summary>
    [Fact]
    public async Task The_threads_share_a_few_arenas_of_the_allocator()
    {
        const ulong arenaBytes = 64 << 20;
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has glibc.");
        using TemporaryFolder folder = new();
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--memory", "512MiB"]);
        ulong[][] maps = [.. File.ReadLines($"/proc/{server.Id}/maps")
            .Select(line => Array.ConvertAll(line.Split('-', ' ')[..2], address => Convert.ToUInt64(address, 16)))];

        // An arena is an aligned range with a used part and a reserved one. The runtime starts some threads first.
        int arenas = maps.Zip(maps.Skip(1))
            .Count(pair => pair.First[0] % arenaBytes == 0 && pair.Second[1] - pair.First[0] == arenaBytes);
        Assert.InRange(arenas, 0, 8);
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
