namespace DynaCluster.Protocol;

/// <summary>The times to which a table can be restored: those from its oldest base copy on, except its gaps.</summary>
public sealed partial class RecoveryWindow
{
    /// <summary>The gaps that lie within the window, oldest first.</summary>
    public IEnumerable<RecoveryGap> InnerGaps => Gaps.Where(gap => Since != 0 && Since < gap.GivenUpAt);

    /// <summary>The last gap, while no base copy after it is complete; otherwise null.</summary>
    public RecoveryGap? OpenGap => CopiedAtMs == 0 ? InnerGaps.LastOrDefault() : null;

    /// <summary>Whether the archive has a complete base copy, although a gap may follow it.</summary>
    public bool HasCopy => CopiedAtMs != 0 || OpenGap is not null;

    /// <summary>The time from which the journal has no known gap.</summary>
    public ulong ContinuousSince
        => InnerGaps.LastOrDefault() is { } last ? Math.Max(last.GivenUpAt, last.Until) : Since;

    /// <returns>Null if the hybrid time is in no gap.</returns>
    public RecoveryGap? FindGap(ulong time)
        => InnerGaps.FirstOrDefault(gap => time > gap.From && (gap.Until == 0 || time < gap.Until));
}
