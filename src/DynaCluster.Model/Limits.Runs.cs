namespace DynaCluster.Model;

public static partial class Limits
{
    /// <summary>The interval between saves of a node's run record, and between meetings in a small cluster.</summary>
    public static readonly TimeSpan RunCountPause = TimeSpan.FromSeconds(1);

    /// <summary>The timeout of a meeting, and so how long a starting node waits for unreachable peers.</summary>
    public static readonly TimeSpan MeetingDuration = TimeSpan.FromSeconds(2);

    /// <summary>The removed nodes whose run records are kept, because an absent peer may still dispute them.</summary>
    public const int RemovedRunRecordsMax = 16;
}
