using DynaCluster.Processes;
using DynaCluster.Protocol;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The mode of a whole cluster.</summary>
public sealed class ModeTests
{
    private static readonly string[] s_options = ["--groups", "1", "--disk-reserve", "0"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardK17_A_tag_cannot_loosen_the_mode_of_the_cluster()
    {
        using TemporaryFolder folder = new();
        await using ServerProcess server =
            await ServerProcess.StartAsync(folder.Path, [.. s_options, "--throughput", "on"]);
        using CapacityOperator admin = new(server.Grpc);
        using CapacityTable table = await CreateAsync(server.Endpoint);
        await table.EnforceAsync("off");
        await table.PutAsync("large", LargeBytes);
        Assert.NotNull(await ThrottlingOfAsync(table.PutAsync("a")));

        Assert.Empty(await admin.SetModeAsync(ThroughputMode.Strict));
        await table.EnforceAsync("on");
        Assert.Equal(ThroughputMode.Strict, (await admin.StatusAsync(table.Name)).Resources[0].Mode);
    }

    [Fact(Explicit = true)]
    public async Task The_operator_changes_the_mode_and_a_restart_keeps_it_whatever_the_option_says()
    {
        using TemporaryFolder folder = new();
        string name;
        await using (ServerProcess server = await ServerProcess.StartAsync(folder.Path, s_options))
        {
            using CapacityOperator before = new(server.Grpc);
            using CapacityTable created = await CreateAsync(server.Endpoint);
            name = created.Name;
            await created.PutAsync("large", LargeBytes);
            Assert.True((await before.StatusAsync(name)).Resources[0].Writes.LastHour.ExcessUnits > 0);
            Assert.Empty(await before.SetModeAsync(ThroughputMode.On));
        }

        await using ServerProcess restarted =
            await ServerProcess.StartAsync(folder.Path, [.. s_options, "--throughput", "off"]);
        using CapacityOperator admin = new(restarted.Grpc);
        using CapacityTable table = new(restarted.Endpoint, name);
        await table.PutAsync("large", LargeBytes);
        Assert.NotNull(await ThrottlingOfAsync(table.PutAsync("a")));
        Assert.Empty(await admin.SetModeAsync(ThroughputMode.Off));
        Assert.Null(await ThrottlingOfAsync(table.PutAsync("a")));
    }
}
