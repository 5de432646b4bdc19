using DynaCluster.Node.Indexes;

namespace DynaCluster.Tests.Node.Indexes;

public sealed class QuestionLimiterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_busy_destination_delays_only_its_own_questions()
    {
        QuestionLimiter limiter = new();
        TaskCompletionSource<int> answer = new();
        using CancellationTokenSource abandon = new();
        Task<int>[] running = [.. Enumerable.Range(0, QuestionLimiter.QuestionsMax)
            .Select(_ => limiter.RunAsync(1, () => answer.Task, Token))];
        Task<int> abandoned = limiter.RunAsync(1, static () => Task.FromResult(1), abandon.Token);
        Task<int> waiting = limiter.RunAsync(1, static () => Task.FromResult(2), Token);

        Assert.Equal(3, await limiter.RunAsync(2, static () => Task.FromResult(3), Token));
        await abandon.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        Assert.False(waiting.IsCompleted);

        answer.SetResult(0);
        await Task.WhenAll(running);
        Assert.Equal(2, await waiting);
    }
}
