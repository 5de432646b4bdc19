namespace DynaCluster.Model.Flows;

/// <summary>Yields to other async tasks.</summary>
public static class Turns
{
    private static readonly Action s_nothing = static () => { };

    /// <summary>Completes when what can run now has had its turn: what those flows want to send can go with this one's
    /// message. On an idle machine that is at once, on a busy one it is when it pays.</summary>
    public static Task YieldToOthersAsync()
        => Task.Factory.StartNew(
            s_nothing, CancellationToken.None, TaskCreationOptions.PreferFairness, TaskScheduler.Current);
}
