using DynaCluster.Simulation.Workloads;

namespace DynaCluster.Cluster.Tests.Hosts;

/// <summary>Three crash hosts for the tests that leave all three running. These tests run one after another.</summary>
[CollectionDefinition]
public sealed class SharedHosts : ICollectionFixture<SharedHosts>, IAsyncLifetime
{
    private readonly HostTrio _trio = new();

    public async ValueTask InitializeAsync() => await _trio.StartAsync(HostTrio.All);

    public ValueTask DisposeAsync() => _trio.DisposeAsync();

    /// <summary>Restarts or resumes the hosts that a failed test left behind, so that it fails no other test.</summary>
    internal async Task<HostTrio> RunningAsync()
    {
        await _trio.StartAsync(HostTrio.All.Where(node => _trio.Process(node).HasExited));
        foreach (int node in HostTrio.All)
        {
            _trio.Process(node).Continue();
        }

        return _trio;
    }

    /// <summary>Creates a table that is named after the running test.</summary>
    internal Task<RowTable> CreateTableAsync()
        => _trio.CreateTableAsync(TestContext.Current.TestMethod!.MethodName); // a test is running
}
