using DynaCluster.Model.Flows;

namespace DynaCluster.Node.Indexes;

/// <summary>Limits how many of a node's lanes ask one destination for its offset at once. Each destination has its own
/// limit, so an unavailable one does not delay the others. Thread-safe.</summary>
internal sealed class QuestionLimiter
{
    public const int QuestionsMax = 32;

    private readonly Lock _gate = new();
    private readonly Dictionary<uint, Destination> _destinations = [];

    /// <summary>Waits for a turn, and then asks.</summary>
    public async Task<T> RunAsync<T>(uint group, Func<Task<T>> ask, CancellationToken token)
    {
        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Destination? destination;
        lock (_gate)
        {
            if (!_destinations.TryGetValue(group, out destination))
            {
                _destinations[group] = destination = new Destination();
            }

            destination.Waiting.Enqueue(turn);
            Admit(destination);
        }

        try
        {
            await turn.Task.OnContext().WaitAsync(token);
            return await ask();
        }
        finally
        {
            lock (_gate)
            {
                destination.Running -= turn.TrySetCanceled(CancellationToken.None) ? 0 : 1;
                Admit(destination);
            }
        }
    }

    private static void Admit(Destination destination)
    {
        while (destination.Running < QuestionsMax && destination.Waiting.TryDequeue(out TaskCompletionSource? next))
        {
            destination.Running += next.TrySetResult() ? 1 : 0;
        }
    }

    private sealed class Destination
    {
        public Queue<TaskCompletionSource> Waiting { get; } = new();

        public int Running { get; set; }
    }
}
