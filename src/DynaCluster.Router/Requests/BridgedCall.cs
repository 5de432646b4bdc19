using Grpc.Core;

namespace DynaCluster.Router.Requests;

/// <summary>A call context without metadata: the HTTP endpoint has already authorized the caller.</summary>
internal sealed class BridgedCall(string name, CancellationToken token) : ServerCallContext
{
    protected override string MethodCore => name;

    protected override string HostCore => "";

    protected override string PeerCore => "";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore => Metadata.Empty;

    protected override CancellationToken CancellationTokenCore => token;

    protected override Metadata ResponseTrailersCore => Metadata.Empty;

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options)
        => throw new NotSupportedException();

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders)
        => throw new NotSupportedException();
}
