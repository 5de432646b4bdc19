using System.Net;
using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Iam;
using DynaCluster.Tests.Policies;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Router.Iam;

public sealed class IamPermissionTests : IDisposable
{
    private const string Denied = "AccessDenied";
    private const string Identities = PolicyBed.Iam;

    private static readonly string s_everything = Statement("Allow", "*");

    private readonly IamBed _bed = new();

    public void Dispose() => _bed.Dispose();

    /// <summary>The parameters that a request needs in order to be authorized.</summary>
    public static string[] FieldsOf(string action) =>
    [
        .. from name in IamActions.Find(action)!.Parameters
           let value = name switch
           {
               "UserName" or "GroupName" or "RoleName" or "PolicyName" or "AccessKeyId" => "one",
               "PolicyArn" => Identities + "policy/one",
               "OpenIDConnectProviderArn" => Identities + "oidc-provider/one.example",
               "Url" => "https://one.example",
               "Status" => "Active",
               _ => null,
           }
           where value is not null
           select $"{name}={value}",
    ];

    [Fact]
    public void Policies_know_exactly_the_served_actions() => Assert.Equal(
        PolicyAction.DenyOnly["iam"].Select(static action => action.Name).Order(),
        IamActions.All.Select(static action => "iam:" + action.Name).Order());

    [Fact]
    public async Task HazardI11_I12_Each_action_needs_a_signature_and_its_permission_and_can_be_denied()
    {
        AccessCredentials iamOnly = _bed.CreateUser("iam-only", Statement("Allow", "iam:*"));
        AccessCredentials lister = _bed.CreateUser("lister", Statement("Allow", "dynacluster:List*"));
        foreach (string action in IamActions.All.Select(static one => one.Name))
        {
            AccessCredentials denied = _bed.CreateUser(action, s_everything, Statement("Deny", $"iam:{action}"));
            async Task<string?> CodeAsync(AccessCredentials? key)
                => (await _bed.CallAsAsync(key, action, FieldsOf(action))).Code;
            bool isWrite = !action.StartsWith("Get", StringComparison.Ordinal)
                && !action.StartsWith("List", StringComparison.Ordinal) && action != "DeleteLoginProfile";
            Assert.Equal(
                (action, "MissingAuthenticationToken", Denied, Denied, Denied, isWrite),
                (action, await CodeAsync(null), await CodeAsync(iamOnly), await CodeAsync(_bed.Gate.Writer),
                    await CodeAsync(denied), await CodeAsync(lister) == Denied));
        }
    }

    [Theory]
    [InlineData("dynacluster:ChangeAccess", "CreateAccessKey", "")]
    [InlineData("dynacluster:CreateKey", "CreateGroup", "")]
    [InlineData("dynacluster:DisableKey", "UpdateAccessKey", "Active")]
    [InlineData("dynacluster:EnableKey", "UpdateAccessKey", "Inactive")]
    [InlineData("dynacluster:ListAccess", "ListAccessKeys", "")]
    public async Task Another_permission_does_not_suffice(string allowed, string action, string status) => Assert.Equal(
        Denied,
        (await _bed.CallAsAsync(
            _bed.CreateUser("user", Statement("Allow", allowed)), action,
            [.. FieldsOf(action).Select(field => field.Replace("Active", status))])).Code);

    [Theory]
    [InlineData("iam:Get*", "aws:SourceVpc")]
    [InlineData("iam:CreateOpenIDConnectProvider", "iam:Unknown")]
    [InlineData("sts:AssumeRoleWithWebIdentity", "unregistered.example:email")]
    [InlineData("sts:AssumeRoleWithWebIdentity", "aws:SourceOrgID")]
    public void HazardI11_A_stored_statement_keeps_its_keys(string action, string key)
    {
        string condition = $$""" "StringEquals":{"{{key}}":"a"} """;
        string policy = Document(s_everything, Statement("Deny", action, "*", condition));
        Assert.Equal(Verdict.Allow, Decide(policy, new ListedValues()));
    }

    [Fact]
    public async Task HazardI11_A_Deny_with_an_unknown_key_applies()
    {
        AccessCredentials user = _bed.CreateUser(
            "user", s_everything, Statement("Deny", "iam:CreateUser", "*", "`StringEquals`:{`iam:Unknown`:`a`}"));
        Assert.Equal(Denied, (await _bed.CallAsAsync(user, "CreateUser", "UserName=a")).Code);
        Assert.Null((await _bed.CallAsAsync(user, "ListUsers")).Code);
    }

    [Theory]
    [InlineData("iam:CreateAccessKey", "*", "DeleteUserPolicy", "PolicyName=own")]
    [InlineData("iam:*", Identities + "user/*", "AddUserToGroup", "GroupName=admins")]
    public async Task HazardI11_A_Deny_forbids_through_this_API_what_it_forbids_through_dyna(
        string denied, string resource, string action, string field)
    {
        await _bed.DoAsync("CreateGroup", "GroupName=admins");
        AccessCredentials user = _bed.CreateUser("user", s_everything, Statement("Deny", denied, resource));
        Assert.Equal(Denied, (await _bed.CallAsAsync(user, action, "UserName=user", field)).Code);
    }

    [Fact]
    public async Task A_role_with_a_colon_in_its_path_is_assumed_by_its_ARN()
    {
        FormReply role = await _bed.DoAsync(
            "CreateRole", "RoleName=r", "Path=/team:a/", $"AssumeRolePolicyDocument={Trusting(Account)}");
        string form =
            IamBed.Form("Action=AssumeRole", "Version=2011-06-15", $"RoleArn={role["Arn"]}", "RoleSessionName=me");
        Assert.Null((await _bed.PostAsync(_bed.Admin, "sts", form)).Code);
    }

    [Theory]
    [InlineData("iam:CreateOpenIDConnectProvider", "AccessDeniedException")]
    [InlineData("iam:List*", null)]
    public async Task HazardI12_A_Deny_of_a_write_also_stops_the_operator_methods(string action, string? error)
        => Assert.Equal(error, await _bed.JsonAsync(
            _bed.CreateUser("user", s_everything, Statement("Deny", action)), "DynaCluster.CreateKey",
            "{`user`:`new`}"));

    [Fact]
    public async Task HazardI14_A_Deny_matches_the_stored_path()
    {
        string trust = $"AssumeRolePolicyDocument={Trusting(Account)}";
        await _bed.DoAsync("CreateRole", "RoleName=root", "Path=/admin/", trust);
        AccessCredentials user = _bed.CreateUser(
            "user", s_everything, Statement("Deny", "iam:*", Identities + "role/admin/*"),
            Statement("Deny", "sts:*", Identities + "role/admin/*"));
        string assume = IamBed.Form(
            "Action=AssumeRole", "Version=2011-06-15", $"RoleArn={Identities}role/root", "RoleSessionName=test");
        string change = "{`action`:`ACCESS_ACTION_DELETE`,`record`:{`kind`:`ACCESS_KIND_ROLE`,`name`:`root`}}";
        Assert.Equal(Denied, (await _bed.PostAsync(user, "sts", assume)).Code);
        Assert.Equal(Denied, (await _bed.CallAsAsync(user, "DeleteRole", "RoleName=root")).Code);
        Assert.Equal(Denied, (await _bed.CallAsAsync(user, "CreateRole", "RoleName=b", "Path=/admin/x/", trust)).Code);
        Assert.Equal("AccessDeniedException", await _bed.JsonAsync(user, "DynaCluster.ChangeAccess", change));
        Assert.Null((await _bed.CallAsAsync(user, "CreateRole", "RoleName=b", trust)).Code);
        Assert.Null((await _bed.CallAsAsync(user, "ListRoles")).Code);
    }

    [Fact]
    public async Task HazardI14_The_callers_ARN_has_its_path()
    {
        await _bed.DoAsync("CreateUser", "UserName=ann", "Path=/guests/");
        string policy = Document(s_everything, Statement(
            "Deny", "dynamodb:*", "*", $$""" "ArnLike":{"aws:PrincipalArn":"{{Identities}}user/guests/*"} """));
        await _bed.DoAsync("PutUserPolicy", "UserName=ann", "PolicyName=own", $"PolicyDocument={policy}");
        Assert.Equal("AccessDeniedException", await _bed.JsonAsync(_bed.Gate.Add("ann", ""), "ListTables"));
    }

    [Fact]
    public async Task HazardI14_A_record_that_is_replaced_after_its_authorization_is_not_changed()
    {
        await _bed.DoAsync("CreateGroup", "GroupName=team");
        _bed.Gate.Router.Partitions.OnChanging = () =>
        {
            Assert.Null(_bed.Change(AccessAction.Delete, AccessBed.Group("team")));
            Assert.Null(_bed.Change(AccessAction.Create, new(AccessBed.Group("team")) { Path = "/admin/" }));
        };
        Assert.Equal("NoSuchEntity", (await _bed.CallAsync("DeleteGroup", "GroupName=team")).Code);
    }

    [Fact]
    public async Task Tags_of_a_new_record_can_be_denied()
    {
        AccessCredentials user = _bed.CreateUser(
            "user", s_everything, Statement("Deny", "iam:TagUser", "*", "`StringEquals`:{`aws:RequestTag/a`:`1`}"));
        string[] fields = ["UserName=new", "Tags.member.1.Key=a"];
        Assert.Equal(Denied, (await _bed.CallAsAsync(user, "CreateUser", [.. fields, "Tags.member.1.Value=1"])).Code);
        Assert.Null((await _bed.CallAsAsync(user, "CreateUser", [.. fields, "Tags.member.1.Value=2"])).Code);
    }

    [Theory]
    [InlineData(AuthMode.On, false, "127.0.0.1", null, null)]
    [InlineData(AuthMode.On, true, "192.0.2.7", Denied, Denied)]
    [InlineData(AuthMode.Observe, true, "127.0.0.1", null, Denied)]
    [InlineData(AuthMode.Off, false, "127.0.0.1", null, Denied)]
    [InlineData(AuthMode.Off, false, "192.0.2.7", Denied, Denied)]
    [InlineData(AuthMode.Off, true, "192.0.2.7", null, null)]
    public async Task Only_an_ephemeral_server_accepts_changes_without_authentication_or_TLS(
        AuthMode mode, bool isEphemeral, string source, string? ofRead, string? ofChange)
    {
        using IamBed bed = new(mode, isEphemeral) { Source = IPAddress.Parse(source) };
        Assert.Equal(
            (ofRead, ofChange),
            ((await bed.CallAsync("ListUsers")).Code, (await bed.CallAsync("CreateUser", "UserName=a")).Code));
    }

    [Fact]
    public async Task A_node_without_the_console_does_not_serve_the_API()
    {
        using IamBed bed = new(hasConsole: false);
        Assert.Contains("--console off", (await bed.CallAsync("ListUsers"))["Message"]);
    }
}
