using Microsoft.Extensions.Logging;

namespace DynaCluster.Consensus.Links;

/// <summary>The state shared by all links of a node.</summary>
internal sealed class LinkScope
{
    public required Guid Cluster { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Log { get; init; }

    public LinkCounters Counters { get; } = new();

    /// <summary>The bytes retained by the requests that this node has received.</summary>
    public RetainedBytes Retained { get; } = new();
}
