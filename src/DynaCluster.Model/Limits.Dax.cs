namespace DynaCluster.Model;

/// <summary>Limits of the DAX listener.</summary>
public static partial class Limits
{
    /// <summary>The memory for attribute lists on one node.</summary>
    public const int DaxListBytesMax = 16 * 1024 * 1024;
}
