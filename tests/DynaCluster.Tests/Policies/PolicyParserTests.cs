using DynaCluster.Policies.Documents;
using DynaCluster.Policies.Evaluation;
using DynaCluster.Policies.Vocabulary;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

/// <summary>In these documents, ^ marks the position that the error must name, and ' stands for a double quote.
/// </summary>
public sealed class PolicyParserTests
{
    private const string Valid = "'Effect':'Allow','Action':'*','Resource':'*'";

    [Theory]
    [InlineData("^", PolicyException.InvalidJson)]
    [InlineData("{'Statement':^}", PolicyException.InvalidJson)]
    [InlineData("{'Statement':{" + Valid + "}} ^{}", PolicyException.InvalidJson)]
    [InlineData("{'Statement':{" + Valid + ",^}}", PolicyException.InvalidJson)]
    [InlineData("{^/* note */'Statement':{" + Valid + "}}", PolicyException.InvalidJson)]
    [InlineData(@"{'Id':^'\ud800'}", PolicyException.InvalidJson)]
    [InlineData("{'Id':[[[[[[[^[]]]]]]]]}", PolicyException.InvalidJson)]
    [InlineData("^[]", "An object is expected")]
    [InlineData("^{}", "Missing required field Statement")]
    [InlineData("{^'Statement':[]}", "The list is empty")]
    [InlineData("{'Statement':[^'Allow']}", "An object is expected")]
    [InlineData("{^'statement':{" + Valid + "}}", "Unknown field statement")]
    [InlineData("{^'Version':'2012-10-18','Statement':{" + Valid + "}}", "The version must be")]
    [InlineData("{^'Version':2012,'Statement':{" + Valid + "}}", "A string is expected")]
    [InlineData("{^'Id':null,'Statement':{" + Valid + "}}", "A string is expected")]
    [InlineData("{'Statement':{" + Valid + "},^'Statement':{" + Valid + "}}", "The field Statement appears twice")]
    [InlineData("{'Statement':[{'Sid':'a'," + Valid + "},{^'Sid':'a'," + Valid + "}]}", "The Statement Ids")]
    [InlineData(
        "{'Statement':{'Effect':'Deny','Action':'*',^'Resource':'" + Tables + "${aws:username}'}}",
        "Policy variables need")]
    public void An_invalid_document_is_rejected_with_position_and_reason(string marked, string reason)
        => AssertRejected(marked, PolicyKind.Identity, reason);

    [Theory]
    [InlineData("^{'Action':'*','Resource':'*'}", "Missing required field Effect")]
    [InlineData("^{'Effect':'Allow','Resource':'*'}", "Missing required field Action")]
    [InlineData("^{'Effect':'Allow','Action':'*'}", "Missing required field Resource")]
    [InlineData("{^'Effect':'deny','Action':'*','Resource':'*'}", "The effect must be Allow or Deny")]
    [InlineData("{^'Effect':['Deny'],'Action':'*','Resource':'*'}", "A string is expected")]
    [InlineData("{" + Valid + ",^'Effect':'Deny'}", "The field Effect appears twice")]
    [InlineData("{" + Valid + ",^'Conditions':{}}", "Unknown field Conditions")]
    [InlineData("{" + Valid + ",^'Condition':[]}", "An object is expected")]
    [InlineData("{" + Valid + ",^'Sid':1}", "A string is expected")]
    [InlineData("{" + Valid + ",^'NotAction':'*'}", "A statement cannot have both Action and NotAction")]
    [InlineData("{" + Valid + ",^'NotResource':'*'}", "A statement cannot have both Resource and NotResource")]
    [InlineData("{" + Valid + ",^'Principal':'*'}", "Identity policies cannot have the field Principal")]
    [InlineData("{" + Valid + ",^'NotPrincipal':'*'}", "NotPrincipal is not supported")]
    [InlineData("{'Effect':'Allow',^'NotAction':[],'Resource':'*'}", "The list is empty")]
    [InlineData("{'Effect':'Allow','Action':'*',^'NotResource':[]}", "The list is empty")]
    public void An_invalid_statement_is_rejected_with_position_and_reason(string marked, string reason)
        => AssertRejected(Document(marked), PolicyKind.Identity, reason);

    [Theory]
    [InlineData("'dynamodb:GetItems'", "There is no action dynamodb:GetItems")]
    [InlineData("'dynamodb:Fetch*'", "There is no action dynamodb:Fetch*")]
    [InlineData("'DynaCluster:Nothing'", "There is no action DynaCluster:Nothing")]
    [InlineData("'GetItem'", "An action must be")]
    [InlineData("'dynamodb:'", "An action must be")]
    [InlineData("'*:GetItem'", "An action must be")]
    [InlineData("' dynamodb:GetItem'", "An action must be")]
    [InlineData("'dynamodb:Get:Item'", "An action must be")]
    [InlineData("['*']", "A string is expected")]
    public void An_invalid_action_is_rejected_among_valid_ones(string action, string reason) => AssertRejected(
        Document($"{{'Effect':'Deny','Action':['*',^{action}],'Resource':'*'}}"), PolicyKind.Identity, reason);

    [Theory]
    [InlineData("orders", "A resource must be")]
    [InlineData("", "A resource must be")]
    [InlineData("arn:aws:dynamodb:table/orders", "A resource must be")]
    [InlineData(Tables + "${aws:username", "A policy variable has no closing brace")]
    [InlineData(Tables + "${saml:sub}", "The policy variable ${saml:sub} is not supported")]
    [InlineData(Tables + "${dynamodb:LeadingKeys}", "The policy variable ${dynamodb:LeadingKeys} is not supported")]
    [InlineData(Tables + "${aws:TagKeys}", "The policy variable ${aws:TagKeys} is not supported")]
    [InlineData(Tables + "${aws:username, nobody}", "The default value of a policy variable")]
    public void An_invalid_resource_is_rejected_among_valid_ones(string resource, string reason) => AssertRejected(
        Document($"{{'Effect':'Deny','Action':'*','Resource':['*',^'{resource}']}}"), PolicyKind.Identity, reason);

    [Theory]
    [InlineData("^'StringEqual':{'aws:username':'a'}", "There is no condition operator StringEqual")]
    [InlineData("^'ForAllValue:StringEquals':{'aws:TagKeys':'a'}", "There is no condition operator")]
    [InlineData("^'NullIfExists':{'aws:username':'true'}", "There is no condition operator")]
    [InlineData("^'ForAnyValue:Null':{'aws:username':'true'}", "There is no condition operator")]
    [InlineData("^'StringEquals':'a'", "An object is expected")]
    [InlineData("'Null':{'aws:userid':true},^'Null':{'aws:username':true}", "The field Null appears twice")]
    [InlineData("'StringLike':{'aws:userid':'a',^'aws:userid':'b'}", "The field aws:userid appears twice")]
    [InlineData("'ForAllValues:StringEquals':{^'dynamodb:LeadingKey':'a'}", "The condition key dynamodb:LeadingKey is")]
    [InlineData("'StringEquals':{^'aws:SourceVpc':'a'}", "The condition key aws:SourceVpc is not supported. Use")]
    [InlineData("'StringEquals':{^'aws:PrincipalTag/':'a'}", "The condition key aws:PrincipalTag/ is not supported")]
    [InlineData("'StringEquals':{^'kms:ViaService':'a'}", "The condition key kms:ViaService is not supported")]
    [InlineData("'StringEquals':{^'aws:username':[]}", "The list is empty")]
    [InlineData("'StringEquals':{^'aws:username':null}", "A string, number or boolean is expected")]
    [InlineData("'StringEquals':{'aws:username':['a',^['b']]}", "A string, number or boolean is expected")]
    [InlineData("'StringEquals':{^'aws:username':'${aws:user}'}", "The policy variable ${aws:user} is not supported")]
    [InlineData("'IpAddress':{^'aws:username':'10.0.0.0/8'}", "IpAddress cannot be used with aws:username")]
    [InlineData("'Bool':{^'aws:SourceIp':'true'}", "Bool cannot be used with aws:SourceIp")]
    [InlineData("'NumericEquals':{^'aws:username':1}", "NumericEquals cannot be used with aws:username")]
    [InlineData("'DateEquals':{^'aws:username':1}", "DateEquals cannot be used with aws:username")]
    [InlineData("'NumericEquals':{'aws:EpochTime':[1,^'one']}", "NumericEquals needs a number")]
    [InlineData("'NumericEquals':{^'aws:EpochTime':'${aws:userid}'}", "NumericEquals needs a number")]
    [InlineData("'DateLessThan':{^'aws:CurrentTime':'01/02/2030'}", "DateLessThan needs a date")]
    [InlineData("'IpAddress':{^'aws:SourceIp':'10.0.0.0/33'}", "IpAddress needs an IP address")]
    [InlineData("'IpAddress':{^'aws:SourceIp':'10.1'}", "IpAddress needs an IP address")]
    [InlineData("'IpAddress':{^'aws:SourceIp':'010.0.0.1'}", "IpAddress needs an IP address")]
    [InlineData("'Bool':{^'aws:SecureTransport':'yes'}", "Bool needs true or false")]
    [InlineData("'Null':{^'aws:username':1}", "Null needs true or false")]
    [InlineData("'BinaryEquals':{^'dynamodb:LeadingKeys':'%'}", "The input is not a valid Base-64 string")]
    public void An_invalid_condition_is_rejected_with_position_and_reason(string marked, string reason)
        => AssertRejected(Allow(condition: marked), PolicyKind.Identity, reason);

    [Theory]
    [InlineData("^{" + Valid + "}", "Missing required field Principal")]
    [InlineData("{" + Valid + ",^'Principal':{}}", "Missing required field AWS")]
    [InlineData("{" + Valid + ",^'Principal':'" + Iam + "root'}", "An object is expected")]
    [InlineData("{" + Valid + ",'Principal':{'AWS':'*',^'Service':'a'}}", "Service principals are not supported")]
    [InlineData("{" + Valid + ",'Principal':{^'Federated':'a'}}", "Federated principals are not supported")]
    [InlineData("{" + Valid + ",'Principal':{^'AWS':'ann'}}", "A principal must be")]
    [InlineData("{" + Valid + ",'Principal':{'AWS':['*',^'" + Iam + "group/staff']}}", "A principal must be")]
    [InlineData("{" + Valid + ",'Principal':{^'AWS':'arn:aws:iam::*:root'}}", "A principal must be")]
    [InlineData(
        "{" + Valid + ",'Principal':{^'AWS':'arn:aws:sts::" + Account + ":assumed-role/app/*'}}",
        "A principal must be")]
    public void An_invalid_principal_is_rejected_with_position_and_reason(string marked, string reason)
        => AssertRejected(Document(marked), PolicyKind.Resource, reason);

    [Theory]
    [InlineData("Resource")]
    [InlineData("NotResource")]
    public void A_trust_policy_cannot_name_resources(string field) => AssertRejected(
        Document($"{{'Effect':'Allow','Principal':'*','Action':'sts:AssumeRole',^'{field}':'*'}}"), PolicyKind.Trust,
        $"Trust policies cannot have the field {field}");

    [Fact]
    public void An_error_names_the_line_the_column_in_characters_and_the_path()
    {
        string text = """
            {"Statement": [
              {"Effect": "Allow", "Action": "*", "Resource": "*"},
              {"Sid": "größe", "Effect": "Allow", "Action": ["*", "Scan"], "Resource": "*"}]}
            """;
        Assert.EndsWith(
            "(line 3, column 55, at Statement[1].Action[1])",
            Assert.Throws<PolicyException>(() => PolicyDocument.Parse(text, PolicyKind.Identity)).Message);
    }

    [Theory]
    [InlineData("kms:Decrypt")]
    [InlineData("logs:*")]
    [InlineData("dax:GetItem")]
    [InlineData("cloudwatch:Describe*")]
    [InlineData("s3:DeleteBucket")]
    public void An_action_of_another_service_is_accepted_and_matches_nothing(string action)
        => Assert.Empty(Assert.Single(Parse(Allow(action)).Statements).Actions);

    [Fact]
    public void NotAction_with_only_another_service_covers_every_action() => Assert.Equal(
        PolicyAction.All.Count,
        Parse(Document("""{"Effect":"Deny","NotAction":"iam:*","Resource":"*"}""")).Statements[0].Actions.Count);

    [Fact]
    public void A_statement_about_another_service_may_use_its_condition_keys()
    {
        string policy = Document(
            Statement("Deny", "iam:PassRole", "*", """ "StringNotLike":{"iam:PassedToService":"dax.*"} """),
            Statement("Allow", "dynamodb:GetItem"));
        Assert.Equal(Verdict.Allow, Decide(policy, new ListedValues()));
    }

    [Theory]
    [InlineData("dynamodb:TransactWriteItems", "", "dynamodb:TransactWriteItems has no effect")]
    [InlineData("s3:PutObject", "'StringEquals':{'s3:x-amz-acl':'private'}", "the condition key s3:x-amz-acl")]
    [InlineData("dynamodb:Scan", "'ArnLike':{'aws:PrincipalArn':'*'}", "A bare * matches no ARN")]
    [InlineData("dynamodb:GetItem", "'StringLike':{'dynamodb:Attributes':'a'}", "A read without a projection")]
    [InlineData("dynamodb:PutItem", "'StringLike':{'dynamodb:Attributes':'a'}", "A write can return all attributes")]
    public void A_valid_part_that_does_not_do_what_it_seems_to_causes_a_warning(
        string action, string condition, string warning)
        => Assert.Contains(warning, Assert.Single(Parse(Allow(action, "*", condition)).Warnings));

    [Fact]
    public void HazardS06_A_condition_on_keys_that_allows_a_scan_causes_a_warning()
    {
        const string OwnKeys = "'ForAllValues:StringEquals':{'dynamodb:LeadingKeys':'${aws:username}'}";
        Assert.Contains("dynamodb:Scan", Assert.Single(Parse(Allow(condition: OwnKeys)).Warnings));
        Assert.Empty(Parse(Allow("dynamodb:Query", "*", OwnKeys)).Warnings);
        Assert.Empty(Parse(Allow(condition: OwnKeys + ",'Null':{'dynamodb:LeadingKeys':'false'}")).Warnings);
    }

    [Fact]
    public void HazardS32_The_text_between_two_wildcards_is_limited()
    {
        Assert.Single(Parse(Allow(resource: $"{Tables}*{new string('?', 128)}*")).Statements);
        AssertRejected(
            Document($"{{'Effect':'Allow','Action':'*',^'Resource':'{Tables}*{new string('?', 129)}*'}}"),
            PolicyKind.Identity, "A pattern can have at most 128 characters");
    }

    [Fact]
    public void HazardS32_The_length_of_a_document_is_limited_including_its_whitespace()
    {
        string longest = Allow().PadRight(PolicyDocument.TextLengthMax);
        Assert.Single(Parse(longest).Statements);
        Assert.StartsWith("The policy has more", Assert.Throws<PolicyException>(() => Parse(longest + " ")).Reason);
    }

    private static PolicyDocument Parse(string text, PolicyKind kind = PolicyKind.Identity)
        => PolicyDocument.Parse(text.Replace('\'', '"'), kind);

    private static void AssertRejected(string marked, PolicyKind kind, string reason)
    {
        PolicyException error = Assert.Throws<PolicyException>(() => Parse(marked.Replace("^", ""), kind));
        Assert.StartsWith(reason, error.Reason);
        Assert.Matches($@"\(line 1, column {marked.IndexOf('^') + 1}(, at .+)?\)$", error.Message);
    }
}
