using System.Net;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Seeding;
using DynaCluster.Server.Browser;
using DynaCluster.Server.Listeners.Plain;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// The listener of the DynamoDB HTTP API. It passes requests that meet the TLS and proxy requirements to the router's
/// endpoint.
/// </summary>
public static class DynamoListener
{
    private const string LogCategory = "DynaCluster.Server";

    public static WebApplication Build(
        ServerOptions options, ILoggerFactory logging, ServerSecrets secrets, DynamoEndpoint endpoint,
        Readiness readiness, ClientRelease release, HealthCheckers checkers, GrpcLocation grpc, SharedPort? shared,
        DatabaseReset? reset)
    {
        ListenAddresses addresses = AddressesOf(options, logging);
        IReadOnlyList<IPNetwork> proxies = options.Security.Proxies;

        // Plain requests do not pass the middleware below, so a rule for "POST /" must also be in PlainService.
        PlainService plain = new(endpoint, proxies, options.HttpRequiresTls, release.IsClosing)
        {
            IdleTimeout = options.IdleTimeout,
        };
        WebApplication app = HttpHost.BuildForRequests(addresses, logging, secrets.ForClients, shared, plain);

        // /readyz precedes all access checks: a probe has no credentials, and does not go through the proxies.
        app.Use((context, next) =>
        {
            if (context.Request is not { Method: "GET" or "HEAD", Path.Value: "/readyz" })
            {
                return next(context);
            }

            NoteChecker(context, proxies, checkers);
            context.Response.Headers[GrpcLocation.HeaderName] = grpc.Format();
            return readiness.RespondAsync(context);
        });
        app.Use((context, next) => CloseIfUnreadyAsync(context, next, release));
        if (options.HttpRequiresTls || addresses.Relayed is not null)
        {
            app.Use((context, next) => TlsListener.IsEncrypted(context) || IsFromProxy(context, proxies)
                || !(options.HttpRequiresTls || IsRelayed(context))
                    ? next(context)
                    : endpoint.RejectAsync(context, ApiErrors.TlsRequired));
        }

        if (proxies.Count > 0)
        {
            app.Use((context, next) =>
            {
                if (IsFromProxy(context, proxies)) // Kestrel resets the features and the address for each request
                {
                    context.Features.Set(TrustedProxy.Instance);
                    context.Connection.RemoteIpAddress = ProxyChain.SourceOf(
                        proxies, context.Connection.RemoteIpAddress, context.Request.Headers[ProxyChain.Header]);
                }

                return next(context);
            });
        }

        if (options.HasConsole)
        {
            ConsoleFiles files = new(
                options.Region, options.RecordsRequests, () => endpoint.Gate?.Mode == AuthMode.On, endpoint.Providers);
            app.Use((context, next)
                => ConsoleFiles.Takes(context.Request) ? files.ServeAsync(context) : next(context));
        }

        if (options.Local is not null)
        {
            app.Use(LocalImitation.RespondAsync);
        }

        HttpHost.FollowTraces(app);
        app.Run(context => DatabaseReset.IsRequested(context.Request)
            ? ResetAsync(context, reset, endpoint.Gate?.Mode)
            : endpoint.HandleAsync(context));
        return app;
    }

    private static ListenAddresses AddressesOf(ServerOptions options, ILoggerFactory logging) => new(
        [new(options.Bind, options.Port), .. LocalImitation.FindIPv6(options, logging)],
        options.Security.ProxyProtocolPort is { } port
            ? new(new(options.Bind, port), options.Security.ProxyProtocolSenders, logging.CreateLogger(LogCategory))
            : null);

    private static bool IsRelayed(HttpContext context) => context.Features.Get<RelayedCaller>() is not null;

    /// <summary>An address that the PROXY protocol has reported is a caller, even if it is one of the proxies.
    /// </summary>
    private static bool IsFromProxy(HttpContext context, IReadOnlyList<IPNetwork> proxies)
        => !IsRelayed(context) && ProxyChain.IsProxy(proxies, context.Connection.RemoteIpAddress);

    /// <summary>Notes a caller of /readyz that would hide its own callers if it is a load balancer.</summary>
    private static void NoteChecker(HttpContext context, IReadOnlyList<IPNetwork> proxies, HealthCheckers checkers)
    {
        if (context.Connection.RemoteIpAddress is { } peer && !peer.Equals(context.Connection.LocalIpAddress)
            && !IsRelayed(context) && !IsFromProxy(context, proxies))
        {
            checkers.Note(peer);
        }
    }

    /// <summary>Sends "Connection: close", so that no request races with the connection's end.</summary>
    private static Task CloseIfUnreadyAsync(HttpContext context, RequestDelegate next, ClientRelease release)
    {
        if (release.IsClosing())
        {
            context.Response.Headers.Connection = "close";
        }

        return next(context);
    }

    private static async Task ResetAsync(HttpContext context, DatabaseReset? reset, AuthMode? auth)
    {
        (int status, string text) = reset is null
            ? (StatusCodes.Status404NotFound, "Only a server with --ephemeral or -inMemory can be reset.")
            : auth == AuthMode.On
                ? (StatusCodes.Status403Forbidden, "A server that requires credentials cannot be reset. Restart it.")
            : context.Request.Headers.Origin.Count > 0
                ? (StatusCodes.Status403Forbidden, "A web page cannot reset the server. Do it from the test runner.")
            : await reset.RunAsync(context.Request.QueryString.Value);
        await AdminListener.WriteAsync(context, status, text);
    }
}
