using System.Net;
using System.Net.Sockets;
using DynaCluster.Client;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Moving;
using DynaCluster.Cluster.Tests.Server.Security;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using Grpc.Core;
using Grpc.Net.Client;

namespace DynaCluster.Cluster.Tests.Server.Listeners;

/// <summary>gRPC calls on the HTTP port.</summary>
[Trait("Suite", "local")]
public sealed class SharedPortTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Data => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dyna_uses_the_http_port_if_the_grpc_port_is_closed_or_belongs_to_another_cluster(bool isTaken)
    {
        string port = $"{FreePorts.Take()}";
        await using ServerProcess server = await ServerProcess.StartAsync(Data, ["--grpc-port", port]);
        await using ServerProcess? other = isTaken
            ? await ServerProcess.StartAsync(Data + "2", ["--bind", "127.0.0.2", "--grpc-port", port])
            : null;
        using PortMapping mapping = new(new Uri(server.Endpoint).Port);
        using DynaProcess dyna =
            new(_folder.Path, ["table", "create", "songs", "--key", "id", "--endpoint", mapping.Url]);
        Assert.Equal(0, (await dyna.EndAsync()).Code);
        await using DynaClient client = new(new Uri(server.Grpc).Authority);
        Assert.Equal(["songs"], await client.ListTablesAsync(Token).ToListAsync(Token));
    }

    [Fact(Explicit = true)]
    public async Task Other_regions_are_not_served()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(Data);
        using GrpcChannel channel = GrpcChannels.Open(new Uri(server.Endpoint).Authority, new ChannelSettings());
        RpcException rejection = await Assert.ThrowsAsync<RpcException>(
            async () => await new Regions.RegionsClient(channel).HelloAsync(new(), cancellationToken: Token));
        Assert.Contains("does not serve other regions", rejection.Status.Detail);
    }

    [Fact(Explicit = true)]
    public async Task Access_keys_need_a_signature_even_on_loopback()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(Data);
        await ListKeysAsync(server.Grpc);
        RpcException rejection = await Assert.ThrowsAsync<RpcException>(() => ListKeysAsync(server.Endpoint));
        Assert.Equal(StatusCode.Unauthenticated, rejection.StatusCode);

        static async Task ListKeysAsync(string url)
        {
            using GrpcChannel channel = GrpcChannels.Open(new Uri(url).Authority, new ChannelSettings());
            await new Access.AccessClient(channel).ListKeysAsync(new(), cancellationToken: Token);
        }
    }

    [Fact(Explicit = true)]
    public async Task Without_the_console_no_call_is_served()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(Data, ["--console", "off"]);
        await Assert.ThrowsAsync<AdminException>(() => StatusAsync(server, new()));
    }

    [Fact(Explicit = true)]
    public async Task A_call_needs_the_same_key_and_TLS_as_on_the_grpc_port()
    {
        using SecureSite site = new();
        await using ServerProcess server = await site.StartAsync();
        Assert.Single((await StatusAsync(server, site.Security)).Nodes);
        await Assert.ThrowsAsync<AdminException>(() => StatusAsync(server, site.Security with { Credentials = null }));
        Assert.Contains("TLS", (await Assert.ThrowsAsync<AdminException>(
            () => StatusAsync(server, site.Security with { AuthorityFile = null }))).Message);
    }

    [Fact(Explicit = true)]
    public async Task Plaintext_does_not_pass_by_the_proxies()
    {
        await using ServerProcess server =
            await ServerProcess.StartAsync(Data, ["--proxies", "127.0.0.9", "--auth", "off"]);
        Assert.Contains("TLS", (await Assert.ThrowsAsync<AdminException>(() => StatusAsync(server, new()))).Message);
    }

    private static async Task<ClusterStatusResponse> StatusAsync(ServerProcess server, ClientSecurity security)
    {
        using AdminClient admin = new(new Uri(server.Endpoint).Authority, security);
        return await admin.StatusAsync(Token);
    }

    /// <summary>Forwards a port of 127.0.0.2 to one of 127.0.0.1, as a container engine would.</summary>
    private sealed class PortMapping : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Parse("127.0.0.2"), 0);

        public PortMapping(int target)
        {
            _listener.Start();
            _ = AcceptAsync(target); // ends with the listener
        }

        public string Url => $"http://{_listener.LocalEndpoint}";

        public void Dispose() => _listener.Dispose();

        private static async Task ForwardAsync(TcpClient outside, int target)
        {
            using (outside)
            {
                using TcpClient inside = new();
                await inside.ConnectAsync(IPAddress.Loopback, target);
                (Stream one, Stream other) = (outside.GetStream(), inside.GetStream());
                await Task.WhenAny(one.CopyToAsync(other), other.CopyToAsync(one));
            }
        }

        private async Task AcceptAsync(int target)
        {
            while (true)
            {
                _ = ForwardAsync(await _listener.AcceptTcpClientAsync(), target); // ends with its connection
            }
        }
    }
}
