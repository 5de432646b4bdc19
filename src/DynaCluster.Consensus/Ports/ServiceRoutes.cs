using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace DynaCluster.Consensus.Ports;

/// <summary>Maps gRPC services, which takes more than half of the native server's startup time.</summary>
public static class ServiceRoutes
{
    /// <param name="onFirstCall">Defers the mapping to the first call, which a test database may never receive.</param>
    public static void Map(WebApplication application, bool onFirstCall, Action<IEndpointRouteBuilder> map)
    {
        if (!onFirstCall)
        {
            map(application);
            return;
        }

        Lazy<RequestDelegate> routes = new(
            () => new ApplicationBuilder(application.Services).UseRouting().UseEndpoints(map).Build());
        application.Run(context => routes.Value(context));
    }
}
