using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Jobs;

public sealed class SingleServerBackupTests
{
    private static readonly string[] s_options = ["--groups", "2", "--disk-reserve", "0"];

    [Fact(Explicit = true)]
    public async Task A_backup_needs_no_option_and_is_restored_after_kill_9()
    {
        using TemporaryFolder folder = new();
        SortedDictionary<string, int> expected;
        string backup;
        await using (ServerProcess killed = await ServerProcess.StartAsync(folder.Path, s_options))
        {
            using BackupClient before = new(killed.Endpoint, new Uri(killed.Grpc).Authority);
            await before.CreateAsync("source", count: 20, amount: 1);
            expected = await before.ReadAsync("source");
            backup = await before.BackUpAsync("source");
            await before.FillAsync("source", count: 25, amount: 2);
            killed.Kill();
        }

        await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, s_options);
        using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await client.BeginRestoreAsync(backup, "restored");
        Assert.Equal(20, expected.Count);
        Assert.Equal(expected, await client.ReadRestoredAsync());
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public async Task A_lost_archive_can_be_replaced_but_an_intact_one_cannot()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using TemporaryFolder folder = new();
        await using ServerProcess server = await ServerProcess.StartAsync(
            folder.Path, [.. s_options, "--journal-interval", "1s"]);
        using BackupClient client = new(server.Endpoint, new Uri(server.Grpc).Authority);
        await client.CreateAsync("source", count: 20, amount: 1);
        await client.EnableRecoveryAsync("source");
        await client.WaitUntilArchivedAsync("source");
        Assert.Contains(
            "already contains an archive",
            (await client.Service.ReplaceArchiveAsync(new(), cancellationToken: token)).Refusal,
            StringComparison.Ordinal);

        Directory.Move(Path.Combine(folder.Path, "archive"), Path.Combine(folder.Path, "lost"));
        await client.FillAsync("source", count: 25, amount: 2);
        Assert.Equal("", (await client.Service.ReplaceArchiveAsync(new(), cancellationToken: token)).Refusal);

        await client.WaitUntilArchivedAsync("source");
        await client.BeginRestoreAsync("source", time: null, "restored");
        Assert.Equal(await client.ReadAsync("source"), await client.ReadRestoredAsync());
    }
}
