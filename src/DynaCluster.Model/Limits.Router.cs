namespace DynaCluster.Model;

/// <summary>The router's own bounds.</summary>
public static partial class Limits
{
    /// <summary>The retries of a request that its group did not apply.</summary>
    public const int RoutingRetriesMax = 24;

    /// <summary>The largest request or response buffer that is kept for the next request.</summary>
    public const int KeptBufferBytesMax = 64 * 1024;

    /// <summary>How long a caller may take to send a large request, and to read a large response.</summary>
    public static readonly TimeSpan HttpBodyDuration = TimeSpan.FromMinutes(2);

    /// <summary>Sets of request buffers that are kept while no request uses them.</summary>
    public const int KeptExchangesMax = 256;

    /// <summary>The largest message of the gRPC API: a batch of the largest items.</summary>
    public const int GrpcMessageBytesMax = 32 * 1024 * 1024;

    public static readonly TimeSpan RoutingDelayFirst = TimeSpan.FromMilliseconds(5);
    public static readonly TimeSpan RoutingDelayMax = TimeSpan.FromMilliseconds(500);
}
