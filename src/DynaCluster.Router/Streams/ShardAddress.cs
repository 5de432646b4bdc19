namespace DynaCluster.Router.Streams;

/// <summary>Where a shard is stored: the log index at which it starts, and its group.</summary>
internal readonly record struct ShardAddress(long Start, uint Group);
