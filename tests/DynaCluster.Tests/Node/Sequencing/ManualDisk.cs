using DynaCluster.Model.Flows;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>Runs reads at once, unless the test holds them.</summary>
internal sealed class ManualDisk : ReadScheduler
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the first read begins.</summary>
    public Task Reached => _reached.Task;

    /// <summary>Reads wait until this completes.</summary>
    public Task Released { get; set; } = Task.CompletedTask;

    public bool IsQueueFull { get; set; }

    public int Reads { get; private set; }

    public override bool IsFull(uint table) => IsQueueFull;

    public override async Task<T> RunAsync<T>(uint table, Func<T> read)
    {
        _reached.TrySetResult();
        await Released;
        Reads++;
        return read();
    }
}
