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
}
