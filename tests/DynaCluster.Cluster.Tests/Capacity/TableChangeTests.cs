using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>The limits of strict mode on UpdateTable, and warm throughput.</summary>
[Collection<SharedServer>]
public sealed class TableChangeTests(SharedServer shared)
{
    private static DateTime Today => TimeProvider.System.GetUtcNow().Date;

    [Fact]
    public async Task Strict_mode_allows_four_decreases_for_a_table_and_rejects_a_request_with_a_fifth_as_a_whole()
    {
        DateTime began = Today;
        using CapacityTable table = await CreatePlainAsync(withIndex: true);
        await table.EnforceAsync("strict");
        for (int units = 99; units >= 96; units--)
        {
            await table.ProvisionAsync(units, units); // reads and writes count once
        }

        List<GlobalSecondaryIndexUpdate> lowerIndex =
            [new() { Update = new() { IndexName = Gsi, ProvisionedThroughput = new(5, 5) } }];
        Exception? fifth = await Record.ExceptionAsync(() => table.UpdateAsync(
            new() { ProvisionedThroughput = new(200, 95), GlobalSecondaryIndexUpdates = lowerIndex }));

        Assert.SkipWhen(Today != began, "Decreases are counted by UTC day, and the day has changed.");
        Assert.Contains("decreases are limited", Assert.IsType<LimitExceededException>(fifth).Message);
        TableDescription after = await table.DescribeAsync();
        Assert.Equal(
            (96, 4, 30_000),
            (after.ProvisionedThroughput.ReadCapacityUnits, after.ProvisionedThroughput.NumberOfDecreasesToday,
                after.GlobalSecondaryIndexes[0].ProvisionedThroughput.ReadCapacityUnits));
        await table.UpdateAsync(
            new() { ProvisionedThroughput = new(200, 200), GlobalSecondaryIndexUpdates = lowerIndex });
        await table.EnforceAsync("on");
        await table.ProvisionAsync(1, 1);
    }

    [Fact]
    public async Task Strict_mode_allows_four_switches_to_on_demand()
    {
        using CapacityTable table = await CreatePlainAsync();
        await table.EnforceAsync("strict");
        Task SwitchAsync() => table.UpdateAsync(new() { BillingMode = BillingMode.PAY_PER_REQUEST });
        for (int i = 0; i < 4; i++)
        {
            await SwitchAsync();
            await table.ProvisionAsync(100, 100);
        }

        await FailsAsync("LimitExceededException", SwitchAsync());
        await table.EnforceAsync("on");
        await SwitchAsync();
    }

    [Fact]
    public async Task Warm_throughput_never_falls()
    {
        using CapacityTable table = await CreatePlainAsync();
        async Task<(long?, long?)> WarmAsync() => (await table.DescribeAsync()).WarmThroughput is { } warm
            ? (warm.ReadUnitsPerSecond, warm.WriteUnitsPerSecond)
            : default;
        await table.ProvisionAsync(20_000, 50);
        Assert.Equal((20_000, 100), await WarmAsync());
        await table.UpdateAsync(new() { BillingMode = BillingMode.PAY_PER_REQUEST });
        Assert.Equal((20_000, 4_000), await WarmAsync());
        await table.ProvisionAsync(1, 1);
        Assert.Equal((20_000, 4_000), await WarmAsync());
    }

    private Task<CapacityTable> CreatePlainAsync(bool withIndex = false)
        => CreateAsync(shared.Server.Endpoint, refine: request =>
        {
            request.ProvisionedThroughput = new(100, 100);
            if (!withIndex)
            {
                (request.GlobalSecondaryIndexes, request.AttributeDefinitions) =
                    (null, request.AttributeDefinitions[..2]);
            }
        });
}
