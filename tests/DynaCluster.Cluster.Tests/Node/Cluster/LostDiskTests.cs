using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>Starts that would leave a cluster without its data, or with one copy of it.</summary>
public sealed class LostDiskTests : IDisposable
{
    private static readonly string[] s_ports = ["--port", "0", "--grpc-port", "0", "--admin-port", "0"];

    private readonly TemporaryFolder _folder = new();
    private readonly string _port = $"{FreePorts.Take()}";

    private string[] First => ["--groups", "1", "--disk-reserve", "0", "--node-port", _port];

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task HazardX20_A_first_node_without_its_disk_is_held_until_an_operator_confirms_it()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(At("1"), First);
        await using ServerProcess peer = await JoinAsync("2", "b");
        await Eventually.IsSoAsync("the peer has recorded the first node", () => Task.FromResult(
            File.ReadAllText(Path.Combine(At("2"), "node.runs")).Contains($":{_port}", StringComparison.Ordinal)));
        first.Kill();
        await first.WaitForExitAsync(Eventually.Patience);

        await using ServerProcess empty = ServerProcess.Launch(["--data", At("empty"), .. s_ports, .. First]);

        await Eventually.IsSoAsync("it is held", async () => await DynaAsync("empty", "status", "--check")
            is (not 0, var text) && text.Contains("has created a new cluster", StringComparison.Ordinal));
        await Eventually.IsSoAsync(
            "it is confirmed", async () => (await DynaAsync("empty", "node", "confirm")).Code == 0);
        await Eventually.IsSoAsync("it serves", async () => (await DynaAsync("empty", "status", "--check")).Code == 0);
    }

    [Fact(Explicit = true)]
    public async Task A_joining_node_needs_a_zone_and_three_nodes_in_one_zone_fail_the_check()
    {
        await using ServerProcess first = await ServerProcess.StartAsync(At("1"), First);
        (int rejection, string reason) =
            await ServerProcess.RunAsync(["--data", At("2"), .. s_ports, "--join", $"127.0.0.1:{_port}"]);
        Assert.Equal((2, true), (rejection, reason.Contains("needs --zone", StringComparison.Ordinal)));

        await using ServerProcess second = await JoinAsync("2", "zone-1");
        await using ServerProcess third = await JoinAsync("3", "b");

        (int code, string text) = await DynaAsync("1", "status", "--check");
        Assert.Equal((1, true), (code, text.Contains("only one copy", StringComparison.Ordinal)));
        await Eventually.IsSoAsync(
            "it is accepted", async () => (await DynaAsync("1", "status", "--check", "--accept-one-copy")).Code == 0);
    }

    private string At(string name) => Path.Combine(_folder.Path, name);

    private Task<ServerProcess> JoinAsync(string name, string zone) => ServerProcess.StartAsync(
        At(name), ["--disk-reserve", "0", "--zone", zone, "--join", $"127.0.0.1:{_port}"]);

    private async Task<(int Code, string Text)> DynaAsync(string node, params string[] words)
    {
        using DynaProcess dyna = new(_folder.Path, [.. words, "--data", At(node)]);
        (int code, string output, string errors) = await dyna.EndAsync();
        return (code, output + errors);
    }
}
