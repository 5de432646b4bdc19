using System.IO.Compression;
using DynaCluster.Chaos.Clusters;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Elasticity;
using DynaCluster.Cluster.Tests.Encryption;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Node.Vectors;

/// <summary>Searches stay exact through the operations that move or rewrite their entries.</summary>
[Trait("Suite", "vectors")]
public sealed class VectorSurvivalTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardV07_V10_Splits_and_a_lost_node_leave_the_results_unchanged()
    {
        await using ElasticCluster cluster = await ElasticCluster.StartAsync(3);
        await using DynaClient client = new(cluster.First.GrpcAddress);
        await VectorTable.CreateAsync(client);
        await VectorTable.CheckAsync(client, height: 0);
        await Task.WhenAll(cluster.Operator.SplitIntoAsync(3), VectorTable.WriteAsync(client, height: 1));
        await VectorTable.CheckAsync(client, height: 1);
        await cluster.VerifyAsync();
        await cluster.Nodes.KillAsync(1);
        await VectorTable.CheckAsync(client, height: 1);
    }

    [Fact(Explicit = true)]
    public async Task A_crash_a_key_rotation_and_a_restore_leave_the_results_unchanged()
    {
        using EncryptedSite site = new();
        await using (ServerProcess first = await site.StartAsync(site.Keys("a")))
        {
            await using DynaClient writer = new(new Uri(first.Grpc).Authority);
            await VectorTable.CreateAsync(writer);
        }

        await using ServerProcess server = await site.StartAsync(site.Keys("b", "a"));
        await using DynaClient client = new(new Uri(server.Grpc).Authority);
        using AdminClient admin = EncryptedSite.Operate(server);
        using BackupClient backups = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await VectorTable.CheckAsync(client, height: 0);
        await EncryptedSite.UntilAsync(admin, static status => status.Complete);
        uint generation = await admin.RotateDataKeysAsync(Token);
        await EncryptedSite.UntilAsync(admin, status => status.Complete && status.Generation == generation);
        await VectorTable.CheckAsync(client, height: 0);

        string backup = await backups.BackUpAsync(VectorTable.Name);
        await VectorTable.WriteAsync(client, height: 5);
        await VectorTable.CheckAsync(client, height: 5);
        await RestoreAsync(backups, backup);
        await VectorTable.CheckAsync(client, height: 0, "restored");
    }

    [Fact(Explicit = true)]
    public async Task A_new_replica_in_another_region_builds_its_own_index()
    {
        const string Region = "eu-west-1";
        await using ElasticCluster here = await ElasticCluster.StartAsync(1);
        await using ElasticCluster there = await ElasticCluster.StartAsync(1, "--region", Region);
        await using DynaClient local = new(here.First.GrpcAddress), remote = new(there.First.GrpcAddress);
        await VectorTable.CreateAsync(local);
        await here.Admin.AddRegionAsync(Region, [there.First.GrpcAddress], Token);
        await here.Sdk.UpdateTableAsync(
            new() { TableName = VectorTable.Name, ReplicaUpdates = [new() { Create = new() { RegionName = Region } }] },
            Token);
        await Clients.WaitForActiveAsync(there.Sdk, VectorTable.Name);
        await VectorTable.CheckAsync(remote, height: 0);
        await VectorTable.WriteAsync(remote, height: 2);
        await Task.WhenAll(VectorTable.CheckAsync(local, height: 2), VectorTable.CheckAsync(remote, height: 2));
    }

    [Fact]
    public async Task HazardV05_A_backup_of_archive_format_3_restores_its_vector_index()
    {
        using TemporaryFolder folder = new();
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(ServerBinary.Root, "tests/DynaCluster.Cluster.Tests/Upgrades/archive-format-3.zip"),
                folder.Path,
            Token);
        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        await using DynaClient client = new(new Uri(server.Grpc).Authority);
        using BackupClient backups = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await VectorTable.CheckAsync(client, height: 0);
        await RestoreAsync(
            backups, Assert.Single((await backups.Sdk.ListBackupsAsync(new(), Token)).BackupSummaries).BackupArn);
        await VectorTable.CheckAsync(client, height: 0, "restored");

        string arn = await backups.BackUpAsync("restored");
        string manifest = Directory.EnumerateFiles(folder.Path, "backup.json", SearchOption.AllDirectories)
            .Single(path => path.Contains(arn.Split('/')[^1], StringComparison.Ordinal));
        Assert.Matches("\"minimumReader\": ?4", await File.ReadAllTextAsync(manifest, Token));
    }

    private static async Task RestoreAsync(BackupClient backups, string arn)
    {
        await backups.BeginRestoreAsync(arn, "restored");
        await Clients.WaitForActiveAsync(backups.Sdk, "restored");
    }
}
