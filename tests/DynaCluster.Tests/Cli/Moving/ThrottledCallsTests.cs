using DynaCluster.Cli;
using DynaCluster.Cli.Moving;
using DynaCluster.Client.Errors;
using DynaCluster.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Cli.Moving;

public sealed class ThrottledCallsTests
{
    private const string OverLimit = "TableWriteProvisionedThroughputExceeded";

    private readonly HurriedTime _time = new();

    [Fact]
    public async Task A_load_outlasts_a_debt_of_twenty_minutes_and_warns_once()
    {
        DateTimeOffset paid = _time.GetUtcNow().AddMinutes(20);
        using StringWriter errors = new();
        await LoadAsync(errors, _ => _time.GetUtcNow() < paid ? throw Throttle(OverLimit) : new LoadResponse());
        Assert.Single(errors.ToString().Split('\n'), static line => line.Contains(OverLimit, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_table_that_stays_throttled_ends_the_command() => Assert.Contains(
        "raise the table's capacity",
        (await Assert.ThrowsAsync<CliException>(
            () => LoadAsync(TextWriter.Null, static _ => throw Throttle(OverLimit)))).Message,
        StringComparison.Ordinal);

    [Fact]
    public async Task A_request_above_a_key_range_limit_is_split_and_keeps_its_order_and_rejections()
    {
        List<long> written = [];
        LoadResponse response = await LoadAsync(TextWriter.Null, request =>
        {
            written.AddRange(request.Rows.Count > 2
                ? throw Throttle("TableWriteKeyRangeThroughputExceeded")
                : request.Rows.Select((_, at) => request.FirstRow + at));
            return request.FirstRow == 4 ? new LoadResponse { Refused = { [1] = "invalid" } } : new LoadResponse();
        });
        Assert.Equal([0, 1, 2, 3, 4, 5, 6], written);
        Assert.Equal([5u], response.Refused.Keys);
    }

    private static ThrottlingException Throttle(string reason) => new("Throttled.") { Reason = reason };

    private async Task<LoadResponse> LoadAsync(TextWriter errors, Func<LoadRequest, LoadResponse> respond)
    {
        using ProgressLine progress = new(errors, _time);
        return await new ThrottledCalls("orders", progress).LoadAsync(
            new LoadRequest { Rows = { Enumerable.Repeat(new LoadRow(), 7) } },
            request => Task.FromResult(respond(request)),
            TestContext.Current.CancellationToken);
    }

    /// <summary>A clock that jumps to the end of each delay.</summary>
    private sealed class HurriedTime : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
