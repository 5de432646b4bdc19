using System.Globalization;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Storage;

/// <summary>The disk stops under load: nothing acknowledged is missing afterwards, and the node does not go
/// on.</summary>
public sealed class PowerLossTests
{
    private const string Table = "cut";

    /// <summary>Power losses of one run: one in the normal one, DYNA_POWER_ROUNDS=3 in ./dev test power-loss.</summary>
    private static int Rounds => int.Parse(
        Environment.GetEnvironmentVariable("DYNA_POWER_ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Every_acknowledged_write_outlives_a_power_loss_under_load()
    {
        await using RunFolder run = await RunFolder.CreateAsync();
        LoopDisk disk = await TestDisk.MountAsync(run, mebibytes: 512);
        Random random = new(7);
        CheckedWriters writers = new(Table, writers: 16, keysOfWriter: 20);
        for (int round = 0; round < Rounds; round++)
        {
            await using (ServerProcess server = await StartAsync(disk))
            {
                using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
                if (round == 0)
                {
                    await Clients.CreateTableAsync(client, Table);
                }

                Assert.Empty(await writers.CheckAsync(client));
                Task writing = writers.WriteAsync(client, Token);
                await writers.WaitForWritesAsync(300 + random.Next(700));
                writers.Doubt();
                disk.CutPower();
                await server.WaitForExitAsync(Eventually.Patience);
                Assert.NotEqual(0, server.ExitCode);
                await writing;
            }

            await disk.RestoreAsync();
        }

        await using ServerProcess last = await StartAsync(disk);
        using AmazonDynamoDBClient reader = Clients.Create(last.Endpoint);
        Assert.Empty(await writers.CheckAsync(reader));
    }

    [Fact(Explicit = true)]
    public async Task Hazard23_A_failing_fdatasync_stops_the_node_and_loses_nothing_silently()
    {
        Assert.SkipUnless(Shell.Has("strace") && Environment.IsPrivilegedProcess, "needs strace and root");
        using TemporaryFolder folder = new();
        CheckedWriters writers = new(Table, writers: 8, keysOfWriter: 20);
        await using (ServerProcess server = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]))
        {
            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            await Clients.CreateTableAsync(client, Table);
            Task writing = writers.WriteAsync(client, Token);
            await Shell.RunAsync($"timeout 60 strace -f -p {server.Id} -o /dev/null -e trace=fsync,fdatasync "
                + "-e inject=fsync,fdatasync:error=EIO:when=20+");
            await server.WaitForExitAsync(Eventually.Patience);
            Assert.NotEqual(0, server.ExitCode);
            await writing;
        }

        await using ServerProcess again = await ServerProcess.StartAsync(folder.Path, ["--disk-reserve", "0"]);
        using AmazonDynamoDBClient reader = Clients.Create(again.Endpoint);
        Assert.Empty(await writers.CheckAsync(reader));
        Assert.True(writers.Acknowledged > 0, "no write was acknowledged before the fault");
    }

    private static Task<ServerProcess> StartAsync(LoopDisk disk) => ServerProcess.StartAsync(
        Path.Combine(disk.Path, "data"), ["--disk-reserve", "0"]);
}
