namespace DynaCluster.Model;

/// <summary>Limits for multi-region deployments.</summary>
public static partial class Limits
{
    /// <summary>The other regions that one region can be connected to.</summary>
    public const int RegionsMax = 16;

    public const int RegionNameLengthMax = 64;
    public const int RegionEndpointsMax = 32;
}
