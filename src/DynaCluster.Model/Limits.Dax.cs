namespace DynaCluster.Model;

/// <summary>Limits of the DAX listener.</summary>
public static partial class Limits
{
    /// <summary>The memory for attribute lists on one node.</summary>
    public const int DaxListBytesMax = 16 * 1024 * 1024;

    /// <summary>How long a stopping node still serves its DAX clients, which ask for the nodes every 4 s.</summary>
    public static readonly TimeSpan DaxLeaveDuration = TimeSpan.FromSeconds(6);
}
