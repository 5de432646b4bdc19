using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>Denies of other services, hidden keys, and what the audit log says of a change.</summary>
[Collection<PolicyServer>]
public sealed class IndirectDenyTests(PolicyServer server)
{
    private const string Users = "arn:aws:iam::000000000000:user/";
    private const string Stream = "arn:aws:kinesis:us-east-1:000000000000:stream/";

    [Theory]
    [InlineData("iam:*", "*", "", true, true)]
    [InlineData("iam:AttachUserPolicy", "*", "`StringEquals`:{`iam:PolicyARN`:`x`}", true, true)]
    [InlineData("iam:*", Users + "made-*", "", true, true)]
    [InlineData("iam:*", Users + "admin", "", false, true)]
    [InlineData("iam:*", "*", "`StringEquals`:{`aws:username`:`other`}", false, false)]
    [InlineData("iam:PassRole iam:List*", "*", "", false, false)]
    [InlineData("*", Users + "*", "", false, false)]
    public async Task A_Deny_of_an_IAM_write_stops_changes_and_exports_of_identities(
        string actions, string resource, string condition, bool deniesChanges, bool deniesExport)
    {
        PolicyCaller user = await server.CreateUserAsync(Allow("*", "*"), Deny(actions, resource, condition));
        string name = server.NewName("made");
        Assert.All(
            [
                await user.GrpcAsync("CreateKey", $"{{`user`:`{name}`}}"),
                await user.HttpAsync("DynaCluster.CreateKey", $"{{`user`:`{name}`}}"),
                await user.GrpcAsync("ChangeAccess", $"{{`action`:3,`record`:{{`kind`:1,`name`:`{name}`}}}}"),
            ],
            reply => Assert.Equal((deniesChanges, !deniesChanges), (reply.IsDenied, reply.IsOk)));
        Assert.Equal(deniesExport, (await user.GrpcAsync("ExportIdentities", "{}")).IsDenied);
        Assert.True((await user.GrpcAsync("ListKeys", "{}")).IsOk);
    }

    [Theory]
    [InlineData("kinesis:*", "out", "Enable", true)]
    [InlineData("kinesis:PutRecords", "out", "Update", true)]
    [InlineData("kinesis:*", "out", "Disable", false)]
    [InlineData("kinesis:*", "other", "Enable", false)]
    [InlineData("*", "out", "Enable", false)]
    public async Task A_Deny_of_Kinesis_stops_a_destination(string action, string name, string verb, bool denies)
    {
        PolicyCaller user = await server.CreateUserAsync(Allow("dynamodb:*", "*"), Deny(action, Stream + name));
        string request = $"{{`TableName`:`absent`,`StreamArn`:`{Stream}out`}}";
        Assert.Equal(denies, (await user.HttpAsync(verb + "KinesisStreamingDestination", request)).IsDenied);
    }

    [Theory]
    [InlineData("`pk`,`sk`", true)]
    [InlineData("`pk`,`v`", true)]
    [InlineData("`pk`,`sk`,`v`", false)]
    public async Task HazardS35_A_page_key_needs_permission_for_its_attributes(string visible, bool isDenied)
    {
        string table = await server.CreateTableAsync(keys: ["a", "b"]);
        PolicyCaller user = await server.CreateUserAsync(
            Allow("Scan PartiQLSelect", "*", $"`ForAllValues:StringEquals`:{{`dynamodb:Attributes`:[{visible}]}}"));
        string scan = $"`TableName`:`{table}`,`IndexName`:`by-v`,`ProjectionExpression`:`pk`";
        await Eventually.IsSoAsync(
            "one page has both", async () => (int)(await user.AllowedAsync("Scan", $"{{{scan}}}"))["Count"]! == 2);
        foreach ((string operation, string members) in new[]
        {
            ("Scan", $"{scan},`Limit`:1"),
            ("Scan", $"{scan},`ExclusiveStartKey`:{{`v`:{{`S`:`x`}},{KeyOf("a")[1..]}"),
            ("ExecuteStatement", $"`Statement`:`SELECT pk FROM \\`{table}\\`.\\`by-v\\``,`Limit`:1"),
        })
        {
            Assert.All(
                [await user.HttpAsync(operation, $"{{{members}}}"), await user.GrpcAsync(operation, $"{{{members}}}")],
                reply => Assert.Equal((isDenied, !isDenied), (reply.IsDenied, reply.IsOk)));
        }
    }

    [Fact]
    public async Task A_user_who_is_confined_to_a_table_still_changes_its_stream_and_index()
    {
        string table = await server.CreateTableAsync(more: "`Tags`:[{`Key`:`team`,`Value`:`a`}],");
        PolicyCaller user = await server.CreateUserAsync(
            Allow("*", "*"), Deny("*", table).Replace("`Resource`", "`NotResource`"),
            Deny("*", "*", "`StringNotEquals`:{`aws:ResourceTag/team`:`a`}"));
        await user.AllowedAsync("UpdateTable", $$"""
            {`TableName`:`{{table}}`,`StreamSpecification`:{`StreamEnabled`:false},
             `GlobalSecondaryIndexUpdates`:[{`Delete`:{`IndexName`:`by-v`} }]}
            """);
    }

    [Fact]
    public async Task Denies_of_other_actions_and_other_teams_leave_an_owner_the_operator_methods()
    {
        string table = await server.CreateTableAsync(more: "`Tags`:[{`Key`:`team`,`Value`:`a`}],");
        JobId backup = JobId.Parse(JobKind.Backup, (await server.BackUpAsync(table)).Split('/')[^1])!;
        PolicyCaller user = await server.CreateUserAsync(
            Allow("*", "*"), Deny("dynacluster:*", "*").Replace("`Action`", "`NotAction`"), Deny("iam:*", "*"),
            Deny("*", ArnOf("*"), "`StringNotEquals`:{`aws:ResourceTag/team`:`a`}"));
        Assert.True((await user.GrpcAsync("BeginVerify", $"{{`backup`:{backup}}}")).IsOk);
        Assert.True((await user.GrpcAsync(
            "ChangeAccess", $"{{`action`:1,`record`:{{`kind`:5,`name`:`{table}`,`ranges`:[`192.0.2.8/30`]}}}}")).IsOk);
    }

    [Fact]
    public async Task The_audit_line_of_a_task_names_its_node()
    {
        await server.Admin.GrpcAsync("BeginTask", "{`task`:{`node`:4711}}");
        await Eventually.IsSoAsync("the line is written", () => Task.FromResult(
            Directory.EnumerateFiles(server.At("data/audit")).SelectMany(File.ReadAllLines)
                .Any(static line => line.Contains("BeginTask") && line.Contains("\"node\":\"4711\""))));
    }
}
