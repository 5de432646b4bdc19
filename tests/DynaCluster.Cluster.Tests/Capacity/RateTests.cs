using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The rate that three nodes admit, under several times the provisioned load. The cluster has one data group,
/// whose leader is therefore the table's coordinator.</summary>
[Collection<ExclusiveCollection>]
[Trait("Suite", "capacity")]
public sealed class RateTests : IAsyncLifetime
{
    private const int Limit = 50;
    private const int Writers = 6;

    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private ServerTrio _trio = null!; // started before each test
    private CapacityTable[] _tables = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _trio = await ServerTrio.StartAsync(
            Token, groups: 1, refine: static node => node with { Options = ["--throughput", "on"] });
        CapacityTable first = await CreateAsync(
            _trio.Endpoint(0), refine: static request => request.ProvisionedThroughput = new(Limit, Limit));
        _tables = [first, new(_trio.Endpoint(1), first.Name), new(_trio.Endpoint(2), first.Name)];
        await Clients.WaitForActiveAsync(_trio.Nodes, first.Name);
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_tables, static table => table.Dispose());
        await _trio.DisposeAsync();
    }

    [Fact(Explicit = true)]
    public async Task The_rate_is_within_5_percent_of_the_limit_with_the_load_on_one_node_and_then_spread()
    {
        int follower = (await FindCoordinatorAsync() + 1) % ServerTrio.Count;
        await UseUpBurstAsync([follower]);
        double single = await MeasureAsync("one node", s_minute, [follower]);
        double spread = await MeasureAsync("three nodes", s_minute, [0, 1, 2]);
        Assert.All([single, spread], static rate => Assert.InRange(rate, 0.95 * Limit, 1.05 * Limit));
    }

    [Fact(Explicit = true)]
    public async Task HazardK01_K02_The_rate_is_within_10_percent_of_the_limit_when_the_coordinator_is_killed()
    {
        await UseUpBurstAsync([0, 1, 2]);
        Task<double> measuring = MeasureAsync("coordinator killed", s_minute, [0, 1, 2]);
        await Task.Delay(s_minute / 3, TimeProvider.System, Token);
        await _trio.Nodes.KillAsync(await FindCoordinatorAsync());
        Assert.InRange(await measuring, 0.9 * Limit, 1.1 * Limit);
    }

    private async Task<int> FindCoordinatorAsync()
        => (await _trio.WaitForLeadersAsync(Token))[_trio.Watch.DataGroups[0]];

    /// <summary>A server that has just started is slow, and the table saves up what it does not use.</summary>
    private async Task UseUpBurstAsync(int[] nodes)
    {
        await MeasureAsync("start", TimeSpan.FromSeconds(3), nodes);
        await Eventually.IsSoAsync("the rate has settled", async ()
            => Math.Abs(await MeasureAsync("start", TimeSpan.FromSeconds(3), nodes) - Limit) < 0.2 * Limit);
    }

    /// <returns>The admitted write units per second.</returns>
    private async Task<double> MeasureAsync(string phase, TimeSpan duration, int[] nodes)
    {
        long begun = TimeProvider.System.GetTimestamp();
        int admitted = 0, throttled = 0, failed = 0;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            CapacityTable table = _tables[nodes[writer % nodes.Length]];
            while (TimeProvider.System.GetElapsedTime(begun) < duration)
            {
                try
                {
                    if (await ThrottlingOfAsync(table.PutAsync($"k{writer}")) is null)
                    {
                        Interlocked.Increment(ref admitted);
                        continue;
                    }

                    Interlocked.Increment(ref throttled);
                }
                catch (Exception e) when (Clients.IsFailure(e))
                {
                    Interlocked.Increment(ref failed);
                }

                await Task.Delay(s_pause, TimeProvider.System, Token);
            }
        }));
        double rate = admitted / duration.TotalSeconds;
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{phase}: {rate:0.00} of {Limit} units/s; {admitted} admitted, {throttled} throttled, {failed} failed");
        return rate;
    }
}
