namespace DynaCluster.Consensus;

/// <summary>The last known leader and its term.</summary>
internal sealed class LeaderHint(long term, ulong replica)
{
    private readonly TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public long Term => term;

    public ulong Replica => replica;

    /// <summary>Completes when the leader or the leader's term changes.</summary>
    public Task Changed => _changed.Task;

    public void Replace() => _changed.TrySetResult();
}
