using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Server.Salvage;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Safety;
using static DynaCluster.Cluster.Tests.Disasters.DiskCopies;

namespace DynaCluster.Cluster.Tests.Disasters;

/// <summary>Three nodes whose data directories are cloned, moved and reverted.</summary>
[Trait("Suite", "disasters")]
public sealed class NodeCopyTests : IDisposable
{
    private readonly SalvageSite _site = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _site.Dispose();

    [Fact(Explicit = true)]
    public async Task A_clone_is_held_and_cannot_be_confirmed_while_its_original_responds()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        (NodeSetup original, NodeSetup copy) = (cluster.Nodes.Places[1], cluster.Nodes.Places[4]);
        Directory.Move(await SnapshotOfAsync(cluster, 1), copy.Data);
        cluster.Nodes.Start(4);
        await UntilReadinessAsync(copy.AdminPort, $"which still responds at {original.NodeAddress}");
        Assert.Contains("must never run", await ConfirmAsync(copy, "node confirm --accept-loss", 1));
        Assert.Equal(original.NodeAddress, (await UntilHealthyAsync(cluster)).Nodes
            .Single(node => node.Definition.Zone == original.Zone).Definition.NodeAddress);

        await cluster.Nodes.KillAsync(1);
        await UntilReadinessAsync(copy.AdminPort, "may be a copy");
        Assert.True(await cluster.Nodes.TerminateAsync(4));
    }

    [Fact(Explicit = true)]
    public async Task The_reverted_first_node_of_an_encrypted_cluster_rebuilds_itself_and_creates_no_new_cluster()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3, "--master-key", _site.CreateKey("key"));
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        string snapshot = await SnapshotOfAsync(cluster, 0);
        await table.WriteRoundAsync();
        await RevertAsync(cluster, 0, snapshot, peer: 1);

        Assert.Equal(4UL, await cluster.StartNodeAsync(0));
        await UntilHealthyAsync(cluster);
        await cluster.VerifyAsync();
        await table.CheckAsync();
        Assert.Empty(Directory.GetDirectories(Path.Combine(cluster.First.Data, "set-aside")));
        Assert.False(File.Exists(Path.Combine(cluster.First.Data, "node.rebuild")));
    }

    [Fact(Explicit = true)]
    public async Task A_reverted_majority_waits_until_its_loss_is_accepted_and_the_current_node_keeps_the_lost_writes()
    {
        Runbook runbook = new("runbooks/snapshots.md", _site.Path);
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        NodeSetup[] places = [.. cluster.Nodes.Places];
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await cluster.UntilCaughtUpAsync();
        string[] snapshots = [await SnapshotOfAsync(cluster, 0), await SnapshotOfAsync(cluster, 1)];
        int round = table.Round;
        await Clients.CreateTableAsync(cluster.Sdk, "later");
        await table.WriteRoundAsync();
        await cluster.UntilCaughtUpAsync();
        await UntilRecordedAsync(snapshots[1], places[2].Data);
        await RevertAsync(cluster, 0, snapshots[0], peer: 2);
        await RevertAsync(cluster, 1, snapshots[1], peer: 2);
        foreach (NodeSetup place in places[..2])
        {
            cluster.Nodes.Start(place.Index);
            await UntilReadinessAsync(place.AdminPort, "was rolled back");
        }

        Assert.Contains("Add --accept-loss", await ConfirmAsync(places[0], "node confirm", 1));
        Assert.Contains("was rolled back", await _site.DynaAsync(places[2].Data, "status"));
        await runbook.RunAsync("dyna node confirm", Runbook.Data, places[0].Data);
        await runbook.RunAsync("dyna node confirm", Runbook.Data, places[1].Data);
        await UntilHealthyAsync(cluster);
        await runbook.RunAsync("dyna status", Runbook.Data, places[0].Data);
        Assert.Matches( // hazard X16
            @"leader of group 1 in term \d{16}", File.ReadAllText(places[0].Log) + File.ReadAllText(places[1].Log));
        await cluster.VerifyAsync();
        await new RoundTable(cluster.Sdk) { Round = round }.CheckAsync();
        Assert.DoesNotContain("later", (await cluster.Sdk.ListTablesAsync(Token)).TableNames);
        Assert.Contains(
            "later", await runbook.RunAsync("dynacluster salvage", Runbook.Data, places[2].Data, "/mnt/", ""));
        runbook.AssertAllRan(elsewhere: "dyna region rejoin");
    }

    [Fact(Explicit = true)]
    public async Task A_reverted_node_that_has_served_with_a_lagging_one_stops_when_an_informed_peer_returns()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        NodeSetup[] places = [.. cluster.Nodes.Places];
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await UntilKeepsRunRecordAsync(places[0].Data);
        await cluster.Nodes.TerminateAsync(1);
        string snapshot = await SnapshotOfAsync(cluster, 0);
        await table.WriteRoundAsync();
        await RevertAsync(cluster, 0, snapshot, peer: 2);
        await cluster.Nodes.KillAsync(2);
        await Task.WhenAll(cluster.StartNodeAsync(0), cluster.StartNodeAsync(1));
        await Clients.CreateTableAsync(cluster.Sdk, "diverged");

        cluster.Nodes.Start(2);
        await UntilReadinessAsync(places[0].AdminPort, "was rolled back");
        await UntilReadinessAsync(places[2].AdminPort, "exchanges no data with node");
        Assert.Contains("no quorum without it", await ConfirmAsync(places[2], "node confirm --accept-loss", 1));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(cluster.Nodes.TerminateAsync));
        Assert.Contains(
            "different histories", await _site.SalvageAsync([places[1].Data, places[2].Data], "--to archive", 1));
        Assert.Contains("is an older copy of node 1", await _site.SalvageAsync([places[0].Data], "--to older"));
        await using ServerProcess server =
            await _site.RestoreAsync(await _site.SalvageAsync([places[2].Data], "--to archive"));
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        await new RoundTable(client) { Round = table.Round }.CheckAsync();
    }

    [Fact(Explicit = true)]
    public async Task One_node_moves_by_itself_and_all_nodes_move_with_a_confirmation_each()
    {
        Runbook runbook = new("runbooks/changed-addresses.md", _site.Path);
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        RoundTable table = await RoundTable.CreateAsync(cluster.Sdk);
        await UntilKeepsRunRecordAsync(cluster.Nodes.Places[2].Data);
        ulong id = await cluster.IdOfAsync(2);
        await cluster.Nodes.KillAsync(2);
        Directory.Move(cluster.Nodes.Places[2].Data, cluster.Nodes.Places[5].Data);
        Assert.Equal(id, await cluster.StartNodeAsync(5));
        await UntilHealthyAsync(cluster);

        int[] nodes = [0, 1, 5];
        await Task.WhenAll(nodes.Select(cluster.Nodes.KillAsync));
        await using RunFolder folder = await RunFolder.CreateAsync();
        NodeSetup[] places = [.. nodes.Select(node => cluster.Nodes.Places[node])
            .Select((old, node) => NodeSetup.In(folder, node) with { Data = old.Data, Zone = old.Zone })];
        await using LocalCluster moved = new(places, folder) { Groups = 1 };
        foreach (NodeSetup place in places.Reverse())
        {
            moved.Start(place.Index);
            await UntilReadinessAsync(place.AdminPort, "its address has changed");
            await UntilDynaWorksAsync(place.Data);
            Assert.Contains("Confirmed node", await runbook.RunAsync("dyna node confirm", Runbook.Data, place.Data));
        }

        await Eventually.IsSoAsync(
            "all are up",
            async () => (await runbook.TryAsync("dyna status", Runbook.Data, places[0].Data)).ExitCode == 0);
        Assert.Contains("not held", await runbook.RunAsync("dyna node confirm", Runbook.Data, places[0].Data));
        await UntilReadinessAsync(places[0].AdminPort, "ok");
        using AmazonDynamoDBClient client = Clients.Create(places[0].Door.ToString());
        await new RoundTable(client) { Round = table.Round }.CheckAsync();
        runbook.AssertAllRan();
    }

    [Fact(Explicit = true)]
    public async Task A_single_server_runs_beside_its_copy_unless_its_site_has_changed()
    {
        await using ServerProcess original = await ServerProcess.StartAsync(_site.At("one"), ["--site", "production"]);
        string copy = await SnapshotAsync(_site.At("one"), original.Id);
        await (await ServerProcess.StartAsync(copy)).DisposeAsync();

        await using RunFolder folder = await RunFolder.CreateAsync();
        NodeSetup place = NodeSetup.In(folder, 0) with { Data = copy, Options = ["--site", "staging"] };
        await using LocalCluster staging = new([place], folder) { Groups = null };
        staging.Start(0);
        await UntilReadinessAsync(place.AdminPort, "last ran with --site production");
        await ConfirmAsync(place, "node confirm", 0);
        await UntilReadinessAsync(place.AdminPort, "ok");
        await staging.KillAsync(0);
        staging.Start(0);
        await UntilReadinessAsync(place.AdminPort, "ok");
    }

    private static async Task<string> SnapshotOfAsync(ElasticCluster cluster, int node)
    {
        await UntilKeepsRunRecordAsync(cluster.Nodes.Places[node].Data);
        return await SnapshotAsync(cluster.Nodes.Places[node].Data, cluster.Nodes.ProcessIdOf(node));
    }

    private static async Task RevertAsync(ElasticCluster cluster, int node, string snapshot, int peer)
    {
        await UntilRecordedAsync(snapshot, cluster.Nodes.Places[peer].Data);
        await cluster.Nodes.KillAsync(node);
        await DiskCopies.RevertAsync(cluster.Nodes.Places[node].Data, snapshot);
    }

    private static Task<ClusterStatusResponse> UntilHealthyAsync(ElasticCluster cluster) => cluster.Operator.UntilAsync(
        "the cluster is healthy",
        static status => DataSafety.Of(status) is { IsComplete: true, ToleratesNodeFailure: true });

    private async Task<string> ConfirmAsync(NodeSetup node, string command, int exitCode)
    {
        await UntilDynaWorksAsync(node.Data);
        return await _site.DynaAsync(node.Data, command, exitCode);
    }

    /// <summary>A node writes its root key, and opens its gRPC port, a moment after it reports why it waits.</summary>
    private Task UntilDynaWorksAsync(string data) => Eventually.IsSoAsync(
        "the node serves dyna",
        async () => (await Cli.Lab.LabCli.RunInAsync(_site.Path, "status", "--json", "--data", data)).Output
            .Contains("\"doubts\": [\n", StringComparison.Ordinal));
}
