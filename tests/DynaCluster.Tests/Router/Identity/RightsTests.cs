using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Router.Http;
using DynaCluster.Router.Identity;
using DynaCluster.Server.Listeners;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Identity;

public sealed class RightsTests : IDisposable
{
    private const string Denied = "AccessDeniedException";
    private const string Unsigned = "MissingAuthenticationTokenException";

    private readonly GateBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Fact]
    public async Task HazardS03_Every_operation_has_a_right_and_is_refused_without_credentials()
    {
        foreach (string target in OperationTable.Of(_bed.Router.Context).Targets)
        {
            string name = target.Split('.')[1];
            bool reads = new[] { "Get", "Describe", "List", "Query", "Scan", "Search" }.Any(name.Contains);
            Assert.Equal((name, reads), (name, (Rights.Find(target) ?? Rights.Find(name))?.IsReadOnly));
            Assert.Equal(Unsigned, (await _bed.SendAsync(_bed.Request(null, target))).Error);
            if (Rights.Find(target) is { } other) // it is signed for its own service, which this bed does not do
            {
                Assert.Equal(
                    name == "DescribeKey" ? [] : [$"application-autoscaling:{name}"],
                    other.Actions.Select(static action => action.Name));
                continue;
            }

            DoorAnswer answer = await _bed.SendAsync(_bed.Request(_bed.Reader, target));
            Assert.Equal((name, !reads && !name.Contains("Execute")), (name, answer.Text.Contains(Denied)));
        }
    }

    [Fact]
    public void HazardS03_Every_method_has_a_right_and_is_refused_without_credentials() => Assert.All(
        new[]
        {
            DynaCluster.Protocol.Api.Items.Descriptor, Admin.Descriptor, RegionAdmin.Descriptor, Access.Descriptor,
            DynaCluster.Protocol.Backups.Descriptor, CapacityAdmin.Descriptor,
        }.SelectMany(static service => service.Methods),
        method => Assert.Equal(Unsigned, _bed.Admit(_bed.Call(null, $"{method.Service.Name}/{method.Name}"))));

    [Theory]
    [InlineData("Admin/New")]
    [InlineData("access/createkey")]
    [InlineData("Access/CreateKey/")]
    public async Task HazardS03_What_has_no_entry_cannot_be_called(string method)
    {
        HttpContext call = _bed.Call(_bed.State.Operator, method).HttpContext;
        await new CallGate(_bed.Gate, true).ServeAsync(call, static _ => throw new InvalidOperationException("served"));
        Assert.Equal("12", call.Response.Headers["grpc-status"]);
    }

    [Fact]
    public async Task HazardS05_A_refusal_does_not_tell_whether_the_table_exists()
    {
        Task<DoorAnswer> AskAsync() => _bed.SendAsync(_bed.Request(_bed.Reader, "PutItem", """{"TableName":"abc"}"""));
        DoorAnswer absent = await AskAsync();
        DoorAnswer made = await _bed.Router.CallAsync("CreateTable", """
            {"TableName":"abc","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
             "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}
            """);
        Assert.Equal((200, absent.Text), (made.Status, (await AskAsync()).Text));
        Assert.Equal(
            "User: arn:aws:iam::000000000000:user/reader is not authorized to perform: dynamodb:PutItem on resource: "
            + "arn:aws:dynamodb:us-east-1:000000000000:table/abc because no identity-based policy allows the "
            + "dynamodb:PutItem action",
            absent.Message);
    }

    [Theory]
    [InlineData("SELECT * FROM abc WHERE k = 'a'", false)]
    [InlineData("/* SELECT */ DELETE FROM abc WHERE k = 'a'", true)]
    [InlineData("insert into abc value {'k': 'a'}", true)]
    [InlineData("UPDATE abc SET v = 1 WHERE k = 'a'", true)]
    public async Task A_reader_runs_no_statement_that_writes(string statement, bool isDenied)
    {
        string one = $$"""{"Statement":"{{statement}}"}""";
        string two = $$"""[{"Statement":"SELECT * FROM abc WHERE k = 'b'"},{{one}}]""";
        foreach ((string operation, string body) in new[]
        {
            ("ExecuteStatement", one), ("BatchExecuteStatement", $$"""{"Statements":{{two}}}"""),
            ("ExecuteTransaction", $$"""{"TransactStatements":{{two}}}"""),
        })
        {
            DoorAnswer answer = await _bed.SendAsync(_bed.Request(_bed.Reader, operation, body));
            Assert.Equal(isDenied, answer.Text.Contains(Denied));
        }
    }

    [Theory]
    [InlineData("0123456789012345678901234567890123456789")]
    [InlineData("012345678901234/678901234567890123456789")]
    public async Task A_secret_that_is_sent_as_the_key_id_is_not_reported(string secret)
    {
        await _bed.SendAsync(_bed.Request(new(secret, _bed.Writer.KeyId)));
        Assert.Equal("0123...", Assert.Single(_bed.State.Refusals.Read()).KeyId);
    }

    [Fact]
    public void A_remembered_call_counts_for_its_method_while_its_key_and_its_time_do()
    {
        HttpRequest call = _bed.Call(_bed.Writer, "Items/GetItem");
        Assert.Null(_bed.Admit(call));
        HttpRequest other = _bed.Call(null, "Items/DeleteItem");
        other.Headers.Authorization = call.Headers.Authorization;
        Assert.Equal("InvalidSignatureException", _bed.Admit(other));
        Assert.Equal(Denied, _bed.Admit(call, isConfidential: false));
        _bed.Change(new IdentityChange { DisableKey = _bed.Writer.KeyId });
        Assert.Equal("UnrecognizedClientException", _bed.Admit(call));
        _bed.Change(new IdentityChange { EnableKey = _bed.Writer.KeyId });
        Assert.Null(_bed.Admit(call));
        _bed.Time.Advance(TimeSpan.FromMinutes(16));
        Assert.Equal("InvalidSignatureException", _bed.Admit(call));
    }

    [Theory]
    [InlineData(AuthMode.Off)]
    [InlineData(AuthMode.Observe)]
    [InlineData(AuthMode.On)]
    public void From_another_machine_only_an_administrator_makes_keys_and_only_by_TLS(AuthMode mode)
    {
        using GateBed bed = new(mode);
        HttpRequest call = bed.Call(bed.Add("admin", ManagedPolicies.Administrator), "Access/CreateKey");
        Assert.Null(bed.Admit(call));
        Assert.Equal(Denied, bed.Admit(call, isConfidential: false));
        Assert.Equal(Denied, bed.Admit(bed.Call(bed.Writer, "Access/CreateKey")));
        Assert.Equal(Unsigned, bed.Admit(bed.Call(null, "Access/CreateKey")));
    }
}
