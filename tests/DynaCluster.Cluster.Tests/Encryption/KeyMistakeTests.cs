using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Encryption;

/// <summary>An operator who gives a wrong key, or follows the status, loses nothing.</summary>
[Trait("Suite", "encryption")]
public sealed class KeyMistakeTests : IDisposable
{
    private readonly EncryptedSite _site = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task A_node_that_the_cluster_rejects_has_wrapped_nothing_with_the_rejected_key()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, groups: 1);
        using AdminClient admin = new(trio.Nodes.Places[1].GrpcAddress);
        async Task RestartAsync(int node)
        {
            await trio.Nodes.KillAsync(node);
            trio.Nodes.Start(node, ServerBinary.Path, _site.Keys("a"));
        }

        async Task RejectAsync(params string[] keys)
        {
            await trio.Nodes.KillAsync(0);
            (int code, string output) = await ServerProcess.RunAsync(
                [.. trio.Nodes.ArgumentsOf(0), .. _site.Keys(keys)]);
            Assert.True(code == 1 && output.Contains("--master-key"), output);
            Assert.DoesNotContain(
                Directory.GetFiles(trio.Nodes.Places[0].Data, "*", SearchOption.AllDirectories)
                    .Where(static file => new FileInfo(file).Length is > 0 and < 1 << 20),
                file => MasterKeys.WrapperOf(File.ReadAllBytes(file)) == _site.IdOf("b"));
            await RestartAsync(0);
            await trio.WaitUntilWholeAsync(Token);
            await EncryptedSite.UntilAsync(admin, static status => status.Complete);
        }

        for (int node = 0; node < 2; node++)
        {
            await RestartAsync(node);
            await trio.WaitUntilWholeAsync(Token);
        }

        await EncryptedSite.UntilAsync(admin, static status => status.Obstacle.Contains("Start node")
            && status.Nodes.Count(static node => node.MasterKeys.Count > 0) == 2 && !status.Obstacle.Contains(','));
        await trio.Nodes.KillAsync(0);
        await RestartAsync(2);
        await EncryptedSite.UntilAsync(admin, static status => status.Generation == 1);
        await RejectAsync("b"); // it has not converted yet
        await RejectAsync("b", "a"); // it skips a step of a rotation
    }

    [Fact(Explicit = true)]
    public async Task HazardR52_The_keys_of_another_cluster_stay_unchanged_and_needed_until_they_are_taken_over()
    {
        string[] archive = ["--archive", _site.At("archive")];
        await using (ServerProcess lost = await _site.StartAsync([.. archive, .. _site.Keys("a")]))
        {
            using BackupClient client = new(lost.Endpoint, new Uri(lost.Grpc).Authority);
            await client.CreateAsync("orders", count: 3, amount: 1);
            await client.BackUpAsync("orders");
        }

        Directory.Delete(_site.Data, recursive: true);
        await using (ServerProcess wrong = await _site.StartAsync([.. archive, .. _site.Keys("b")]))
        {
            string cluster = Path.GetFileName(Directory.GetDirectories(_site.At("archive")).Single());
            Assert.Contains(
                MasterKeys.Format(_site.IdOf("a")),
                (await _site.DynaAsync("backup", "restore", "--cluster", cluster, "--all", "--data", "data")).Errors);
        }

        Directory.Delete(_site.Data, recursive: true);
        await (await _site.StartAsync([.. archive, .. _site.Keys("a")])).DisposeAsync();
        await using (ServerProcess server = await _site.StartAsync([.. archive, .. _site.Keys("b", "a")]))
        {
            using AdminClient admin = EncryptedSite.Operate(server);
            await EncryptedSite.UntilAsync(admin, static status => !status.ArchiveNeedsRewrap);
            string directory = Directory.GetDirectories(_site.At("archive")).Single();
            Assert.All(
                Directory.GetFiles(Path.Combine(directory, "keys")),
                file => Assert.EndsWith($"{_site.IdOf("a"):x16}", file));
            string report = (await _site.DynaAsync("encryption", "status", "--data", "data")).Output;
            Assert.DoesNotContain("Nothing needs", report);
            await _site.DynaAsync([.. report.Split('`')[1].Split(' ')[1..], "--yes", "--data", "data"]);
            await EncryptedSite.UntilAsync(admin, status => status.NeededMasterKeys.SequenceEqual([_site.IdOf("b")]));
        }

        Assert.Contains(
            "decrypts all",
            (await _site.DynaAsync(["backup", "verify", "--archive", "archive", .. _site.Keys("b")])).Output);
    }

    [Fact(Explicit = true)]
    public async Task A_clone_rewraps_the_keys_of_its_original_only_on_request()
    {
        string[] archive = ["--archive", _site.At("archive")];
        await using (ServerProcess original = await _site.StartAsync([.. archive, .. _site.Keys("a")]))
        {
            using BackupClient client = new(original.Endpoint, new Uri(original.Grpc).Authority);
            await client.CreateAsync("orders", count: 3, amount: 1);
            await client.BackUpAsync("orders");
        }

        // A catalog file that this data directory has not issued makes it a clone.
        string cluster = Directory.GetDirectories(_site.At("archive")).Single();
        string catalog = Directory.CreateDirectory($"{Directory.GetDirectories(cluster, "0*")[0]}/catalog").FullName;
        await File.WriteAllTextAsync($"{catalog}/000000009999-1", "", Token);
        string[] options = [.. archive, .. _site.Keys("b", "a")];
        string rewrapped = Directory.GetFiles($"{cluster}/keys")[0][..^16] + $"{_site.IdOf("b"):x16}";
        await using ServerProcess clone = await _site.StartAsync(options);
        using AdminClient admin = EncryptedSite.Operate(clone);
        await EncryptedSite.UntilAsync(admin, static status => status.Archive.MissingMasterKeys.Count > 0);
        Assert.False(File.Exists(rewrapped));
        await admin.TakeOverArchiveAsync(Path.GetFileName(cluster), Token);
        await EncryptedSite.UntilAsync(admin, status => status.NeededMasterKeys.SequenceEqual([_site.IdOf("b")]));
        Assert.True(File.Exists(rewrapped));
    }

    [Fact(Explicit = true)]
    public async Task Plain_recovery_data_does_not_keep_a_table_from_ENABLED()
    {
        await using (ServerProcess plain = await _site.StartAsync())
        {
            using BackupClient writer = new(plain.Endpoint, new Uri(plain.Grpc).Authority);
            await writer.CreateAsync("orders", count: 3, amount: 1);
            await writer.EnableRecoveryAsync("orders");
            await writer.WaitUntilArchivedAsync("orders");
        }

        await using ServerProcess server = await _site.StartAsync(_site.Keys("a"));
        using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
        using AdminClient admin = EncryptedSite.Operate(server);
        await EncryptedSite.UntilAsync(
            admin, static status => status is { NodesConverted: true, Archive.PlainFiles: > 0, Complete: false });
        await client.UpdateTableAsync(
            new() { TableName = "orders", SSESpecification = new() { Enabled = true } }, Token);
        Assert.Equal("ENABLED", (await client.DescribeTableAsync("orders", Token)).Table.SSEDescription.Status.Value);
    }

    public void Dispose() => _site.Dispose();
}
