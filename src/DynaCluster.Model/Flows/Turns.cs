namespace DynaCluster.Model.Flows;

/// <summary>Yields to other async tasks.</summary>
public static class Turns
{
    private static readonly Action s_nothing = static () => { };

    /// <summary>Whether no work waits for a thread of the pool, so that none could share a message with the caller.
    /// </summary>
#pragma warning disable RS0030 // this schedules nothing, and the simulator has neither sockets nor their links
    public static bool IsPoolIdle => ThreadPool.PendingWorkItemCount == 0;
#pragma warning restore RS0030

    /// <summary>Completes when what can run now has had its turn: what those flows want to send can go with this one's
    /// message. On an idle machine that is at once, on a busy one it is when it pays.</summary>
    public static Task YieldToOthersAsync()
        => Task.Factory.StartNew(
            s_nothing, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Current);
}
