using System.Net;
using System.Text.Json.Nodes;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Identity;

public sealed class ConsoleOperationTests : IDisposable
{
    private const string Denied = "AccessDeniedException";
    private const string Scope = "us-east-1/dynacluster";

    private readonly GateBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData(AuthMode.Off, "ListKeys", "loopback", true)]
    [InlineData(AuthMode.Off, "ListKeys", "tls", false)]
    [InlineData(AuthMode.Off, "ListKeys", "local proxy", false)]
    [InlineData(AuthMode.Off, "CreateKey", "loopback", false)]
    [InlineData(AuthMode.Observe, "CreateKey", "loopback", false)]
    [InlineData(AuthMode.On, "CreateKey", "loopback", true)]
    [InlineData(AuthMode.On, "CreateKey", "tls", true)]
    [InlineData(AuthMode.On, "CreateKey", "plaintext", false)]
    public async Task HazardU18_Access_changes_over_HTTP_need_authentication_and_a_confidential_connection(
        AuthMode mode, string method, string transport, bool isAllowed)
    {
        using GateBed bed = new(mode);
        HttpRequest request =
            bed.Request(bed.Add("admin", ManagedPolicies.Administrator), "DynaCluster." + method, scope: Scope);
        request.HttpContext.Features.Set(transport == "tls" ? TrustedProxy.Instance : null);
        request.Headers["X-Forwarded-For"] = transport == "local proxy" ? "192.0.2.8" : null;
        if (transport is "loopback" or "local proxy")
        {
            request.HttpContext.Connection.RemoteIpAddress = IPAddress.Loopback;
        }

        DoorAnswer answer = await bed.SendAsync(request);

        Assert.Equal((isAllowed, !isAllowed), (answer.Status == 200, answer.Text.Contains(Denied)));
    }

    [Theory]
    [InlineData("dynamodb:Scan", "abc", false)]
    [InlineData("dynamodb:PutItem", "abc", true)]
    [InlineData("dynamodb:TagResource", "abc", true)]
    [InlineData("dynamodb:Scan", "", false)]
    [InlineData("dynamodb:CreateTable", "", true)]
    public async Task A_denial_is_predicted_without_being_recorded(string action, string resource, bool isDenied)
    {
        DoorAnswer answer = await CallAsync(
            _bed.Reader, "CheckPermission", $$"""{"Action":"{{action}}","Resource":"{{resource}}"}""");

        Assert.Equal((200, isDenied), (answer.Status, answer.Text.Contains("not authorized to perform: " + action)));
        Assert.Empty(_bed.State.Refusals.Read());
    }

    [Theory]
    [InlineData("SELECT * FROM abc", "ReadsEverything", "true")]
    [InlineData("SELECT * FORM abc", "MistakeAt", "9")]
    [InlineData("INSERT INTO abc VALUE {'k': 7, 'v': 1}", "Key", """{"k":{"N":"7"}}""")]
    [InlineData("INSERT INTO abc VALUE {'v': 1}", "Key", null)]
    [InlineData("DELETE FROM abc WHERE k = 1e999", "Key", null)]
    public async Task A_statement_is_explained(string statement, string member, string? expected)
    {
        await _bed.Router.CallAsync("CreateTable", """
            {"TableName":"abc","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"N"}]}
            """);
        DoorAnswer answer = await CallAsync(_bed.Writer, "ExplainStatement", $$"""{"Statement":"{{statement}}"}""");

        Assert.Equal((200, expected), (answer.Status, JsonNode.Parse(answer.Text)![member]?.ToJsonString()));
    }

    [Fact]
    public async Task Explaining_a_statement_needs_the_permission_to_run_it() => Assert.Equal(
        Denied,
        (await CallAsync(_bed.Reader, "ExplainStatement", """{"Statement":"DELETE FROM abc WHERE k = 1"}""")).Error);

    private Task<DoorAnswer> CallAsync(AccessCredentials key, string method, string body)
        => _bed.SendAsync(_bed.Request(key, "DynaCluster." + method, body, Scope));
}
