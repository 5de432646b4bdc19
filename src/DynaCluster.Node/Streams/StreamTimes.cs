using DynaCluster.Model;

namespace DynaCluster.Node.Streams;

/// <summary>Retention and timing settings for streams; tests use shorter times.</summary>
public sealed record StreamTimes
{
    public TimeSpan Retention { get; init; } = Limits.StreamRetention;

    /// <summary>After this time, an open shard is closed and its child shard begins.</summary>
    public TimeSpan ShardDuration { get; init; } = TimeSpan.FromHours(4);

    /// <summary>
    /// The pause between two checks for changes and shards that have outlived their retention or duration.
    /// </summary>
    public TimeSpan KeepingPause { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a table with few changes waits for its next trim.</summary>
    public TimeSpan TrimPause => Retention / 24;
}
