using DynaCluster.Model.Flows;

namespace DynaCluster.Tests.Model.Flows;

public sealed class BackgroundTaskTests
{
    [Fact]
    public async Task A_caller_that_arrives_after_the_disposal_finds_a_canceled_token()
    {
        Waiting task = new();
        task.Start();
        await task.DisposeAsync();
        Assert.True(task.Token.IsCancellationRequested);
    }

    private sealed class Waiting() : BackgroundTask(static fault => Assert.Fail(fault.Message))
    {
        public CancellationToken Token => Stopping;

        protected override Task ActAsync() => new TaskCompletionSource().Task.WaitAsync(Stopping);
    }
}
