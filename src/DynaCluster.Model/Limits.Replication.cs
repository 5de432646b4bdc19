namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The entry bytes in one request of a leader.</summary>
    public const int EntriesRequestBytesMax = 256 * 1024;

    /// <summary>How long a leader waits to retry a voter that did not respond or could not accept entries.</summary>
    public const int EntriesRetryMilliseconds = 50;

    /// <summary>If no further entry carries a commit to the voters, it is sent separately after this time.</summary>
    public const int CommitNoticeMilliseconds = 10;

    /// <summary>A group's read barrier requests that may be outstanding at one voter.</summary>
    public const int ConfirmationsUnansweredMax = 64;

    /// <summary>After confirming a leader, a voter grants no votes for this long. It is no longer than the heartbeat
    /// interval, so it does not delay elections.</summary>
    public static readonly TimeSpan VotePromiseDuration = TimeSpan.FromMilliseconds(150);

    /// <summary>A leader serves reads without a new confirmation for this long after it requested one. It is 10%
    /// shorter than the vote promise, because the clock rates of two nodes may differ.</summary>
    public static readonly TimeSpan ReadLeaseDuration = 0.9 * VotePromiseDuration;

    /// <summary>Readers that one round confirms are resumed sequentially in batches of this size.</summary>
    public const int ConfirmationsToldTogether = 8;
}
