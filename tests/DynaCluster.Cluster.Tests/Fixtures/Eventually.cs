namespace DynaCluster.Cluster.Tests.Fixtures;

/// <summary>Waits for what has to come to pass. The bound is there only to end a test that never gets there: a machine
/// that has other work is slow, not wrong.</summary>
internal static class Eventually
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="expected">What has to be so, as a sentence.</param>
    /// <param name="findLack">What there is instead; null: it is so. A request that fails is asked again.</param>
    public static async Task IsSoAsync(string expected, Func<Task<string?>> findLack)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (await TryAsync(findLack) is { } actual)
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(begun) < Patience, $"Not in {Patience}: {expected}. Now: {actual}");
            await Task.Delay(s_pause, TimeProvider.System, Token);
        }
    }

    public static Task IsSoAsync(string expected, Func<Task<bool>> isSo)
        => IsSoAsync(expected, async () => await isSo() ? null : "it is not so");

    private static async Task<string?> TryAsync(Func<Task<string?>> findLack)
    {
        try
        {
            return await findLack();
        }
        catch (Exception e) when (Clients.IsFailure(e))
        {
            Token.ThrowIfCancellationRequested();
            return e.Message;
        }
    }
}
