using System.Globalization;
using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;

namespace DynaCluster.Cluster.Tests.Encryption;

/// <summary>Existing clusters that begin to encrypt, and the rotation of both kinds of key.</summary>
public sealed class ConversionTests : IDisposable
{
    private readonly EncryptedSite _site = new();
    private readonly KnownValues _known = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardR45_R52_A_server_converts_lists_its_plain_backup_and_rotates_its_master_key()
    {
        string plain, encrypted;
        await using (ServerProcess server = await _site.StartAsync())
        {
            using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
            await _known.WriteAsync(client.Sdk);
            await _site.DynaAsync("keys", "create", "--user", "ann", "--data", "data");
            plain = await client.BackUpAsync(KnownValues.Table);
            Assert.Contains("not encrypted", (await _site.DynaAsync("encryption", "rotate", "--data", "data")).Errors);
        }

        string[] journal = [.. Directory.GetFiles(_site.Data, "*", SearchOption.AllDirectories)
            .Where(static path => path.Contains("/journal/"))];
        await using (ServerProcess server = await _site.StartAsync(_site.Keys("a")))
        {
            using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
            using AdminClient admin = EncryptedSite.Operate(server);
            await EncryptedSite.UntilAsync(
                admin, static status => status is { NodesConverted: true, Archive.PlainFiles: > 0 });
            (int code, string output, _) = await _site.DynaAsync("encryption", "status", "--check", "--data", "data");
            Assert.True(code == 3 && output.Contains($"backups/{plain.Split('/')[^1]}"), output);
            await client.BeginRestoreAsync(plain, "from-plain");
            await client.CompleteAsync(JobKind.Restore);
            encrypted = await client.BackUpAsync(KnownValues.Table);
            await client.Sdk.DeleteBackupAsync(new() { BackupArn = plain }, Token);

            // The plain journal files expire after an hour, which the test shortens.
            await EncryptedSite.UntilAsync(
                admin, static status => status.Archive.PlainDirectories.All(static path => path.Contains("/journal/")));
            Array.ForEach(journal, File.Delete);
            await EncryptedSite.UntilAsync(admin, static status => status.Complete);
        }

        Assert.Empty(_known.FindIn(_site.Data));
        Assert.StartsWith("DYNAKEY1", File.ReadAllText(_site.At("data/keyring")));
        await using (ServerProcess server = await _site.StartAsync(_site.Keys("b", "a")))
        {
            using AdminClient admin = EncryptedSite.Operate(server);
            await EncryptedSite.UntilAsync(admin, status => status.NeededMasterKeys.SequenceEqual([_site.IdOf("b")]));
            Assert.Contains("Nothing needs the master key",
                (await _site.DynaAsync("encryption", "status", "--data", "data")).Output);
        }

        await using ServerProcess last = await _site.StartAsync(_site.Keys("b"));
        using BackupClient reader = new(last.Endpoint, new Uri(last.Grpc).Authority);
        await reader.BeginRestoreAsync(encrypted, "restored");
        await reader.CompleteAsync(JobKind.Restore);
        await Clients.WaitForActiveAsync(reader.Sdk, "restored");
        Assert.Equal(10, await KnownValues.CountAsync(reader.Sdk, "restored"));
    }

    /// <summary>The plain copy stands for a snapshot from a node that has not converted yet.</summary>
    [Fact(Explicit = true)]
    public async Task HazardR44_A_plain_store_on_a_converted_node_is_rebuilt_again()
    {
        await using (ServerProcess first = await _site.StartAsync(_site.Keys("a")))
        {
            using AdminClient operated = EncryptedSite.Operate(first);
            using AmazonDynamoDBClient writer = Clients.Create(first.Endpoint);
            await EncryptedSite.UntilAsync(operated, static status => status.Complete);
            await _known.WriteAsync(writer);
            first.Terminate();
            await first.WaitForExitAsync(TimeSpan.FromSeconds(30));
        }

        await DecryptStoreAsync(group: 1);
        Assert.NotEmpty(_known.FindIn(_site.Data));
        await using (ServerProcess server = await _site.StartAsync(_site.Keys("a")))
        {
            using AdminClient admin = EncryptedSite.Operate(server);
            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            await EncryptedSite.UntilAsync(admin, static status => status.Complete);
            Assert.Equal(10, await KnownValues.CountAsync(client));
        }

        Assert.Empty(_known.FindIn(_site.Data));
    }

    [Fact(Explicit = true)]
    public async Task HazardR46_A_conversion_waits_for_room_for_the_uncompressed_data()
    {
        await using (ServerProcess plain = await _site.StartAsync())
        {
            using AmazonDynamoDBClient client = Clients.Create(plain.Endpoint);
            await _known.WriteAsync(client);
        }

        await using ServerProcess server = await ServerProcess.StartAsync(
            _site.Data, ["--disk-reserve", "100000GB", .. _site.Keys("a")]);
        using AdminClient admin = EncryptedSite.Operate(server);
        await Eventually.IsSoAsync(
            "it says why", () => Task.FromResult(server.Output.Contains("more free disk space")));
        NodeEncryption node = Assert.Single((await admin.EncryptionStatusAsync(Token)).Nodes);
        Assert.Contains("Enlarge the disk", node.Problem);
        Assert.Equal(["groups/0", "groups/1", "groups/2"], node.Pending.Select(static file => file.Path).Take(3));
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "encryption")]
    public async Task Three_nodes_convert_and_rotate_both_keys_under_load_without_a_failed_request()
    {
        await using ServerTrio trio = await ServerTrio.StartAsync(Token, groups: 2);
        using AmazonDynamoDBClient client = trio.CreateClient();
        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress);
        await _known.WriteAsync(client);
        await Clients.CreateTableAsync(client, "load");
        await Clients.WaitForActiveAsync(trio.Nodes, "load");
        using CancellationTokenSource stop = new();
        SteadyLoad load = new(client, "load", callers: 3);
        Task loading = load.RunAsync(stop.Token);
        await RestartAsync(trio, "a");
        await EncryptedSite.UntilAsync(admin, static status => status.Complete);
        Assert.Equal(2u, await admin.RotateDataKeysAsync(Token));
        await EncryptedSite.UntilAsync(admin, static status => status is { Complete: true, Generation: 2 });
        await RestartAsync(trio, "a", "b");
        await RestartAsync(trio, "b", "a");
        await RestartAsync(trio, "b");
        await stop.CancelAsync();
        await loading;
        Assert.Empty(load.Failures);

        // A new node gets encrypted snapshots.
        await trio.Nodes.KillAsync(2);
        Directory.Delete(trio.Nodes.Places[2].Data, recursive: true);
        trio.Nodes.Start(2, ServerBinary.Path, _site.Keys("b"));
        await trio.WaitUntilWholeAsync(Token);
        await EncryptedSite.UntilAsync(admin, static status => status is { Complete: true, Nodes.Count: 3 });
        Assert.Equal(10, await KnownValues.CountAsync(client));
        foreach (uint group in trio.Watch.Groups)
        {
            Assert.Single(
                (await admin.VerifyAsync(group, Token)).Replicas.DistinctBy(static replica => replica.Digest));
        }

        await Task.WhenAll(Enumerable.Range(0, ServerTrio.Count).Select(trio.Nodes.KillAsync));
        Assert.Empty(_known.FindIn([.. trio.Nodes.Places.Select(static place => place.Data)]));
    }

    /// <summary>Every step creates, renames or deletes a file. The server is killed after the first such event, then
    /// after the second, and so on, each time from the same directory, until it finishes before it is killed.</summary>
    [Theory(Explicit = true)]
    [Trait("Suite", "encryption")]
    [InlineData("conversion")]
    [InlineData("data keys")]
    [InlineData("master key")]
    public async Task Kill_9_at_each_step_loses_nothing(string change)
    {
        string[] before = change == "conversion" ? [] : _site.Keys("a");
        string[] after = change == "master key" ? _site.Keys("b", "a") : _site.Keys("a");
        await using (ServerProcess first = await ServerProcess.StartAsync(
            _site.At("original"), ["--groups", "1", "--disk-reserve", "0", .. before]))
        {
            using AmazonDynamoDBClient client = Clients.Create(first.Endpoint);
            await _known.WriteAsync(client);
            await _site.DynaAsync("keys", "create", "--user", "ann", "--data", "original");
        }

        int step = 0;
        for (bool wasKilled = true; wasKilled && step < 200;)
        {
            await Shell.MustAsync($"rm -rf {_site.Data} && cp -a --sparse=always {_site.At("original")} {_site.Data}");
            wasKilled = await RunUntilAsync(++step, after, rotates: change == "data keys");
            await using (ServerProcess server =
                await ServerProcess.StartAsync(_site.Data, ["--disk-reserve", "0", .. after]))
            {
                using AdminClient admin = EncryptedSite.Operate(server);
                using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
                await EncryptedSite.UntilAsync(admin, static status => status.Complete);
                Assert.Equal(10, await KnownValues.CountAsync(client));
                Assert.False(Assert.Single((await admin.ListKeysAsync(Token)).Keys).SecretLost);
            }

            Assert.Empty(_known.FindIn(_site.Data));
            Assert.All(
                Directory.GetFiles(_site.Data, "*key*", SearchOption.AllDirectories)
                    .Where(file => !file.EndsWith(".new")),
                file => Assert.Equal(
                    _site.IdOf(change == "master key" ? "b" : "a"),
                    Model.Encryption.MasterKeys.WrapperOf(File.ReadAllBytes(file))));
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{change}: {step - 1} kills");
        Assert.InRange(step, 5, 199);
    }

    public void Dispose() => _site.Dispose();

    private async Task DecryptStoreAsync(uint group)
    {
        string store = Directory.GetDirectories(_site.At("data/groups"), $"{group}*").Single();
        Dictionary<string, string> owner = File.ReadLines(Path.Combine(store, "dynacluster.group"))
            .Select(static line => line.Split(' ')).ToDictionary(static words => words[0], static words => words[1]);
        GroupIdentity identity = new(
            owner["cluster"], group, ulong.Parse(owner["replica"], CultureInfo.InvariantCulture));
        NodeKeys keys = new(_site.Data, new MasterKeys([Convert.FromHexString(File.ReadAllText(_site.At("a")))]));
        using (RocksResources encrypted = new(1 << 23, 1 << 23, keys), plain = new(1 << 23, 1 << 23))
        {
            using PartitionState state = new(group, RocksEngine.Open(encrypted, store, identity), TimeProvider.System,
                faults: null);
            using RocksEngine copy = RocksEngine.Open(plain, _site.At("copy"), identity);
            using StateSnapshot moment = await state.TakeSnapshotAsync(0, CancellationToken.None);
            moment.CopyTo(copy, static _ => { });
        }

        Directory.Delete(store, recursive: true);
        Directory.Move(_site.At("copy"), store);
    }

    /// <returns>False if the change was complete before the step.</returns>
    private async Task<bool> RunUntilAsync(int step, string[] keys, bool rotates)
    {
        int port = FreePorts.Take(), events = 0;
        using FileSystemWatcher watcher = new(_site.Data) { IncludeSubdirectories = true, EnableRaisingEvents = true };
        await using ServerProcess server = ServerProcess.Launch(
        [
            "--data", _site.Data, "--port", "0", "--node-port", "0", "--admin-port", "0", "--grpc-port", $"{port}",
            "--disk-reserve", "0", .. keys,
        ]);
        void Count(object sender, FileSystemEventArgs change)
        {
            // RocksDB's own files, and those that every start writes, are no steps of the change.
            if (change.Name!.Split(
                '/') is not ([_, _, "state" or "engine", ..] or ["shelf" or "ballast" or "archive", ..])
                && !change.Name.StartsWith("operator") && !change.Name.StartsWith("node.") && ++events == step)
            {
                server.Kill();
            }
        }

        watcher.Created += Count;
        watcher.Renamed += Count;
        watcher.Deleted += Count;
        await Eventually.IsSoAsync("the server was killed or is done", async () =>
        {
            try
            {
                using AdminClient admin = new($"127.0.0.1:{port}");
                EncryptionStatusResponse status = await admin.EncryptionStatusAsync(Token);
                return rotates
                    && status.Generation == 1 ? await admin.RotateDataKeysAsync(Token) == 0 : status.Complete;
            }
            catch (AdminException)
            {
                return server.HasExited;
            }
        });
        watcher.EnableRaisingEvents = false;
        return events >= step;
    }

    private async Task RestartAsync(ServerTrio trio, params string[] keys)
    {
        for (int node = 0; node < ServerTrio.Count; node++)
        {
            await trio.Nodes.TerminateAsync(node);
            trio.Nodes.Start(node, ServerBinary.Path, _site.Keys(keys));
            await trio.WaitUntilWholeAsync(Token);
            using AdminClient admin = new(trio.Nodes.Places[node].GrpcAddress);
            await Eventually.IsSoAsync("the node listens", async () =>
            {
                try
                {
                    return await admin.StatusAsync(Token) is not null;
                }
                catch (AdminException)
                {
                    return false;
                }
            });
        }
    }
}
