namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The entry bytes in one request of a leader.</summary>
    public const int EntriesRequestBytesMax = 256 * 1024;

    /// <summary>After confirming a leader, a voter grants no votes for this long. It is no longer than the heartbeat
    /// interval, so it does not delay elections.</summary>
    public static readonly TimeSpan VotePromiseDuration = TimeSpan.FromMilliseconds(150);
}
