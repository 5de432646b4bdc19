using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>Resource policies, and the operations that reach a table's items without naming them.</summary>
[Collection<PolicyServer>]
public sealed class ResourceTests(PolicyServer server)
{
    private const string Everyone = "`Principal`:`*`";

    [Fact]
    public async Task A_resource_policy_is_stored_by_revision_and_enforced()
    {
        string table = await server.CreateTableAsync();
        PolicyCaller user = await server.CreateUserAsync();
        string arn = $"`ResourceArn`:`{ArnOf(table)}`";
        string policy = $"`Policy`:{Quoted(Statement("Allow", "GetItem", table, To(user)))}";
        Assert.Contains("PolicyNotFound", (await server.Admin.HttpAsync("GetResourcePolicy", $"{{{arn}}}")).Text);
        await user.DeniedAsync("GetItem", Get(table));

        string first = $"{{{arn},{policy},`ExpectedRevisionId`:`NO_POLICY`}}";
        string? revision = (string?)(await server.Admin.AllowedAsync("PutResourcePolicy", first))["RevisionId"];
        await user.AllowedAsync("GetItem", Get(table));
        Assert.Contains("ValidationException", (await user.HttpAsync("GetItem", "{}")).Text);
        await user.DeniedAsync("GetResourcePolicy", $"{{{arn}}}");
        Assert.Contains("PolicyNotFound", (await server.Admin.HttpAsync("PutResourcePolicy", first)).Text);
        JsonNode stored = (await server.Admin.GrpcAsync("GetResourcePolicy", $"{{{arn}}}")).Json;
        Assert.Equal(revision, (string?)stored["revisionId"]);
        Assert.Contains(user.Arn, (string?)stored["policy"]);

        await server.Admin.AllowedAsync("DeleteResourcePolicy", $"{{{arn},`ExpectedRevisionId`:`{revision}`}}");
        await user.DeniedAsync("GetItem", Get(table));
    }

    [Theory]
    [InlineData("Allow", "GetItem", Everyone, "unbounded access")]
    [InlineData("Allow", "GetItem", "`Principal`:{`AWS`:`arn:aws:iam::000000000000:user/absent`}", "no user absent")]
    [InlineData("Deny", "GetItems", Everyone, "line 1")]
    public async Task An_unsafe_or_invalid_resource_policy_creates_no_table(
        string effect, string action, string principal, string reason)
    {
        string table = server.NewName("table");
        Reply reply = await server.Admin.HttpAsync(
            "CreateTable",
            Definition(table, $"`ResourcePolicy`:{Quoted(Statement(effect, action, table, principal))},"));
        Assert.Contains(reason, reply.Text, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("NotFound", (await server.Admin.HttpAsync("DescribeTable", Get(table))).Text);
    }

    [Fact]
    public async Task A_policy_locks_out_its_author_only_if_confirmed_and_never_the_root()
    {
        string table = await server.CreateTableAsync();
        string put =
            $"`ResourceArn`:`{ArnOf(table)}`,`Policy`:{Quoted(Statement("Deny", "dynamodb:*", table, Everyone))}";
        Assert.False((await server.Admin.HttpAsync("PutResourcePolicy", $"{{{put}}}")).IsOk);
        await server.Admin.AllowedAsync("PutResourcePolicy", $"{{{put},`ConfirmRemoveSelfResourceAccess`:true}}");
        await server.Admin.DeniedAsync("DeleteResourcePolicy", $"{{{put}}}");
        PolicyCaller root = new(server.Process, OperatorFile.Read(server.At("data")).Credentials);
        await root.DeniedAsync("GetItem", Get(table));
        await root.AllowedAsync("DeleteResourcePolicy", $"{{{put}}}");
        await server.Admin.AllowedAsync("GetItem", Get(table));
    }

    [Fact]
    public async Task HazardS05_A_denied_table_looks_like_a_missing_one_even_for_an_invalid_request()
    {
        string table = server.NewName("table");
        PolicyCaller user = await server.CreateUserAsync(Allow("dynamodb:*", "own"));
        (string, string)[] requests =
        [
            ("GetItem", $"{{`TableName`:`{table}`,`Key`:{{`wrong`:{{`S`:`a`}}}}}}"), ("DeleteTable", Get(table)),
            ("Scan", $"{{`TableName`:`{table}`,`IndexName`:`by-v`}}"), ("Scan", $"{{`TableName`:`{table}`,`Limit`:0}}"),
            ("ExecuteStatement", $"{{`Statement`:`INSERT INTO \\`{table}\\` VALUE {{'wrong': 1}}`}}"),
            ("TransactGetItems", $"{{`TransactItems`:[{{`Get`:{Get(table)}}}]}}"),
        ];
        Task<Reply[]> AskAsync() => Task.WhenAll(requests.Select(one => user.HttpAsync(one.Item1, one.Item2)));
        Reply[] missing = await AskAsync();
        await server.CreateTableAsync(table);
        Assert.Equal(missing, await AskAsync());
        Assert.All(missing, static reply => Assert.True(reply.IsDenied, reply.Text));
        Assert.DoesNotContain(
            table, (await user.GrpcAsync("DescribePartitions", $"{{`TableNames`:[`{table}`]}}")).Json.ToJsonString());
    }

    [Fact]
    public async Task HazardS06_Storing_a_policy_warns_that_ForAllValues_allows_a_scan()
    {
        AccessChangeResponse stored = await server.ChangeAsync(AccessAction.Create, new()
        {
            Kind = AccessKind.Policy,
            Name = server.NewName("policy"),
            Document = Policy(Allow("Query Scan", "*", "`ForAllValues:StringEquals`:{`dynamodb:LeadingKeys`:`a`}")),
        });
        Assert.Contains("Scan", Assert.Single(stored.Warnings));
    }

    [Fact]
    public async Task HazardS08_A_recreated_user_does_not_get_the_grants_of_its_name()
    {
        string table = await server.CreateTableAsync();
        PolicyCaller user = await server.CreateUserAsync();
        string role = await server.CreateRoleAsync(user, Allow("GetItem", table));
        await PutAsync(ArnOf(table), Statement("Allow", "GetItem", table, To(user)));
        await user.AllowedAsync("GetItem", Get(table));
        await server.ChangeAsync(AccessAction.Delete, new() { Kind = AccessKind.User, Name = user.Name });
        PolicyCaller again = await server.CreateUserWithAsync(new() { Name = user.Name }, null);
        await again.DeniedAsync("GetItem", Get(table));
        Assert.Contains(
            "AccessDenied",
            (await Assert.ThrowsAsync<HttpRequestException>(() => server.AssumeAsync(again, role))).Message);
    }

    [Fact]
    public async Task HazardS16_Load_needs_the_permission_to_write_and_to_import()
    {
        string table = await server.CreateTableAsync();
        string rows = $"`Rows`:[{{`Json`:`{Convert.ToBase64String("""{"pk":{"S":"a"},"sk":{"N":"1"}}"""u8)}`}}]";
        PolicyCaller loader = await server.CreateUserAsync(Allow("dynacluster:Load", "*"));
        PolicyCaller writer = await server.CreateUserAsync(Allow("dynacluster:Load BatchWriteItem", "*"));
        Assert.True((await loader.GrpcAsync("Load", $"{{`TableName`:`{table}`,{rows}}}")).IsDenied);
        Assert.True((await writer.GrpcAsync("Load", $"{{`TableName`:`{table}`,{rows}}}")).IsOk);
        Assert.Contains(
            "ImportTable", (await writer.GrpcAsync("Load", $"{{`TableName`:`{table}`,`Job`:1,{rows}}}")).Text);
    }

    [Fact]
    public async Task HazardS17_A_backup_is_restored_only_with_permission_for_its_source()
    {
        string table = await server.CreateTableAsync(keys: "a");
        string copy = server.NewName("copy");
        string restore = $"{{`BackupArn`:`{await server.BackUpAsync(table)}`,`TargetTableName`:`{copy}`}}";
        await (await server.CreateUserAsync(Allow("dynamodb:*", copy))).DeniedAsync("RestoreTableFromBackup", restore);
        PolicyCaller user = await server.CreateUserAsync(Allow("dynamodb:*", "*"));
        foreach (string denied in (string[])["dynamodb:*", "GetItem Query Scan"])
        {
            await PutAsync(ArnOf(table), Statement("Deny", denied, table, To(user)));
            Assert.Contains("resource-based", await user.DeniedAsync("RestoreTableFromBackup", restore));
        }

        await server.Admin.AllowedAsync("DeleteResourcePolicy", $"{{`ResourceArn`:`{ArnOf(table)}`}}");
        await user.AllowedAsync("RestoreTableFromBackup", restore);
    }

    [Fact]
    public async Task HazardS17_Naming_the_timeline_of_the_archive_does_not_bypass_a_deny()
    {
        string table = await server.CreateTableAsync(keys: "a");
        await server.BackUpAsync(table);
        CancellationToken token = TestContext.Current.CancellationToken;
        Job backup = Assert.Single(await server.Operator.ListJobsAsync(JobKind.Backup, table, token));
        string timeline = $"`timeline`:`{backup.Directory.Split("/backups/")[0]}`";
        string ofBackup = $"{{{timeline},`backup`:{backup.Id}}}";
        Assert.True((await (await server.CreateUserAsync(Allow("*", "*"))).GrpcAsync("ReadArchive", ofBackup)).IsOk);
        PolicyCaller user = await server.CreateUserAsync(Allow("*", "*"), Deny("*", table));
        await server.Admin.AllowedAsync("DeleteTable", Get(table));
        string withoutKind = $"{{{timeline},`backup`:{new JobId(backup.Id) { Kind = default }}}}";
        // The catalog does not list a backup of an earlier timeline, so only its manifest names the table.
        string earlier = $"{backup.Directory.Split('/')[0]}/20200101000000-0000abcd";
        JobId other = new(backup.Id) { CreatedAtMs = backup.Id.CreatedAtMs + 1 };
        string copy = Directory.CreateDirectory(server.At($"data/archive/{earlier}/backups/{other.Name}")).FullName;
        Array.ForEach(
            Directory.GetFiles(server.At($"data/archive/{backup.Directory}")),
            file => File.Copy(file, Path.Combine(copy, Path.GetFileName(file))));
        string unlisted = $"{{`timeline`:`{earlier}`,`backup`:{other}}}";
        foreach (string source in (string[])[ofBackup, withoutKind, unlisted, $"{{{timeline},`tableName`:`{table}`}}"])
        {
            Assert.True((await user.GrpcAsync("ReadArchive", source)).IsDenied, source);
            Assert.True((await user.GrpcAsync("BeginRestore", $"{{`source`:{source},`targetName`:`copy`}}")).IsDenied);
        }
    }

    [Fact]
    public async Task HazardS18_Exports_and_imports_need_permission_for_the_bucket_and_prefix()
    {
        string table = await server.CreateTableAsync();
        PolicyCaller user = await server.CreateUserAsync(
            Allow("dynamodb:*", "*"), Allow("s3:*", "arn:aws:s3:::exports arn:aws:s3:::exports/own/*"));
        string Export(string prefix) => $"{{`TableArn`:`{ArnOf(table)}`,`S3Bucket`:`exports`,`S3Prefix`:`{prefix}`}}";
        string Import(string prefix) => $$"""
            {`S3BucketSource`:{`S3Bucket`:`exports`,`S3KeyPrefix`:`{{prefix}}`},`InputFormat`:`CSV`,
             `TableCreationParameters`:{`TableName`:`imported`,`BillingMode`:`PAY_PER_REQUEST`,
               `KeySchema`:[{`AttributeName`:`k`,`KeyType`:`HASH`}],
               `AttributeDefinitions`:[{`AttributeName`:`k`,`AttributeType`:`S`}]} }
            """;
        foreach (string prefix in (string[])["own", "own2", "other"])
        {
            Directory.CreateDirectory(server.At($"buckets/exports/{prefix}"));
            File.WriteAllText(server.At($"buckets/exports/{prefix}/a.csv"), "k\na\n");
        }

        Assert.Contains("s3:PutObject", await user.DeniedAsync("ExportTableToPointInTime", Export("other")));
        Assert.Contains("RecoveryUnavailable", (await user.HttpAsync("ExportTableToPointInTime", Export("own"))).Text);
        Assert.Contains("s3:GetObject", await user.DeniedAsync("ImportTable", Import("other/")));
        Assert.Contains("s3:GetObject", await user.DeniedAsync("ImportTable", Import("own")));
        await user.AllowedAsync("ImportTable", Import("own/"));
    }

    [Fact]
    public async Task HazardS19_A_new_replica_needs_more_than_UpdateTable()
    {
        string table = await server.CreateTableAsync();
        string update = $"{{`TableName`:`{table}`,`ReplicaUpdates`:[{{`Create`:{{`RegionName`:`eu-west-1`}}}}]}}";
        async Task<string> DenialAsync(string actions)
            => await (await server.CreateUserAsync(Allow(actions, table))).DeniedAsync("UpdateTable", update);
        Assert.Contains("dynamodb:CreateTableReplica", await DenialAsync("UpdateTable Scan"));
        Assert.Contains("dynamodb:Scan", await DenialAsync("UpdateTable CreateTableReplica"));
    }

    [Fact]
    public async Task HazardS22_A_table_has_its_policy_at_once_and_a_stream_keeps_its_policy_without_the_table()
    {
        string table = server.NewName("table");
        PolicyCaller user = await server.CreateUserAsync(Allow("dynamodb:*", "*"));
        await server.Admin.AllowedAsync(
            "CreateTable",
            Definition(table, $"`ResourcePolicy`:{Quoted(Statement("Deny", "Describe*", table, To(user)))},"));
        await user.DeniedAsync("DescribeTable", Get(table));
        await server.WaitForTableAsync(table);
        string stream = await server.StreamOfAsync(table);
        string read = $"{{`ShardIterator`:`{await server.IteratorOfAsync(stream)}`}}";
        await user.AllowedAsync("GetRecords", read);
        await PutAsync(stream, Statement("Deny", "GetRecords", stream, To(user)));
        await user.AllowedAsync("DeleteTable", Get(table));
        await Eventually.IsSoAsync(
            "it is gone", async () => !(await server.Admin.HttpAsync("DescribeTable", Get(table))).IsOk);
        await user.DeniedAsync("GetRecords", read);
        await server.CreateTableAsync(table);
        await user.AllowedAsync("DescribeTable", Get(table));
    }

    [Fact]
    public async Task HazardS23_Tags_count_as_they_were_before_the_request_and_no_decision_outlives_them()
    {
        string table = await server.CreateTableAsync();
        PolicyCaller user = await server.CreateUserWithAsync(new() { Tags = { ["team"] = "blue" } }, Policy(Allow(
            "GetItem TagResource", "*", """
                `StringEquals`:{`aws:ResourceTag/team`:`${aws:PrincipalTag/team}`},
                `ForAllValues:StringEquals`:{`aws:TagKeys`:[`team`]}
                """)));
        string Tag(string key, string value)
            => $"{{`ResourceArn`:`{ArnOf(table)}`,`Tags`:[{{`Key`:`{key}`,`Value`:`{value}`}}]}}";
        await user.DeniedAsync("TagResource", Tag("team", "blue"));
        await server.Admin.AllowedAsync("TagResource", Tag("team", "blue"));
        await user.AllowedAsync("GetItem", Get(table));
        await user.DeniedAsync("TagResource", Tag("cost", "1"));
        await user.AllowedAsync("TagResource", Tag("team", "red"));
        await user.DeniedAsync("GetItem", Get(table));
    }

    internal static string Get(string table) => $"{{`TableName`:`{table}`,`Key`:{KeyOf("a")}}}";

    internal static string To(PolicyCaller user) => $"`Principal`:{{`AWS`:`{user.Arn}`}}";

    private Task<JsonNode> PutAsync(string arn, string statement)
        => server.Admin.AllowedAsync("PutResourcePolicy", $"{{`ResourceArn`:`{arn}`,`Policy`:{Quoted(statement)}}}");
}
