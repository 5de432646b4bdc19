using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Salvage;
using DynaCluster.Processes;
using static DynaCluster.Cluster.Tests.Disasters.DiskCopies;

namespace DynaCluster.Cluster.Tests.Disasters;

/// <summary>Single servers that share an archive with a copy of themselves, or with their successor.</summary>
[Trait("Suite", "disasters")]
public sealed class SharedArchiveTests : IDisposable
{
    private readonly SalvageSite _site = new();

    private string[] Options => ["--archive", _site.At("archive"), "--journal-interval", "200ms"];

    public void Dispose() => _site.Dispose();

    [Fact(Explicit = true)]
    public async Task HazardX6_The_snapshot_of_a_running_server_forks_and_fails_its_check_and_the_original_does_not()
    {
        await using ServerProcess original = await StartProtectedAsync();
        Directory.Move(await SnapshotAsync(_site.At("old"), original.Id), _site.At("copy"));
        await using ServerProcess copy = await ServerProcess.StartAsync(_site.At("copy"), Options);
        await Eventually.IsSoAsync("the copy is found out", async ()
            => (await LabCli.RunInAsync(_site.Path, "status", "--check", "--data", "copy")).Output
                .Contains("a copy of one that is still running", StringComparison.Ordinal));

        await _site.DynaAsync("copy", "status --check", 1);
        await _site.DynaAsync("old", "status --check");
        Assert.DoesNotContain("TimelineForked", original.Output, StringComparison.Ordinal);
        await _site.DynaAsync("copy", "node confirm");
        await _site.DynaAsync("copy", "status --check");
    }

    [Fact(Explicit = true)]
    public async Task A_retired_server_is_held_until_it_is_confirmed()
    {
        Runbook runbook = new("runbooks/lost-quorum.md", _site.Path);
        await using RunFolder folder = await RunFolder.CreateAsync();
        NodeSetup old = NodeSetup.In(folder, 0) with { Data = _site.At("old"), Options = Options };
        await (await StartProtectedAsync("--node-port", $"{old.NodePort}")).DisposeAsync();
        string report = await runbook.RunAsync("dynacluster salvage", "/mnt/n3", "old", "/mnt/", "");
        await using ServerProcess successor = await _site.RestoreAsync(report, "--journal-interval", "200ms");
        string[] values =
            [
                "TIMELINE", Regex.Match(report, @"(\S+) --all").Groups[1].Value,
                Runbook.Data, SalvageSite.NewServerOf(report),
            ];

        await using LocalCluster returned = new([old], folder) { Groups = null };
        returned.Start(0);
        await UntilReadinessAsync(old.AdminPort, "ok");
        Assert.Contains("still responds", (await runbook.TryAsync("dyna backup restore", values)).Output);
        await returned.TerminateAsync(0);
        await Eventually.IsSoAsync("it has been silent for long enough", async ()
            => !(await runbook.TryAsync("dyna backup restore", values)).Output.Contains("a moment ago"));
        await runbook.RunAsync("dyna backup restore", values);
        runbook.AssertAllRan();

        returned.Start(0);
        await UntilReadinessAsync(old.AdminPort, "was retired");
        await Eventually.IsSoAsync("it is confirmed", async ()
            => (await LabCli.RunInAsync(_site.Path, "node", "confirm", "--data", "old")).ExitCode == 0);
        await UntilReadinessAsync(old.AdminPort, "ok");
        await _site.DynaAsync("old", $"backup create {RoundTable.Name}");
    }

    [Fact(Explicit = true)]
    public async Task A_staging_copy_cannot_retire_its_source()
    {
        Runbook runbook = new("how-to/staging-copy.md", _site.Path);
        await (await ServerProcess.StartAsync(_site.At("snapshot"))).DisposeAsync();
        string report = await runbook.RunAsync("dynacluster salvage", "/mnt/staging-", "", "/mnt/", "");
        runbook.AssertAllRan();
        await using ServerProcess staging = await ServerProcess.StartAsync(_site.At("staging"), Options);
        string restore = Regex.Match(report, "Run: dyna (backup .*)").Groups[1].Value + " --retire-source";
        Assert.Contains("Add --yes", await _site.DynaAsync("staging", restore, 2));
        Assert.Contains("is a staging copy", await _site.DynaAsync("staging", restore + " --yes", 1));
    }

    [Fact(Explicit = true)]
    public async Task A_salvage_to_S3_can_be_restored()
    {
        await using MemoryS3 s3 = new();
        await s3.StartAsync();
        await (await StartProtectedAsync()).DisposeAsync();
        string[] keys = ["env", "AWS_ACCESS_KEY_ID=local", "AWS_SECRET_ACCESS_KEY=local"];
        string report = await Shell.MustAsync($"{string.Join(' ', keys)} {ServerBinary.Path} salvage "
            + $"--data {_site.At("old")} --to s3://bucket/salvage --s3-endpoint {s3.Url}");
        await using ServerProcess server = await ServerProcess.StartAsync(
            _site.At("new"), ["--archive", "s3://bucket/salvage", "--s3-endpoint", s3.Url], keys);
        await _site.DynaAsync("new", Regex.Match(report, "Run: dyna (backup .*)").Groups[1].Value);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = 0 }.CheckAsync();
    }

    private async Task<ServerProcess> StartProtectedAsync(params string[] more)
    {
        ServerProcess server = await ServerProcess.StartAsync(_site.At("old"), [.. Options, .. more]);
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await RoundTable.CreateAsync(client);
        await _site.DynaAsync("old", $"backup protect {RoundTable.Name}");
        await Eventually.IsSoAsync("the archive has a catalog file", () => Task.FromResult(
            Directory.GetDirectories(_site.At("archive"), "catalog", SearchOption.AllDirectories)
                .Any(static catalog => Directory.GetFiles(catalog).Length > 0)));
        return server;
    }
}
