using System.Net;
using DynaCluster.Cluster.Tests.Cli.Doctor;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>What the manifests and the guide need of a node, without Kubernetes.</summary>
[Trait("Suite", "production")]
public sealed class NodeInPodTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task The_probe_for_zones_passes_from_the_third_zone_on_and_survives_its_loss()
    {
        using TemporaryFolder folder = new();
        using HttpClient http = new();
        int port = FreePorts.Take();
        Task<ServerProcess> StartAsync(string zone, params string[] more) => ServerProcess.StartAsync(
            Path.Combine(folder.Path, zone), ["--zone", zone, "--disk-reserve", "0", .. more]);
        await using ServerProcess first = await StartAsync("a", "--node-port", $"{port}", "--groups", "1");
        async Task<bool> IsReadyAsync(string query)
        {
            using HttpResponseMessage response = await http.GetAsync($"{first.Endpoint}/readyz{query}", Token);
            return response.StatusCode == HttpStatusCode.OK;
        }

        await using ServerProcess second = await StartAsync("b", "--join", $"127.0.0.1:{port}");
        await Eventually.IsSoAsync("it is ready", () => IsReadyAsync(""));
        Assert.False(await IsReadyAsync("?zones"));

        await using ServerProcess third = await StartAsync("c", "--join", $"127.0.0.1:{port}");
        Task<(int ExitCode, string Output)> DynaAsync(params string[] words)
            => LabCli.RunInAsync(folder.Path, [.. words, "--data", "a"]);
        await Eventually.IsSoAsync("it has three replicas", async ()
            => (await DynaAsync("status", "--check")).Output.Contains("each group has 3 replicas"));
        Assert.True(await IsReadyAsync("?zones"));

        third.Kill();
        await Eventually.IsSoAsync("the third node is removed", async ()
            => (await DynaAsync("node", "remove", "3", "--yes", "--force")).ExitCode == 0);
        Assert.True(await IsReadyAsync("?zones"));
    }

    [Fact(Explicit = true)]
    public async Task The_doctor_accepts_the_mode_of_a_volume_and_has_remedies_for_pods()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server = await ServerProcess.StartAsync(
            folder.Path, ["--groups", "1", "--audit", "off"], ["env", "KUBERNETES_SERVICE_HOST=127.0.0.1"]);
        await Shell.MustAsync($"chmod 2775 {folder.Path}");

        (int, string Output) run = await LabCli.RunInAsync(folder.Path, "doctor", "--json", "--data", ".");

        new DoctorReport(run).AssertLacks("permissions");
        Assert.Contains("Remove DYNA_AUDIT in your overlay", run.Output);
        Assert.DoesNotContain("Start it with", run.Output);
    }

    [Fact(Explicit = true)]
    public async Task Dyna_says_that_the_node_of_DYNA_DATA_has_not_joined()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server = ServerProcess.Launch(
        [
            "--data", folder.Path, "--join", $"127.0.0.1:{FreePorts.Take()}", "--port", "0", "--grpc-port", "0",
            "--zone", "a",
            "--node-port", "0", "--admin-port", "0",
        ]);
        await Eventually.IsSoAsync("it waits", () => Task.FromResult(server.Output.Contains("JoinWaits")));

        (int code, string output) = await LabCli.RunWithAsync([("DYNA_DATA", folder.Path)], folder.Path, ["status"]);

        Assert.Equal(1, code);
        Assert.Contains("has not joined a cluster yet", output);
    }
}
