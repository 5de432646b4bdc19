using DynaCluster.Chaos.Clusters;
using DynaCluster.Chaos.Runs;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Upgrades;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Router.Streams;

/// <summary>A <see cref="StrictConnector"/> that discovers new shards only after they have records.</summary>
public sealed class ConnectorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    [Trait("Suite", "streams")]
    public Task It_receives_every_record_through_a_roll_over_a_split_and_a_kill() => RunAsync(former: null);

    [Fact(Explicit = true)]
    [Trait("Suite", "upgrade")]
    public Task Its_ids_iterators_and_checkpoints_stay_valid_through_a_rolling_upgrade()
        => RunAsync(FormerBuild.Server);

    private static async Task RunAsync(string? former)
    {
        await using MovedClock clock = await MovedClock.CreateAsync();
        await using ServerTrio trio = await ServerTrio.StartAsync(
            Token, former, groups: 2, refine: place => place with { Environment = clock.Environment });
        await using DynaClient client = new([.. trio.Nodes.Places.Select(static place => place.GrpcAddress)]);
        EventTable table = await EventTable.CreateAsync(client);
        StrictConnector connector = new(table, clock.NowMs);
        await connector.CatchUpAsync();
        async Task WriteAndCatchUpAsync()
        {
            await table.WriteRoundAsync();
            await connector.CatchUpAsync();
        }

        await WriteAndCatchUpAsync();
        for (int node = 0; former is not null && node < ServerTrio.Count; node++)
        {
            Assert.True(await trio.Nodes.TerminateAsync(node));
            trio.Nodes.Start(node, ServerBinary.Path);
            await trio.WaitUntilWholeAsync(Token);
            await WriteAndCatchUpAsync();
        }

        await Eventually.IsSoAsync("new shards get a time", async () => await trio.Watch.TableAsync(
            EventTable.Name, Token) is { Stream.HasTimedShards: true, IsChangingStreams: false });
        await table.RollOverAsync(() => Task.Run(() => clock.Advance(hours: 4.1), Token));
        await WriteAndCatchUpAsync();

        using AdminClient admin = new(trio.Nodes.Places[0].GrpcAddress);
        await new ClusterOperator(admin, Token).SplitAsync(1);
        await table.WriteRoundAsync();
        await trio.Nodes.KillAsync((await trio.WaitForLeadersAsync(Token))[1]);
        await connector.CatchUpAsync();
        await trio.WaitForLeadersAsync(Token);
        await WriteAndCatchUpAsync();
    }
}
