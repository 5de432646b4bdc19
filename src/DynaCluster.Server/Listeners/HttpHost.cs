using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model;
using DynaCluster.Server.Listeners.Loops;
using DynaCluster.Server.Listeners.Plain;
using DynaCluster.Telemetry.Metrics;
using DynaCluster.Telemetry.Traces;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using static DynaCluster.Server.Listeners.ConnectionTurnover;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// One listening address and its request pipeline; the code shared by the DynamoDB and admin listeners.
/// </summary>
public static class HttpHost
{
    internal const int HttpHeadersMax = 100;

    internal static readonly TimeSpan HttpHeadersDuration = TimeSpan.FromSeconds(30);

    /// <summary>The part of <see cref="Limits.StopDuration"/> in which requests that have begun may end.</summary>
    public static readonly TimeSpan StopDrainDuration = TimeSpan.FromSeconds(4);

    /// <summary>Creates a minimal Kestrel host for one HTTP version on one address, with the bounds above and
    /// those of <see cref="Limits"/>.</summary>
    /// <param name="tls">Null for plaintext only. Otherwise accepts both; the listener may reject plaintext.</param>
    /// <param name="extend">Adds to the connection pipeline, after TLS.</param>
    public static WebApplicationBuilder CreateBuilder(
        IPEndPoint address, ILoggerFactory logging, Func<string, SslServerAuthenticationOptions>? tls,
        HttpProtocols protocols = HttpProtocols.Http1, Action<ListenOptions>? extend = null)
        => CreateBuilder(new ListenAddresses([address]), logging, tls, protocols, extend);

    private static WebApplicationBuilder CreateBuilder(
        ListenAddresses addresses, ILoggerFactory logging, Func<string, SslServerAuthenticationOptions>? tls,
        HttpProtocols protocols, Action<ListenOptions>? extend)
    {
        WebApplicationBuilder builder = CreateKestrel(addresses, logging, KestrelConnectionBytes, listen =>
        {
            listen.Protocols = protocols;
            if (tls is not null)
            {
                TlsListener.Use(listen, tls, passesClearText: true);
            }

            extend?.Invoke(listen);
            if (protocols == HttpProtocols.Http1)
            {
                listen.Use(next => connection =>
                {
                    HalfClosedInput.Attach(connection);
                    return next(connection);
                });
            }
        });

        builder.Services.AddSingleton<IConnectionListenerFactory>(provider
            => new PausingTransport(provider.GetRequiredService<IOptions<SocketTransportOptions>>().Value, logging));

        // An HTTP/1 connection has one request at a time, which runs on the thread that received it: a thread switch
        // costs more than most of the handling. HTTP/2 requests would block one another that way.
        if (protocols == HttpProtocols.Http1)
        {
            builder.Services.Configure<SocketTransportOptions>(transport =>
            {
                transport.UnsafePreferInlineScheduling = true;
                transport.WaitForDataBeforeAllocatingBuffer = false; // saves a system call for 4 KiB per connection
                transport.MaxReadBufferSize = Limits.HttpReceiveBytesMax;
            });
        }

        return builder;
    }

    /// <summary>An HTTP/1.1 listener for many small requests, on <see cref="SocketLoop"/>s if the system has them.
    /// </summary>
    /// <param name="tls">Null for plaintext only. Otherwise the listener accepts both.</param>
    /// <param name="shared">Null if the port serves no gRPC calls.</param>
    /// <param name="plain">Serves the plain requests on those loops; null to leave all requests to Kestrel.</param>
    public static WebApplication BuildForRequests(
        ListenAddresses addresses, ILoggerFactory logging, Func<string, SslServerAuthenticationOptions>? tls,
        SharedPort? shared = null, PlainService? plain = null)
    {
        tls = tls is null || shared is null ? tls : WithHttp2(tls);
        if (!OperatingSystem.IsLinux())
        {
            return CreateBuilder(addresses, logging, tls, HttpProtocols.Http1, one => shared?.Divert(one)).Build();
        }

        ILogger log = logging.CreateLogger("DynaCluster.Server");
        WebApplicationBuilder builder = CreateKestrel(addresses, logging, LoopConnectionBytes, listen =>
        {
            listen.Protocols = HttpProtocols.Http1;
            IMeterFactory meters = listen.ApplicationServices.GetRequiredService<IMeterFactory>();
            HandshakeMetrics metrics = new(new KestrelInstruments(meters));
            listen.Use(next => async connection =>
            {
                if (tls is null || await ((LoopConnection)connection).TryAcceptTlsAsync(tls, metrics, log))
                {
                    await next(connection);
                }
            });
            shared?.Divert(listen);
            listen.Use(next => plain?.Precede(next, meters.Create("DynaCluster.Server")) ?? next);
        });
        builder.Services.AddSingleton<IConnectionListenerFactory>(new LoopTransport(log));
        WebApplication listener = builder.Build();
        listener.Use(InlineRequests.RunAsync);
        return listener;
    }

    /// <summary>Call this before the listener starts.</summary>
    public static void SetIdleTimeout(WebApplication listener, TimeSpan timeout)
        => listener.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.KeepAliveTimeout =
            timeout;

    /// <summary>Lets the requests in progress finish for a while.</summary>
    public static async Task StopAsync(WebApplication? listener)
    {
        if (listener is not null)
        {
            await DrainAsync(listener);
            await listener.DisposeAsync();
        }
    }

    /// <summary>Like <see cref="StopAsync"/>, but the listener's services stay usable.</summary>
    public static async Task DrainAsync(WebApplication listener)
    {
        using CancellationTokenSource drain = new(StopDrainDuration, TimeProvider.System);
        await listener.StopAsync(drain.Token);
    }

    /// <summary>Makes requests part of their callers' traces. Adds no middleware if tracing is off.</summary>
    public static void FollowTraces(WebApplication door)
    {
        if (Spans.IsOn)
        {
            // It is async, so that the next request of the connection does not inherit the caller.
            door.Use(static async (context, next) =>
            {
                IHeaderDictionary headers = context.Request.Headers;
                Spans.Follow(TraceHeaders.Parse(headers.TraceParent, headers.TraceState, headers["X-Amzn-Trace-Id"]));
                await next(context);
            });
        }
    }

    /// <returns>The listener's URL, e.g. http://127.0.0.1:8000 (with the actual port if 0 was given).</returns>
    /// <exception cref="StartRefusedException">The address cannot be bound.</exception>
    public static async Task<string> StartAsync(
        WebApplication door, IPEndPoint address, string portOption, string bindOption = "bind")
    {
        try
        {
            await door.StartAsync();
        }
        catch (IOException e) when (e.InnerException is AddressInUseException)
        {
            throw StartRefusedException.CannotStart($"Port {address.Port} on {address.Address} is in use."
                + $"{Environment.NewLine}Stop the process that uses the port, or choose another port with "
                + $"--{portOption} N (0 selects a free port).");
        }
        catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
        {
            throw StartRefusedException.CannotStart($"Cannot listen on {address}: {e.Message}"
                + $"{Environment.NewLine}Choose another address or port with --{bindOption} and --{portOption}.");
        }

        return door.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
    }

    /// <summary>The server's ALPN order prevails, so HTTP/2 is chosen only if a client offers nothing else.</summary>
    private static Func<string, SslServerAuthenticationOptions> WithHttp2(
        Func<string, SslServerAuthenticationOptions> tls) => name =>
    {
        SslServerAuthenticationOptions options = tls(name);
        options.ApplicationProtocols = [SslApplicationProtocol.Http11, SslApplicationProtocol.Http2];
        return options;
    };

    private static WebApplicationBuilder CreateKestrel(
        ListenAddresses addresses, ILoggerFactory logging, int bytesPerConnection, Action<ListenOptions> configure)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logging).AddSingleton<IHostLifetime, SignalFreeLifetime>();
        ConnectionTurnover connections = ConnectionTurnover.Of(bytesPerConnection);
        builder.Services.AddSingleton(connections);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = connections.ServedMax;
            kestrel.Limits.MaxRequestHeadersTotalSize = Limits.HttpHeadersBytesMax;
            kestrel.Limits.MaxRequestHeaderCount = HttpHeadersMax;
            kestrel.Limits.RequestHeadersTimeout = HttpHeadersDuration;
            // The endpoint limits the body size itself, so that it can return DynamoDB's error.
            kestrel.Limits.MaxRequestBodySize = null;
            foreach (IPEndPoint address in addresses.All)
            {
                kestrel.Listen(address, listen =>
                {
                    listen.Use(next => connection => connections.ServeAsync(connection, next));
                    addresses.Relayed?.Use(listen);
                    configure(listen);
                    if (listen.Protocols == HttpProtocols.Http1)
                    {
                        kestrel.RequestHeaderEncodingSelector = HeaderEncoding.For;
                    }
                });
            }
        });
        return builder;
    }
}
