using System.Globalization;
using System.Text.RegularExpressions;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Jobs;

[Trait("Suite", "production")]
public sealed class RecoveryPointTests : IDisposable
{
    private readonly TemporaryFolder _archive = new();

    public void Dispose() => _archive.Dispose();

    [Fact(Explicit = true)]
    public async Task The_age_follows_the_journal_or_the_newest_backup()
    {
        await using BackupCluster cluster = await BackupCluster.StartAsync(1, 1, "--archive", _archive.Path);
        await cluster.Client.CreateAsync("plain", count: 1, amount: 1);
        await DynaAsync(cluster, "backup defaults --on");
        await cluster.Client.CreateAsync("protected", count: 1, amount: 1);
        async Task<double> ReadAsync(string metric, string table)
        {
            using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
            string text = await http.GetStringAsync($"http://127.0.0.1:{cluster.Nodes.Places[0].AdminPort}/metrics");
            Match found = Regex.Match(text, $"recovery_point_{metric}_seconds{{.*table=\"{table}\".*}} (?<n>\\S+)");
            return found.Success ? double.Parse(found.Groups["n"].Value, CultureInfo.InvariantCulture) : double.NaN;
        }

        await Eventually.IsSoAsync("only the table without a journal falls behind", async ()
            => await ReadAsync("age", "plain") > 15 && await ReadAsync("age", "protected") < 8);

        Assert.Equal(26 * 3600, await ReadAsync("age_limit", "plain"));
        Assert.Equal(66, await ReadAsync("age_limit", "protected"));
        await cluster.Client.BackUpAsync("plain");
        await Eventually.IsSoAsync("the backup counts", async () => await ReadAsync("age", "plain") < 15);
    }

    [Fact(Explicit = true)]
    public async Task A_lost_cluster_is_restored_with_its_default_protection()
    {
        string defaults, timeline;
        await using (BackupCluster lost = await BackupCluster.StartAsync(1, 1, "--archive", _archive.Path))
        {
            await DynaAsync(lost, "backup defaults --days 3 --every 2h --keep 4");
            defaults = await DynaAsync(lost, "backup defaults");
            await lost.Client.CreateAsync("orders", count: 5, amount: 1);
            await lost.Client.BackUpAsync("orders");
            timeline = (await lost.Client.StatusAsync()).Timeline;
            await using BackupCluster reader = await BackupCluster.StartAsync(1, 1, "--archive", _archive.Path);
            await Eventually.IsSoAsync("the archive has the setting", async ()
                => (await reader.Client.Service.ListLostClustersAsync(new())).Clusters
                    .Any(static one => one.Settings?.DefaultProtection is not null));
        }

        await using BackupCluster cluster = await BackupCluster.StartAsync(1, 1, "--archive", _archive.Path);
        Assert.NotEqual(defaults, await DynaAsync(cluster, "backup defaults"));
        await DynaAsync(cluster, $"backup restore --all --cluster {timeline}");

        Assert.Equal(defaults, await DynaAsync(cluster, "backup defaults"));
    }

    [Fact(Explicit = true)]
    public async Task Seeded_and_imported_tables_get_the_default_protection()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using TemporaryFolder folder = new();
        Directory.CreateDirectory($"{folder.Path}/buckets/rows");
        await File.WriteAllTextAsync($"{folder.Path}/buckets/rows/a.csv", "pk\n1\n", token);
        await using ServerProcess server = await ServerProcess.StartAsync($"{folder.Path}/data",
        [
            "--groups", "1", "--disk-reserve", "0", "--archive", _archive.Path, "--protect-new-tables",
            "--buckets", $"{folder.Path}/buckets", "--seed", Path.Combine(ServerBinary.Root, "samples", "seed"),
            "--journal-interval", "1s",
        ]);
        using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await client.Sdk.ImportTableAsync(
            new()
            {
                InputFormat = "CSV",
                S3BucketSource = new() { S3Bucket = "rows" },
                TableCreationParameters = new()
                {
                    TableName = "imported",
                    BillingMode = "PAY_PER_REQUEST",
                    KeySchema = [new("pk", "HASH")],
                    AttributeDefinitions = [new("pk", "S")],
                },
            },
            token);

        await client.WaitUntilArchivedAsync("songs-dev");
        await client.WaitUntilArchivedAsync("imported");
        Assert.All((await client.StatusAsync()).Tables, static table => Assert.Equal(7, table.Schedule.Keep));
    }

    private async Task<string> DynaAsync(BackupCluster cluster, string words)
    {
        (int code, string output) = await LabCli.RunInAsync(
            _archive.Path, [.. words.Split(' '), "--endpoint", cluster.Nodes.Places[0].GrpcAddress]);
        Assert.True(code == 0, output);
        return output;
    }
}
