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

    /// <param name="authorize">Throws if the caller may not read the items of the table with that name.</param>
    public static void SetTableCheck(this ServerCallContext context, Action<string> authorize)
        => context.UserState[typeof(Action<string>)] = authorize;

    /// <summary>For a service that learns only from the archive whose items a call reads.</summary>
    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static Action<string>? FindTableCheck(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(Action<string>), out object? check) ? (Action<string>)check : null;

    /// <returns>Null if the call did not pass a gatekeeper.</returns>
    public static RequestOrigin? FindOrigin(this ServerCallContext context)
        => context.UserState.TryGetValue(typeof(RequestOrigin), out object? origin) ? (RequestOrigin)origin : null;
}
