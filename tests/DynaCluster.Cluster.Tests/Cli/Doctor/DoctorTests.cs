using Amazon.DynamoDBv2;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Cluster.Tests.Upgrades;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Cli.Doctor;

/// <summary>Causes each problem of dyna doctor on real nodes. GeneratedClusterTests has a cluster without them.
/// </summary>
[Trait("Suite", "production")]
[Collection<ExclusiveCollection>]
public sealed class DoctorTests : IAsyncLifetime
{
    private RunFolder _folder = null!; // set before the test

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _folder = await RunFolder.CreateAsync();

    public ValueTask DisposeAsync() => _folder.DisposeAsync();

    [Fact(Explicit = true)]
    public async Task An_open_server_on_a_small_machine()
    {
        (NetworkLab? network, string lack) = await NetworkLab.TryBuildAsync(1, _folder);
        Assert.SkipUnless(network is not null, lack);
        string disk = Directory.CreateDirectory(_folder.At("disk")).FullName, host = network.AddressOf(0);
        await Shell.MustAsync($"mount -t tmpfs -o size=4g tmpfs {disk}");
        await using ServerProcess server = await ServerProcess.StartAsync(
            disk + "/data",
            [
                "--bind", host, "--admin-bind", host, "--insecure", "--audit", "off", "--memory", "512MiB",
                "--hold-level", "--disk-reserve", "0", "--groups", "1",
            ],
            [.. network.PrefixOf(0), "env", "-u", "INVOCATION_ID", "prlimit", "--nofile=4096"]);
        await Shell.MustAsync($"mount -o remount,size=$(($(du -sk {disk} | cut -f1) * 21 / 20))k {disk}");

        DoctorReport report = await ExamineAsync("--endpoint", server.Endpoint);

        report.AssertHas("zones encryption default-protection open-files memory supervisor file-system disk-space");
        report.AssertHas("archive-disk tls authentication audit-log metrics-token hold-level monitoring");
        Assert.Equal("The limit of open files is 4096. [1]", report["open-files"]);
    }

    [Fact(Explicit = true)]
    public async Task A_secure_server_with_misplaced_keys_until_the_remedies_are_applied()
    {
        using SecureSite site = new();
        string key = Directory.CreateDirectory(site.At("archive")).FullName + "/master.key";
        await DynaAsync("encryption", "keygen", key);
        await using ServerProcess server =
            await site.StartAsync("--archive", site.At("archive"), "--master-key", "file:" + key, "--groups", "1");
        await Shell.MustAsync($"chmod o+rx {site.At("")} {site.At("data")}");
        string[] node = ["--data", site.At("data")];
        using AmazonDynamoDBClient client = site.CreateClient(new Uri(server.Endpoint));
        await Clients.CreateTableAsync(client, "orders");
        string arn = (await client.DescribeTableAsync("orders", Token)).Table.TableArn;
        await client.TagResourceAsync(
            new() { ResourceArn = arn, Tags = [new() { Key = "dynacluster:refuse-every", Value = "9" }] }, Token);
        const string Checks = "ca-key certificate-expiry permissions default-protection unprotected-table test-tag "
            + "deletion-protection application-users";

        DoctorReport report = await ExamineAsync(node);

        report.AssertHas(Checks + " master-key-location");
        Assert.Equal("Point-in-time recovery is off. [orders]", report["unprotected-table"]);
        await DynaAsync("certs", "renew", site.At("certs"));
        await Shell.MustAsync($"cd {site.At("")} && mv certs/ca.key . && chmod o= data key");
        await DynaAsync(["backup", "defaults", "--on", .. node]);
        await DynaAsync(["backup", "protect", "orders", .. node]);
        await DynaAsync(["users", "create", "shop", .. node]);
        await client.UntagResourceAsync(new() { ResourceArn = arn, TagKeys = ["dynacluster:refuse-every"] }, Token);
        await client.UpdateTableAsync(new() { TableName = "orders", DeletionProtectionEnabled = true }, Token);
        await Eventually.IsSoAsync("the remedies work", async ()
            => (await ExamineAsync(node)).Checks.Intersect(Checks.Split(' ')).FirstOrDefault());
    }

    [Fact(Explicit = true)]
    public async Task Three_nodes_that_differ_and_then_one_is_down()
    {
        (string? shim, string lack) = await PreloadShim.TryCompileAsync(_folder);
        Assert.SkipUnless(shim is not null, lack);
        byte[] ahead = [.. BitConverter.GetBytes(300_000_000L), .. new byte[8]];
        await File.WriteAllBytesAsync(_folder.At("clock"), ahead, Token);
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, groups: 1, refine: place => place.Index < 2
            ? place
            : place with
            {
                Options = ["--slow-request-time", "1s"],
                Environment = new() { ["LD_PRELOAD"] = shim, [PreloadShim.ClockVariable] = _folder.At("clock") },
            });
        string[] first = ["--endpoint", trio.Nodes.Places[0].GrpcAddress];
        await DynaAsync(["debug", "log-level", "warning", "--node", "1", .. first]);

        await Eventually.IsSoAsync("the clock is measured", async () => (await ExamineAsync(first))["clock"] != "");
        DoctorReport report = await ExamineAsync(first);

        report.AssertHas("shared-machine shared-disk spare-node");
        report.AssertLacks("unchecked-node replicas versions zones");
        Assert.Matches("--log-level differs: warning on node 1;.*\n--slow-request-time differs", report["options"]);
        Assert.EndsWith("[1]", report["join"]);
        await trio.Nodes.KillAsync(2);
        await Eventually.IsSoAsync("it is missed", async () => (await ExamineAsync(first))["replicas"] != "");
        (await ExamineAsync(first)).AssertHas("unchecked-node");
    }

    [Fact(Explicit = true)]
    public async Task A_cluster_in_the_middle_of_an_upgrade()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, FormerBuild.Server, groups: 1);
        string[] first = ["--endpoint", trio.Nodes.Places[0].GrpcAddress];
        await trio.Nodes.TerminateAsync(0);
        trio.Nodes.Start(0);
        await trio.WaitUntilWholeAsync(Token);

        DoctorReport report = await ExamineAsync(first);

        Assert.Matches("on node 1; .*fe19441a.* on node 2, 3", report["versions"]);
    }

    [Fact(Explicit = true)]
    public async Task An_archive_that_is_not_mounted_and_then_hangs()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && File.Exists("/dev/fuse"), "needs root and /dev/fuse");
        string archive = Directory.CreateDirectory(_folder.At("archive")).FullName;
        await using BackupCluster cluster = await BackupCluster.StartAsync(1, 1, "--archive", archive);
        string[] node = ["--endpoint", cluster.Nodes.Places[0].GrpcAddress];
        await cluster.Client.CreateAsync("orders", count: 1, amount: 1);
        await cluster.Client.EnableRecoveryAsync("orders");
        await cluster.Client.WaitUntilArchivedAsync("orders");
        (await ExamineAsync(node)).AssertLacks("backups files");

        await Shell.MustAsync($"mount -t tmpfs tmpfs {archive}");
        await Eventually.IsSoAsync("it is noticed", async () => (await ExamineAsync(node))["backups"] != "");

        // No program responds to this file system's requests.
        string mount = $"exec 3<>/dev/fuse && mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 x {archive}";
        await using WatchedProcess share = new(new("sh", ["-c", mount + " && echo up && exec sleep 600"]), _ => { });
        await Eventually.IsSoAsync("it is mounted", () => Task.FromResult(share.Output.Trim() == "up"));
        Assert.Contains("hangs", (await ExamineAsync(node))["files"]);
    }

    private async Task<DoctorReport> ExamineAsync(params string[] connection)
        => new(await LabCli.RunInAsync(_folder.Path, ["doctor", "--json", .. connection]));

    private async Task DynaAsync(params string[] command)
    {
        (int code, string output) = await LabCli.RunInAsync(_folder.Path, command);
        Assert.True(code == 0, output);
    }
}
