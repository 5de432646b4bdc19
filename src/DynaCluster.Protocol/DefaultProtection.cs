namespace DynaCluster.Protocol;

/// <summary>The point-in-time recovery and the backup schedule that every new table gets.</summary>
public sealed partial class DefaultProtection
{
    /// <summary>The longest recovery period, and a daily backup that is kept for a week.</summary>
    public static DefaultProtection Standard => new()
    {
        RecoveryPeriodDays = 35,
        Schedule = new BackupSchedule { IntervalMs = (long)TimeSpan.FromDays(1).TotalMilliseconds, Keep = 7 },
    };
}
