using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Vocabulary;
using DynaCluster.Protocol;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class DenyAdviceTests
{
    private static readonly DenyAdvice s_advice =
        new("us-east-1", Iam.Split(':')[4], DateTimeOffset.FromUnixTimeSeconds(1_800_000_000));

    [Theory]
    [InlineData("ec2:*", "*", "", "no operation")]
    [InlineData("iam:PassRole", "*", "", "no operation")]
    [InlineData("dynamodb:WriteDataForReplication", "*", "", "no operation")]
    [InlineData("dynamodb:GetRecords", Tables + "t", "", "table/NAME/stream/NAME")]
    [InlineData("dynamodb:PutItem", Tables + "t/*", "", "its resources")]
    [InlineData("dynamodb:ListTables", Tables + "t", "", "its resources")]
    [InlineData("dynamodb:*", Tables + "t/indexes/*", "", "its resources")]
    [InlineData("dynacluster:CreateKey", Iam + "user/admin", "", "its resources")]
    [InlineData("*", "arn:aws-cn:dynamodb:*:*:*", "", "its resources")]
    [InlineData("dynamodb:Scan", "*", "'ForAnyValue:StringEquals':{'dynamodb:LeadingKeys':'a'}", "LeadingKeys")]
    [InlineData("dynamodb:*", "*", "'StringEquals':{'dynamodb:Select':'ALL'}", "dynamodb:Select")]
    [InlineData("s3:PutObject", "*", "'StringEquals':{'s3:x-amz-acl':'a'}", "s3:x-amz-acl")]
    [InlineData("*", "*", "'Bool':{'aws:ViaAWSService':true}", "ViaAWSService")]
    [InlineData("sts:AssumeRole", Iam + "roles/x", "", "role/NAME")]
    [InlineData("sts:AssumeRole", Iam + "role/path/x", "", null)]
    [InlineData("iam:*", Iam + "users/admin", "", "user/NAME")]
    [InlineData("dax:*", "arn:aws:dax:*:999999999999:cache/c", "", "its resources")]
    [InlineData("*", "*", "'DateLessThan':{'aws:CurrentTime':'2020-01-01T00:00:00Z'}", "CurrentTime")]
    [InlineData("*", "*", "'StringEquals':{'aws:PrincipalAccount':'999999999999'}", "PrincipalAccount")]
    [InlineData("*", "*", "'DateLessThan':{'aws:CurrentTime':'2040-01-01T00:00:00Z'}", null)]
    [InlineData("dynamodb:GetRecords", Tables + "t*", "", null)]
    [InlineData("dynamodb:*", Tables + "t?/index/${aws:username}", "", null)]
    [InlineData("dynamodb:Scan", "*", "'StringNotEquals':{'dynamodb:LeadingKeys':'a'}", null)]
    [InlineData("iam:*", Iam + "user/admin", "'StringEquals':{'iam:PolicyARN':'a'}", null)]
    [InlineData("dax:*", "arn:aws:dax:*:*:cache/c", "", null)]
    public void A_Deny_that_cannot_match_is_reported(string action, string resource, string condition, string? reason)
    {
        string policy = Document(Statement("Deny", action, resource, condition.Replace('\'', '"')));
        string[] warnings = [.. s_advice.Of(PolicyDocument.Parse(policy, PolicyKind.Identity), null)];
        Assert.Equal(reason is null ? [] : [true], warnings.Select(warning => warning.Contains(reason ?? "")));
    }

    [Theory]
    [InlineData("dynamodb:GetRecords", "t", false)]
    [InlineData("dynamodb:GetItem", "t/stream/1", true)]
    [InlineData("iam:*", "t", true)]
    public void A_resource_policy_reaches_only_its_own_resources(string action, string owner, bool warns)
    {
        string policy = Document($$"""{"Effect":"Deny","Principal":"*","Action":"{{action}}","Resource":"*"}""");
        Assert.Equal(warns, s_advice.Of(PolicyDocument.Parse(policy, PolicyKind.Resource), Tables + owner).Any());
    }

    [Fact]
    public void A_misspelled_resource_is_reported_beside_a_valid_one() => Assert.Contains("t/indexes", Assert.Single(
        s_advice.Of(PolicyDocument.Parse(
            Document($$"""{"Effect":"Deny","Action":"*","Resource":["{{Tables}}t","{{Tables}}t/indexes/*"]}"""),
            PolicyKind.Identity), null)));

    [Fact]
    public void The_advice_knows_where_the_action_of_each_operation_is_evaluated() => Assert.All(
        Rights.All.Values.SelectMany(static permit => permit.Actions, static (row, action) => (row.Scope, action)),
        static one => Assert.Contains(
            ActionTargets.ResourcesOf(one.action), shape => shape == "*" == (one.Scope == PermitScope.Cluster)));

    [Fact]
    public void A_check_shows_the_warnings_and_applies_a_Deny_of_IAM()
    {
        AccessBed bed = new();
        string policy = Document(Statement("Allow", "*"), Statement("Deny", "iam:*"), Statement("Deny", "ec2:*"));
        bed.Create(AccessBed.Policy("p", policy), AccessBed.User("ann", "p"));
        CheckAccessResponse check = bed.Check("ann", "dynacluster:CreateKey");
        Assert.False(check.Allowed);
        Assert.Contains("ec2:* can never match", Assert.Single(check.Warnings));
    }

    [Theory]
    [InlineData("dynamodb:FutureAction", "")]
    [InlineData("application-autoscaling:*", "'StringEquals':{'application-autoscaling:service-namespace':'dynamodb'}")]
    public void An_Allow_may_name_an_unknown_action_or_the_key_of_auto_scaling(string action, string condition)
    {
        AccessBed bed = new();
        AccessRecord policy = AccessBed.Policy("p", Allow(action, "*", condition.Replace('\'', '"')));
        bed.Create(policy, AccessBed.User("ann", "p"));
        CheckAccessResponse check = bed.Check("ann", "application-autoscaling:PutScalingPolicy");
        Assert.Equal(condition.Length > 0 ? (true, 0) : (false, 1), (check.Allowed, check.Warnings.Count));
    }

    [Theory]
    [InlineData("Deny", "Action")]
    [InlineData("Deny", "NotAction")]
    [InlineData("Allow", "NotAction")]
    public void An_unknown_action_is_rejected_anywhere_else(string effect, string element)
        => Assert.Throws<PolicyException>(() => PolicyDocument.Parse(
            Document(Statement(effect, "dynamodb:Future").Replace("Action", element)), PolicyKind.Identity));
}
