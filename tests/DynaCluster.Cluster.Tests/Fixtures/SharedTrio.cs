using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>A cluster of three that several classes use one after the other. Each finds it as the one before has left
/// it: <see cref="WholeAsync"/> starts what was killed.</summary>
[CollectionDefinition]
public sealed class SharedTrio : ICollectionFixture<SharedTrio>, IAsyncLifetime
{
    public ServerTrio Trio { get; private set; } = null!; // started before the first test

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => Trio = await ServerTrio.StartAsync(Token);

    public async Task<ServerTrio> WholeAsync()
    {
        for (int node = 0; node < ServerTrio.Count; node++)
        {
            Trio.Nodes.Start(node); // if it does not run
        }

        await Trio.WaitUntilWholeAsync(Token);
        return Trio;
    }

    public ValueTask DisposeAsync() => Trio.DisposeAsync();
}
