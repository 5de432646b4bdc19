using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Identity;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Tests.Architecture;
using DynaCluster.Tests.Policies;

namespace DynaCluster.Tests.Router.Iam;

public sealed class IamServiceTests : IDisposable
{
    private const string Iam = IamBed.Iam;
    private const string Policy = $"PolicyArn={Iam}policy/apps/p";
    private const string Provider = $"OpenIDConnectProviderArn={Iam}oidc-provider/a.example:1/b";
    private const string Lambda = """
        AssumeRolePolicyDocument={"Statement":{"Effect":"Allow","Principal":{"Service":"lambda.amazonaws.com"},
        "Action":"sts:AssumeRole","Condition":{"StringEquals":{"aws:SourceAccount":"000000000000"}}}}
        """;

    private static readonly string s_document = $"PolicyDocument={PolicyBed.Allow("dynamodb:ListTables")}";
    private static readonly string s_other = $"PolicyDocument={PolicyBed.Allow("dynamodb:Scan")}";

    private readonly IamBed _bed = new();

    public void Dispose() => _bed.Dispose();

    [Theory]
    [InlineData("User")]
    [InlineData("Group")]
    [InlineData("Role")]
    public async Task HazardI13_A_holder_of_policies_is_deleted_only_when_it_has_none(string kind)
    {
        string name = $"{kind}Name=one";
        await _bed.DoAsync("CreatePolicy", "PolicyName=p", "Path=/apps/", s_document);
        string[] fields = kind == "Role" ? [name, Lambda] : [name];
        FormReply made = await _bed.DoAsync($"Create{kind}", [.. fields, "Path=/a/"]);
        Assert.Equal($"{Iam}{kind.ToLowerInvariant()}/a/one", made["Arn"]);
        await _bed.DoAsync($"Attach{kind}Policy", name, Policy);
        Assert.Equal(Policy, "PolicyArn=" + (await _bed.DoAsync($"ListAttached{kind}Policies", name))["PolicyArn"]);
        Assert.Equal(made[$"{kind}Id"], (await _bed.DoAsync("ListEntitiesForPolicy", Policy))[$"{kind}Id"]);
        Assert.Equal("1", (await _bed.DoAsync("GetPolicy", Policy))["AttachmentCount"]);
        await ExpectAsync(409, "DeleteConflict", "DeletePolicy", Policy);
        await ExpectAsync(409, "DeleteConflict", $"Delete{kind}", name);
        await _bed.DoAsync($"Detach{kind}Policy", name, Policy);
        await ExpectAsync(404, "NoSuchEntity", $"Detach{kind}Policy", name, Policy);

        await _bed.DoAsync($"Put{kind}Policy", name, "PolicyName=own", s_document);
        Assert.Equal(["own"], (await _bed.DoAsync($"List{kind}Policies", name)).All("member"));
        string stored = (await _bed.DoAsync($"Get{kind}Policy", name, "PolicyName=own"))["PolicyDocument"];
        Assert.Equal(IamBed.Form(s_document), $"PolicyDocument={stored}");
        await ExpectAsync(409, "DeleteConflict", $"Delete{kind}", name);
        await _bed.DoAsync($"Delete{kind}Policy", name, "PolicyName=own");
        await _bed.DoAsync($"Delete{kind}", name);
        await ExpectAsync(404, "NoSuchEntity", $"Get{kind}", name);
    }

    [Fact]
    public async Task HazardI13_A_key_neither_creates_nor_deletes_its_user()
    {
        await ExpectAsync(404, "NoSuchEntity", "CreateAccessKey", "UserName=misspelled");
        await ExpectAsync(409, "DeleteConflict", "DeleteUser", "UserName=reader");
        string key = $"AccessKeyId={_bed.Gate.Reader.KeyId}";
        await ExpectAsync(404, "NoSuchEntity", "DeleteAccessKey", "UserName=writer", key);
        await _bed.DoAsync("DeleteAccessKey", "UserName=reader", key);
        Assert.Equal(
            "arn:aws:iam::aws:policy/" + ManagedPolicies.ReadOnly,
            (await _bed.DoAsync("ListAttachedUserPolicies", "UserName=reader"))["PolicyArn"]);

        await _bed.DoAsync("CreateUser", "UserName=brief");
        _bed.Gate.Router.Partitions.OnChanging = () => _bed.Change(AccessAction.Delete, AccessBed.User("brief"));
        await ExpectAsync(404, "NoSuchEntity", "CreateAccessKey", "UserName=brief");
    }

    [Fact]
    public async Task HazardI13_Names_that_differ_only_in_case_conflict_even_in_a_race()
    {
        await ExpectAsync(409, "EntityAlreadyExists", "CreateUser", "UserName=READER");
        AccessChange rival = new() { Action = AccessAction.Create, Record = AccessBed.Group("Team"), Strict = true };
        _bed.Gate.Router.Partitions.OnChanging =
            () => _bed.Gate.Change(new() { Access = new() { Changes = { rival } } });
        await ExpectAsync(409, "EntityAlreadyExists", "CreateGroup", "GroupName=team");
        _bed.Gate.Router.Partitions.OnChanging = static () => { };
        Assert.Null(_bed.Change(AccessAction.Delete, AccessBed.Group("Team")));
        await _bed.DoAsync("CreateGroup", "GroupName=team");
    }

    [Fact]
    public async Task HazardI15_A_read_sees_what_the_catalog_has_and_never_a_stale_copy()
    {
        _bed.Gate.Router.Partitions.OnRefresh = () => _bed.Change(AccessAction.Create, AccessBed.Group("late"));
        await _bed.DoAsync("GetGroup", "GroupName=late");
        _bed.Gate.Router.Partitions.LeaderlessRefreshes = int.MaxValue;
        FormReply reply = await _bed.Gate.Router.StallAsync(_bed.CallAsync("GetGroup", "GroupName=other"));
        Assert.Equal((503, "ServiceUnavailable"), (reply.Status, reply.Code));
    }

    [Fact]
    public async Task A_new_key_has_the_permissions_of_its_users_groups_while_it_is_active()
    {
        await _bed.DoAsync("CreateUser", "UserName=ann");
        FormReply made = await _bed.DoAsync("CreateAccessKey", "UserName=ann");
        AccessCredentials key = new(made["AccessKeyId"], made["SecretAccessKey"]);
        Assert.Equal("AccessDeniedException", await _bed.JsonAsync(key, "ListTables"));
        await _bed.DoAsync("CreateGroup", "GroupName=team");
        await _bed.DoAsync("PutGroupPolicy", "GroupName=team", "PolicyName=own", s_document);
        await _bed.DoAsync("AddUserToGroup", "GroupName=team", "UserName=ann");
        Assert.Null(await _bed.JsonAsync(key, "ListTables"));
        Assert.Equal(["ann"], (await _bed.DoAsync("GetGroup", "GroupName=team")).All("UserName"));
        Assert.Equal(["team"], (await _bed.DoAsync("ListGroupsForUser", "UserName=ann")).All("GroupName"));

        await _bed.DoAsync("UpdateAccessKey", "UserName=ann", $"AccessKeyId={key.KeyId}", "Status=Inactive");
        Assert.Equal("UnrecognizedClientException", await _bed.JsonAsync(key, "ListTables"));
        FormReply listed = await _bed.DoAsync("ListAccessKeys", "UserName=ann");
        Assert.Equal(("Inactive", false), (listed["Status"], listed.Xml.Contains("Secret")));
        Assert.Equal("ann", (await _bed.DoAsync("GetAccessKeyLastUsed", $"AccessKeyId={key.KeyId}"))["UserName"]);
        await _bed.DoAsync("CreateAccessKey", "UserName=ann");
        await ExpectAsync(409, "LimitExceeded", "CreateAccessKey", "UserName=ann");
    }

    [Fact]
    public async Task The_default_of_five_versions_is_in_effect_and_numbers_are_not_reused()
    {
        await _bed.DoAsync("CreatePolicy", "PolicyName=p", "Path=/apps/", s_document);
        AccessCredentials key = _bed.Gate.Add("ann", "p");
        for (int number = 2; number <= 5; number++)
        {
            Assert.Equal($"v{number}", (await _bed.DoAsync("CreatePolicyVersion", Policy, s_other))["VersionId"]);
        }

        Assert.Null(await _bed.JsonAsync(key, "ListTables"));
        await ExpectAsync(409, "LimitExceeded", "CreatePolicyVersion", Policy, s_other);
        await ExpectAsync(409, "DeleteConflict", "DeletePolicyVersion", Policy, "VersionId=v1");
        await _bed.DoAsync("DeletePolicyVersion", Policy, "VersionId=v5");
        await ExpectAsync(400, "MalformedPolicyDocument", "CreatePolicyVersion", Policy, "PolicyDocument={}");
        await _bed.DoAsync("CreatePolicyVersion", Policy, s_other, "SetAsDefault=true");
        Assert.Equal("AccessDeniedException", await _bed.JsonAsync(key, "ListTables"));
        Assert.Equal(
            ["v6", "v4", "v3", "v2", "v1"], (await _bed.DoAsync("ListPolicyVersions", Policy)).All("VersionId"));
        Assert.Contains("ListTables", (await _bed.DoAsync("GetPolicyVersion", Policy, "VersionId=v1"))["Document"]);
        await _bed.DoAsync("SetDefaultPolicyVersion", Policy, "VersionId=v1");
        Assert.Null(await _bed.JsonAsync(key, "ListTables"));
    }

    [Fact]
    public async Task A_role_keeps_its_settings_and_its_text_stays_text()
    {
        const string text = "</Description>&\"'\r\n\u00e9";
        const string boundary = "arn:aws:iam::aws:policy/service-role/AWSLambdaDynamoDBExecutionRole";
        await _bed.DoAsync(
            "CreateRole", "RoleName=r", Lambda, $"Description={text}", $"PermissionsBoundary={boundary}");
        await _bed.DoAsync("UpdateRole", "RoleName=r", "MaxSessionDuration=7200");
        await _bed.DoAsync("TagRole", "RoleName=r", "Tags.member.1.Key=a", "Tags.member.2.Key=b");
        await _bed.DoAsync("TagRole", "RoleName=r", "Tags.member.1.Key=A");
        await _bed.DoAsync("UntagRole", "RoleName=r", "TagKeys.member.1=B", "TagKeys.member.2=absent");
        FormReply role = await _bed.DoAsync("GetRole", "RoleName=r");
        Assert.Equal(
            [text, "7200", boundary, "A"],
            [role["Description"], role["MaxSessionDuration"], role["PermissionsBoundaryArn"], .. role.All("Key")]);
        await _bed.DoAsync("DeleteRolePermissionsBoundary", "RoleName=r");
        role = await _bed.DoAsync("UpdateRoleDescription", "RoleName=r", "Description=");
        Assert.Empty(role.All("Description").Concat(role.All("PermissionsBoundary")));
    }

    [Fact]
    public async Task A_provider_keeps_its_audiences_and_thumbprints()
    {
        string thumbprint = new('a', 40);
        FormReply made = await _bed.DoAsync(
            "CreateOpenIDConnectProvider", "Url=https://a.example:1/b", "ClientIDList.member.1=x", "Tags=",
            $"ThumbprintList.member.1={new string('b', 40)}");
        Assert.Equal(Provider, "OpenIDConnectProviderArn=" + made["OpenIDConnectProviderArn"]);
        await _bed.DoAsync("AddClientIDToOpenIDConnectProvider", Provider, "ClientID=<y>");
        await _bed.DoAsync("RemoveClientIDFromOpenIDConnectProvider", Provider, "ClientID=x");
        await _bed.DoAsync("UpdateOpenIDConnectProviderThumbprint", Provider, $"ThumbprintList.member.1={thumbprint}");
        FormReply read = await _bed.DoAsync("GetOpenIDConnectProvider", Provider);
        Assert.Equal(["a.example:1/b", "<y>", thumbprint], [read["Url"], .. read.All("member")]);
        Assert.Equal(made["OpenIDConnectProviderArn"], (await _bed.DoAsync("ListOpenIDConnectProviders"))["Arn"]);
    }

    [Theory]
    [InlineData("issuer.example/", "dynacluster", "is another provider")]
    [InlineData("other.example", "sts.amazonaws.com", "also valid at AWS")]
    public void A_provider_that_is_probably_a_mistake_gets_a_warning(string name, string audience, string warning)
    {
        using TestIssuer issuer = new("issuer.example");
        _bed.Register(issuer);
        PolicyWarnings warnings = new(new AccessDirectory(_bed.Gate.State.Catalog.Current), _bed.Gate.Time);
        Assert.Contains(warning, Assert.Single(warnings.OfProvider(new() { Name = name, Audiences = { audience } })));
    }

    [Fact]
    public async Task Listings_are_filtered_and_paged()
    {
        await _bed.DoAsync("CreatePolicy", "PolicyName=p", "Path=/apps/", s_document);
        Assert.Equal(["p"], (await _bed.DoAsync("ListPolicies", "Scope=Local")).All("PolicyName"));
        Assert.Equal(["p"], (await _bed.DoAsync("ListPolicies", "PathPrefix=/app")).All("PolicyName"));
        Assert.Equal(3, (await _bed.DoAsync("ListPolicies", "OnlyAttached=true")).All("PolicyName").Length);
        FormReply first = await _bed.DoAsync("ListUsers", "MaxItems=2");
        FormReply last = await _bed.DoAsync("ListUsers", "MaxItems=1", $"Marker={first["Marker"]}");
        Assert.Equal(
            ["admin", "reader", "true", "writer", "false"],
            [.. first.All("UserName"), first["IsTruncated"], .. last.All("UserName"), last["IsTruncated"]]);
    }

    [Theory]
    [InlineData("InvalidAction", "UpdateUser", "UserName=admin", "NewUserName=b")]
    [InlineData("InvalidAction", "CreateInstanceProfile")]
    [InlineData("ValidationError", "CreateUser")]
    [InlineData("ValidationError", "CreateUser", "UserName=a b")]
    [InlineData("ValidationError", "CreateUser", "UserName=a", "Description=b")]
    [InlineData("ValidationError", "CreateUser", "UserName=a", "UserName=b")]
    [InlineData("ValidationError", "CreateUser", "UserName=a", "Path=apps")]
    [InlineData("ValidationError", "CreateUser", "UserName=a", "Tags.member.101.Key=a")]
    [InlineData("ValidationError", "CreateUser", "UserName=a", "Tags.member.1.Value=a")]
    [InlineData("ValidationError", "CreateRole", "RoleName=a", Lambda, "MaxSessionDuration=60")]
    [InlineData("ValidationError", "CreateOpenIDConnectProvider", "Url=http://a.example")]
    [InlineData("ValidationError", "CreateOpenIDConnectProvider", "Url=https://a.example/?b")]
    [InlineData("ValidationError", "CreateOpenIDConnectProvider", "Url=https://a:b@a.example")]
    [InlineData("ValidationError", "CreateOpenIDConnectProvider", "Url=https://dynamodb")]
    [InlineData("ValidationError", "DeletePolicy", "PolicyArn=arn:aws:iam::aws:policy/AdministratorAccess")]
    [InlineData("MalformedPolicyDocument", "CreateRole", "RoleName=a", "AssumeRolePolicyDocument={")]
    [InlineData("NoSuchEntity", "GetPolicy", $"PolicyArn={Iam}policy/AdministratorAccess")]
    [InlineData("NoSuchEntity", "DeleteLoginProfile", "UserName=admin")]
    [InlineData("NoSuchEntity", "ListInstanceProfilesForRole", "RoleName=absent")]
    public async Task A_bad_request_changes_nothing(string code, string action, params string[] fields)
    {
        long revision = _bed.Gate.State.Catalog.Current.Revision;
        Assert.Equal(code, (await _bed.CallAsync(action, fields)).Code);
        Assert.Equal(revision, _bed.Gate.State.Catalog.Current.Revision);
    }

    [Fact]
    public async Task An_export_has_providers_paths_and_versions()
    {
        using TestIssuer issuer = new("issuer.example");
        _bed.Register(issuer);
        Assert.Null(_bed.CreateRole(issuer.Trust()));
        await _bed.DoAsync("CreatePolicy", "PolicyName=p", "Path=/apps/", s_document);
        await _bed.DoAsync("CreatePolicyVersion", Policy, s_other, "SetAsDefault=true");
        IdentityExport export = _bed.Editor.Export();
        IdentityExport rest = new() { Format = export.Format };
        rest.Records.Add(export.Records.Where(static record => record.Kind != AccessKind.User));

        using IamBed other = new();
        Assert.Null((await other.Editor.ImportAsync(rest, null, TestContext.Current.CancellationToken)).Error);
        Assert.Equal(2u, export.Format);
        Assert.Null((await other.ExchangeAsync(issuer.Sign(issuer.Claims(other.Now)))).Code);
        Assert.Contains("ListTables", (await other.DoAsync("GetPolicyVersion", Policy, "VersionId=v1"))["Document"]);
    }

    /// <summary>The file was written by `dyna users export`, and must never be changed.</summary>
    [Fact]
    public async Task An_export_of_format_2_is_imported_whole()
    {
        string file =
            Path.Combine(Repository.Instance.Root, "tests/DynaCluster.Tests/Router/Iam/identities-format-2.json");
        IdentityExport export = IdentityExport.Parser.ParseJson(File.ReadAllText(file));
        Assert.Null((await _bed.Editor.ImportAsync(export, null, TestContext.Current.CancellationToken)).Error);
        using TestIssuer issuer = new("issuer.example");
        Assert.Null(_bed.Change(
            AccessAction.Update,
            new() { Kind = AccessKind.Provider, Name = issuer.Name, SigningKeys = issuer.KeySet }));
        AccessCredentials session = (await _bed.ExchangeAsync(issuer.Sign(issuer.Claims(_bed.Now)))).Credentials;
        Assert.Equal("AccessDeniedException", await _bed.JsonAsync(session, "ListTables"));
        await _bed.DoAsync("SetDefaultPolicyVersion", Policy, "VersionId=v1");
        Assert.Null(await _bed.JsonAsync(session, "ListTables"));
    }

    private async Task ExpectAsync(int status, string code, string action, params string[] fields)
    {
        FormReply reply = await _bed.CallAsync(action, fields);
        Assert.Equal((status, code), (reply.Status, reply.Code));
    }
}
