namespace DynaCluster.Model;

/// <summary>The bounds of throttling, auto scaling and usage records.</summary>
public static partial class Limits
{
    /// <summary>A token bucket's credit and debt are each limited to this many seconds of its rate.</summary>
    public const int BurstSeconds = 300;

    /// <summary>In strict mode, the units per second of one key range.</summary>
    public const long RangeReadUnits = 3_000;

    /// <inheritdoc cref="RangeReadUnits"/>
    public const long RangeWriteUnits = 1_000;

    /// <summary>A Query or Scan continues on other threads after it has evaluated this many bytes.</summary>
    public const int FirstPieceBytes = 64 * 1024;

    public const int ScalingActivitiesMax = 50;

    public const int UsageDaysMax = 400;

    /// <summary>Nodes record their usage at the end of each window. Burst capacity covers the same time.</summary>
    public const long UsageWindowMs = BurstSeconds * 1000;
}
