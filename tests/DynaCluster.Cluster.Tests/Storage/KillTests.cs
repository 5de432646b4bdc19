using System.Globalization;
using Amazon.DynamoDBv2;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Storage;

public sealed class KillTests
{
    private const string Table = "killed";

    private static readonly string[] s_options = ["--groups", "4", "--disk-reserve", "0"];

    /// <summary>Rounds of one run: one in the normal one, DYNA_KILL_ROUNDS=100 in ./dev test kill-loop.</summary>
    private static int Rounds => int.Parse(
        Environment.GetEnvironmentVariable("DYNA_KILL_ROUNDS") ?? "1", CultureInfo.InvariantCulture);

    [Fact]
    public async Task Hazard02_Every_acknowledged_write_outlives_kill_9_under_load()
    {
        Random random = new(Rounds);
        using TemporaryFolder folder = new();
        CheckedWriters writers = new(Table, writers: 16, keysOfWriter: 20);
        for (int round = 0; round < Rounds; round++)
        {
            await using ServerProcess server = await ServerProcess.StartAsync(folder.Path, s_options);
            using AmazonDynamoDBClient client = Clients.Create(server.Endpoint);
            if (round == 0)
            {
                await Clients.CreateTableAsync(client, Table);
            }

            AssertNone(await writers.CheckAsync(client), round);
            using CancellationTokenSource stop = new();
            Task writing = writers.WriteAsync(client, stop.Token);
            await writers.WaitForWritesAsync(50 + random.Next(950)); // each round kills at a different point
            server.Kill();
            await stop.CancelAsync();
            await writing;
        }

        await using ServerProcess last = await ServerProcess.StartAsync(folder.Path, s_options);
        using AmazonDynamoDBClient reader = Clients.Create(last.Endpoint);
        AssertNone(await writers.CheckAsync(reader), Rounds);
        TestContext.Current.TestOutputHelper?.WriteLine($"{Rounds} rounds, {writers.Acknowledged} acknowledged writes");
    }

    private static void AssertNone(List<string> faults, int round)
        => Assert.True(faults.Count == 0, $"after kill {round}:{Environment.NewLine}{string.Join('\n', faults)}");
}
