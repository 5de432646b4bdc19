using Amazon.DynamoDBv2;
using Amazon.DynamoDBv2.Model;
using Amazon.Runtime;
using DynaCluster.Cluster.Tests.Fixtures;
using DynaCluster.Cluster.Tests.Policies;
using DynaCluster.Processes;

namespace DynaCluster.Cluster.Tests.Kubernetes;

/// <summary>Unchanged SDKs that have only the token of a service account.</summary>
[Trait("Suite", "identity")]
public sealed class ServiceAccountTests
{
    private const string Role = "arn:aws:iam::000000000000:role/orders";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    public async Task The_trusted_account_reads_a_table_with_stored_and_with_fetched_keys_and_another_is_denied()
    {
        await using ApiServer kubernetes = new();
        await using PolicyServer server = new();
        await Task.WhenAll(kubernetes.StartAsync(), server.InitializeAsync().AsTask());
        await server.CreateTableAsync("orders", keys: "a");
        string trusted = await kubernetes.CreateAccountAsync("orders", TestIssuer.Audience);
        string other = await kubernetes.CreateAccountAsync("other", TestIssuer.Audience);
        using TestIssuer issuer = new(kubernetes.Issuer, "ES256"); // only for its URL and its trust policy
        await File.WriteAllTextAsync(server.At("keys"), await kubernetes.CallAsync("/openid/v1/jwks"), Token);
        await File.WriteAllTextAsync(
            server.At("trust"), issuer.Trust("`StringEquals`:{`@sub`:`system:serviceaccount:default:orders`}"), Token);
        await server.DynaAsync($"providers create {issuer.Url} --audience {TestIssuer.Audience} --jwks keys");
        await server.DynaAsync("roles create orders --policy AmazonDynamoDBReadOnlyAccess --trust trust");

        string[] clients = ["../../artifacts/python/bin/python web_identity.py", "node web-identity.mjs"];
        foreach (string client in clients)
        {
            string RunWith(string file) => $"cd {ServerBinary.Root}/tests/clients && env -i PATH=$PATH "
                + string.Concat(VariablesOf(server, file).Select(static one => $"{one.Name}={one.Value} ")) + client;
            Assert.Contains("1 item with each of 2 sessions", await Shell.MustAsync(RunWith(trusted)));
            Assert.Contains("Not authorized to perform", (await Shell.RunAsync(RunWith(other))).Output);
        }

        await ReadAsync(server, trusted);
        Assert.Contains(
            "Not authorized", $"{await Assert.ThrowsAnyAsync<Exception>(() => ReadAsync(server, other))}");

        // Kubernetes rejects anonymous discovery until it is opened.
        string token = await File.ReadAllTextAsync(trusted, Token);
        await server.DynaAsync($"providers update {issuer.Url} --remove-jwks --issuer-ca {kubernetes.AuthorityFile}");
        Assert.Contains("IDPCommunicationError", (await Assert.ThrowsAsync<HttpRequestException>(
            () => StsClient.AssumeWithTokenAsync(server.Process.Endpoint, "orders", token))).Message);
        await kubernetes.CallAsync("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", """
            {`metadata`:{`name`:`discovery`},`subjects`:[{`kind`:`Group`,`name`:`system:unauthenticated`}],
             `roleRef`:{`kind`:`ClusterRole`,`name`:`system:service-account-issuer-discovery`}}
            """);
        await Eventually.IsSoAsync("the node has fetched the keys", async () => (await Record.ExceptionAsync(
            () => StsClient.AssumeWithTokenAsync(server.Process.Endpoint, "orders", token)))?.Message);
    }

    private static (string Name, string Value)[] VariablesOf(PolicyServer server, string tokenFile) =>
    [
        ("AWS_WEB_IDENTITY_TOKEN_FILE", tokenFile), ("AWS_ROLE_ARN", Role), ("AWS_REGION", "us-east-1"),
        ("AWS_DEFAULT_REGION", "us-east-1"), ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_ENDPOINT_URL_STS", server.Process.Endpoint), ("AWS_ENDPOINT_URL_DYNAMODB", server.Process.Endpoint),
        ("AWS_CONFIG_FILE", "/dev/null"), ("AWS_SHARED_CREDENTIALS_FILE", "/dev/null"),
    ];

    /// <summary>Reads twice with the SDK for .NET, which has to renew its credentials in between.</summary>
    private static async Task ReadAsync(PolicyServer server, string tokenFile)
    {
        foreach ((string name, string value) in VariablesOf(server, tokenFile))
        {
            Environment.SetEnvironmentVariable(name, value); // this suite has a process of its own
        }

        using AssumeRoleWithWebIdentityCredentials credentials =
            AssumeRoleWithWebIdentityCredentials.FromEnvironmentVariables();
        using AmazonDynamoDBClient client =
            new(credentials, new AmazonDynamoDBConfig { ServiceURL = server.Process.Endpoint });
        HashSet<string> sessions = [];
        for (int round = 0; round < 2; round++)
        {
            Assert.Equal(1, (await client.ScanAsync(new ScanRequest("orders") { ConsistentRead = true }, Token)).Count);
            sessions.Add((await credentials.GetCredentialsAsync()).AccessKey);
            credentials.ClearCredentials();
        }

        Assert.Equal(2, sessions.Count);
    }
}
