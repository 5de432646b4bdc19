using DynaCluster.Protocol;

namespace DynaCluster.Node.Cluster;

/// <summary>The result of one poll of another node.</summary>
/// <param name="Hello">Null if the node is unreachable, or a different node responds at its address.</param>
/// <param name="Clock">Null in the same cases.</param>
internal sealed record PeerPoll(NodeDefinition Node, HelloResponse? Hello = null, ClockReading? Clock = null);
