using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Limits, usage and hot keys of a table that three routers serve.</summary>
[Collection<SharedTrio>]
public sealed class ThreeNodeCapacityTests(SharedTrio shared) : IAsyncLifetime
{
    private ServerTrio _trio = null!; // set before each test

    /// <summary>The same table at each node.</summary>
    private CapacityTable[] _tables = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _trio = await shared.WholeAsync();
        CapacityTable first = await CreateAsync(_trio.Endpoint(0));
        _tables = [first, new(_trio.Endpoint(1), first.Name), new(_trio.Endpoint(2), first.Name)];
        await Clients.WaitForActiveAsync(_trio.Nodes, first.Name);
    }

    public ValueTask DisposeAsync()
    {
        Array.ForEach(_tables, static table => table.Dispose());
        return ValueTask.CompletedTask;
    }

    [Fact(Explicit = true)]
    public async Task Usage_equals_the_reported_ConsumedCapacity()
    {
        RequestMix mix = new();
        await SendToAllAsync(mix);
        Assert.Equal(mix.Units, await UsageAsync(0));
    }

    [Fact(Explicit = true)]
    public async Task HazardK21_Usage_is_booked_once_across_changes_of_leaders_and_a_restart()
    {
        RequestMix mix = new();
        for (int node = 0; node < ServerTrio.Count; node++)
        {
            await SendToAllAsync(mix);
            await Task.WhenAll(TransferAllAsync(), UsageAsync(0), UsageAsync(1), UsageAsync(2));
            await SendToAllAsync(mix);
            await TransferAllAsync();
            Assert.True(await _trio.Nodes.TerminateAsync(node));
            await shared.WholeAsync();
            Assert.Equal(mix.Units, await UsageAsync(node));
        }
    }

    [Fact(Explicit = true)]
    public async Task HazardK01_A_debt_throttles_all_routers_also_after_the_leaders_have_changed()
    {
        await _tables[0].ExhaustWritesAsync();
        await AllThrottleAsync();

        // So far a router may have throttled only because its first estimate was used up. A status makes all routers
        // report, so after the second one each has been told of the debt.
        using CapacityOperator admin = new(_trio.Nodes.Places[0].GrpcAddress);
        await admin.StatusAsync(_tables[0].Name);
        await PutAtAllAsync();
        await admin.StatusAsync(_tables[0].Name);
        await TransferAllAsync();

        // A coordinator that had forgotten the debt would admit a write every second.
        long begun = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begun).TotalSeconds < 4)
        {
            Assert.All(await PutAtAllAsync(), static throttling => Assert.NotNull(throttling));
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, Token);
        }
    }

    [Fact(Explicit = true)]
    public async Task HazardK15_A_throttled_retry_at_another_node_succeeds()
    {
        TransactWriteItemsRequest request = new()
        {
            ClientRequestToken = _tables[0].Name,
            TransactItems = [.. Enumerable.Range(0, 20).Select(i => _tables[0].PutAction($"k{i}"))],
        };
        await _tables[0].Sdk.TransactWriteItemsAsync(request, Token);
        await _tables[0].TagAsync(RefuseTag, "1");
        await AllThrottleAsync();
        Assert.Null(await Record.ExceptionAsync(() => _tables[1].Sdk.TransactWriteItemsAsync(request, Token)));
    }

    [Fact(Explicit = true)]
    public async Task The_ten_hottest_keys_of_a_Zipf_load_are_found()
    {
        // Batch n reads the keys that divide n, so the key of rank r gets 1/r of the hottest key's requests.
        const int keys = 5000;
        await Parallel.ForEachAsync(
            Enumerable.Range(1, keys), new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = Token },
            async (n, token) =>
            {
                KeysAndAttributes read =
                    new() { Keys = [.. Enumerable.Range(1, n).Where(r => n % r == 0).Select(r => Key($"{r}"))] };
                await _tables[n % 3].Sdk.BatchGetItemAsync(
                    new BatchGetItemRequest(new() { [_tables[0].Name] = read }), token);
            });

        // The counts of neighbouring ranks differ by less than the error of sampling, so their order may change.
        using CapacityOperator admin = new(_trio.Nodes.Places[0].GrpcAddress);
        Protocol.HotKeysResponse hot = await admin.HotKeysAsync(new() { Table = _tables[0].Name, Limit = 30 });
        string[] found = [.. hot.Keys.Select(static key => key.PartitionKey[0])];
        TestContext.Current.TestOutputHelper?.WriteLine($"The ranks of the reported keys: {string.Join(' ', found)}");
        Assert.Empty(Enumerable.Range(1, 10).Select(static rank => $"{rank}").Except(found));
        Assert.Equal(("1", _trio.Watch.GroupOf("1")), (found[0], hot.Keys[0].Group));
        Assert.InRange(hot.Keys[0].Requests, 0.7 * keys, 1.3 * keys);
    }

    private Task<(string, string, string)?[]> PutAtAllAsync()
        => Task.WhenAll(_tables.Select(static async table
            => ((string, string, string)?)await ThrottlingOfAsync(table.PutAsync("a"))));

    private Task AllThrottleAsync() => Eventually.IsSoAsync(
        "all routers throttle", async () => (await PutAtAllAsync()).All(static one => one.HasValue));

    private async Task SendToAllAsync(RequestMix mix)
    {
        foreach (CapacityTable table in _tables)
        {
            await mix.SendAsync(table);
        }
    }

    private async Task TransferAllAsync()
    {
        foreach (uint group in _trio.Watch.Groups)
        {
            await Eventually.IsSoAsync(
                $"group {group} has another leader", () => _trio.Watch.TransferAsync(group, 0, Token));
        }

        await _trio.WaitUntilWholeAsync(Token);
    }

    private async Task<SortedDictionary<string, double>> UsageAsync(int node)
    {
        using CapacityOperator admin = new(_trio.Nodes.Places[node].GrpcAddress);
        return new(
            (await admin.UsageAsync(_tables[0].Name, Protocol.UsageGrouping.Operation))
                .Where(static row => row.Operation.Length > 0)
                .ToDictionary(static row => row.Operation, static row => row.ReadUnits + row.WriteUnits),
            StringComparer.Ordinal);
    }
}
