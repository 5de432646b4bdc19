using System.Net;
using System.Net.Sockets;
using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>How an application reaches a cluster of three.</summary>
internal static class TrioClients
{
    /// <summary>So that a node which is back gets its share soon.</summary>
    private static readonly TimeSpan s_connectionLifetime = TimeSpan.FromSeconds(2);

    public static string Endpoint(this ServerTrio trio, int node) => trio.Nodes.Places[node].Door.ToString();

    /// <summary>A client as the SDK makes them, with its own retries, of a name that stands for all nodes: a connection
    /// that one refuses goes to the next.</summary>
    /// <param name="preferred">The node that is tried first; null: each in turn.</param>
    public static AmazonDynamoDBClient CreateClient(this ServerTrio trio, int? preferred = null)
        => trio.Nodes.CreateClient(preferred);

    /// <inheritdoc cref="CreateClient(ServerTrio, int?)"/>
    public static AmazonDynamoDBClient CreateClient(this LocalCluster nodes, int? preferred = null) => new(
        new BasicAWSCredentials("local", "local"),
        new AmazonDynamoDBConfig
        {
            ServiceURL = nodes.Places[0].Door.ToString(),
            AuthenticationRegion = Clients.AnyRegion,
            HttpClientFactory = new AnyNode([.. nodes.Places.Select(place => place.Door)], preferred),
        });

    /// <summary>The same by TLS, with the site's first key.</summary>
    public static AmazonDynamoDBClient CreateClient(this SecureSite site, params IEnumerable<Uri> doors)
        => site.CreateClient(site.Key, doors);

    public static AmazonDynamoDBClient CreateClient(
        this SecureSite site, AccessCredentials key, IEnumerable<Uri> doors) => new(
        new BasicAWSCredentials(key.KeyId, key.Secret),
        new AmazonDynamoDBConfig
        {
            ServiceURL = "https://localhost",
            AuthenticationRegion = site.Region,
            HttpClientFactory = new AnyNode([.. doors], null, site),
        });

    private sealed class AnyNode(Uri[] doors, int? preferred, SecureSite? site = null) : HttpClientFactory
    {
        private int _next;

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = ConnectAsync,
            PooledConnectionLifetime = s_connectionLifetime,
            SslOptions = site?.Ssl ?? new(),
        });

        private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
        {
            int first = preferred ?? (int)((uint)Interlocked.Increment(ref _next) % doors.Length);
            for (int attempt = 0; ; attempt++)
            {
                Uri door = doors[(first + attempt) % doors.Length];
                Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                try
                {
                    await socket.ConnectAsync(IPAddress.Parse(door.Host), door.Port, token);
                    return new NetworkStream(socket, ownsSocket: true);
                }
                catch (SocketException) when (attempt < doors.Length - 1)
                {
                    socket.Dispose();
                }
            }
        }
    }
}
