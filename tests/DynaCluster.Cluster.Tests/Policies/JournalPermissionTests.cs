using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

[Collection<PolicyServer>]
public sealed class JournalPermissionTests(PolicyServer server)
{
    private const string History = "dynacluster:ReadHistory";
    private const string Rewind = "dynacluster:BeginRewind dynacluster:ReadRewind";

    [Fact]
    public async Task A_history_needs_the_permission_to_get_the_whole_item()
    {
        string table = await server.CreateTableAsync();
        await server.DynaAsync($"backup protect {table}");
        await server.Admin.AllowedAsync(
            "PutItem", $"{{`TableName`:`{table}`,`Item`:{KeyOf("own")[..^1]},`secret`:{{`S`:`hidden`}}}}}}");
        string RequestOf(string key) => $"{{`TableName`:`{table}`,`Key`:{KeyOf(key)}}}";
        await Eventually.IsSoAsync("the journal has the item", async ()
            => (await server.Admin.GrpcAsync("ReadHistory", RequestOf("own"))).Text.Contains("hidden"));
        const string OwnKey = "`ForAllValues:StringEquals`:{`dynamodb:LeadingKeys`:[`own`]}";
        const string KeysOnly = "`ForAllValues:StringEquals`:{`dynamodb:Attributes`:[`pk`,`sk`]},"
            + "`StringEqualsIfExists`:{`dynamodb:Select`:`SPECIFIC_ATTRIBUTES`}";

        PolicyCaller tenant = await server.CreateUserAsync(Allow("*", table, OwnKey));

        Assert.Contains("hidden", (await tenant.GrpcAsync("ReadHistory", RequestOf("own"))).Text);
        Assert.True((await tenant.GrpcAsync("ReadHistory", RequestOf("other"))).IsDenied);
        string[][] others =
        [
            [Allow(History, table)], [Allow("GetItem", table)],
            [Allow(History, table), Allow("GetItem", table, KeysOnly)],
            [Allow("*", table), Deny("GetItem", table, OwnKey)],
        ];
        await Assert.AllAsync(others, async policy => Assert.True(
            (await (await server.CreateUserAsync(policy)).GrpcAsync("ReadHistory", RequestOf("own"))).IsDenied));
    }

    [Theory]
    [InlineData("BeginRewind", "PutItem")]
    [InlineData("BeginRewind", "DeleteItem")]
    [InlineData("ReadRewind", "Scan")]
    public async Task A_rewind_needs_its_own_action_and_obeys_the_Deny_of_what_it_does(string method, string denied)
    {
        string table = await server.CreateTableAsync();
        async Task<Reply> CallAsync(params string[] policy)
            => await (await server.CreateUserAsync(policy)).GrpcAsync(method, $"{{`TableName`:`{table}`}}");

        Assert.Contains("has no journal", (await CallAsync(Allow(Rewind, table))).Text);
        Assert.True((await CallAsync(Allow("dynamodb:*", table))).IsDenied);
        Assert.True((await CallAsync(Allow(Rewind, table), Deny(denied, table))).IsDenied);
    }

    [Theory]
    [InlineData("BeginAimedRewind", "`Filter`:{`FilterExpression`:`attribute_exists(secret)`}")]
    [InlineData("ReadAimedRewind", "`Filter`:{`FilterExpression`:`attribute_exists(secret)`}")]
    [InlineData("ReadAimedRewind", "`Sample`:1")]
    public async Task A_filter_or_a_sample_needs_the_history_of_every_whole_item(string method, string aim)
    {
        string table = await server.CreateTableAsync();
        async Task<Reply> CallAsync(string members, params string[] policy)
            => await (await server.CreateUserAsync([Allow(Rewind, table), .. policy]))
                .GrpcAsync(method, $"{{`Window`:{{`TableName`:`{table}`}},{members}}}");
        const string OwnKey = "`ForAllValues:StringEquals`:{`dynamodb:LeadingKeys`:[`own`]}";
        const string Secret = "`ForAnyValue:StringEquals`:{`dynamodb:Attributes`:[`secret`]}";

        Assert.Contains("has no journal", (await CallAsync(aim, Allow($"{History} GetItem", table))).Text);
        Assert.Contains("has no journal", (await CallAsync("`Attributes`:[`secret`]")).Text);
        string[][] others =
        [
            [Allow(History, table)], [Allow("GetItem", table)], [Allow($"{History} GetItem", table, OwnKey)],
            [Allow("*", table), Deny("GetItem", table, Secret)], [Allow("*", table), Deny(History, table, OwnKey)],
        ];
        await Assert.AllAsync(others, async policy => Assert.True((await CallAsync(aim, policy)).IsDenied));
    }

    [Theory]
    [InlineData("PutItem", "`ForAnyValue:StringLike`:{`dynamodb:LeadingKeys`:[`their-*`]}", "Changed Created Deleted")]
    [InlineData("UpdateItem", "`ForAnyValue:StringLike`:{`dynamodb:LeadingKeys`:[`their-c*`]}", "Changed Created")]
    [InlineData(
        "DeleteItem", "`ForAllValues:StringNotLike`:{`dynamodb:LeadingKeys`:[`own-*`]}", "Changed Created Deleted")]
    [InlineData("UpdateItem", "`ForAnyValue:StringEquals`:{`dynamodb:Attributes`:[`their`]}", "Changed Created")]
    public async Task A_rewind_leaves_the_items_alone_that_its_caller_is_denied(
        string action, string condition, string denied)
    {
        string table = await server.CreateTableAsync(
            keys: ["own-changed", "own-deleted", "their-changed", "their-deleted"]);
        string window = await WriteWindowAsync(table);
        PolicyCaller tenant = await server.CreateUserAsync(Allow(Rewind, table), Deny(action, table, condition));
        string expected = string.Join(' ', denied.Split(' ').Select(static one => "their-" + one.ToLowerInvariant()));
        Assert.Equal(expected, await OutcomesAsync(tenant, window, "DENIED"));

        await RewindAsync(tenant, window);

        Assert.Equal(expected, await OutcomesAsync(tenant, window, "DENIED"));
        Assert.Equal(expected, await OutcomesAsync(server.Admin, window, "PENDING"));
        Assert.StartsWith("own-changed own-created own-deleted", await OutcomesAsync(tenant, window, "RESTORED"));
        await RewindAsync(server.Admin, window);
        Assert.Equal(6, (await OutcomesAsync(tenant, window, "RESTORED")).Split(' ').Length);
    }

    [Fact]
    public async Task A_window_is_rewound_again_after_the_Deny_of_its_caller_is_narrowed()
    {
        string table = await server.CreateTableAsync(keys: ["own-changed", "their-changed"]);
        string window = await WriteWindowAsync(table);
        PolicyCaller tenant = await server.CreateUserAsync(Allow(Rewind, table));
        async Task<string> RewindUnderAsync(string pattern)
        {
            string deny = Deny("PutItem", table, $"`ForAnyValue:StringLike`:{{`dynamodb:LeadingKeys`:[`{pattern}`]}}");
            string policy = Quoted(deny.Replace("`Effect`", $"`Principal`:{{`AWS`:`{tenant.Arn}`}},`Effect`"));
            await server.Admin.AllowedAsync(
                "PutResourcePolicy", $"{{`ResourceArn`:`{ArnOf(table)}`,`Policy`:{policy}}}");
            await RewindAsync(tenant, window);
            return await OutcomesAsync(tenant, window, "RESTORED");
        }

        Assert.Equal("", await RewindUnderAsync("*"));
        Assert.Equal("own-changed own-created", await RewindUnderAsync("their-*"));
    }

    /// <summary>Changes, creates and deletes one item of each owner. The first two get the owner's attribute.</summary>
    /// <returns>The request for a rewind of these writes.</returns>
    private async Task<string> WriteWindowAsync(string table)
    {
        static async Task<long> MarkTimeAsync()
        {
            static long NowMs() => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
            long next = NowMs() + 1;
            await Eventually.IsSoAsync("the time has passed", () => Task.FromResult(NowMs() > next));
            return next;
        }

        await server.DynaAsync($"backup protect {table}");
        await Eventually.IsSoAsync("the table has a base copy", async () => !(await server.Admin.GrpcAsync(
            "ReadHistory", $"{{`TableName`:`{table}`,`Key`:{KeyOf("own")}}}")).Text.Contains("base copy"));
        long from = await MarkTimeAsync();
        foreach (string owner in new[] { "own", "their" })
        {
            foreach (string key in new[] { $"{owner}-changed", $"{owner}-created" })
            {
                await server.Admin.AllowedAsync(
                    "PutItem", $"{{`TableName`:`{table}`,`Item`:{KeyOf(key)[..^1]},`{owner}`:{{`S`:`bad`}}}}}}");
            }

            await server.Admin.AllowedAsync(
                "DeleteItem", $"{{`TableName`:`{table}`,`Key`:{KeyOf($"{owner}-deleted")}}}");
        }

        return $"{{`tableName`:`{table}`,`fromMs`:{from},`toMs`:{await MarkTimeAsync()}}}";
    }

    private static async Task<string> OutcomesAsync(PolicyCaller caller, string window, string outcome) => string.Join(
        ' ',
        (await caller.HttpAsync("DynaCluster.ReadRewind", window)).Json["entries"]!.AsArray()
            .Where(entry => (string?)entry!["outcome"] == "REWIND_OUTCOME_" + outcome)
            .Select(static entry => (string)entry!["key"]!["values"]!["pk"]!["s"]!).Order());

    private static async Task RewindAsync(PolicyCaller caller, string window)
    {
        string partial = window[..^1] + ",`allowsPartial`:true}";
        Assert.Contains("JOB_PHASE_STARTING", (await caller.HttpAsync("DynaCluster.BeginRewind", partial)).Text);
        await Eventually.IsSoAsync("the rewind is complete", async ()
            => (bool?)(await caller.HttpAsync("DynaCluster.ReadRewind", window)).Json["isComplete"] == true);
    }
}
