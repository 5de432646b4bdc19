using DynaCluster.Policies.Evaluation;
using static DynaCluster.Tests.Policies.PolicyBed;

namespace DynaCluster.Tests.Policies;

public sealed class ConditionOperatorTests
{
    private const string Keys = "dynamodb:LeadingKeys";
    private const string Time = "aws:CurrentTime";
    private const string Source = "aws:SourceIp";
    private const string Noon = "2030-06-01T12:00:00Z";

    [Theory]
    [InlineData("StringEquals", Keys, "a*", "a*", "ab")]
    [InlineData("StringEquals", "DynamoDB:leadingkeys", "a", "a", "A")]
    [InlineData("StringNotEquals", Keys, "a", "A", "a")]
    [InlineData("StringEqualsIgnoreCase", Keys, "a", "A", "b")]
    [InlineData("StringNotEqualsIgnoreCase", Keys, "a", "b", "A")]
    [InlineData("StringLike", Keys, "a?c*", "abc", "ac")]
    [InlineData("StringLike", Keys, "ab*ba", "abba", "aba")]
    [InlineData("StringLike", Keys, "${*}${?}${$}", "*?$", "ab$")]
    [InlineData("StringNotLike", Keys, "a*", "A", "a")]
    [InlineData("NumericEquals", Keys, "10", "1E1", "ten")]
    [InlineData("NumericNotEquals", Keys, "10", "1", "10.0")]
    [InlineData("NumericLessThan", Keys, "10", "9", "10")]
    [InlineData("NumericLessThanEquals", Keys, "-2", "-2", "-1.5")]
    [InlineData("NumericGreaterThan", Keys, "-1.5", "-1", "-1.55")]
    [InlineData("NumericGreaterThanEquals", "aws:EpochTime", "10", "10", "9")]
    [InlineData("DateEquals", Time, "2030-06-01T14:00:00+02:00", Noon, "2030-06-01T14:00:00Z")]
    [InlineData("DateNotEquals", Time, "2030-06-01", Noon, "2030-06-01T00:00:00Z")]
    [InlineData("DateLessThan", Time, Noon, "2030-06-01T11:59:59Z", Noon)]
    [InlineData("DateLessThanEquals", Time, Noon, Noon, "2030-06-01T12:00:01Z")]
    [InlineData("DateGreaterThan", Time, "86400", "1970-01-02T00:00:01Z", "1970-01-02T00:00:00Z")]
    [InlineData("DateGreaterThanEquals", "aws:EpochTime", "1970-01-02", "86400", "86399")]
    [InlineData("Bool", "aws:SecureTransport", "False", "false", "true")]
    [InlineData("BinaryEquals", Keys, "AQI=", "AQI=", "AQM=")]
    [InlineData("IpAddress", Source, "10.1.2.3/16", "10.1.255.255", "10.2.0.0")]
    [InlineData("IpAddress", Source, "10.1.2.3", "10.1.2.3", "10.1.2.2")]
    [InlineData("IpAddress", Source, "::ffff:10.0.0.0/104", "10.9.9.9", "11.0.0.0")]
    [InlineData("IpAddress", Source, "2001:DB8::/32", "2001:db8::1", "10.0.0.1")]
    [InlineData("IpAddress", Source, "0.0.0.0/0", "192.0.2.1", "unknown")]
    [InlineData("NotIpAddress", Source, "10.0.0.0/8", "11.0.0.1", "10.0.0.1")]
    [InlineData("ArnEquals", "aws:PrincipalArn", "arn:aws:iam::*:user/a*", Iam + "user/ann", Iam + "user/Ann")]
    [InlineData("ArnLike", "aws:PrincipalArn", "arn:aws:iam::*:user/a", Iam + "user/a", Iam + "role/b:user/a")]
    [InlineData("ArnNotEquals", "aws:PrincipalArn", Iam + "root", Iam + "user/ann", Iam + "root")]
    [InlineData("ArnNotLike", "aws:PrincipalArn", Iam + "role/*", Iam + "user/ann", Iam + "role/app")]
    public void An_operator_accepts_one_value_and_rejects_another(
        string name, string key, string listed, string accepted, string rejected)
    {
        string policy = Allow(condition: $$""" "{{name}}":{"{{key}}":"{{listed}}"} """);
        Assert.Equal(Verdict.Allow, Decide(policy, new ListedValues((key, [accepted]))));
        Assert.Equal(Verdict.ImplicitDeny, Decide(policy, new ListedValues((key, [rejected]))));
    }

    /// <param name="expected">For requests with no key, a listed key, another key, and both: + holds, - does not.
    /// </param>
    [Theory]
    [InlineData("Allow", "StringEquals", "a", "-+--")]
    [InlineData("Deny", "StringEquals", "a", "-+-+")]
    [InlineData("Allow", "StringNotEquals", "a", "+-+-")]
    [InlineData("Deny", "StringNotEquals", "a", "+-++")]
    [InlineData("Allow", "StringEqualsIfExists", "a", "++--")]
    [InlineData("Allow", "ForAllValues:StringEquals", "a", "++--")]
    [InlineData("Deny", "ForAllValues:StringEquals", "a", "++--")]
    [InlineData("Allow", "ForAllValues:StringNotEquals", "a", "+-+-")]
    [InlineData("Allow", "ForAnyValue:StringEquals", "a", "-+-+")]
    [InlineData("Deny", "ForAnyValue:StringNotEquals", "a", "--++")]
    [InlineData("Allow", "ForAnyValue:StringEqualsIfExists", "a", "++-+")]
    [InlineData("Allow", "Null", "true", "+---")]
    [InlineData("Deny", "Null", "false", "-+++")]
    public void The_qualifier_decides_requests_with_no_value_or_several(
        string effect, string name, string listed, string expected)
    {
        string policy = Document(Statement(effect, "*", "*", $$""" "{{name}}":{"{{Keys}}":"{{listed}}"} """));
        string[][] requests = [[], ["a"], ["b"], ["a", "b"]];
        Assert.Equal(expected, string.Concat(requests.Select(
            keys => Decide(policy, new ListedValues((Keys, keys))) == Verdict.ImplicitDeny ? '-' : '+')));
    }
}
