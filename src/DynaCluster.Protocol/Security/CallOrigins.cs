using Grpc.Core;

namespace DynaCluster.Protocol.Security;

/// <summary>Passes the caller of an operator's gRPC call from the interceptor to the service.</summary>
public static class CallOrigins
{
    public static void SetOrigin(this ServerCallContext context, RequestOrigin? origin)
    {
        if (origin is not null)
        {
            context.UserState[typeof(RequestOrigin)] = origin;
        }
    }

    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static RequestOrigin? FindOrigin(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(RequestOrigin), out object? origin) ? (RequestOrigin)origin : null;
}
