using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Server;

public sealed class LargeMachineTests
{
    [Theory(Explicit = true)]
    [InlineData(4, null)]
    [InlineData(8, "DOTNET_GCgen0size=2000000")]
    public async Task The_native_server_continues_with_a_young_generation_for_its_processors(
        int processors, string? expected)
    {
        Assert.SkipWhen(
            !OperatingSystem.IsLinux() || File.Exists(ServerBinary.Path + ".dll"),
            "Only the native server for Linux replaces its process image.");
        using TemporaryFolder folder = new();
        await using ServerProcess server = await ServerProcess.StartAsync(
            folder.Path, ["--memory", "2GiB"], ["env", $"DOTNET_PROCESSOR_COUNT={processors}"]);

        string environment =
            await File.ReadAllTextAsync($"/proc/{server.Id}/environ", TestContext.Current.CancellationToken);
        Assert.Equal(expected, environment.Split('\0').SingleOrDefault(static one => one.Contains("GCgen0size")));
        server.Terminate();
        await server.WaitForExitAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(0, server.ExitCode);
    }
}
