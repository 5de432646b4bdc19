using System.Net;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Consensus.Ports;
using DynaCluster.Model.Errors;
using DynaCluster.Protocol.Channels;
using DynaCluster.Protocol.Security;
using DynaCluster.Server.Options;
using DynaCluster.Server.Security;
using DynaCluster.Telemetry.Traces;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// The admin listener: /metrics (Prometheus), /healthz (the process is alive) and /readyz (it has caught up and serves
/// requests).
/// </summary>
public static class AdminListener
{
    /// <param name="process">The id in the data directory's <see cref="AdminAddress"/>.</param>
    public static WebApplication Build(
        ServerOptions options, ReservedPort port, string process, ILoggerFactory logging, ServerSecrets secrets,
        Readiness readiness, MetricsEndpoint endpoint)
    {
        AdminHosts hosts = new(options.AdminBind, options.Host);
        WebApplicationBuilder builder = HttpHost.CreateBuilder(
            port.EndPoint, logging,
            IPAddress.IsLoopback(options.AdminBind) && secrets.MetricsToken is null ? null : secrets.ForClients);
        port.GiveTo(builder);
        builder.Services.AddOpenTelemetry().ConfigureResource(process => process.AddService("dynacluster"))
            .WithMetrics(metrics => metrics
                .AddServerMetrics()
                .SetExemplarFilter(Spans.IsOn ? ExemplarFilterType.TraceBased : ExemplarFilterType.AlwaysOff)
                .AddPrometheusExporter());
        WebApplication app = builder.Build();
        app.Use((context, next) => TlsListener.IsEncrypted(context) ? next(context)
            : !options.Insecure && !IsOfThisMachine(context.Connection)
                ? WriteAsync(context, StatusCodes.Status403Forbidden, ApiErrors.TlsRequired.Message)
            : hosts.Allow(new HostString(context.Request.Headers.Host).Host) ? next(context)
            : WriteAsync(context, StatusCodes.Status403Forbidden, AdminHosts.Rule));
        if (secrets.MetricsToken is { } token)
        {
            byte[] wanted = HashOf("Bearer " + token);
            app.Use((context, next) => context.Request.Path.Value is "/healthz" or "/readyz"
                || CryptographicOperations.FixedTimeEquals(HashOf(context.Request.Headers.Authorization), wanted)
                ? next(context)
                : AskForTokenAsync(context));
        }

        endpoint.AddTo(app);
        app.Run(context =>
        {
            context.Response.Headers[AdminAddress.HeaderName] = process;
            return context.Request.Path.Value switch
            {
                "/healthz" => WriteAsync(context, StatusCodes.Status200OK, "ok"),
                "/readyz" => readiness.RespondAsync(context),
                _ => WriteAsync(
                    context, StatusCodes.Status404NotFound, "Not found. Use /metrics, /healthz or /readyz."),
            };
        });
        return app;
    }

    /// <summary>--health connects to the listener's own address, which may not be loopback.</summary>
    private static bool IsOfThisMachine(ConnectionInfo connection)
        => Loopback.Is(connection.RemoteIpAddress) || Equals(connection.RemoteIpAddress, connection.LocalIpAddress);

    private static byte[] HashOf(string? text) => SHA256.HashData(Encoding.UTF8.GetBytes(text ?? ""));

    private static Task AskForTokenAsync(HttpContext context)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer";
        return WriteAsync(
            context, StatusCodes.Status401Unauthorized,
            "A valid token is required. Send the token from the --metrics-token file as Authorization: Bearer TOKEN.");
    }

    internal static Task WriteAsync(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text + "\n");
    }
}
