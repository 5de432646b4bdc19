using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Amazon.DynamoDBv2;
using Amazon.Runtime;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using DynaCluster.Protocol.Security;
using DynaCluster.Telemetry.Metrics;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>Explicit, since they need kubectl, a container engine and the image: ./dev test containers.</summary>
[UnsupportedOSPlatform("windows")]
[Trait("Suite", "pods")]
public sealed class PodTests
{
    private const string Table = "things";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory(Explicit = true)]
    [InlineData("base")]
    [InlineData("region")] // which is tls with a name
    public async Task Pods_are_replaced_one_by_one_under_load_and_no_request_fails(string overlay)
    {
        Manifests manifests = await Manifests.RenderAsync(overlay);
        await using PodSet pods = new(manifests);
        await UnderLoadAsync(pods, async () =>
        {
            TimeSpan rest = TimeSpan.FromSeconds(manifests.Set.Spec.MinReadySeconds ?? 0);
            for (int pod = pods.Endpoints.Count - 1; pod >= 0; pod--)
            {
                await pods.DeleteAsync(pod);
                await pods.StartAsync(pod);
                await Task.Delay(rest, TimeProvider.System, Token); // as a rollout does; it asks nothing else
            }
        });
    }

    [Fact(Explicit = true)]
    public async Task HazardU15_Six_pods_shrink_by_the_guide_and_grow_again_under_load()
    {
        await using PodSet pods = new(await Manifests.RenderAsync("zones"));
        await UnderLoadAsync(pods, async () =>
        {
            string node = "";
            await Eventually.IsSoAsync("the first pod has learned of the last one", async () =>
            {
                string status = await pods.DynaAsync("status");
                node = Regex.Match(status, @"\b(\d+)\b.*dynacluster-5\.").Groups[1].Value;
                return node.Length > 0 ? null : status;
            });
            await pods.DynaAsync($"node drain {node}");
            await pods.DynaAsync($"node remove {node} --yes");
            await pods.DeleteAsync(5);
            await pods.DeleteClaimAsync(5);
            Assert.Contains("All 5 nodes are up", await pods.DynaAsync("status"));
            await pods.StartAsync(5);
            Assert.Contains("All 6 nodes are up", await pods.DynaAsync("status"));
        });
    }

    [Fact(Explicit = true)]
    public async Task HazardU16_The_heap_has_half_of_a_pods_memory()
    {
        Manifests manifests = await Manifests.RenderAsync("tls");
        await using PodSet pods = new(manifests);
        await pods.StartAsync();
        long half = manifests.Container.Resources.Limits["memory"].ToInt64() / 2;
        Assert.Matches($@"\n{MetricList.HeapLimit}\S* {half}\s", await pods.ScrapeAsync(0));
    }

    private static async Task UnderLoadAsync(PodSet pods, Func<Task> change)
    {
        await pods.StartAsync();
        using AmazonDynamoDBClient client = await CreateClientAsync(pods);
        await Clients.CreateTableAsync(client, Table);
        await client.PutItemAsync(Table, RegionPair.Item("before", "kept"), Token);
        SteadyLoad load = new(client, Table, callers: 6);
        using CancellationTokenSource stop = new();
        Task running = load.RunAsync(stop.Token);
        try
        {
            await change();
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        TestContext.Current.TestOutputHelper?.WriteLine(load.Summary());
        Assert.Empty(load.Failures);
        Assert.InRange(load.Requests, 100, int.MaxValue);
        Assert.Equal("kept", await RegionPair.ReadAsync(client, "before"));
        await Eventually.IsSoAsync(
            "all copies are there", async () => (await pods.DynaAsync("status")).Contains("tolerates a node failure"));
    }

    /// <summary>As the SDK makes them, with its own retries.</summary>
    private static async Task<AmazonDynamoDBClient> CreateClientAsync(PodSet pods)
    {
        AccessCredentials key = pods.Site.Key; // any will do without TLS
        if (pods.Scheme == "https")
        {
            await File.WriteAllTextAsync(pods.Site.At("app"), await pods.DynaAsync("keys create --user app"), Token);
            key = CredentialsFile.Read(pods.Site.At("app")).RequireCredentials();
        }

        return new AmazonDynamoDBClient(key.KeyId, key.Secret, new AmazonDynamoDBConfig
        {
            ServiceURL = $"{pods.Scheme}://localhost",
            AuthenticationRegion = pods.Site.Region,
            HttpClientFactory = new ServiceRoute(pods),
        });
    }

    /// <summary>As a Service: a new connection goes to one ready pod, and stays with it to its end.</summary>
    private sealed class ServiceRoute(PodSet pods) : HttpClientFactory
    {
        private int _next;

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(
            new SocketsHttpHandler { UseProxy = false, SslOptions = pods.Site.Ssl, ConnectCallback = ConnectAsync });

        private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
        {
            IReadOnlyList<IPEndPoint> ready = pods.Endpoints;
            Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(ready[Interlocked.Increment(ref _next) % ready.Count], token);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }
}
