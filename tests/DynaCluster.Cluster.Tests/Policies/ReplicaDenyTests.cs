using DynaCluster.Cluster.Tests.Fixtures;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

public sealed class ReplicaDenyTests
{
    private const string There = "arn:aws:dynamodb:eu-west-1:000000000000:table/";

    [Theory(Explicit = true)]
    [InlineData("Create", "*", "*", "`StringEquals`:{`aws:RequestedRegion`:`ap-south-1`}")]
    [InlineData("Create", "PutItem", "arn:aws:dynamodb:ap-south-1:000000000000:table/*", "")]
    [InlineData("Delete", "DeleteTableReplica", "arn:aws:dynamodb:ap-south-1:000000000000:table/*", "")]
    public async Task The_region_of_a_witness_is_authorized_like_that_of_a_replica(
        string change, string action, string resource, string condition)
    {
        await using PolicyServer us = new();
        await us.InitializeAsync();
        string table = await us.CreateTableAsync();
        PolicyCaller user = await us.CreateUserAsync(Allow("*", "*"), Deny(action, resource, condition));
        string Request(string replica, string witness) => $"{{`TableName`:`{table}`,"
            + (change == "Create" ? "`MultiRegionConsistency`:`STRONG`," : "")
            + $"`ReplicaUpdates`:[{{`{change}`:{{`RegionName`:`{replica}`}}}}],"
            + $"`GlobalTableWitnessUpdates`:[{{`{change}`:{{`RegionName`:`{witness}`}}}}]}}";

        await user.DeniedAsync("UpdateTable", Request("eu-west-1", "ap-south-1"));
        Assert.False((await user.HttpAsync("UpdateTable", Request("eu-west-1", "us-west-2"))).IsDenied);
    }

    [Fact(Explicit = true)]
    public async Task HazardS36_A_replica_is_protected_by_its_own_policy_and_tags_also_while_it_is_unreachable()
    {
        await using PolicyServer us = new(), eu = new() { Region = "eu-west-1" };
        await us.InitializeAsync();
        await eu.InitializeAsync();
        await us.DynaAsync($"region add eu-west-1 --endpoints {new Uri(eu.Process.Grpc).Authority}");
        await eu.DynaAsync("users create ann");
        PolicyCaller ann = await us.CreateUserWithAsync(new() { Name = "ann" }, Policy(
            Allow("dynamodb:*", ArnOf("*")), Deny("CreateTable", "*", "`Null`:{`aws:RequestTag/team`:`true`}")));
        foreach (string table in (string[])["kept", "gone"])
        {
            await ann.AllowedAsync("UpdateTable", Replica("Create", await us.CreateTableAsync(table, keys: "a")));
            await eu.WaitForTableAsync(table);
            await us.WaitForTableAsync(table);
            string guard = $"{{`ResourceArn`:`{There}{table}`,`Tags`:[{{`Key`:`k`,`Value`:`v`}}],`Policy`:" + Quoted(
                Statement("Deny", "DeleteTable Update*", "*", $"`Principal`:{{`AWS`:`{ann.Arn}`}}")) + "}";
            await eu.Admin.AllowedAsync("TagResource", guard);
            await eu.Admin.AllowedAsync("PutResourcePolicy", guard);
        }

        Assert.Contains("resource-based", await ann.DeniedAsync("UpdateTable", Replica("Delete", "kept")));
        await ann.DeniedAsync("UpdateGlobalTable", Replica("Delete", "kept").Replace("TableName", "GlobalTableName"));
        await ann.DeniedAsync(
            "UpdateTimeToLive", "{`TableName`:`kept`,`TimeToLiveSpecification`:{`Enabled`:true,`AttributeName`:`sk`}}");
        foreach (string condition in (string[])["`aws:ResourceTag/k`:`v`", "`aws:RequestedRegion`:`eu-west-1`"])
        {
            await (await us.CreateUserAsync(Allow("*", "*"), Deny("*", "*", $"`StringEquals`:{{{condition}}}")))
                .DeniedAsync("UpdateTable", Replica("Delete", "kept"));
        }

        const string Shared = "{`TableName`:`kept`,`OnDemandThroughput`:{`MaxWriteRequestUnits`:9}}";
        await ann.DeniedAsync("UpdateTable", Shared);
        await ann.AllowedAsync("UpdateTable", "{`TableName`:`kept`,`DeletionProtectionEnabled`:false}");
        PolicyCaller confined = await us.CreateUserAsync(
            Allow("*", "*"), Deny("*", "*", "`StringNotEquals`:{`aws:RequestedRegion`:`us-east-1`}"));
        await confined.AllowedAsync("UpdateTable", Shared);
        await Eventually.IsSoAsync("the replica's region audits the setting", () => Task.FromResult(Directory
            .EnumerateFiles(eu.At("data/audit")).Any(file => File.ReadAllText(file).Contains("[\"capacity\"]"))));
        await us.WaitForTableAsync("kept");

        eu.Process.Kill();
        await eu.Process.WaitForExitAsync(TimeSpan.FromSeconds(30));
        await ann.AllowedAsync("UpdateTable", Replica("Delete", "kept"));
        await us.Admin.AllowedAsync("UpdateTable", Replica("Delete", "gone"));
        await eu.RestartAsync();
        await Eventually.IsSoAsync("one replica is kept and one deleted", async ()
            => eu.Process.Output.Contains("denies the deletion")
                && (await eu.Admin.AllowedAsync("ListTables", "{}"))["TableNames"]!.AsArray().Count == 1);
        Assert.Equal(1, (int)(await eu.Admin.AllowedAsync("Scan", "{`TableName`:`kept`}"))["Count"]!);
    }

    [Fact(Explicit = true)]
    public async Task Strict_validation_needs_the_Allows_of_AWS_and_rejects_the_policies_that_AWS_rejects()
    {
        await using PolicyServer server = new() { Options = ["--auth", "on", "--strict-validation"] };
        await server.InitializeAsync();
        string table = await server.CreateTableAsync();
        PolicyCaller user = await server.CreateUserAsync(Allow("dynamodb:*", table));
        Assert.Contains(There, await user.DeniedAsync("UpdateTable", Replica("Create", table)));
        async Task<string> PutAsync(string action, string path) => (await user.HttpAsync(
            "PutResourcePolicy",
            $"{{`ResourceArn`:`{ArnOf(table)}`,`Policy`:"
                + Quoted(Statement("Deny", action, table + path, "`Principal`:`*`")) + "}")).Text;
        Assert.Contains("action names are invalid", await PutAsync("GetRecords", "/*"));
        Assert.Contains("action names are invalid", await PutAsync("dynamodb:*", "/backup/*"));
        Assert.Contains("RevisionId", await PutAsync("dynamodb:*", "/*"));
    }

    private static string Replica(string verb, string table)
        => $"{{`TableName`:`{table}`,`ReplicaUpdates`:[{{`{verb}`:{{`RegionName`:`eu-west-1`}}}}]}}";
}
