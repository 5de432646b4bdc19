namespace DynaCluster.Client;

/// <summary>The endpoints, timeouts and retry settings of a <see cref="DynaClient"/>.</summary>
public sealed record DynaClientOptions
{
    /// <summary>
    /// The gRPC endpoints of one or more nodes, as host:port. The client starts with these nodes and falls back to them
    /// when no other node is reachable.
    /// </summary>
    public required IReadOnlyList<string> Endpoints { get; init; }

    /// <summary>The credentials and TLS settings.</summary>
    public ClientSecurity Security { get; init; } = new();

    /// <summary>The time limit for a request, including all retries. The default is 30 seconds.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The time limit for a single attempt. The default is 10 seconds.</summary>
    public TimeSpan AttemptDeadline { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for connecting to a node. The default is 2 seconds.</summary>
    public TimeSpan ConnectDeadline { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The maximum number of retries with backoff. They follow one immediate retry, which is not counted. The batch
    /// helpers also use this limit for unprocessed items. The default is 8.
    /// </summary>
    public int RetriesMax { get; init; } = 8;

    /// <summary>
    /// Whether throttled requests are retried. If false, they throw <see cref="Errors.ThrottlingException"/> at once,
    /// so that the application can slow down in its own way. The default is true.
    /// </summary>
    public bool RetriesThrottled { get; init; } = true;

    /// <summary>The initial delay of the exponential backoff. The default is 20 milliseconds.</summary>
    public TimeSpan RetryDelayFirst { get; init; } = TimeSpan.FromMilliseconds(20);

    /// <summary>The maximum delay between retries. The default is 2 seconds.</summary>
    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Whether single-item requests go directly to the leader for the item's key. The default is true.
    /// </summary>
    public bool FollowsPartitions { get; init; } = true;

    /// <summary>The age after which the cached partition map is refreshed. The default is 5 seconds.</summary>
    public TimeSpan PartitionsAgeMax { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the client avoids a node after failing to reach it. The default is 30 seconds.</summary>
    public TimeSpan UnreachableRest { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The clock for deadlines and delays. The default is the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
