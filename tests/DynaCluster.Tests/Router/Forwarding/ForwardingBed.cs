using System.Net;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Grpc;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Server.Listeners;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Placement.Catalog;
using DynaCluster.Tests.Router.Identity;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Primitives;

namespace DynaCluster.Tests.Router.Forwarding;

/// <summary>A router of eu-west-1 that forwards to us-east-1 over loopback. The test scripts the target's nodes.
/// </summary>
internal sealed class ForwardingBed : IAsyncDisposable
{
    private readonly List<WebApplication> _listeners = [];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private RegionForwarder? _forwarder;

    public ForwardingBed(AuthMode targetMode = AuthMode.On)
    {
        Source = new RouterHost(new() { Region = "eu-west-1" }, Log);
        Target = new GateBed(targetMode, isEncrypted: true);
        Target.Router.Partitions.Introduce("eu-west-1");
    }

    public LinkLog Log { get; } = new(1);

    public RouterHost Source { get; }

    public GateBed Target { get; }

    public AuthMode SourceMode { get; init; } = AuthMode.Off;

    public bool IsCertified { get; init; } = true;

    public bool RequiresTls { get; init; }

    public string SourceCluster { get; init; } = RegionCatalog.Definition("eu-west-1").ClusterId;

    public string TargetCluster { get; init; } = "test";

    public Uri Url => _client.BaseAddress!; // set by StartAsync

    /// <summary>A working node of the target region.</summary>
    public Task ServeAsync(HttpContext call) => new ForwardingReceiver(
        Target.State.Catalog, new DynamoEndpoint(Target.Router.Context) { Gate = Target.Gate }, (_, _) => IsCertified,
        RequiresTls).ServeAsync(call);

    /// <inheritdoc cref="SetNodesAsync"/>
    public async Task StartAsync(params RequestDelegate?[] nodes)
    {
        await SetNodesAsync(nodes);
        AccessState state = new(Source.Context.Catalog, Target.State.Keyring, SourceMode, Source.Time);
        Gatekeeper gate = new(state, Source.Context.Options);
        _forwarder = new(Source.Context, gate, static region => new RegionRoute(region, region.Endpoints, tls: null));
        DynamoEndpoint endpoint = new(Source.Context) { Gate = gate, Forwarder = _forwarder };
        _client.BaseAddress = await ListenAsync(endpoint.HandleAsync, HttpProtocols.Http1);
    }

    /// <param name="nodes">The target's nodes; null for one that is down.</param>
    public async Task SetNodesAsync(params RequestDelegate?[] nodes)
    {
        RegionDefinition target = new() { Name = "us-east-1", ClusterId = TargetCluster };
        foreach (RequestDelegate? node in nodes)
        {
            // Nothing can listen on port 0.
            target.Endpoints.Add(
                node is null ? "127.0.0.1:0" : (await ListenAsync(node, HttpProtocols.Http2)).Authority);
        }

        Source.Context.Catalog.Advance(new CatalogSnapshot
        {
            Revision = Source.Context.Catalog.Current.Revision + 1,
            Cluster = new ClusterDefinition { ClusterId = SourceCluster },
            Regions = [target],
        });
    }

    /// <param name="bytes">The length of the body, which is an empty JSON object.</param>
    public Task<(int Status, string Text)> CallAsync(string operation, int bytes = 2)
        => SendAsync(Target.Request(Target.Writer, operation, "{}".PadRight(bytes)));

    public async Task<(int Status, string Text)> SendAsync(HttpRequest request)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using HttpRequestMessage message = new(HttpMethod.Post, "/") { Content = new StreamContent(request.Body) };
        foreach ((string name, StringValues value) in request.Headers)
        {
            _ = message.Headers.TryAddWithoutValidation(name, value.ToString())
                || message.Content.Headers.TryAddWithoutValidation(name, value.ToString());
        }

        using HttpResponseMessage response = await _client.SendAsync(message, token);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(token));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _forwarder?.Dispose();
        await Task.WhenAll(_listeners.Select(HttpHost.StopAsync));
        Target.Dispose();
    }

    private async Task<Uri> ListenAsync(RequestDelegate serve, HttpProtocols protocols)
    {
        IPEndPoint address = new(IPAddress.Loopback, 0);
        WebApplicationBuilder builder = HttpHost.CreateBuilder(address, Log, tls: null, protocols);
        builder.WebHost.ConfigureKestrel(one => one.Limits.Http2.MaxStreamsPerConnection = GrpcListener.GrpcStreamsMax);
        WebApplication listener = builder.Build();
        _listeners.Add(listener);
        listener.Run(serve);
        return new Uri(await HttpHost.StartAsync(listener, address, "port"));
    }
}
