using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Tests.Policies;
using DynaCluster.Tests.Router.Iam;
using DynaCluster.Tests.Router.Providers;

namespace DynaCluster.Tests.Router.Identity;

public sealed class WebIdentityTests : IDisposable
{
    private const string Denied = "AccessDenied";
    private const string Reads = "`dynamodb:GetItem`,`dynamodb:BatchGetItem`,`dynamodb:Query`";
    private const string Limited = ",`dynamodb:Attributes`:[`pk`,`score`]},`StringEqualsIfExists`:{"
        + "`dynamodb:Select`:`SPECIFIC_ATTRIBUTES`,`dynamodb:ReturnValues`:[`NONE`,`UPDATED_OLD`,`UPDATED_NEW`]";

    private static readonly Dictionary<string, (string Operation, string Members)> s_requests = new()
    {
        ["get"] = ("GetItem", "`Key`:{`pk`:{`S`:`ann`}}"),
        ["get-score"] = ("GetItem", "`Key`:{`pk`:{`S`:`ann`}},`ProjectionExpression`:`score`"),
        ["get-secret"] = ("GetItem", "`Key`:{`pk`:{`S`:`ann`}},`ProjectionExpression`:`secret`"),
        ["get-other"] = ("GetItem", "`Key`:{`pk`:{`S`:`bob`}},`ProjectionExpression`:`score`"),
        ["put"] = ("PutItem", "`Item`:{`pk`:{`S`:`ann`}}"),
        ["put-other"] = ("PutItem", "`Item`:{`pk`:{`S`:`bob`}}"),
        ["update"] = ("UpdateItem", "`Key`:{`pk`:{`S`:`ann`}},`UpdateExpression`:`REMOVE score`"),
        ["update-all"] = ("UpdateItem", "`Key`:{`pk`:{`S`:`ann`}},`ReturnValues`:`ALL_OLD`"),
        ["scan"] = ("Scan", "`Limit`:1"),
    };

    private readonly IamBed _bed = new();

    /// <summary>Its port and path would confuse a parser that splits keys and ARNs (hazard I7).</summary>
    private readonly TestIssuer _issuer = new("issuer.example:8443/realms/a");

    public WebIdentityTests() => _bed.Register(_issuer);

    public void Dispose()
    {
        _bed.Dispose();
        _issuer.Dispose();
    }

    [Theory]
    [InlineData("`StringEquals`:{`@sub`:`ann`,`@aud`:`dynacluster`}", "`aud`:[`other`,`dynacluster`]", null)]
    [InlineData("`StringEquals`:{`@sub`:`bob`}", "", Denied)]
    [InlineData("`StringEquals`:{`@aud`:`web`,`@oaud`:`dynacluster`}", "`azp`:`web`", null)]
    [InlineData("`StringEquals`:{`@oaud`:`forged`}", "`oaud`:`forged`", Denied)]
    [InlineData("`ForAnyValue:StringEquals`:{`@groups`:`ops`}", "`groups`:[`dev`,`ops`]", null)]
    [InlineData("`ForAnyValue:StringEquals`:{`@groups`:`ops`}", "`groups`:[`dev`]", Denied)]
    [InlineData("`StringEquals`:{`@https://a.example/custom:team`:`a`}", "`https://a.example/custom:team`:`a`", null)]
    [InlineData("`Bool`:{`@email_verified`:true}", "`email_verified`:true", null)]
    [InlineData("`StringEquals`:{`sts:RoleSessionName`:`${@name}`}", "`name`:`test`", null)]
    [InlineData("`IpAddress`:{`aws:SourceIp`:`10.0.0.0/8`}", "", Denied)]
    public async Task HazardI7_A_trust_policy_tests_the_claims(string condition, string claims, string? error)
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust(condition)));
        Assert.Equal(error, (await ExchangeAsync(claims)).Code);
    }

    [Theory]
    [InlineData("`ForAllValues:StringEquals`:{`@gruops`:`ops`}", Denied)]
    [InlineData("`StringEqualsIfExists`:{`@gruops`:`ops`}", Denied)]
    [InlineData("`StringNotEquals`:{`@gruops`:`ops`}", Denied)]
    [InlineData("`Null`:{`@gruops`:true}", null)]
    public async Task HazardI6_An_absent_claim_fails_an_Allow(string condition, string? error)
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust(condition)));
        Assert.Equal(error, (await ExchangeAsync("`groups`:[`dev`]")).Code);
    }

    [Theory]
    [InlineData("`team`:`good`", null)]
    [InlineData("`team`:`bad`", Denied)]
    [InlineData("", Denied)]
    public async Task HazardI6_A_Deny_for_everyone_also_applies_to_an_absent_claim(string claim, string? error)
    {
        string denial = ",{`Effect`:`Deny`,`Principal`:`*`,`Action`:`sts:AssumeRoleWithWebIdentity`,"
            + $"`Condition`:{{`StringEquals`:{{`{_issuer.Name}:team`:`bad`}}}}}}]}}";
        Assert.Null(_bed.CreateRole(_issuer.Trust()[..^2] + denial));
        Assert.Equal(error, (await ExchangeAsync(claim)).Code);
    }

    [Theory]
    [InlineData("`StringEquals`:{`isuer.example:sub`:`ann`}", "", "belongs to no provider")]
    [InlineData("", "${isuer.example:sub}", "belongs to no provider")]
    [InlineData("", "${issuer.example:8443/realms/a:email}", "Only a trust policy can use")]
    public void HazardI6_A_key_that_can_never_have_a_value_is_rejected(string trust, string variable, string reason)
        => Assert.Contains(reason, _bed.CreateRole(_issuer.Trust(trust), policy: OwnItems(variable, Reads)));

    [Theory]
    [InlineData("`*`")]
    [InlineData("{`AWS`:`000000000000`}")]
    [InlineData("{`Service`:`lambda.amazonaws.com`}")]
    [InlineData("{`Federated`:`other.example`}")]
    public async Task HazardI4_Only_a_Federated_principal_of_the_provider_admits_a_token(string principal)
    {
        using TestIssuer other = new("other.example");
        _bed.Register(other);
        string statement = $"{{`Effect`:`Allow`,`Action`:`sts:*`,`Principal`:{principal}}}";
        Assert.Null(_bed.CreateRole(PolicyBed.Document(statement)));
        Assert.Equal(Denied, (await ExchangeAsync()).Code);
    }

    [Fact]
    public async Task A_role_that_trusts_a_provider_cannot_be_assumed_with_a_key()
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust("")));
        string form = IamBed.Form(
            "Action=AssumeRole", "Version=2011-06-15", $"RoleArn={IamBed.Iam}role/app", "RoleSessionName=test");
        Assert.Equal(Denied, (await _bed.PostAsync(_bed.Admin, "sts", form)).Code);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("`StringEquals`:{`@aud`:`dynacluster`}", false)]
    [InlineData("`StringLike`:{`@sub`:`*`}", false)]
    [InlineData("`StringLike`:{`@sub`:`repo:*`}", false)]
    [InlineData("`StringLike`:{`@sub`:`repo:acme*`}", false)]
    [InlineData("`StringLike`:{`@sub`:[`repo:acme/shop:*`,`repo:*/shop:*`]}", false)]
    [InlineData("`StringNotEquals`:{`@sub`:`repo:evil/x:pull_request`}", false)]
    [InlineData("`StringEquals`:{`@sub`:`${@sub}`}", false)]
    [InlineData("`StringEquals`:{`@ref`:`refs/heads/main`}", false)]
    [InlineData("`StringLike`:{`@sub`:`repository_visibility:private:*`}", false)]
    [InlineData("`StringLike`:{`@sub`:`repo:*\\u0040101/*`}", false)]
    [InlineData("`StringEquals`:{`@repository`:[`acme/shop`,`shop`]}", false)]
    [InlineData("`StringLike`:{`@sub`:`repo:acme/*`}", true)]
    [InlineData("`StringLike`:{`@sub`:`repo:acme\\u0040*/shop\\u0040*:ref:refs/heads/main`}", true)]
    [InlineData("`StringEquals`:{`@sub`:`repository_owner:acme`}", true)]
    [InlineData("`StringEquals`:{`@repository`:`acme/shop`}", true)]
    [InlineData("`StringEquals`:{`@repository_owner_id`:`12`}", true)]
    public void HazardI5_An_Allow_for_GitHub_must_name_an_owner(string condition, bool isAccepted)
    {
        using TestIssuer github = new(WebClaims.GitHub);
        _bed.Register(github);
        Assert.Equal(
            isAccepted ? null : true, _bed.CreateRole(github.Trust(condition))?.Contains("Any repository on GitHub"));
    }

    [Theory]
    [InlineData("gitlab.com", "`StringEquals`:{`@aud`:`dynacluster`,`@ref`:`main`}", false)]
    [InlineData("gitlab.com", "`StringLike`:{`@sub`:`project_path:acme*`}", false)]
    [InlineData("gitlab.com", "`StringLike`:{`@sub`:`project_path:*/shop:*`}", false)]
    [InlineData("gitlab.com", "`StringLike`:{`@project_path`:`acme*`}", false)]
    [InlineData("gitlab.com", "`StringEquals`:{`sts:RoleSessionName`:`ours`}", false)]
    [InlineData("gitlab.com", "`StringLike`:{`@sub`:`project_path:acme/*`}", true)]
    [InlineData("gitlab.com", "`StringEquals`:{`@namespace_id`:`12`}", true)]
    [InlineData("agent.buildkite.com", "`StringEquals`:{`@pipeline_slug`:`deploy`}", false)]
    [InlineData("agent.buildkite.com", "`StringLike`:{`@sub`:`organization:acme:*`}", true)]
    [InlineData("app.terraform.io", "`StringLike`:{`@sub`:`organization:*:project:shop:*`}", false)]
    [InlineData("app.terraform.io", "`StringEquals`:{`@terraform_organization_name`:`acme`}", true)]
    [InlineData("api.pulumi.com/oidc", "`StringLike`:{`@sub`:`pulumi:environments:org:*`}", false)]
    [InlineData("api.pulumi.com/oidc", "`StringEquals`:{`@aud`:`aws:acme`}", true)]
    [InlineData("cognito-identity.amazonaws.com", "`StringLike`:{`@sub`:`us-east-1:*`}", false)]
    [InlineData("sts.windows.net/33e01921-4d64-4f8c-a055-5bdaffd5e33d/", "", false)]
    [InlineData("gitlab.example.com", "`StringEquals`:{`@aud`:`dynacluster`}", true)]
    public void HazardI5_A_new_Allow_for_a_shared_issuer_must_name_a_tenant(
        string issuer, string condition, bool isAccepted)
    {
        using TestIssuer shared = new(issuer);
        _bed.Register(shared);
        Assert.Equal(
            isAccepted ? null : true, _bed.CreateRole(shared.Trust(condition))?.Contains("could assume the role"));
    }

    [Theory]
    [InlineData("accounts.google.com", null)]
    [InlineData("accounts.example.com", "InvalidIdentityToken")]
    public async Task Only_Google_may_leave_the_scheme_out_of_its_issuer(string name, string? code)
    {
        using TestIssuer issuer = new(name);
        _bed.Register(issuer);
        Assert.Null(_bed.CreateRole(issuer.Trust()));
        Assert.Null((await _bed.ExchangeAsync(issuer.Sign(issuer.Claims(_bed.Now)))).Code);
        string bare = issuer.Claims(_bed.Now).Replace("https://", "");
        Assert.Equal(code, (await _bed.ExchangeAsync(issuer.Sign(bare))).Code);
    }

    [Theory]
    [InlineData("`StringEquals`:{`@aud`:`dynacluster`}", 1)]
    [InlineData("`StringLike`:{`@sub`:`system:serviceaccount:shop:*`}", 0)]
    public void HazardI5_An_Allow_for_every_subject_of_another_issuer_gets_a_warning(string condition, int count)
        => Assert.Equal(count, PolicyDocument.Parse(_issuer.Trust(condition), PolicyKind.Trust).Warnings.Count);

    [Fact]
    public async Task HazardI9_Sessions_and_trust_end_with_their_provider()
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust()));
        AccessCredentials session = (await ExchangeAsync()).Credentials;
        Assert.Null(await _bed.JsonAsync(session, "ListTables"));
        await _bed.DoAsync("DeleteOpenIDConnectProvider", $"OpenIDConnectProviderArn={_issuer.Arn}");
        _bed.Register(_issuer);
        Assert.Equal("UnrecognizedClientException", await _bed.JsonAsync(session, "ListTables"));
        Assert.Contains("trusts an earlier provider", (await ExchangeAsync())["Message"]);

        // Terraform sees a difference, and stores the policy again.
        Assert.Contains("%22OIDC", (await _bed.DoAsync("GetRole", "RoleName=app"))["AssumeRolePolicyDocument"]);
        await _bed.DoAsync("UpdateAssumeRolePolicy", "RoleName=app", $"PolicyDocument={_issuer.Trust()}");
        Assert.Null((await ExchangeAsync()).Code);
    }

    [Theory]
    [InlineData(AccessKind.Role)]
    [InlineData(AccessKind.Provider)]
    public async Task HazardI9_An_import_does_not_bring_ended_sessions_back(AccessKind kind)
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust()));
        IdentityExport export = _bed.Editor.Export();
        AccessCredentials session = (await ExchangeAsync()).Credentials;
        Assert.Null(_bed.Change(AccessAction.Delete, _bed.Records.Of(kind).Single()));
        Assert.Null((await _bed.Editor.ImportAsync(export, null, TestContext.Current.CancellationToken)).Error);
        Assert.NotNull(await _bed.JsonAsync(session, "ListTables"));

        session = (await ExchangeAsync()).Credentials;
        Assert.Null((await _bed.Editor.ImportAsync(export, null, TestContext.Current.CancellationToken)).Error);
        Assert.Null(await _bed.JsonAsync(session, "ListTables"));
    }

    [Theory]
    [InlineData("`https://aws.amazon.com/tags`:{`principal_tags`:{`tenant`:[`ann`]}}")]
    [InlineData("`https://aws.amazon.com/tags/principal_tags/tenant`:`ann`")]
    public async Task Tags_of_a_token_need_TagSession_and_become_principal_tags(string claim)
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust(action: "sts:AssumeRoleWithWebIdentity"), "plain"));
        Assert.Null(_bed.CreateRole(_issuer.Trust(), policy: OwnItems("${aws:PrincipalTag/tenant}", Reads)));
        Assert.Equal(Denied, (await ExchangeAsync(claim, "plain")).Code);
        Assert.Equal("get get-score get-secret", await AllowedAsync((await ExchangeAsync(claim)).Credentials));
    }

    /// <summary>The three forms of the DynamoDB Developer Guide: all of a user's items, only reading them, and some of
    /// their attributes.</summary>
    [Theory]
    [InlineData("www.amazon.com", "user_id", "PutItem UpdateItem", "",
        "get get-score get-secret put update update-all")]
    [InlineData("accounts.google.com", "sub", "", "", "get get-score get-secret")]
    [InlineData("graph.facebook.com", "id", "UpdateItem", Limited, "get-score update")]
    public async Task The_Developer_Guides_policies_limit_a_user_to_their_own_items(
        string name, string subject, string writes, string more, string allowed)
    {
        using TestIssuer issuer = new(name);
        _bed.Register(issuer);
        string audience = subject == "sub" ? "aud" : "app_id";
        string actions = Reads + string.Concat(
            writes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static one => $",`dynamodb:{one}`"));
        Assert.Null(_bed.CreateRole(
            issuer.Trust($"`StringEquals`:{{`@{audience}`:`dynacluster`}}").Replace(issuer.Arn, name),
            policy: OwnItems($"${{{name}:{subject}}}", actions, more)));
        FormReply session = await _bed.ExchangeAsync(issuer.Sign(issuer.Claims(_bed.Now)));
        Assert.Equal(allowed, await AllowedAsync(session.Credentials));
    }

    [Fact]
    public async Task The_same_subject_of_another_provider_has_other_items()
    {
        using TestIssuer other = new("issuer.example");
        _bed.Register(other);
        Assert.Null(_bed.CreateRole(other.Trust(), policy: OwnItems($"${{{_issuer.Name}:sub}}", Reads)));
        FormReply session = await _bed.ExchangeAsync(other.Sign(other.Claims(_bed.Now)));
        Assert.Equal("", await AllowedAsync(session.Credentials));
    }

    [Fact]
    public async Task A_denial_names_the_condition_only_for_a_role_of_the_console()
    {
        Assert.Null(_bed.CreateRole(_issuer.Trust("`ForAnyValue:StringEquals`:{`@groups`:`ops`}")));
        string ofMissing = (await ExchangeAsync(role: "missing"))["Message"];
        Assert.Equal(ofMissing.Replace("missing", "app"), (await ExchangeAsync())["Message"]);
        AccessRecord offered = new() { Kind = AccessKind.Provider, Name = _issuer.Name, ConsoleRoles = { "app" } };
        offered.ConsoleClient = TestIssuer.Audience;
        using IssuerServer server = new();
        (offered.Authority, _bed.Gate.Router.Providers) = (server.Authority, server.Network);
        server.Pages["/realms/a" + IssuerServer.Discovery] =
            $$"""{"issuer":"{{_issuer.Url}}","jwks_uri":"https://keys.example/"}""";
        server.Pages["/"] = _issuer.KeySet;
        Assert.Null(_bed.Change(AccessAction.Update, offered, new AccessRecord { SigningKeys = "*" }));
        Assert.Contains($"the condition on {_issuer.Name}:groups", (await ExchangeAsync())["Message"]);
    }

    private static string OwnItems(string variable, string actions, string more = "") => PolicyBed.Document(
        $"{{`Effect`:`Allow`,`Action`:[{actions}],`Resource`:`{PolicyBed.Tables}scores`,`Condition`:"
        + $"{{`ForAllValues:StringEquals`:{{`dynamodb:LeadingKeys`:[`{variable}`]{more}}}}}}}");

    private Task<FormReply> ExchangeAsync(string claims = "", string role = "app")
        => _bed.ExchangeAsync(_issuer.Sign(_issuer.Claims(_bed.Now, more: claims)), role);

    /// <returns>The names of the requests that succeed. All others must be denied.</returns>
    private async Task<string> AllowedAsync(AccessCredentials session)
    {
        Assert.Null(await _bed.JsonAsync(_bed.Admin, "CreateTable", """
            {`TableName`:`scores`,`BillingMode`:`PAY_PER_REQUEST`,`KeySchema`:[{`AttributeName`:`pk`,`KeyType`:`HASH`}],
             `AttributeDefinitions`:[{`AttributeName`:`pk`,`AttributeType`:`S`}]}
            """));
        List<string> allowed = [];
        foreach ((string name, (string operation, string members)) in s_requests)
        {
            string? error = await _bed.JsonAsync(session, operation, $"{{`TableName`:`scores`,{members}}}");
            Assert.Equal("AccessDeniedException", error ?? "AccessDeniedException");
            allowed.AddRange(error is null ? [name] : []);
        }

        return string.Join(' ', allowed);
    }
}
