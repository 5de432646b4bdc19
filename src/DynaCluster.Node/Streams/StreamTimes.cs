using DynaCluster.Model;

namespace DynaCluster.Node.Streams;

/// <summary>Retention and timing settings for streams; tests use shorter times.</summary>
public sealed record StreamTimes
{
    public TimeSpan Retention { get; init; } = Limits.StreamRetention;

    public TimeSpan ShardDuration { get; init; } = Limits.ShardDuration;

    /// <summary>
    /// The pause between two checks for changes and shards that have outlived their retention or duration.
    /// </summary>
    public TimeSpan KeepingPause { get; init; } = Limits.ChangeKeepingPause;

    /// <summary>How long a table with few changes waits for its next trim.</summary>
    public TimeSpan TrimPause => Retention / 24;
}
