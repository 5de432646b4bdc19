namespace DynaCluster.Model;

/// <summary>Limits for the change log and its consumers.</summary>
public static partial class Limits
{
    /// <summary>Writes to a table are throttled while its indexes lag by more than this many bytes of changes.
    /// </summary>
    public const long IndexBacklogBytesMax = 64L * 1024 * 1024;
}
