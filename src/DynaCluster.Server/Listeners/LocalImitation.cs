using System.Net;
using System.Net.Sockets;
using DynaCluster.Consensus.Ports;
using DynaCluster.Server.Logging;
using DynaCluster.Server.Options;

namespace DynaCluster.Server.Listeners;

/// <summary>What launchers and health checks expect of DynamoDB Local's port.</summary>
internal static class LocalImitation
{
    /// <summary>DynamoDB Local's response to a request without credentials.</summary>
    private const string MissingToken = """{"__type":"com.amazonaws.dynamodb.v20120810#MissingAuthenticationToken","""
        + "\"Message\":\"Request must contain either a valid (registered) AWS access key ID or X.509 certificate.\"}";

    /// <returns>The HTTP port on ::1, unless the server should not or cannot listen there.</returns>
    public static IPEndPoint[] FindIPv6(ServerOptions options, ILoggerFactory logging)
    {
        if (options.Local is not { HasIPv6Loopback: true })
        {
            return [];
        }

        IPEndPoint address = new(IPAddress.IPv6Loopback, options.Port);
        try
        {
            BoundPort.Listen(address).Dispose();
            return [address];
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            logging.CreateLogger("DynaCluster.Server").LocalhostTaken(options.Port);
            return [];
        }
        catch (SocketException)
        {
            return []; // the machine has no IPv6, so no client uses it
        }
    }

    /// <summary>Test tools and health checks for DynamoDB Local wait for its status 400, or for the
    /// web shell that its early versions had.</summary>
    public static Task RespondAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Request is { Method: "GET" or "HEAD", Path.Value: "/shell" or "/shell/" })
        {
            return AdminListener.WriteAsync(context, StatusCodes.Status200OK, "Open / for the console.");
        }

        if (context.Request is not { Method: "GET" or "HEAD", Path.Value: "/", QueryString.HasValue: false })
        {
            return next(context);
        }

        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "application/x-amz-json-1.0";
        context.Response.ContentLength = MissingToken.Length;

        // @shelf/jest-dynamodb never reads the body, and Jest does not exit while that connection is open.
        context.Response.Headers.Connection = "close";
        return context.Response.WriteAsync(MissingToken);
    }
}
