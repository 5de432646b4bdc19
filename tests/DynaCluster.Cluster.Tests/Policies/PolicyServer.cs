using System.Text.Json;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Cli.Lab;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>A server that requires authentication. Each test uses its own tables and users.</summary>
[CollectionDefinition]
public sealed class PolicyServer : ICollectionFixture<PolicyServer>, IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly AccessCredentials _key = AccessCredentials.Create();
    private int _names;

    public ServerProcess Process { get; private set; } = null!; // started before the first test

    public AdminClient Operator { get; private set; } = null!; // as above

    public string[] Options { get; init; } = ["--auth", "on"];

    public string Region { get; init; } = "us-east-1";

    internal PolicyCaller Admin => new(Process, _key, "admin") { Region = Region };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static string ArnOf(string table) => $"arn:aws:dynamodb:us-east-1:000000000000:table/{table}";

    /// <param name="actions">Separated by spaces. The default service is dynamodb.</param>
    /// <param name="resources">Separated by spaces: table names, ARNs or *.</param>
    /// <param name="more">Further members of the statement.</param>
    public static string Statement(string effect, string actions, string resources, string more = "")
    {
        static string List(string names, Func<string, string> complete) => JsonSerializer.Serialize(
            names.Split(' ').Select(name => name == "*" || name.Contains(':') ? name : complete(name)));
        return $"{{`Effect`:`{effect}`,`Action`:{List(actions, static name => "dynamodb:" + name)},"
            + $"`Resource`:{List(resources, ArnOf)}{(more.Length > 0 ? "," : "")}{more}}}";
    }

    public static string Allow(string actions, string resources, string condition = "")
        => Statement("Allow", actions, resources, condition.Length > 0 ? $"`Condition`:{{{condition}}}" : "");

    public static string Deny(string actions, string resources, string condition = "")
        => Statement("Deny", actions, resources, condition.Length > 0 ? $"`Condition`:{{{condition}}}" : "");

    public static string Policy(params string[] statements)
        => $"{{`Version`:`2012-10-17`,`Statement`:[{string.Join(',', statements)}]}}".Replace('`', '"');

    /// <summary>A policy as a member of a request.</summary>
    public static string Quoted(params string[] statements) => JsonSerializer.Serialize(Policy(statements));

    public static string KeyOf(string pk, int sk = 1) => $"{{`pk`:{{`S`:`{pk}`}},`sk`:{{`N`:`{sk}`}}}}";

    /// <summary>The keys are pk and sk, and the global index by-v has the key v.</summary>
    public static string Definition(string name, string more = "") => $$$"""
        {`TableName`:`{{{name}}}`,`BillingMode`:`PAY_PER_REQUEST`,{{{more}}}
         `KeySchema`:[{`AttributeName`:`pk`,`KeyType`:`HASH`},{`AttributeName`:`sk`,`KeyType`:`RANGE`}],
         `AttributeDefinitions`:[{`AttributeName`:`pk`,`AttributeType`:`S`},{`AttributeName`:`sk`,`AttributeType`:`N`},
           {`AttributeName`:`v`,`AttributeType`:`S`}],
         `GlobalSecondaryIndexes`:[{`IndexName`:`by-v`,`KeySchema`:[{`AttributeName`:`v`,`KeyType`:`HASH`}],
           `Projection`:{`ProjectionType`:`ALL`}}],
         `StreamSpecification`:{`StreamEnabled`:true,`StreamViewType`:`NEW_IMAGE`}}
        """;

    public string At(string name) => Path.Combine(_folder.Path, name);

    public string NewName(string kind) => $"{kind}-{Interlocked.Increment(ref _names)}";

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(At("buckets/exports"));
        await File.WriteAllTextAsync(At("key"), CredentialsFile.Format(_key, Region));
        Process = await ServerProcess.StartAsync(
            At("data"),
            [
                "--groups", "2", "--disk-reserve", "0", "--first-key", At("key"), "--buckets", At("buckets"),
                "--region", Region, .. Options,
            ]);
        Operator = new AdminClient(new Uri(Process.Grpc).Authority, new() { Credentials = _key });
    }

    /// <summary>Kills the server, and starts it on the same data.</summary>
    public async Task RestartAsync()
    {
        Operator.Dispose();
        await Process.DisposeAsync();
        await InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Operator.Dispose();
        await Process.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Creates a table with one item for each partition key. Its attribute "secret" is "hidden".</summary>
    public async Task<string> CreateTableAsync(string? name = null, string more = "", params string[] keys)
    {
        name ??= NewName("table");
        await Admin.AllowedAsync("CreateTable", Definition(name, more));
        await WaitForTableAsync(name);
        foreach (string key in keys)
        {
            await Admin.AllowedAsync("PutItem", $$$"""
                {`TableName`:`{{{name}}}`,
                 `Item`:{`pk`:{`S`:`{{{key}}}`},`sk`:{`N`:`1`},`v`:{`S`:`of {{{key}}}`},`secret`:{`S`:`hidden`} } }
                """);
        }

        return name;
    }

    public Task WaitForTableAsync(string name) => Eventually.IsSoAsync($"{name} is ACTIVE", async ()
        => (await Admin.HttpAsync("DescribeTable", $"{{`TableName`:`{name}`}}")).Text
            .Contains("\"TableStatus\":\"ACTIVE", StringComparison.Ordinal));

    public async Task<string> StreamOfAsync(string table)
        => (string)(await Admin.AllowedAsync("DescribeTable", $"{{`TableName`:`{table}`}}"))["Table"]!
            ["LatestStreamArn"]!;

    public async Task<string> IteratorOfAsync(string stream)
    {
        string shard = (string)(await Admin.AllowedAsync("DescribeStream", $"{{`StreamArn`:`{stream}`}}"))
            ["StreamDescription"]!["Shards"]![0]!["ShardId"]!;
        return (string)(await Admin.AllowedAsync(
            "GetShardIterator", $"{{`StreamArn`:`{stream}`,`ShardId`:`{shard}`,`ShardIteratorType`:`TRIM_HORIZON`}}"))
            ["ShardIterator"]!;
    }

    public async Task<string> BackUpAsync(string table)
    {
        string arn = (string)(await Admin.AllowedAsync("CreateBackup", $"{{`TableName`:`{table}`,`BackupName`:`one`}}"))
            ["BackupDetails"]!["BackupArn"]!;
        await Eventually.IsSoAsync("the backup is available", async ()
            => (await Admin.HttpAsync("DescribeBackup", $"{{`BackupArn`:`{arn}`}}")).Text.Contains("AVAILABLE"));
        return arn;
    }

    public Task<AccessChangeResponse> ChangeAsync(AccessAction action, AccessRecord record)
        => Operator.ChangeAccessAsync(new AccessChange { Action = action, Record = record }, Token);

    /// <summary>Runs dyna with the root key.</summary>
    /// <param name="command">Arguments, separated by spaces.</param>
    public async Task<string> DynaAsync(string command, int expectedCode = 0)
    {
        (int code, string output) = await LabCli.RunInAsync(_folder.Path, ["--data", "data", .. command.Split(' ')]);
        Assert.True(code == expectedCode, $"{command}: {code} {output}");
        return output;
    }

    internal Task<PolicyCaller> CreateUserAsync(params string[] statements)
        => CreateUserWithAsync(new AccessRecord(), statements.Length > 0 ? Policy(statements) : null);

    internal async Task<PolicyCaller> CreateUserWithAsync(AccessRecord user, string? policy)
    {
        (user.Kind, user.Name) = (AccessKind.User, user.Name.Length > 0 ? user.Name : NewName("user"));
        if (policy is not null)
        {
            user.InlinePolicies["own"] = policy;
        }

        await ChangeAsync(AccessAction.Create, user);
        AccessChangeResponse made = await Operator.CreateKeyAsync(user.Name, null, Token);
        return new PolicyCaller(Process, new AccessCredentials(made.Key.KeyId, made.Secret), user.Name);
    }

    /// <summary>Creates a role that trusts one user.</summary>
    internal async Task<string> CreateRoleAsync(PolicyCaller trusted, params string[] statements)
    {
        AccessRecord role = new()
        {
            Kind = AccessKind.Role,
            Name = NewName("role"),
            Document = Policy($"{{`Effect`:`Allow`,`Action`:`sts:*`,`Principal`:{{`AWS`:`{trusted.Arn}`}}}}"),
            InlinePolicies = { ["own"] = Policy(statements) },
        };
        await ChangeAsync(AccessAction.Create, role);
        return role.Name;
    }

    internal async Task<PolicyCaller> AssumeAsync(PolicyCaller user, string role, params (string, string)[] more)
        => new(Process, await StsClient.AssumeRoleAsync(Process.Endpoint, user.Key, role, more));
}
