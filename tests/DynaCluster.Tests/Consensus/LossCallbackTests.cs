using DynaCluster.Consensus;

namespace DynaCluster.Tests.Consensus;

public sealed class LossCallbackTests
{
    [Fact]
    public async Task The_loss_is_reported_if_the_watch_ends_before_the_token_reaches_the_callback()
    {
        using CancellationTokenSource lost = new();
        TaskCompletionSource<bool> watch = new();
        int calls = 0;
        Task running = await Task.Factory.StartNew(
            () => LossCallback.RunAsync(() => watch.Task, () => calls++, lost.Token), CancellationToken.None,
            TaskCreationOptions.None, TaskScheduler.Default);
        int? callsAtEnd = null;
        await using CancellationTokenRegistration newer = lost.Token.Register(() =>
        {
            watch.SetResult(true);
            running.Wait(TestContext.Current.CancellationToken);
            callsAtEnd = calls;
        });

        await lost.CancelAsync();
        Assert.Equal((1, 1), (callsAtEnd, calls));
    }
}
