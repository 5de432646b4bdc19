namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The default clock offset limit. A node whose clock differs more from the others' declines leadership,
    /// and a timestamp that is further ahead of a node's clock does not advance its group's clock.</summary>
    public static readonly TimeSpan ClockOffsetMax = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a jump of the wall clock must last before timestamps follow it.</summary>
    public static readonly TimeSpan ClockJumpDelay = TimeSpan.FromSeconds(5);

    /// <summary>The longest time for which a jump of the wall clock postpones deletions.</summary>
    public static readonly TimeSpan DeletionDelayMax = TimeSpan.FromHours(1);

    /// <summary>A group's commit clock that is this much further ahead than clocks may differ is set back. With a
    /// smaller lead, it waits for the wall clock.</summary>
    public static readonly TimeSpan ClockResetLead = TimeSpan.FromSeconds(30);

    /// <summary>The interval between checks of the other nodes' clocks and disks.</summary>
    public static readonly TimeSpan FitnessLookPause = TimeSpan.FromSeconds(1);

    /// <summary>A node whose disk was nearly full may lead again once it has had free space for this long.</summary>
    public static readonly TimeSpan DiskRest = TimeSpan.FromSeconds(15);
}
