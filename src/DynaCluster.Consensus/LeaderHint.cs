namespace DynaCluster.Consensus;

/// <summary>The last known leader and its term.</summary>
internal sealed class LeaderHint(long term, ulong replica)
{
    private readonly TaskCompletionSource<ulong> _successor = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public long Term => term;

    public ulong Replica => replica;

    /// <summary>Completes with the next leader when the leader or its term changes.</summary>
    public Task<ulong> Successor => _successor.Task;

    public void Replace(ulong leader) => _successor.TrySetResult(leader);
}
