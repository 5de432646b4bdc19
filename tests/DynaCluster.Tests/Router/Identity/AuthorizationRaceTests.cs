using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Identity;

/// <summary>Authorization while the catalog, the time or the caller's address changes.</summary>
public sealed class AuthorizationRaceTests : IDisposable
{
    private const string Denied = "AccessDeniedException";
    private const string Get = """{"TableName":"abc","Key":{"k":{"S":"a"}}}""";

    private readonly GateBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Fact]
    public async Task HazardS21_A_table_that_is_recreated_after_the_check_is_not_deleted()
    {
        AccessCredentials user = AddUser("""{"StringEquals":{"aws:ResourceTag/owner":"me"}}""");
        await CreateAsync("me");
        _bed.Router.Partitions.OnChanging = () =>
        {
            _bed.Router.Partitions.OnChanging = static () => { };
            Assert.True(_bed.Router.CallAsync("DeleteTable", Get).IsCompletedSuccessfully);
            Assert.True(CreateAsync("other").IsCompletedSuccessfully);
        };
        Assert.NotEqual(200, (await _bed.SendAsync(_bed.Request(user, "DeleteTable", Get))).Status);
        Assert.Equal(200, (await _bed.Router.CallAsync("DescribeTable", Get)).Status);
    }

    [Theory]
    [InlineData("me", 200)]
    [InlineData("other", 400)]
    public async Task HazardS21_A_table_that_only_a_refresh_reveals_is_authorized_again(string owner, int status)
    {
        AccessCredentials user = AddUser("""{"StringEqualsIfExists":{"aws:ResourceTag/owner":"me"}}""");
        _bed.Router.Partitions.OnRefresh = () =>
        {
            _bed.Router.Partitions.OnRefresh = static () => { };
            Assert.True(CreateAsync(owner).IsCompletedSuccessfully);
        };
        DoorAnswer answer = await _bed.SendAsync(_bed.Request(user, "GetItem", Get));
        Assert.Equal((status, status != 200), (answer.Status, answer.Text.Contains(Denied)));
    }

    [Fact]
    public async Task A_denied_statement_of_a_batch_runs_again_under_a_newer_policy()
    {
        await CreateAsync("me");
        AccessCredentials user = AddUser("""{"StringEqualsIfExists":{"dynamodb:LeadingKeys":"a"}}""");
        int writes = 0;
        _bed.Router.Partitions.OnWrite = _ => new WriteResponse { SizeAfter = (uint)++writes };
        AccessRecord wider = new() { Kind = AccessKind.User, Name = "ann", Policies = { ManagedPolicies.FullAccess } };
        _bed.Router.Partitions.OnRefresh = () => _bed.Change(new IdentityChange
        {
            Access = new() { Changes = { new AccessChange { Action = AccessAction.Update, Record = wider } } },
        });
        DoorAnswer answer = await _bed.SendAsync(_bed.Request(user, "BatchExecuteStatement", """
            {"Statements":[{"Statement":"DELETE FROM abc WHERE k='a'"},{"Statement":"DELETE FROM abc WHERE k='b'"}]}
            """));
        Assert.Equal((200, false, 2), (answer.Status, answer.Text.Contains("Error"), writes));
    }

    [Fact]
    public async Task Denied_writes_to_one_item_refresh_the_catalog_once_per_batch()
    {
        await CreateAsync("me");
        AccessCredentials user = AddUser("""{"StringEqualsIfExists":{"dynamodb:LeadingKeys":"a"}}""");
        int refreshes = 0;
        _bed.Router.Partitions.OnRefresh = () => refreshes++;
        DoorAnswer answer = await _bed.SendAsync(_bed.Request(user, "BatchExecuteStatement", """
            {"Statements":[{"Statement":"DELETE FROM abc WHERE k='b'"},{"Statement":"DELETE FROM abc WHERE k='b'"}]}
            """));
        Assert.Equal((200, 2, 1), (answer.Status, answer.Text.AsSpan().Count("AccessDenied"), refreshes));
    }

    [Fact]
    public async Task HazardS25_A_decision_about_address_and_time_is_not_cached()
    {
        await CreateAsync("me");
        AccessCredentials user = AddUser($$$"""
            {"IpAddress":{"aws:SourceIp":"192.0.2.0/24"},
             "DateLessThan":{"aws:CurrentTime":"{{{_bed.Time.GetUtcNow().AddMinutes(1):O}}}"}}
            """);
        HttpRequest elsewhere = _bed.Request(user, "GetItem", Get);
        elsewhere.HttpContext.Connection.RemoteIpAddress = System.Net.IPAddress.Parse("198.51.100.1");
        Assert.Equal(200, (await _bed.SendAsync(_bed.Request(user, "GetItem", Get))).Status);
        Assert.Equal(Denied, (await _bed.SendAsync(elsewhere)).Error);
        _bed.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(Denied, (await _bed.SendAsync(_bed.Request(user, "GetItem", Get))).Error);
    }

    [Fact]
    public async Task HazardS25_A_cached_signature_ends_with_its_session()
    {
        AccessCredentials key = AccessCredentials.CreateTemporary();
        CatalogSnapshot catalog = _bed.State.Catalog.Current;
        SessionToken session = new()
        {
            ClusterId = catalog.Cluster.ClusterId,
            KeyId = key.KeyId,
            Secret = key.Secret,
            Kind = AccessKind.User,
            Name = "writer",
            Id = _bed.Identities.Users.Single(static user => user.Name == "writer").Id,
            EndsAtMs = _bed.Time.GetUtcNow().AddMinutes(1).ToUnixTimeMilliseconds(),
        };
        key = key.WithSession(SessionTokens.Seal(session, _bed.State.Keyring, catalog));
        HttpRequest call = _bed.Call(key, "Items/GetItem");
        Assert.Null(_bed.Admit(call));
        Assert.Equal(200, (await _bed.SendAsync(_bed.Request(key))).Status);
        _bed.Time.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(ApiErrors.SessionExpired.Type, _bed.Admit(call));
        Assert.Equal(ApiErrors.SessionExpired.Type, (await _bed.SendAsync(_bed.Request(key))).Error);
    }

    private AccessCredentials AddUser(string condition)
    {
        AccessRecord user = new() { Kind = AccessKind.User, Name = "ann" };
        user.InlinePolicies["own"] = $$$"""
            {"Statement":{"Effect":"Allow","Action":"dynamodb:*","Resource":"*","Condition":{{{condition}}} }}
            """;
        Assert.Null(_bed.Change(new IdentityChange
        {
            Access = new() { Changes = { new AccessChange { Action = AccessAction.Create, Record = user } } },
        }));
        return _bed.Add("ann", "");
    }

    private Task<DoorAnswer> CreateAsync(string owner) => _bed.Router.CallAsync("CreateTable", $$"""
        {"TableName":"abc","BillingMode":"PAY_PER_REQUEST","KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}],
         "Tags":[{"Key":"owner","Value":"{{owner}}"}]}
        """);
}
