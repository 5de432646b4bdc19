using DynaCluster.Model;

namespace DynaCluster.Node.Kinesis;

/// <summary>How a node delivers changes to Kinesis destinations.</summary>
public sealed record KinesisSettings
{
    public IKinesisEndpoint Endpoint { get; init; } = new MissingEndpoint();

    public bool HasEndpoint => Endpoint is not MissingEndpoint;

    /// <summary>Above this many undelivered bytes of one table in one group, the oldest are discarded. Only an
    /// operator sets a limit.</summary>
    public long BacklogBytesMax { get; init; } = long.MaxValue;

    private sealed class MissingEndpoint : IKinesisEndpoint
    {
        public Task<string?> CheckAsync(string streamArn, CancellationToken token)
            => Task.FromResult<string?>("The node has no Kinesis endpoint. Restart it with --kinesis-endpoint.");

        public Task<int?> FindRecordLimitAsync(string streamArn, CancellationToken token)
            => Task.FromResult<int?>(null);

        public Task<string?> PutAsync(string streamArn, List<KinesisRecord> records, CancellationToken token)
            => CheckAsync(streamArn, token);
    }
}
