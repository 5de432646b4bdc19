namespace DynaCluster.Consensus;

/// <summary>Calls back as soon as a leadership is lost.</summary>
internal static class LossCallback
{
    /// <summary>If the token is cancelled before the watch ends, the callback has run once when this returns.</summary>
    public static async Task<bool> RunAsync(Func<Task<bool>> watch, Action onLost, CancellationToken lost)
    {
        await using CancellationTokenRegistration registration = lost.Register(onLost);
        bool result = await watch();

        // A token calls its newest callbacks first, so the watch may end before this one's turn has come.
        if (lost.IsCancellationRequested && registration.Unregister())
        {
            onLost();
        }

        return result;
    }
}
