using System.Text.Json.Nodes;
using DynaCluster.Client.Admin;
using DynaCluster.Cluster.Tests.Encryption;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

/// <summary>Providers and the IAM API on a real server.</summary>
public sealed class ProviderTests : IDisposable
{
    private const string PolicyArn = "arn:aws:iam::000000000000:policy/apps/orders";

    private readonly EncryptedSite _site = new();
    private readonly TestIssuer _issuer = new("issuer.example:8443/a");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string WebToken => field ??= _issuer.Sign(_issuer.Claims(TimeProvider.System.GetUtcNow()));

    public void Dispose()
    {
        _site.Dispose();
        _issuer.Dispose();
    }

    [Fact(Explicit = true)]
    public async Task HazardI8_The_audit_log_has_the_issuer_and_the_subject_but_never_a_token()
    {
        await using ServerProcess server = await _site.StartAsync("--auth", "on");
        await RegisterAsync();
        Assert.Contains(_issuer.Arn, await DynaAsync($"providers show {_issuer.Url}"));
        AccessCredentials session = await StsClient.AssumeWithTokenAsync(server.Endpoint, "app", WebToken);
        await StsClient.IamAsync(server.Endpoint, session, "CreateGroup", ("GroupName", "team"));
        await DynaAsync($"providers update {_issuer.Url} --remove-audience dynacluster --audience other");
        await Assert.ThrowsAsync<HttpRequestException>(
            () => StsClient.AssumeWithTokenAsync(server.Endpoint, "app", WebToken));
        Assert.Contains("The role app trusts a deleted provider", await DynaAsync($"providers delete {_issuer.Arn}"));

        string[] Lines() => [.. Directory.EnumerateFiles(_site.At("data/audit")).SelectMany(File.ReadAllLines)];
        JsonNode? Find(params string[] texts)
            => Array.Find(Lines(), line => texts.All(line.Contains)) is { } found ? JsonNode.Parse(found) : null;
        await Eventually.IsSoAsync("all lines are written", () => Task.FromResult(
            Find("InvalidIdentityToken") is not null && Find("WebIdentityUser") is not null
                && Find("groupName") is not null));
        JsonNode holder = Find("WebIdentityUser")!["userIdentity"]!;
        JsonNode change = Find("groupName")!;
        Assert.Equal(
            ["ann", _issuer.Name, "iam.amazonaws.com", "AWS::IAM::Group", "ann"],
            [
                $"{holder["userName"]}", $"{holder["identityProvider"]}", $"{change["eventSource"]}",
                $"{change["resources"]![0]!["type"]}",
                $"{change["userIdentity"]!["sessionContext"]!["webIdFederationData"]!["attributes"]![0]}",
            ]);
        Assert.All(
            [.. WebToken.Split('.')[1..], session.Secret],
            secret => Assert.DoesNotContain(secret, string.Concat(Lines()) + server.Output));
    }

    [Fact(Explicit = true)]
    public async Task A_provider_that_cannot_be_reached_shows_in_the_metrics()
    {
        await using ServerProcess server = await _site.StartAsync("--auth", "on");
        using TestIssuer down = new($"127.0.0.1:{FreePorts.Take()}");
        await DynaAsync($"providers create {down.Url} --audience {TestIssuer.Audience}");
        await Assert.ThrowsAsync<HttpRequestException>(() => StsClient.AssumeWithTokenAsync(
            server.Endpoint, "app", down.Sign(down.Claims(TimeProvider.System.GetUtcNow()))));
        using HttpClient http = new();
        string metrics = await http.GetStringAsync(new Uri(server.Admin + "/metrics"), Token);
        Assert.Matches("web_identity_exchanges_total{.*outcome=\"IDPCommunicationError\"} 1", metrics);
        Assert.Matches($"web_identity_fetches_total{{(?=.*provider=\"{down.Name}\").*outcome=\"failed\"", metrics);
    }

    [Fact(Explicit = true)]
    public async Task A_lost_cluster_is_restored_with_its_providers_and_policy_versions()
    {
        string[] options = [.. _site.Keys("master"), "--archive", _site.At("archive"), "--auth", "on"];
        await using (ServerProcess lost = await _site.StartAsync(options))
        {
            await RegisterAsync();
            AccessCredentials admin = await StsClient.AssumeWithTokenAsync(lost.Endpoint, "app", WebToken);
            await StsClient.IamAsync(
                lost.Endpoint, admin, "CreatePolicy", ("PolicyName", "orders"), ("Path", "/apps/"),
                ("PolicyDocument", Policy(Allow("GetItem", "orders"))));
            await StsClient.IamAsync(
                lost.Endpoint, admin, "CreatePolicyVersion", ("PolicyArn", PolicyArn), ("SetAsDefault", "true"),
                ("PolicyDocument", Policy(Allow("Query", "orders"))));
            await ArchiveTableAsync(lost, admin);
        }

        Directory.Delete(_site.Data, recursive: true);
        await using ServerProcess server = await _site.StartAsync(options);
        string cluster = Path.GetFileName(Directory.GetDirectories(_site.At("archive")).Single());
        await DynaAsync($"backup restore --cluster {cluster} --all");
        AccessCredentials session = await StsClient.AssumeWithTokenAsync(server.Endpoint, "app", WebToken);
        Func<string, string> first = await StsClient.IamAsync(
            server.Endpoint, session, "GetPolicyVersion", ("PolicyArn", PolicyArn), ("VersionId", "v1"));
        Assert.Equal((true, "false"), (first("Document").Contains("GetItem"), first("IsDefaultVersion")));
        Assert.Contains("Query", await DynaAsync("policies show orders"));
    }

    /// <summary>Returns when a catalog file has been written since the table's base copy was complete.</summary>
    private async Task ArchiveTableAsync(ServerProcess server, AccessCredentials key)
    {
        PolicyCaller caller = new(server, key);
        await caller.AllowedAsync("CreateTable", Definition("orders"));
        await Eventually.IsSoAsync("recovery is on", async () => (await caller.HttpAsync(
            "UpdateContinuousBackups",
            "{`TableName`:`orders`,`PointInTimeRecoverySpecification`:{`PointInTimeRecoveryEnabled`:true}}")).IsOk);
        using AdminClient admin = new(new Uri(server.Grpc).Authority, new() { Credentials = key });
        await Eventually.IsSoAsync("the table is archived", async ()
            => await admin.ArchiveStatusAsync(Token) is { Tables: [{ Window.CopiedAtMs: > 0 and var copied }] } status
                && Directory.GetFiles(_site.At($"archive/{status.Timeline}/catalog")).Any(file
                    => File.GetLastWriteTimeUtc(file) > DateTime.UnixEpoch.AddMilliseconds(copied)
                        && !file.EndsWith(".partial", StringComparison.Ordinal)));
    }

    /// <summary>The cluster has no access key, so nothing else has given it a sealing key.</summary>
    private async Task RegisterAsync()
    {
        await File.WriteAllTextAsync(_site.At("keys.json"), _issuer.KeySet, Token);
        await File.WriteAllTextAsync(_site.At("trust.json"), _issuer.Trust(), Token);
        await DynaAsync($"providers create {_issuer.Url} --audience {TestIssuer.Audience} --jwks keys.json");
        await DynaAsync("roles create app --policy AdministratorAccess --trust trust.json");
    }

    private async Task<string> DynaAsync(string command)
    {
        (int code, string output, string errors) = await _site.DynaAsync([.. command.Split(' '), "--data", "data"]);
        Assert.True(code == 0, $"{command}: {output}{errors}");
        return output + errors;
    }
}
