using Amazon.DynamoDBv2.Model;
using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Capacity.CapacityTable;
using HotKeysRequest = DynaCluster.Protocol.HotKeysRequest;

namespace DynaCluster.Cluster.Tests.Capacity;

/// <summary>Contributor Insights, and the hot keys of one node.</summary>
[Collection<SharedServer>]
public sealed class InsightsTests(SharedServer shared) : IAsyncLifetime
{
    private const string AllKeys = "ACCESSED_AND_THROTTLED_KEYS";

    private readonly CapacityOperator _admin = new(shared.Server.Grpc);
    private CapacityTable _table = null!; // created before each test

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _table = await CreateAsync(shared.Server.Endpoint);

    public ValueTask DisposeAsync()
    {
        _admin.Dispose();
        _table.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_mode_and_the_time_appear_after_the_first_change()
    {
        DescribeContributorInsightsResponse never = await DescribeAsync();
        Assert.Equal(
            (_table.Name, "DISABLED", null, null, null),
            (never.TableName, never.ContributorInsightsStatus.Value, never.ContributorInsightsMode?.Value,
                never.LastUpdateDateTime, never.ContributorInsightsRuleList));
        await SetAsync("ENABLE");
        await SetAsync("DISABLE");
        DescribeContributorInsightsResponse after = await DescribeAsync();
        Assert.Equal(
            ("DISABLED", AllKeys), (after.ContributorInsightsStatus.Value, after.ContributorInsightsMode.Value));
        Assert.NotNull(after.LastUpdateDateTime);
    }

    [Fact]
    public async Task A_change_returns_a_transitional_status_and_its_repetition_the_settled_one() => Assert.Equal(
        ["ENABLING", "ENABLED", "DISABLING", "DISABLED"],
        [await SetAsync("ENABLE"), await SetAsync("ENABLE"), await SetAsync("DISABLE"), await SetAsync("DISABLE")]);

    [Theory]
    [InlineData(null, null, "PKC PKT SKC SKT")]
    [InlineData(null, "THROTTLED_KEYS", "PKT SKT")]
    [InlineData(Gsi, null, "PKC PKT")] // it has no sort key
    public async Task The_rules_depend_on_the_mode_and_the_sort_key(string? index, string? mode, string rules)
    {
        await SetAsync("ENABLE", index, mode);
        DescribeContributorInsightsResponse found = await DescribeAsync(index);
        Assert.Equal(mode ?? AllKeys, found.ContributorInsightsMode.Value);
        Assert.Equal(rules.Split(' '), found.ContributorInsightsRuleList.Select(one => one.Split('-')[1]).Order());
        Assert.Equal("DISABLED", (await DescribeAsync(index is null ? Gsi : null)).ContributorInsightsStatus.Value);
    }

    [Fact]
    public async Task The_list_has_the_table_first_and_leaves_out_what_is_disabled()
    {
        Task<ListContributorInsightsResponse> ListAsync(int? limit = null, string? next = null)
            => _table.Sdk.ListContributorInsightsAsync(
                new() { TableName = _table.Name, MaxResults = limit, NextToken = next }, Token);
        Assert.Empty((await ListAsync()).ContributorInsightsSummaries);
        await SetAsync("ENABLE", Gsi);
        await SetAsync("ENABLE");
        ListContributorInsightsResponse first = await ListAsync(1), second = await ListAsync(1, first.NextToken);
        Assert.Null(Assert.Single(first.ContributorInsightsSummaries).IndexName);
        Assert.Equal((Gsi, null), (Assert.Single(second.ContributorInsightsSummaries).IndexName, second.NextToken));
        await SetAsync("DISABLE");
        Assert.Equal(Gsi, Assert.Single((await ListAsync()).ContributorInsightsSummaries).IndexName);
    }

    [Fact]
    public async Task Unknown_tables_indexes_actions_and_modes_are_rejected()
    {
        await FailsAsync("ResourceNotFoundException", SetAsync("ENABLE", "absent"));
        await FailsAsync("ResourceNotFoundException", DescribeAsync("absent"));
        await FailsAsync(
            "ResourceNotFoundException",
            _table.Sdk.ListContributorInsightsAsync(new() { TableName = "absent" }, Token));
        await FailsAsync("ValidationException", SetAsync("START"));
        await FailsAsync("ValidationException", SetAsync("ENABLE", mode: "ALL"));
    }

    [Fact]
    public async Task Whole_keys_and_throttled_keys_are_reported()
    {
        Assert.Contains("Contributor Insights", (await _admin.HotKeysAsync(Request(hasSortKey: true))).Refusal);
        await SetAsync("ENABLE");
        await BecomesHotAsync("served", Request(hasSortKey: true), "served 1");
        await _table.TagAsync(RefuseTag, "1");
        await BecomesHotAsync("throttled", Request(isThrottled: true), "throttled");
        Assert.Equal(["served"], await KeysAsync(Request()));
        Assert.NotEmpty((await _admin.HeatMapAsync(_table.Name)).Minutes);
    }

    [Fact]
    public async Task HazardK20_A_new_table_of_the_same_name_has_no_hot_keys()
    {
        await SetAsync("ENABLE");
        await BecomesHotAsync("old", Request(), "old");
        await _table.DeleteAsync();
        await _table.CreateAsync(_table.Define());
        Assert.Empty(await KeysAsync(Request()));
        Assert.Equal("DISABLED", (await DescribeAsync()).ContributorInsightsStatus.Value);
    }

    private HotKeysRequest Request(bool hasSortKey = false, bool isThrottled = false)
        => new() { Table = _table.Name, HasSortKey = hasSortKey, IsThrottled = isThrottled };

    /// <summary>A busy node samples only some requests, so the key is read until it is reported.</summary>
    private Task BecomesHotAsync(string key, HotKeysRequest request, string expected)
        => Eventually.IsSoAsync($"{expected} is the only hot key", async () =>
        {
            await ThrottlingOfAsync(_table.GetAsync(key));
            return (await KeysAsync(request)).SequenceEqual([expected]);
        });

    private async Task<IEnumerable<string>> KeysAsync(HotKeysRequest request)
        => (await _admin.HotKeysAsync(request)).Keys
            .Select(static key => string.Join(' ', key.PartitionKey.Concat(key.SortKey)));

    private async Task<string> SetAsync(string action, string? index = null, string? mode = null)
        => (await _table.Sdk.UpdateContributorInsightsAsync(
            new()
            {
                TableName = _table.Name,
                IndexName = index,
                ContributorInsightsAction = action,
                ContributorInsightsMode = mode is null ? null : new(mode),
            },
            Token)).ContributorInsightsStatus.Value;

    private Task<DescribeContributorInsightsResponse> DescribeAsync(string? index = null)
        => _table.Sdk.DescribeContributorInsightsAsync(new() { TableName = _table.Name, IndexName = index }, Token);
}
