namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>Between two saves of a node's history, and between two meetings in a small cluster.</summary>
    public static readonly TimeSpan RunCountPause = TimeSpan.FromSeconds(1);

    /// <summary>How long a meeting may take, and so how long a starting node waits for silent witnesses.</summary>
    public static readonly TimeSpan MeetingDuration = TimeSpan.FromSeconds(2);

    /// <summary>The runs that a history keeps, and the most that it keeps while a member has not seen the last one.
    /// </summary>
    public const int RunsKept = 32;
    public const int RunsMax = 10_000;

    /// <summary>The removed nodes whose histories are kept, because an absent witness may still dispute them.</summary>
    public const int RemovedHistoriesMax = 16;
}
