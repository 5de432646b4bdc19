using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>The commands for identities, and what needs a server of its own: restarts, the keyring and audit files.
/// </summary>
public sealed class OperatorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task HazardS26_S31_Commands_are_audited_and_survive_a_kill_and_a_new_keyring_ends_only_sessions()
    {
        await using PolicyServer server = new() { Options = ["--auth", "on", "--audit", "all"] };
        await server.InitializeAsync();
        string get = ResourceTests.Get(await server.CreateTableAsync("orders", "", "a"));
        await File.WriteAllTextAsync(server.At("p"), Policy(Allow("GetItem", "orders"), Allow("sts:*", "*")), Token);
        await server.DynaAsync("policies create readers p");
        await server.DynaAsync("groups create staff --policy readers");
        await server.DynaAsync("users create ann --group staff --tag team=blue");
        await server.DynaAsync("keys create --user ann --out ann");
        await server.DynaAsync("roles create job --policy readers --max-session 2h");
        Assert.Contains(
            "Allowed", await server.DynaAsync("policies check --user ann --action GetItem --resource orders"));
        Assert.Contains(
            "readers", await server.DynaAsync("policies check --role job --action GetItem --resource abc", 5));
        AccessCredentials key = CredentialsFile.Read(server.At("ann")).RequireCredentials();
        PolicyCaller ann = new(server.Process, key);
        AccessCredentials session = (await server.AssumeAsync(ann, "job")).Key;
        await ann.AllowedAsync("GetItem", get);
        await ann.DeniedAsync("DeleteItem", get);
        await new PolicyCaller(server.Process, new(key.Secret.Replace('/', 'x'), key.KeyId)).HttpAsync("Scan", get);
        await CheckAuditAsync(server, key, session);
        using (HttpClient http = new())
        {
            string[] metrics = (await http.GetStringAsync(server.Process.Admin + "/metrics", Token)).Split('\n');
            Assert.EndsWith(" 2", Assert.Single(metrics, static line // the item and its index entry
                => line.StartsWith("dynacluster_consumed_write_capacity", StringComparison.Ordinal)
                    && line.Contains("table=\"orders\"")));
        }

        await server.RestartAsync();
        await new PolicyCaller(server.Process, session).AllowedAsync("GetItem", get);
        await server.DynaAsync("keyring rotate");
        Assert.Contains(
            "UnrecognizedClient", (await new PolicyCaller(server.Process, session).HttpAsync("GetItem", get)).Text);
        await server.RestartAsync();
        ann = new(server.Process, key);
        await (await server.AssumeAsync(ann, "job")).AllowedAsync("GetItem", get);
        await ann.DeniedAsync("DeleteItem", get);
    }

    [Fact(Explicit = true)]
    public async Task HazardS28_Policies_that_were_stored_without_authentication_are_pointed_out()
    {
        await using PolicyServer server = new() { Options = ["--auth", "off"] };
        await server.InitializeAsync();
        string policy = Quoted(Statement("Deny", "GetItem", "orders", "`Principal`:`*`"));
        await server.CreateTableAsync("orders", $"`ResourcePolicy`:{policy},");
        await (await server.AssumeAsync(server.Admin, "any")).AllowedAsync("GetItem", ResourceTests.Get("orders"));
        Assert.Contains("not enforced", await server.DynaAsync("status"));
        Assert.Contains(ArnOf("orders"), await server.DynaAsync("auth require"));
        await server.Admin.DeniedAsync("GetItem", ResourceTests.Get("orders"));
    }

    [Fact(Explicit = true)]
    public async Task HazardS30_A_lost_cluster_comes_back_with_its_identities_tags_and_resource_policies()
    {
        await using PolicyServer lost = new();
        await lost.InitializeAsync();
        PolicyCaller user = await lost.CreateUserAsync(Allow("*", "*", "`StringEquals`:{`aws:ResourceTag/a`:`b`}"));
        string role = await lost.CreateRoleAsync(user, Allow("Scan", "*"));
        string policy = Quoted(Statement("Deny", "GetItem", "orders", ResourceTests.To(user)));
        await lost.CreateTableAsync("orders", $"`Tags`:[{{`Key`:`a`,`Value`:`b`}}],`ResourcePolicy`:{policy},", "a");
        await lost.BackUpAsync("orders");
        await lost.DynaAsync("users export --out all");
        string archive = lost.At("data/archive");
        await Eventually.IsSoAsync("the catalog is archived", () => Task.FromResult(
            Directory.EnumerateFiles(archive, "*", SearchOption.AllDirectories)
                .Any(static f => f.Contains("/catalog/"))));
        lost.Process.Kill();

        await using PolicyServer server = new() { Options = ["--auth", "on", "--archive", archive] };
        await server.InitializeAsync();
        string cluster = (string)JsonNode.Parse(await server.DynaAsync("backup list --lost --json"))![0]!["id"]!;
        Assert.Contains(user.Arn, await server.DynaAsync($"backup restore --cluster {cluster} --all", 1));
        await server.DynaAsync("users delete admin");
        await server.DynaAsync($"users import {lost.At("all")}");
        await server.DynaAsync($"users import {lost.At("all")}");
        await server.DynaAsync($"backup restore --cluster {cluster} --all");
        user = new PolicyCaller(server.Process, user.Key);
        string get = ResourceTests.Get("orders");
        await user.AllowedAsync("DescribeTable", get);
        Assert.Contains("resource-based", await user.DeniedAsync("GetItem", get));
        Assert.Equal(1, (int?)(await (await server.AssumeAsync(user, role)).AllowedAsync("Scan", get))["Count"]);
    }

    [Fact(Explicit = true)]
    public async Task HazardI5_An_open_trust_policy_is_imported_with_a_warning_and_reported_until_it_is_corrected()
    {
        await using PolicyServer server = new();
        await server.InitializeAsync();
        string Trust(string name, string subject)
        {
            File.WriteAllText(server.At(name), Policy(
                "{`Effect`:`Allow`,`Action`:`sts:AssumeRoleWithWebIdentity`,`Principal`:{`Federated`:`gitlab.com`},"
                + $"`Condition`:{{`StringLike`:{{`gitlab.com:sub`:`{subject}`}}}}}}"));
            return server.At(name);
        }

        using RSA rsa = RSA.Create(2048);
        string modulus = Base64Url.EncodeToString(rsa.ExportParameters(false).Modulus);
        File.WriteAllText(server.At("keys"), $$"""{"keys":[{"kty":"RSA","kid":"k","e":"AQAB","n":"{{modulus}}"}]}""");
        await server.DynaAsync($"providers create https://gitlab.com --audience prod --jwks {server.At("keys")}");
        await server.DynaAsync($"roles create deploy --trust {Trust("own", "project_path:acme/*")}");
        Assert.Contains("GROUP/*", await server.DynaAsync($"roles update deploy --trust {Trust("open", "*")}", 1));
        await server.DynaAsync($"users export --out {server.At("all")}");
        await server.DynaAsync("roles delete deploy");
        File.WriteAllText(server.At("all"), File.ReadAllText(server.At("all")).Replace("project_path:acme/*", "*"));

        Assert.Contains("Any project on GitLab could", await server.DynaAsync($"users import {server.At("all")}"));

        await server.DynaAsync("roles update deploy --policy AmazonDynamoDBReadOnlyAccess");
        Assert.Contains("open-trust", await server.DynaAsync("doctor --json", 3));
        await server.DynaAsync($"roles update deploy --trust {server.At("own")}");
        Assert.DoesNotContain("open-trust", await server.DynaAsync("doctor --json", 3));
    }

    [Fact(Explicit = true)]
    public async Task HazardI17_An_import_skips_deleted_keys_and_lists_what_it_creates()
    {
        await using PolicyServer server = new();
        await server.InitializeAsync();
        (PolicyCaller robbed, PolicyCaller dismissed) =
            (await server.CreateUserAsync(Allow("*", "*")), await server.CreateUserAsync(Allow("*", "*")));
        await server.DynaAsync($"users export --out {server.At("all")}");
        await server.DynaAsync($"keys delete {robbed.Key.KeyId}");
        await server.DynaAsync($"users delete {dismissed.Name}");
        await server.RestartAsync();

        string output = await server.DynaAsync($"users import {server.At("all")}");

        Assert.Equal(
            [$"Created the user {dismissed.Name}."], output.Split('\n').Where(static one => one.StartsWith("Created")));
        foreach (PolicyCaller user in new[] { robbed, dismissed })
        {
            Assert.Contains($"{user.Key.KeyId} of {user.Name} was skipped", output);
            Reply reply = await new PolicyCaller(server.Process, user.Key).HttpAsync("ListTables", "{}");
            Assert.Contains("UnrecognizedClient", reply.Text);
        }
    }

    [Fact(Explicit = true)]
    public async Task Commands_show_change_and_delete_records_and_explain_their_errors()
    {
        await using PolicyServer server = new();
        await server.InitializeAsync();
        await File.WriteAllTextAsync(server.At("p"), Policy(Allow("GetItem", "*")), Token);
        await File.WriteAllTextAsync(server.At("bad"), Policy(Allow("GetItem", "*", "`Equals`:{}")), Token);
        await File.WriteAllTextAsync(server.At("typos"), Policy(Deny(
            "sts:AsumeRole GetItem", "arn:aws:dynamodb:*:*:tables/a",
            "`StringEquals`:{`aws:SourceVpce`:`lan`}")), Token);
        foreach ((string command, int code, string expected) in new[]
        {
            ("policies create p bad", 1, "line 1, column"), ("policies create p p", 0, "Created the policy p"),
            ("policies list", 0, "AdministratorAccess"), ("policies show p", 0, "dynamodb:GetItem"),
            ("users create ann --policy absent", 1, "absent"), ("users show ann", 1, "no user ann"),
            ("users create ann --inline own=p --boundary p", 0, "Created"), ("users list", 0, "own (inline)"),
            ("policies delete p", 1, "still used"), ("users update ann", 1, "nothing to change"),
            ("users update ann --remove-boundary --tag a=b", 0, "Updated"), ("users show ann", 0, "Tags: a=b"),
            ("policies delete p", 0, "Deleted"), ("networks add lan 10.0.0.0/33", 1, "CIDR"),
            ("networks add lan 10.0.0.0/8", 0, "Created"), ("networks add lan fd00::/8", 0, "Updated"),
            ("networks remove lan 10.0.0.0/8", 0, "Updated"), ("networks list", 0, "fd00::/8"),
            ("policies create n typos", 0, "sts:AsumeRole matches no action"),
            ("policies update n typos", 0, "tables/a matches no resource"), ("networks remove lan", 0, "still name"),
            ("users import p", 1, "not an export"),
            ("policies check --action GetItem --resource abc", 2, "--user or --role"),
        })
        {
            Assert.Contains(expected, await server.DynaAsync(command, code));
        }
    }

    [Fact(Explicit = true)]
    public async Task Data_commands_need_only_the_permissions_for_their_table()
    {
        await using PolicyServer server = new();
        await server.InitializeAsync();
        await server.CreateTableAsync("orders", "", "a");
        async Task RunAsync(string actions, string command)
        {
            AccessCredentials key = (await server.CreateUserAsync(Allow(actions, "orders"))).Key;
            await Shell.MustAsync($"cd '{server.At("")}' && AWS_ACCESS_KEY_ID={key.KeyId} AWS_REGION=us-east-1 "
                + $"AWS_SECRET_ACCESS_KEY={key.Secret} AWS_EC2_METADATA_DISABLED=true '{LabCli.Executable}' "
                + $"{command} --endpoint {server.Process.Endpoint}");
        }

        await RunAsync("DescribeTable Scan", "export orders >items.jsonl");
        await File.WriteAllTextAsync(
            server.At("b.jsonl"), File.ReadAllText(server.At("items.jsonl")).Replace("\"a\"", "\"b\""), Token);
        await RunAsync("DescribeTable BatchWriteItem dynacluster:Load", "import b.jsonl --table orders");
        Assert.Equal(2, (int?)(await server.Admin.AllowedAsync("Scan", "{`TableName`:`orders`}"))["Count"]);
    }

    private static async Task CheckAuditAsync(PolicyServer server, AccessCredentials key, AccessCredentials session)
    {
        string[] Lines(string prefix) => [.. Directory.EnumerateFiles(server.At("data/audit"), $"{prefix}*")
            .SelectMany(File.ReadAllLines)];
        await Eventually.IsSoAsync(
            "the denials are written",
            () => Task.FromResult(Lines("").Count(static line => line.Contains("errorCode")) >= 2));
        JsonNode denial = JsonNode.Parse(Assert.Single(Lines(""), static line => line.Contains("DeleteItem")))!;
        Assert.Equal(
            ("DeleteItem", "AccessDenied", "ann", key.KeyId, "127.0.0.1", ArnOf("orders")),
            ((string?)denial["eventName"], (string?)denial["errorCode"], (string?)denial["userIdentity"]!["userName"],
                (string?)denial["userIdentity"]!["accessKeyId"], (string?)denial["sourceIPAddress"],
                (string?)denial["resources"]![0]!["ARN"]));
        Assert.Contains(Lines(""), static line => line.Contains("\"eventName\":\"GetItem\""));
        Assert.Equal(2, Lines("changes").Count(
            static line => line.Contains("\"eventName\":\"CreateTable\"") && line.Contains("user/admin")));
        Assert.Contains(Lines(""), line => line.Contains("AssumeRole") && line.Contains(session.KeyId));
        Assert.Equal(2, Lines("changes").Count(static line => line.Contains("\"name\":\"job\"")
            || line.Contains("\"name\": \"job\"")));
        Assert.DoesNotContain(Lines(""), line => line.Contains("hidden")
            || JsonNode.Parse(line)!["userIdentity"]!["accessKeyId"]?.ToString().Length > key.KeyId.Length);
        Assert.DoesNotContain(Lines(""), line => line.Contains(key.Secret));
    }
}
