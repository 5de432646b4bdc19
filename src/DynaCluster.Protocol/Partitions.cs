namespace DynaCluster.Protocol;

public static partial class Partitions
{
    /// <summary>The header that carries the caller's cluster id, and the callee's in the response.</summary>
    public const string ClusterHeader = "dyna-cluster";
}
