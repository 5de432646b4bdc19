using DynaCluster.Router.Requests;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router;

internal static class BareCall
{
    /// <summary>The context of a gRPC call that has passed no middleware.</summary>
    public static ServerCallContext Create()
        => new BridgedCall("", CancellationToken.None) { UserState = { ["__HttpContext"] = new DefaultHttpContext() } };
}
