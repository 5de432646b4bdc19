namespace DynaCluster.Model;

/// <summary>Limits for multi-region deployments.</summary>
public static partial class Limits
{
    /// <summary>The other regions that one region can be connected to.</summary>
    public const int RegionsMax = 16;

    public const int RegionNameLengthMax = 64;
    public const int RegionEndpointsMax = 32;
    public const int GlobalTableIdBytes = 16;

    /// <summary>Messages between regions are compressed from this size on.</summary>
    public const int RegionCompressedBytesMin = 16 * 1024;

    /// <summary>The remembered global tables that have no local replica. The oldest are dropped first.</summary>
    public const int AbsentTablesMax = 256;
}
