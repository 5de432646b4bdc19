using DynaCluster.Node.Sequencing;

namespace DynaCluster.Node.Groups;

/// <summary>Asks the other nodes to close their request streams before this one stops. A write that is on a stream when
/// this node closes it would have an unknown outcome. Thread-safe.</summary>
public sealed class ExchangeDrain
{
    /// <summary>How long a stopping node waits for the other nodes to close their request streams.</summary>
    private static readonly TimeSpan s_linkDrainDuration = TimeSpan.FromMilliseconds(500);

    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Counts the open streams, and admits none once the drain has begun.</summary>
    internal RequestGate Streams { get; } = new();

    internal Task Begun => _begun.Task;

    /// <summary>Completes when all streams have ended, or after <see cref="s_linkDrainDuration"/>.</summary>
    public async Task RunAsync(TimeProvider time)
    {
        Task closed = Streams.CloseAsync();
        _begun.TrySetResult();
        await closed.WaitAsync(s_linkDrainDuration, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
