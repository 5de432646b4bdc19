using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Policies;
using DynaCluster.Processes;
using DynaCluster.Protocol;

namespace DynaCluster.Cluster.Tests.Jobs;

[Trait("Suite", "backups")]
public sealed class RestoreEverythingTests
{
    private const string Scaling = "AnyScaleFrontendService.", Orders = "`TableName`:`orders`";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task Settings_from_after_the_backup_return_with_the_same_meaning_in_another_account()
    {
        using TemporaryFolder folder = new();
        string key = Path.Combine(folder.Path, "key"), archive = Path.Combine(folder.Path, "archive");
        await File.WriteAllTextAsync(key, new string('a', 64), Token);
        string[] options = ["--auth", "on", "--archive", archive, "--master-key", $"file:{key}"];
        await using PolicyServer lost = new() { Options = options };
        await lost.InitializeAsync();
        PolicyCaller user =
            await lost.CreateUserAsync(PolicyServer.Allow("*", "*"), PolicyServer.Deny("Scan", "orders"));
        await ConfigureAsync(lost, user);
        string settings = await SettingsOfAsync(lost);
        await using PolicyServer server = new() { Options = [.. options, "--account", "111122223333"] };
        await server.InitializeAsync();
        await Eventually.IsSoAsync("the last change is archived", async ()
            => (await server.DynaAsync("backup list --lost")).Contains("unprotected"));
        lost.Process.Kill();

        string cluster = (string)JsonNode.Parse(await server.DynaAsync("backup list --lost --json"))![0]!["id"]!;
        string restore = $"backup restore --cluster {cluster} --all --allow-missing";
        Assert.Contains("The user admin was not restored", await server.DynaAsync(restore, 1));
        Assert.Equal(settings, await SettingsOfAsync(server));
        user = new PolicyCaller(server.Process, user.Key);
        await user.AllowedAsync("DescribeTable", $"{{{Orders}}}");
        Assert.Contains("identity-based", await user.DeniedAsync("Scan", $"{{{Orders}}}"));
        Assert.Contains("resource-based", await user.DeniedAsync("GetItem", ResourceTests.Get("orders")));
        await server.DynaAsync("users delete admin");
        Assert.Contains("\"succeeded\": true", await server.DynaAsync($"{restore} --json"));
    }

    [Fact(Explicit = true)]
    public async Task A_table_gets_its_settings_although_its_policy_denies_them_to_everyone()
    {
        using TemporaryFolder archive = new();
        string[] options = ["--auth", "on", "--archive", archive.Path];
        await using PolicyServer lost = new() { Options = options }, server = new() { Options = options };
        await lost.InitializeAsync();
        await lost.BackUpAsync(await lost.CreateTableAsync("orders", "`DeletionProtectionEnabled`:true,", "a"));
        await lost.Admin.AllowedAsync(
            "UpdateTimeToLive", $"{{{Orders},`TimeToLiveSpecification`:{{`Enabled`:true,`AttributeName`:`ends`}}}}");
        await lost.DynaAsync("backup schedule orders --every 24h --keep 3");
        string arn = $"`ResourceArn`:`{PolicyServer.ArnOf("orders")}`";
        await lost.Admin.AllowedAsync("PutResourcePolicy", $"{{{arn},`Policy`:" + PolicyServer.Quoted(
            PolicyServer.Statement("Deny", "Update* Describe* CreateBackup Restore*", "*", "`Principal`:`*`")) + "}");
        await lost.CreateTableAsync("unprotected");
        await server.InitializeAsync();
        await Eventually.IsSoAsync("the last change is archived", async ()
            => (await server.DynaAsync("backup list --lost")).Contains("unprotected"));
        string cluster = (string)JsonNode.Parse(await server.DynaAsync("backup list --lost --json"))![0]!["id"]!;
        Job backup = (await lost.Operator.ListJobsAsync(JobKind.Backup, null, Token))[0];
        string timeline = (await lost.Operator.ArchiveStatusAsync(Token)).Timeline;
        Assert.True((await server.Admin.GrpcAsync(
            "BeginRestore", $"{{`source`:{{`timeline`:`{timeline}`,`backup`:{backup.Id}}},`targetName`:`orders`}}"))
            .IsDenied);

        // The root key is exempt from the archived policy.
        for (int run = 0; run < 2; run++)
        {
            Assert.Contains("1 of 2", await server.DynaAsync($"backup restore --cluster {cluster} --all", 1));
        }

        await server.Admin.DeniedAsync("DescribeTable", $"{{{Orders}}}");
        await server.Admin.AllowedAsync("DeleteResourcePolicy", $"{{{arn}}}");
        JsonNode table = (await server.Admin.AllowedAsync("DescribeTable", $"{{{Orders}}}"))["Table"]!;
        Assert.Equal(
            "ACTIVE true NEW_IMAGE",
            $"{table["TableStatus"]} {table["DeletionProtectionEnabled"]} {table["StreamSpecification"]![1]}");
        Assert.Contains("ENABLED", (await server.Admin.HttpAsync("DescribeTimeToLive", $"{{{Orders}}}")).Text);
        Assert.Contains("orders", await server.DynaAsync("backup status"));
    }

    private static async Task ConfigureAsync(PolicyServer server, PolicyCaller user)
    {
        const string Units = "`ProvisionedThroughput`:{`ReadCapacityUnits`:50,`WriteCapacityUnits`:60}";
        string policy =
            PolicyServer.Quoted(PolicyServer.Statement("Deny", "GetItem", "orders", ResourceTests.To(user)));
        await server.CreateTableAsync("orders", $"`ResourcePolicy`:{policy},", "a");
        await server.BackUpAsync("orders");
        (string Operation, string Members)[] changes =
        [
            ("UpdateTable", $"{Orders},`BillingMode`:`PROVISIONED`,{Units},"
                + $"`GlobalSecondaryIndexUpdates`:[{{`Update`:{{`IndexName`:`by-v`,{Units}}}}}]"),
            ("UpdateTable", Orders + ",`WarmThroughput`:{`ReadUnitsPerSecond`:20000}"),
            ("UpdateContributorInsights", Orders + ",`ContributorInsightsAction`:`ENABLE`"),
            (Scaling + "RegisterScalableTarget", "`ServiceNamespace`:`dynamodb`,`MinCapacity`:7,`MaxCapacity`:77,"
                + "`ResourceId`:`table/orders/index/by-v`,`ScalableDimension`:`dynamodb:index:WriteCapacityUnits`"),
            ("TagResource",
                $"`ResourceArn`:`{await server.StreamOfAsync("orders")}`,`Tags`:[{{`Key`:`a`,`Value`:`b`}}]"),
        ];
        foreach ((string operation, string members) in changes)
        {
            await server.Admin.AllowedAsync(operation, $"{{{members}}}");
            await server.WaitForTableAsync("orders");
        }

        await server.DynaAsync("capacity on");
        await server.CreateTableAsync("unprotected");
    }

    private static async Task<string> SettingsOfAsync(PolicyServer server)
    {
        Task<JsonNode> AskAsync(string operation, string members)
            => server.Admin.AllowedAsync(operation, $"{{{members}}}");
        JsonNode table = (await AskAsync("DescribeTable", Orders))["Table"]!;
        JsonNode targets = await AskAsync(Scaling + "DescribeScalableTargets", "`ServiceNamespace`:`dynamodb`");
        return string.Join(
            ' ',
            table["ProvisionedThroughput"]!["WriteCapacityUnits"],
            table["WarmThroughput"],
            targets["ScalableTargets"]![0]!["MaxCapacity"],
            (await AskAsync("DescribeContributorInsights", Orders))["ContributorInsightsStatus"],
            await AskAsync("ListTagsOfResource", $"`ResourceArn`:`{table["LatestStreamArn"]}`"),
            JsonNode.Parse(await server.DynaAsync("capacity --json"))!["mode"]);
    }
}
