using Amazon.DynamoDBv2;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Replication;

/// <summary>A region of one process. Killed and started again it has the same disk and other ports.</summary>
/// <param name="options">More than those that every region gets.</param>
public sealed class RegionServer(string name, params string[] options) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<AmazonDynamoDBClient> _clients = []; // a writer may still hold the one from before a restart
    private ServerProcess? _server;

    public string Name => name;

    public AmazonDynamoDBClient Client { get; private set; } = null!; // set when it starts

    /// <summary>host:port for operators.</summary>
    public string Address => new Uri(Running.Grpc).Authority;

    private ServerProcess Running => _server ?? throw new InvalidOperationException($"{name} does not run.");

    public async Task StartAsync()
    {
        _server = await ServerProcess.StartAsync(
            _folder.Path, ["--region", name, "--groups", "4", "--disk-reserve", "0", .. options]);
        _clients.Add(Client = Clients.Create(_server.Endpoint, region: name));
    }

    /// <summary>kill -9.</summary>
    public async Task KillAsync()
    {
        await Running.DisposeAsync();
        _server = null;
    }

    public string Endpoint => Running.Endpoint;

    public AdminClient Operate() => new(Address);

    /// <returns>What it measures, as Prometheus reads it.</returns>
    public async Task<string> ReadMetricsAsync(CancellationToken token)
    {
        using HttpClient http = new();
        return await http.GetStringAsync(new Uri(new Uri(Running.Admin), "/metrics"), token);
    }

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(static client => client.Dispose());
        if (_server is { } server)
        {
            await server.DisposeAsync();
        }

        _folder.Dispose();
    }
}
