using System.Net;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;

namespace DynaCluster.Cluster.Tests.Node.Cluster;

/// <summary>Real processes with damaged stores, lost log writes, full disks and no quorum.</summary>
[Trait("Suite", "faults")]
public sealed class FaultyNodeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task One_intact_replica_repairs_one_with_a_flipped_bit_and_one_that_cannot_be_opened()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, "--check-interval", "2s");
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await table.WriteRoundAsync();
        await cluster.UntilCaughtUpAsync();
        await Task.WhenAll(cluster.Nodes.TerminateAsync(1), cluster.Nodes.TerminateAsync(2));
        FlipBit(LargestFile(cluster.Nodes.Places[1]));
        File.Delete(LargestFile(cluster.Nodes.Places[2]));
        await Task.WhenAll(cluster.StartNodeAsync(1), cluster.StartNodeAsync(2));
        await cluster.Operator.UntilAsync("both replicas are repaired", status
            => cluster.HasLogged(1, "ReplicaRepaired") && cluster.HasLogged(2, "ReplicaRepaired") && IsHealthy(status));
        await table.CheckAsync();
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_damaged_only_replica_is_reported_and_kept()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(1, "--check-interval", "1s");
        await (await RoundTable.CreateAsync(cluster.Sdk)).WriteRoundAsync();
        await cluster.Nodes.TerminateAsync(0);
        string file = LargestFile(cluster.First);
        FlipBit(file);
        await cluster.StartNodeAsync(0);
        ClusterStatusResponse status = await cluster.Operator.UntilAsync(
            "the damage is found", static status => status.Groups[1].Replicas[0].Problem == "damaged");
        Assert.Contains("1 damaged replica, and no other copy", status.Summary, StringComparison.Ordinal);
        Assert.True(Assert.Single((await cluster.Admin.VerifyAsync(1, Token)).Replicas).Damaged);
        Assert.True(File.Exists(file) && cluster.Nodes.IsRunning(0));
    }

    [Fact(Explicit = true)]
    public async Task A_follower_that_has_lost_acknowledged_writes_is_renewed()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        GroupReport before = (await cluster.UntilSteadyAsync()).Groups[1];
        int node = before.LeaderNode == await cluster.IdOfAsync(1) ? 2 : 1;
        string data = cluster.Nodes.Places[node].Data;
        await cluster.Nodes.KillAsync(node);
        await Shell.MustAsync($"cp -a {data} {data}.earlier");
        await cluster.StartNodeAsync(node);
        await table.WriteRoundAsync();
        await cluster.UntilCaughtUpAsync();
        await cluster.Nodes.KillAsync(node);
        await Shell.MustAsync($"rm -r {data} && mv {data}.earlier {data}");
        await cluster.StartNodeAsync(node);
        await cluster.Operator.UntilAsync("a replica is renewed", status
            => IsHealthy(status) && status.Groups.Any(group => group.Replicas.Any(one => one.Replica > 6)));
        await table.CheckAsync();
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task Without_a_quorum_a_node_is_unready_fails_requests_and_reports_the_status_also_after_a_restart()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        await Clients.CreateTableAsync(cluster.Sdk, "items");
        await cluster.Operator.SplitIntoAsync(2);
        await cluster.UntilSteadyAsync();
        await Task.WhenAll(cluster.Nodes.KillAsync(1), cluster.Nodes.KillAsync(2));
        using HttpClient http = new();
        await Eventually.IsSoAsync("the node is not ready", async () =>
            (await http.GetAsync(new Uri(cluster.First.Door, "/readyz"), Token)).StatusCode
                == HttpStatusCode.ServiceUnavailable);
        using AmazonDynamoDBClient client = Clients.Create(cluster.First.Door.ToString());
        Put[] puts = [.. Enumerable.Range(0, 20)
            .Select(static at => new Put { TableName = "items", Item = new() { ["pk"] = new($"key-{at}") } })];
        Func<Task>[] requests =
        [
            () => client.PutItemAsync("items", puts[0].Item, Token),
            () => client.ScanAsync(new ScanRequest("items"), Token),
            () => client.DeleteTableAsync("items", Token),
            () => client.TransactWriteItemsAsync(
                new() { TransactItems = [.. puts.Select(static put => new TransactWriteItem { Put = put })] }, Token),
        ];
        foreach (Func<Task> request in requests)
        {
            Assert.Contains(
                "cannot reach a quorum", (await Assert.ThrowsAnyAsync<Exception>(request)).Message,
                StringComparison.Ordinal);
        }

        await cluster.Nodes.KillAsync(0);
        cluster.Nodes.Start(0);
        ClusterStatusResponse status = await cluster.Operator.UntilAsync("it reports", static _ => true);
        Assert.Equal((false, 1), (status.Writable, status.Nodes.Count(static node => node.Alive)));
        Assert.Contains(
            "quorum", (await Assert.ThrowsAsync<AdminException>(() => cluster.Admin.VerifyAsync(1, Token))).Message,
            StringComparison.Ordinal);
        await Task.WhenAll(Enumerable.Range(0, 3).Select(node => cluster.StartNodeAsync(node)));
        await cluster.Operator.UntilAsync("the cluster has recovered", IsHealthy);
        await cluster.VerifyAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_joined_node_without_its_log_rejects_the_start_and_does_not_advise_a_restart()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        await cluster.UntilCaughtUpAsync();
        await cluster.Nodes.TerminateAsync(2);
        Directory.Delete(Path.Combine(cluster.Nodes.Places[2].Data, "raftlog"), recursive: true);
        cluster.Nodes.Start(2);
        await Eventually.IsSoAsync("the node has exited", () => Task.FromResult(!cluster.Nodes.IsRunning(2)));
        Assert.Contains(
            "dynacluster: The log is damaged", await File.ReadAllTextAsync(cluster.Nodes.Places[2].Log, Token),
            StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_flush_that_meets_a_full_disk_ends_no_process_and_resumes()
    {
        await using RunFolder run = await RunFolder.CreateAsync();
        LoopDisk disk = await TestDisk.MountAsync(run, mebibytes: 1024);
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(
            1, place => place with { Data = Path.Combine(disk.Path, "data"), Options = ["--disk-reserve", "1MiB"] });
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await table.WriteRoundAsync();
        await RoundTable.CreateBulkAsync(cluster.Sdk, "bulk", mebibytes: 8);
        cluster.Nodes.Pause(0);
        File.Delete(Path.Combine(disk.Path, "data", "ballast")); // so that a flush of only the last writes fails too
        await disk.FillAsync();
        await Shell.RunAsync($"cat /dev/zero > {disk.Path}/rest"); // also the blocks that are reserved for root
        cluster.Nodes.Continue(0);
        await cluster.Operator.UntilAsync("a flush fails", _ => cluster.HasLogged(0, "StoreOutOfSpace"));
        disk.Empty();
        await cluster.UntilSteadyAsync();
        await table.CheckAsync();
        await table.WriteRoundAsync();
        await table.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_replica_whose_key_file_is_damaged_is_repaired()
    {
        using TemporaryFolder secrets = new();
        string key = Path.Combine(secrets.Path, "master.key");
        await Shell.MustAsync($"umask 077 && head -c 32 /dev/urandom | base64 > {key}");
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, "--master-key", $"file:{key}");
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await table.WriteRoundAsync();
        await cluster.Nodes.TerminateAsync(2);
        string store = Path.GetDirectoryName(Path.GetDirectoryName(LargestFile(cluster.Nodes.Places[2])))!;
        FlipBit(Path.Combine(store, "dynacluster.keys"), at: ^1);
        await cluster.StartNodeAsync(2);
        await cluster.Operator.UntilAsync(
            "it is repaired", status => cluster.HasLogged(2, "ReplicaRepaired") && IsHealthy(status));
        await table.CheckAsync();
    }

    private static bool IsHealthy(ClusterStatusResponse status) => DataSafety.Of(status).ToleratesNodeFailure;

    private static string LargestFile(NodeSetup node)
        => new DirectoryInfo(Path.Combine(node.Data, "groups")).GetDirectories("1*")
            .SelectMany(static group => group.GetFiles("*.sst", SearchOption.AllDirectories))
            .MaxBy(static file => file.Length)!.FullName;

    private static void FlipBit(string file, Index? at = null)
    {
        byte[] content = File.ReadAllBytes(file);
        content[at ?? 20] ^= 1;
        File.WriteAllBytes(file, content);
    }
}
