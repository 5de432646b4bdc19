using System.Net;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Channels;
using DynaCluster.Router.Http;
using DynaCluster.Router.Requests;
using DynaCluster.Router.Seeding;
using DynaCluster.Server.Browser;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// The listener of the DynamoDB HTTP API. It passes requests that meet the TLS and proxy requirements to the router's
/// endpoint.
/// </summary>
public static class DynamoListener
{
    public static WebApplication Build(
        ServerOptions options, ILoggerFactory logging, ServerSecrets secrets, DynamoEndpoint endpoint,
        Func<string?> whyNotReady, GrpcLocation grpc, SharedPort? shared, DatabaseReset? reset,
        CancellationToken stopping)
    {
        IPEndPoint[] addresses = [new(options.Bind, options.Port), .. LocalImitation.FindIPv6(options, logging)];
        WebApplication app = HttpHost.BuildForRequests(addresses, logging, secrets.ForClients, shared);

        // /readyz precedes all access checks: a probe has no credentials, and does not go through the proxies.
        app.Use((context, next) =>
        {
            if (context.Request is not { Method: "GET" or "HEAD", Path.Value: "/readyz" })
            {
                return next(context);
            }

            context.Response.Headers[GrpcLocation.HeaderName] = grpc.Format();
            return AdminListener.AnswerReadinessAsync(context, whyNotReady());
        });
        if (options.StopDelay > TimeSpan.Zero)
        {
            app.Use((context, next) => CloseIfStoppingAsync(context, next, stopping));
        }

        IReadOnlyList<IPNetwork> proxies = options.Security.Proxies;
        if (options.HttpRequiresTls)
        {
            app.Use((context, next)
                => TlsListener.IsEncrypted(context) || IsProxy(proxies, context.Connection.RemoteIpAddress)
                    ? next(context)
                    : endpoint.RejectAsync(context, ApiErrors.TlsRequired));
        }

        if (proxies.Count > 0)
        {
            app.Use((context, next) =>
            {
                context.Features.Set(
                    IsProxy(proxies, context.Connection.RemoteIpAddress) ? TrustedProxy.Instance : null);
                context.Connection.RemoteIpAddress = SourceOf(context, proxies); // Kestrel sets it for each request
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

    /// <summary>Sends "Connection: close" while stopping, so that no request races with the connection's end.</summary>
    private static Task CloseIfStoppingAsync(HttpContext context, RequestDelegate next, CancellationToken stopping)
    {
        if (stopping.IsCancellationRequested)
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

    /// <summary>Finds the client's address. Each proxy appends its peer to X-Forwarded-For, so the last address that is
    /// not a trusted proxy is the client, which may have forged the earlier entries.</summary>
    private static IPAddress? SourceOf(HttpContext context, IReadOnlyList<IPNetwork> proxies)
    {
        IPAddress? source = context.Connection.RemoteIpAddress;
        string[] hops = context.Request.Headers.GetCommaSeparatedValues("X-Forwarded-For");
        for (int i = hops.Length - 1; i >= 0 && IsProxy(proxies, source); i--)
        {
            source = IPEndPoint.TryParse(hops[i], out IPEndPoint? hop) ? hop.Address : null;
        }

        return source;
    }

    /// <summary>An IPv4-mapped IPv6 address is treated as IPv4.</summary>
    private static bool IsProxy(IReadOnlyList<IPNetwork> proxies, IPAddress? address)
        => address is not null && proxies.Any(network => network.Contains(address));
}
