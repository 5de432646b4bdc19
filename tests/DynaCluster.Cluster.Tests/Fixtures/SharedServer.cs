using DynaCluster.Client;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>One server for the tests that neither stop nor reconfigure it. Each test uses its own
/// tables.</summary>
[CollectionDefinition]
public sealed class SharedServer : ICollectionFixture<SharedServer>, IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();

    public string DataDirectory => _folder.Path;

    public ServerProcess Server { get; private set; } = null!; // started before the first test

    public DynaClient Client { get; private set; } = null!; // as above

    public async ValueTask InitializeAsync()
    {
        Server = await ServerProcess.StartAsync(_folder.Path, ["--groups", "4", "--disk-reserve", "0"]);
        Client = new DynaClient(new Uri(Server.Grpc).Authority);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Server.DisposeAsync();
        _folder.Dispose();
    }
}
