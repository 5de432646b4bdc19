using System.Collections.Concurrent;
using DynaCluster.Client;
using DynaCluster.Client.Streams;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol.Api;

namespace DynaCluster.Cluster.Tests.Client;

/// <summary>Workers of one application that share the shards of a stream by leases.</summary>
[Collection<SharedServer>]
public sealed class StreamConsumerTests(SharedServer fixture)
{
    private const int Items = 20;
    private const int RoundsAfter = 20;

    private static readonly TimeSpan s_leaseDuration = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Sight> _seen = new();

    /// <summary>The last round that is written, once it is known.</summary>
    private volatile int _last = int.MaxValue;

    private static string Table => TestContext.Current.TestMethod!.MethodName; // a test runs

    [Fact(Explicit = true)]
    public async Task When_a_worker_is_gone_without_a_word_the_other_one_goes_on_and_no_item_misses_a_change()
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(
            TestContext.Current.CancellationToken);
        end.CancelAfter(Eventually.Patience);
        await fixture.Client.CreateTableAsync(Request(), end.Token);
        Worker gone = new(this, fixture, "gone", end.Token);
        Worker left = new(this, fixture, "left", end.Token);
        int round = 0;
        while (!gone.HasWork.IsCompleted || !left.HasWork.IsCompleted)
        {
            Assert.Null(gone.Running.Exception ?? left.Running.Exception);
            await WriteAsync(++round, round, end.Token); // whoever came first gives away shards, not what it has read
        }

        await gone.DisposeAsync();
        _last = round + RoundsAfter;
        await WriteAsync(round + 1, _last, end.Token);
        await Task.WhenAll(Enumerable.Range(0, Items)
            .Select(item => _seen.GetOrAdd($"item {item}", _ => new Sight(this)).All)).WaitAsync(end.Token);
        Assert.Equal(Items, _seen.Count);
        Assert.All(_seen.Values, static sight => Assert.True(sight.IsInOrder));
        await end.CancelAsync();
        await left.Running;
        await Record.ExceptionAsync(() => gone.Running); // its client is gone: what it says of that is not asked
    }

    [Fact(Explicit = true)]
    public async Task A_gap_ends_every_consumer_that_has_no_callback_for_it()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await fixture.Client.CreateTableAsync(Request(), token);
        string arn = (await fixture.Client.DescribeTableAsync(Table, token)).LatestStreamArn;
        StreamConsumerOptions options = new() { Table = Table, Application = Table + "-leases" };
        await fixture.Client.CreateTableAsync(options.Application, ("stream", "S"), ("shard", "S"), token);
        await fixture.Client.PutAsync(
            options.Application,
            new() { ["stream"] = arn, ["shard"] = "old", ["owner"] = "-", ["counter"] = 9, ["position"] = "1" },
            token);
        Task RunAsync() => new StreamConsumer(fixture.Client, options, static (_, _) => Task.CompletedTask)
            .RunAsync(token).WaitAsync(Eventually.Patience, token);

        await Assert.ThrowsAsync<StreamGapException>(RunAsync);
        await Assert.ThrowsAsync<StreamGapException>(RunAsync);
    }

    [Fact(Explicit = true)]
    public async Task Workers_that_start_together_wait_for_the_table_that_one_of_them_makes()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await fixture.Client.CreateTableAsync(Request(), token);
        await WriteAsync(1, 1, token);
        for (int round = 0; round < 20; round++)
        {
            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(token);
            TaskCompletionSource read = new(TaskCreationOptions.RunContinuationsAsynchronously);
            Task[] workers = [.. Enumerable.Range(0, 4).Select(worker => new StreamConsumer(
                fixture.Client,
                new StreamConsumerOptions { Table = Table, Application = $"together-{round}", Worker = $"{worker}" },
                (_, _) => Task.FromResult(read.TrySetResult())).RunAsync(end.Token))];
            await read.Task.WaitAsync(Eventually.Patience, TimeProvider.System, token);
            await end.CancelAsync();
            await Record.ExceptionAsync(() => Task.WhenAll(workers)); // those that still wait are cancelled
            Assert.All(workers, static worker => Assert.Null(worker.Exception));
        }
    }

    [Fact]
    public async Task The_handler_is_cancelled_when_another_worker_has_taken_its_lease()
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        await fixture.Client.CreateTableAsync(Request(), end.Token);
        await fixture.Client.PutAsync(Table, new() { ["pk"] = "a" }, end.Token);
        TaskCompletionSource cancelled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        StreamConsumerOptions options = new() { Table = Table, Application = "taken", LeaseDuration = s_leaseDuration };
        Task running = new StreamConsumer(fixture.Client, options, async (batch, token) =>
        {
            token.Register(() => cancelled.TrySetResult());
            AttributeMap key = new() { ["stream"] = batch.StreamArn, ["shard"] = batch.ShardId };
            AttributeMap lease = (await fixture.Client.GetAsync("taken", key, token))!; // the worker holds it
            lease["owner"] = "other";
            await fixture.Client.PutAsync("taken", lease, token);
            await cancelled.Task;
        }).RunAsync(end.Token);
        await cancelled.Task.WaitAsync(Eventually.Patience, TimeProvider.System, end.Token);
        await end.CancelAsync();
        await running;
    }

    [Fact(Explicit = true)]
    public async Task After_a_stream_is_replaced_the_rest_of_the_old_one_and_all_of_the_new_one_arrive()
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        end.CancelAfter(Eventually.Patience);
        using var first = CancellationTokenSource.CreateLinkedTokenSource(end.Token);
        ConcurrentQueue<string> keys = [];
        Task RunAsync(Action<int> polled, CancellationToken token) => new StreamConsumer(
            fixture.Client,
            new() { Table = Table, Application = "replaced", Worker = "only", FromHorizon = false, Polled = polled },
            (batch, _) =>
            {
                batch.Records.ToList().ForEach(record => keys.Enqueue(record.Keys["pk"].S));
                return Task.CompletedTask;
            }).RunAsync(token);
        async Task SetStreamAsync(StreamSpecification stream)
        {
            await fixture.Client.UpdateTableAsync(new() { TableName = Table, StreamSpecification = stream }, end.Token);
            await Eventually.IsSoAsync("the table is active", async () =>
                (await fixture.Client.DescribeTableAsync(Table, end.Token)).TableStatus == "ACTIVE");
        }

        await fixture.Client.CreateTableAsync(Request(), end.Token);
        await RunAsync(_ => first.Cancel(), first.Token);
        await fixture.Client.PutAsync(Table, new() { ["pk"] = "old" }, end.Token);
        await SetStreamAsync(new() { StreamEnabled = false });
        await SetStreamAsync(Request().StreamSpecification);
        await fixture.Client.PutAsync(Table, new() { ["pk"] = "between" }, end.Token);
        await SetStreamAsync(new() { StreamEnabled = false });
        await SetStreamAsync(Request().StreamSpecification);
        await fixture.Client.PutAsync(Table, new() { ["pk"] = "new" }, end.Token);
        await SetStreamAsync(new() { StreamEnabled = false });
        await RunAsync(static _ => { }, end.Token);
        Assert.Equal(["old", "between", "new"], keys.Distinct());
    }

    private static CreateTableRequest Request() => new()
    {
        TableName = Table,
        BillingMode = "PAY_PER_REQUEST",
        KeySchema = { new KeySchemaElement { AttributeName = "pk", KeyType = "HASH" } },
        AttributeDefinitions = { new AttributeDefinition { AttributeName = "pk", AttributeType = "S" } },
        StreamSpecification = new StreamSpecification { StreamEnabled = true, StreamViewType = "NEW_IMAGE" },
    };

    private async Task WriteAsync(int from, int to, CancellationToken token)
    {
        for (int round = from; round <= to; round++)
        {
            await fixture.Client.BatchWriteAsync(
                Table,
                Enumerable.Range(0, Items).Select(item => new BatchWrite
                {
                    Put = new AttributeMap { ["pk"] = $"item {item}", ["round"] = round },
                }),
                token);
        }
    }

    /// <summary>What all workers together saw of an item: a change may come again, but none for the first time before
    /// the one in front of it.</summary>
    private sealed class Sight(StreamConsumerTests test)
    {
        private readonly TaskCompletionSource _all = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int _newest;

        public Task All => _all.Task;

        public bool IsInOrder { get; private set; } = true;

        public void Note(int round)
        {
            lock (_all)
            {
                IsInOrder &= round <= _newest + 1;
                _newest = Math.Max(_newest, round);
                if (_newest == test._last)
                {
                    _all.TrySetResult();
                }
            }
        }
    }

    private sealed class Worker : IAsyncDisposable
    {
        private readonly DynaClient _client;
        private readonly TaskCompletionSource _hasWork = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly StreamConsumerTests _test;
        private volatile bool _isGone;

        public Worker(StreamConsumerTests test, SharedServer server, string name, CancellationToken token)
        {
            _test = test;
            _client = new DynaClient(new Uri(server.Server.Grpc).Authority);
            StreamConsumerOptions options = new()
            {
                Table = Table,
                Application = Table + "-workers",
                Worker = name,
                LeaseDuration = s_leaseDuration,
                LookPause = s_leaseDuration / 10,
                IdlePause = s_leaseDuration / 100,
                BatchMax = Items,
            };
            Running = new StreamConsumer(_client, options, ReactAsync).RunAsync(token);
        }

        public Task Running { get; }

        /// <summary>It has seen a change.</summary>
        public Task HasWork => _hasWork.Task;

        /// <summary>As a killed process: it does nothing more, and gives no lease back.</summary>
        public async ValueTask DisposeAsync()
        {
            _isGone = true;
            await _client.DisposeAsync();
        }

        private Task ReactAsync(StreamBatch batch, CancellationToken token)
        {
            if (_isGone)
            {
                return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, token);
            }

            foreach (StreamRecord record in batch.Records)
            {
                _test._seen.GetOrAdd(record.Keys["pk"].S, _ => new Sight(_test))
                    .Note(int.Parse(record.NewImage["round"].N, provider: null));
            }

            _hasWork.TrySetResult();
            return Task.CompletedTask;
        }
    }
}
