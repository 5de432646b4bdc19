using DynaCluster.Client;
using DynaCluster.Client.Errors;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using static DynaCluster.Cluster.Tests.Policies.PolicyServer;

namespace DynaCluster.Cluster.Tests.Policies;

[Collection<PolicyServer>]
public sealed class RoleTests(PolicyServer server)
{
    [Fact]
    public async Task A_session_has_what_its_role_its_boundary_and_its_session_policy_all_allow()
    {
        string get = ResourceTests.Get(await server.CreateTableAsync());
        PolicyCaller user = await server.CreateUserAsync(Allow("DescribeTable", "*"));
        string role = await server.CreateRoleAsync(user, Allow("GetItem Scan DeleteItem", "*"));
        PolicyCaller session = await server.AssumeAsync(user, role);
        PolicyCaller narrow = await server.AssumeAsync(
            user, role, ("Policy", Policy(Allow("Scan DescribeTable", "*"))));
        await session.AllowedAsync("DeleteItem", get);
        Assert.True((await session.GrpcAsync("GetItem", get)).IsOk);
        Assert.Contains($"assumed-role/{role}/test", await session.DeniedAsync("DescribeTable", get));
        await narrow.AllowedAsync("Scan", get);
        Assert.Contains("no session policy allows", await narrow.DeniedAsync("GetItem", get));
        await narrow.DeniedAsync("DescribeTable", get);

        await server.ChangeAsync(
            AccessAction.Update,
            new() { Kind = AccessKind.Role, Name = role, Boundary = "AmazonDynamoDBReadOnlyAccess" });
        await session.AllowedAsync("GetItem", get);
        Assert.Contains("no permissions boundary allows", await session.DeniedAsync("DeleteItem", get));
    }

    [Fact]
    public async Task Only_a_trusted_user_assumes_a_role_and_only_for_its_maximum_duration()
    {
        PolicyCaller user = await server.CreateUserAsync();
        string role = await server.CreateRoleAsync(user, Allow("ListTables", "*"));
        PolicyCaller root = new(server.Process, OperatorFile.Read(server.At("data")).Credentials);
        async Task<string> ErrorAsync(PolicyCaller caller, string name, params (string, string)[] more)
            => (await Assert.ThrowsAsync<HttpRequestException>(() => server.AssumeAsync(caller, name, more))).Message;
        Assert.Contains("AccessDenied", await ErrorAsync(server.Admin, role));
        Assert.Contains("AccessDenied", await ErrorAsync(server.Admin, "absent"));
        Assert.Contains("root accounts", await ErrorAsync(root, role));
        Assert.Contains("MaxSessionDuration", await ErrorAsync(user, role, ("DurationSeconds", "3601")));
        Assert.Contains("MalformedPolicyDocument", await ErrorAsync(user, role, ("Policy", "{}")));
    }

    [Fact]
    public async Task Revoking_ends_the_current_sessions_on_both_apis_and_a_client_can_renew_its_own()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        PolicyCaller user = await server.CreateUserAsync(Allow("DescribeLimits", "*"));
        string role = await server.CreateRoleAsync(user, Allow("DescribeLimits DescribeTable", "*"));
        PolicyCaller ofRole = await server.AssumeAsync(user, role);
        PolicyCaller ofUser = new(
            server.Process, await StsClient.CallAsync(server.Process.Endpoint, user.Key, "GetSessionToken"));
        foreach ((PolicyCaller session, AccessKind kind, string name) in
            new[] { (ofRole, AccessKind.Role, role), (ofUser, AccessKind.User, user.Name) })
        {
            await session.AllowedAsync("DescribeLimits", "{}");
            Assert.True((await session.GrpcAsync("DescribeLimits", "{}")).IsOk);
            await server.ChangeAsync(AccessAction.RevokeSessions, new() { Kind = kind, Name = name });
            Assert.Contains("revoked", (await session.HttpAsync("DescribeLimits", "{}")).Text);
            Assert.Contains("revoked", (await session.GrpcAsync("DescribeLimits", "{}")).Text);
        }

        AccessCredentials renewed = (await server.AssumeAsync(user, role)).Key;
        await using DynaClient client = new(new DynaClientOptions
        {
            Endpoints = [new Uri(server.Process.Grpc).Authority],
            Security = new() { Credentials = ofRole.Key, RenewCredentials = () => renewed },
        });
        await Assert.ThrowsAsync<ResourceNotFoundException>(() => client.DescribeTableAsync("absent", token));
    }
}
