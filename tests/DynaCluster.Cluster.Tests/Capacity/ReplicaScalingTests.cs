using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Replication;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>A provisioned table in two regions.</summary>
public sealed class ReplicaScalingTests : IAsyncLifetime
{
    private readonly RegionServer _first = new("us-east-1");
    private readonly RegionServer _second = new("eu-west-1");
    private CapacityTable _table = null!; // created before each test
    private CapacityTable _replica = null!; // as above

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_first.StartAsync(), _second.StartAsync());
        using AdminClient admin = _first.Operate();
        await admin.AddRegionAsync(_second.Name, [_second.Address], Token);
        _table = await CreateAsync(
            _first.Client.Config.ServiceURL, refine: static request => request.StreamSpecification
            = new() { StreamEnabled = true, StreamViewType = StreamViewType.NEW_AND_OLD_IMAGES });
        _replica = new CapacityTable(_second.Client.Config.ServiceURL, _table.Name);
    }

    public async ValueTask DisposeAsync()
    {
        _table?.Dispose();
        _replica?.Dispose();
        await _first.DisposeAsync();
        await _second.DisposeAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_replica_needs_write_scaling_and_either_region_describes_and_changes_all_bounds()
    {
        await FailsAsync("ResourceNotFoundException", DescribeAsync(_table));
        Assert.StartsWith("Table write capacity", await FailsAsync("ValidationException", AddReplicaAsync()));
        await ScaleWritesAsync(_table.Name);
        Assert.StartsWith("GSI write capacity", await FailsAsync("ValidationException", AddReplicaAsync()));
        await ScaleWritesAsync($"{_table.Name}/index/{Gsi}");
        await AddReplicaAsync();
        await BothDescribeAsync("eu-west-1 off 1-100, us-east-1 off 1-100");

        await UpdateAsync(_replica, Settings(20, 200), _first.Name, Settings(7, 70));
        await BothDescribeAsync("eu-west-1 off 20-200, us-east-1 7-70 20-200");
        await UpdateAsync(_table, null, _second.Name, Settings(9, 90));
        await BothDescribeAsync("eu-west-1 9-90 20-200, us-east-1 7-70 20-200");
        await HasUnitsAsync(_table, 7, 20);
        await HasUnitsAsync(_replica, 9, 20);
        using ScalingCaller reads = new(_second.Client.Config.ServiceURL, _table.Name, "Read");
        ScalingCaller.AssertHas(
            $"`PolicyName`:`DynamoDBReadCapacityUtilization:table/{_table.Name}`",
            Assert.Single(await reads.DescribeAsync("ScalingPolicies")));

        await UpdateAsync(_table, null, _second.Name, new() { AutoScalingDisabled = true });
        await BothDescribeAsync("eu-west-1 off 20-200, us-east-1 7-70 20-200");
        foreach (AutoScalingSettingsUpdate invalid in (AutoScalingSettingsUpdate[])
        [
            new() { MinimumUnits = 1, MaximumUnits = 2 },
            new() { ScalingPolicyUpdate = Settings(1, 2).ScalingPolicyUpdate },
            new() { AutoScalingDisabled = true, MinimumUnits = 1 }, Settings(3, 2), Settings(1, long.MaxValue),
        ])
        {
            await FailsAsync("ValidationException", UpdateAsync(_table, null, _first.Name, invalid));
        }

        await FailsAsync("ValidationException", UpdateAsync(_table, null, "ap-south-1", Settings(1, 2)));
    }

    [Fact(Explicit = true)]
    public async Task HazardK05_K22_Replicated_writes_are_charged_and_never_throttled()
    {
        await ScaleWritesAsync(_table.Name);
        await ScaleWritesAsync($"{_table.Name}/index/{Gsi}");
        await AddReplicaAsync();
        await _replica.Sdk.TagResourceAsync(
            new()
            {
                ResourceArn = (await _replica.DescribeAsync()).TableArn,
                Tags = [new() { Key = ModeTag, Value = "on" }],
            },
            Token);
        using CapacityOperator admin = new(_second.Address);
        foreach (int items in (int[])[1, 2])
        {
            await _table.PutAsync($"k{items}", 299 * 1024);
            await Eventually.IsSoAsync($"{items} items are charged", async ()
                => (await admin.UsageAsync(_table.Name)).Sum(static row => row.ReplicatedWriteUnits) is var units
                    && units == 300 * items ? null : $"{units} units");
        }

        Assert.Equal(0, Assert.Single(await admin.UsageAsync(_table.Name)).WriteUnits);
        Assert.Equal(600, (await admin.StatusAsync(_table.Name)).Resources[0].Writes.LastHour.ReplicatedUnits);
    }

    private static AutoScalingSettingsUpdate Settings(long min, long max) => new()
    {
        MinimumUnits = min,
        MaximumUnits = max,
        ScalingPolicyUpdate = new() { TargetTrackingScalingPolicyConfiguration = new() { TargetValue = 70 } },
    };

    private static Task<UpdateTableReplicaAutoScalingResponse> UpdateAsync(
        CapacityTable table, AutoScalingSettingsUpdate? writes, string region, AutoScalingSettingsUpdate reads)
        => table.Sdk.UpdateTableReplicaAutoScalingAsync(
            new()
            {
                TableName = table.Name,
                ProvisionedWriteCapacityAutoScalingUpdate = writes,
                ReplicaUpdates =
                    [new() { RegionName = region, ReplicaProvisionedReadCapacityAutoScalingUpdate = reads }],
            },
            Token);

    /// <returns>Each region with its bounds of reads and of writes.</returns>
    private static async Task<string> DescribeAsync(CapacityTable table)
    {
        static string TextOf(AutoScalingSettingsDescription settings)
            => settings.AutoScalingDisabled == true ? "off" : $"{settings.MinimumUnits}-{settings.MaximumUnits}";
        DescribeTableReplicaAutoScalingResponse response =
            await table.Sdk.DescribeTableReplicaAutoScalingAsync(new() { TableName = table.Name }, Token);
        return string.Join(", ", response.TableAutoScalingDescription.Replicas.Select(static one
            => $"{one.RegionName} {TextOf(one.ReplicaProvisionedReadCapacityAutoScalingSettings)} "
                + TextOf(one.ReplicaProvisionedWriteCapacityAutoScalingSettings)).Order());
    }

    private static Task HasUnitsAsync(CapacityTable table, long read, long write)
        => Eventually.IsSoAsync($"the units are {read} and {write}", async ()
            => (await table.DescribeAsync()).ProvisionedThroughput is var units
                && units.ReadCapacityUnits == read && units.WriteCapacityUnits == write
                ? null
                : $"{units.ReadCapacityUnits} and {units.WriteCapacityUnits}");

    private Task BothDescribeAsync(string expected) => Task.WhenAll(new[] { _table, _replica }.Select(table
        => Eventually.IsSoAsync(
            expected, async () => await DescribeAsync(table) is var now && now == expected ? null : now)));

    private async Task ScaleWritesAsync(string resource)
    {
        using ScalingCaller caller = new(_first.Client.Config.ServiceURL, resource);
        await caller.RegisterAsync();
        await caller.CallAsync("PutScalingPolicy", caller.Policy("p"));
    }

    private async Task AddReplicaAsync()
    {
        await _table.UpdateAsync(new() { ReplicaUpdates = [new() { Create = new() { RegionName = _second.Name } }] });
        await Eventually.IsSoAsync("the replica is active", async ()
            => (await _table.DescribeAsync()).Replicas is [{ ReplicaStatus.Value: "ACTIVE" }]);
        await Clients.WaitForActiveAsync(_replica.Sdk, _table.Name);
    }
}
