using System.Text.Json.Nodes;
using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Jobs;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Model.Encryption;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Encryption;

/// <summary>What a stolen disk shows, and what a server does without the right key.</summary>
public sealed class PlaintextTests : IDisposable
{
    private readonly EncryptedSite _site = new();
    private readonly KnownValues _known = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Known_values_of_every_feature_are_found_only_without_encryption(bool isEncrypted)
    {
        string[] keys = isEncrypted ? _site.Keys("a") : [];
        string[] options = [.. keys, "--archive", _site.At("archive"), "--buckets", _site.At("buckets")];
        Directory.CreateDirectory(_site.At("buckets/input"));
        string line =
            $$$"""{"Item":{"pk":{"S":"{{{_known["import pk"]}}}"},"v":{"S":"{{{_known["import value"]}}}"} } }""";
        await File.WriteAllBytesAsync(_site.At("buckets/input/a.json.gz"), Gzip(line), Token);
        await using (ServerProcess server = await _site.StartAsync(options))
        {
            await using ServerProcess other = await ServerProcess.StartAsync(
                _site.At("other"),
                ["--region", "eu-west-1", "--disk-reserve", "0", .. isEncrypted ? _site.Keys("b") : []]);
            using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
            await _known.WriteAsync(client.Sdk, isEncrypted ? new() { Enabled = true } : null);
            await ReplicateAsync(server, client.Sdk, other, isEncrypted);
            await client.EnableRecoveryAsync(KnownValues.Table);
            await client.WaitUntilArchivedAsync(KnownValues.Table);
            await client.Sdk.PutItemAsync(KnownValues.Table, _known.NewItem("journal"), Token);
            await client.WaitUntilArchivedAsync(KnownValues.Table);
            await client.BeginRestoreAsync(await client.BackUpAsync(KnownValues.Table), "restored");
            await client.CompleteAsync(Protocol.JobKind.Restore);
            await Clients.WaitForActiveAsync(client.Sdk, "restored");
            Assert.Equal(12, await KnownValues.CountAsync(client.Sdk, "restored"));
            Assert.Equal(
                isEncrypted ? "ENABLED" : null,
                (await client.Sdk.DescribeTableAsync("restored", Token)).Table.SSEDescription?.Status.Value);
            Assert.Equal(1, (await client.ImportAsync("input", "", "imported")).ImportedItemCount);
        } // kill -9

        string[] all = isEncrypted ? [] : [.. _known.Names];
        Assert.Equal(all, _known.FindIn(_site.Data));
        Assert.Equal(all.Where(IsKept), _known.FindIn(_site.At("other")).Where(name => isEncrypted || IsKept(name)));
        Assert.Equal(all.Where(IsKept), _known.FindIn(_site.At("archive")).Where(name => isEncrypted || IsKept(name)));

        // A clean stop also writes the stores.
        await using (ServerProcess again = await _site.StartAsync(options))
        {
            using AmazonDynamoDBClient client = Clients.Create(again.Endpoint);
            Assert.Equal(12, await KnownValues.CountAsync(client));
            again.Terminate();
            await again.WaitForExitAsync(Eventually.Patience);
        }

        Assert.Equal(isEncrypted, _known.FindIn(Path.Combine(_site.Data, "groups")).Length == 0);
    }

    [Fact(Explicit = true)]
    public async Task HazardR19_A_missing_or_wrong_key_stops_the_start_and_changes_nothing()
    {
        await (await _site.StartAsync(_site.Keys("a"))).DisposeAsync();
        string Listing() => string.Join('\n', Directory.GetFiles(_site.Data, "*", SearchOption.AllDirectories).Order()
            .Select(static file => $"{file} {File.GetLastWriteTimeUtc(file).Ticks}"));
        string before = Listing();
        foreach (string[] keys in (string[][])[[], _site.Keys("b")])
        {
            (int code, string output) = await ServerProcess.RunAsync(["--data", _site.Data, "--port", "0", .. keys]);
            Assert.Equal(1, code);
            Assert.Contains($"is encrypted with the master key {MasterKeys.Format(_site.IdOf("a"))}", output);
        }

        Assert.Equal(before, Listing());
        Assert.Equal(8, (int)JsonNode.Parse(File.ReadAllText(_site.At("data/dynacluster.folder")))!["minimumReader"]!);
    }

    [Fact]
    public async Task A_key_in_place_of_its_source_is_rejected_and_not_printed()
    {
        string key = Convert.ToHexString(GcmCipher.NewKey());
        (int code, string output) = await ServerProcess.RunAsync("--data", _site.Data, "--master-key", key);
        Assert.Equal((2, false, false), (code, output.Contains(key), Directory.Exists(_site.Data)));
    }

    [Fact(Explicit = true)]
    public async Task A_temporary_database_is_plain_until_a_table_asks_and_then_converts_without_an_error()
    {
        await using ServerProcess server = ServerProcess.Launch(
            ["--ephemeral"], ["env", $"TMPDIR={_site.At("")}", "/bin/sh", "-c", "exec \"$0\" \"$@\" </dev/null"]);
        await Eventually.IsSoAsync("it listens", () => Task.FromResult(server.Output.Contains("{\"endpoint\"")));
        JsonNode addresses = JsonNode.Parse(server.Output.Split('\n').First(line => line.StartsWith("{\"endpoint\"")))!;
        using AmazonDynamoDBClient client = Clients.Create((string)addresses["endpoint"]!);
        using AdminClient admin = new(new Uri((string)addresses["grpc"]!).Authority);
        await Clients.CreateTableAsync(client, "early");
        await client.PutItemAsync("early", RegionPair.Item(_known["early pk"], "1"), Token);
        Assert.Equal(0u, (await admin.EncryptionStatusAsync(Token)).Generation);
        await _known.WriteAsync(client, new() { Enabled = true, SSEType = "KMS", KMSMasterKeyId = "alias/any" });
        await Eventually.IsSoAsync("the status is ENABLED", async ()
            => (await client.DescribeTableAsync(KnownValues.Table, Token)).Table.SSEDescription.Status == "ENABLED");
        Assert.Equal((1, 10), (await KnownValues.CountAsync(client, "early"), await KnownValues.CountAsync(client)));
        server.Kill();
        await server.WaitForExitAsync(Eventually.Patience);
        Assert.Empty(_known.FindIn(Directory.GetDirectories(_site.At(""), "dynacluster-ephemeral-*").Single()));
    }

    [Fact(Explicit = true)]
    public async Task HazardR22_A_lost_cluster_comes_back_with_its_users_from_the_archive_and_the_master_key()
    {
        Assert.Equal(0, (await _site.DynaAsync("encryption", "keygen", "master.key")).Code);
        Assert.Contains(
            "exists and was not changed", (await _site.DynaAsync("encryption", "keygen", "master.key")).Errors);
        string[] options = ["--master-key", "file:" + _site.At("master.key"), "--archive", _site.At("archive")];
        Protocol.Security.AccessCredentials key;
        await using (ServerProcess lost = await _site.StartAsync(options))
        {
            using BackupClient client = new(lost.Endpoint, new Uri(lost.Grpc).Authority);
            Assert.Equal(
                0, (await _site.DynaAsync("keys", "create", "--user", "ann", "--out", "ann", "--data", "data")).Code);
            key = Protocol.Security.CredentialsFile.Read(_site.At("ann")).RequireCredentials();
            await _known.WriteAsync(client.Sdk);
            await client.EnableRecoveryAsync(KnownValues.Table);
            await client.WaitUntilArchivedAsync(KnownValues.Table);
            await Eventually.IsSoAsync("the archive has the table's window", async ()
                => await IsArchivedAsync(client));
        }

        Directory.Delete(_site.Data, recursive: true);
        string[] verify = ["backup", "verify", "--archive", "archive"];
        Assert.Contains("decrypts all", (await _site.DynaAsync([.. verify, .. options[..2]])).Output);
        Assert.Contains("cannot be decrypted", (await _site.DynaAsync([.. verify, .. _site.Keys("wrong")])).Errors);
        await using ServerProcess server = await _site.StartAsync([.. options, "--auth", "on"]);
        string cluster = Path.GetFileName(Directory.GetDirectories(_site.At("archive")).Single());
        (int code, string output, string errors) =
            await _site.DynaAsync("backup", "restore", "--cluster", cluster, "--all", "--data", "data");
        Assert.True(code == 0 && output.Contains("1 users with 1 access keys"), output + errors);
        using AmazonDynamoDBClient stranger = Clients.Create(server.Endpoint, region: "us-east-1");
        using AmazonDynamoDBClient ann = new(key.KeyId, key.Secret, (AmazonDynamoDBConfig)stranger.Config);
        Assert.Equal(10, await KnownValues.CountAsync(ann));
    }

    public void Dispose() => _site.Dispose();

    /// <summary>Whether a catalog file has been written since the base copy was complete.</summary>
    private async Task<bool> IsArchivedAsync(BackupClient client)
    {
        Protocol.ArchiveStatusResponse status = await client.StatusAsync();
        DateTime copied = DateTimeOffset.FromUnixTimeMilliseconds(status.Tables[0].Window.CopiedAtMs).UtcDateTime;
        return Directory.GetFiles(_site.At($"archive/{status.Timeline}/catalog"))
            .Any(file => File.GetLastWriteTimeUtc(file) > copied && !file.EndsWith(".partial"));
    }

    /// <summary>Other regions and the archive never see an imported table, or an item that was deleted earlier.
    /// </summary>
    private static bool IsKept(string name) => !name.StartsWith("import") && !name.StartsWith("deleted");

    private static byte[] Gzip(string text)
    {
        using MemoryStream bytes = new();
        using (System.IO.Compression.GZipStream gzip = new(bytes, System.IO.Compression.CompressionMode.Compress))
        {
            gzip.Write(System.Text.Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }

    private async Task ReplicateAsync(
        ServerProcess server, AmazonDynamoDBClient client, ServerProcess other, bool isEncrypted)
    {
        using AdminClient admin = EncryptedSite.Operate(server);
        using AmazonDynamoDBClient remote = Clients.Create(other.Endpoint);
        await admin.AddRegionAsync("eu-west-1", [new Uri(other.Grpc).Authority], Token);
        await client.UpdateTableAsync(
            new()
            {
                TableName = KnownValues.Table,
                ReplicaUpdates = [new() { Create = new() { RegionName = "eu-west-1" } }]
            },
            Token);
        await Clients.WaitForActiveAsync(remote, KnownValues.Table);
        SSEDescription? there = (await remote.DescribeTableAsync(KnownValues.Table, Token)).Table.SSEDescription;
        Assert.Equal(isEncrypted ? "eu-west-1" : null, there?.KMSMasterKeyArn.Split(':')[3]);
        await remote.PutItemAsync(KnownValues.Table, _known.NewItem("region"), Token);
        await Eventually.IsSoAsync("the write has arrived", async () => await KnownValues.CountAsync(client) == 11);
    }
}
