using DynaCluster.Jobs.Services;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Jobs.Services;

public sealed class ClusterMoveTests
{
    private readonly ClusterMove _move = new(
        new() { Region = "us-east-1", Account = "111" }, new() { Region = "eu-west-1", Account = "222" });

    [Theory]
    [InlineData("Resource", "arn:aws:dynamodb:us-east-1:111:table/111", "arn:aws:dynamodb:eu-west-1:222:table/111")]
    [InlineData("Resource", "arn:aws:dynamodb:eu-west-1:111:table/t", "arn:aws:dynamodb:us-east-1:222:table/t")]
    [InlineData("NotResource", "arn:aws:*:us-*:*:table/t", "arn:aws:*:eu-west-1:*:table/t")]
    [InlineData("Resource", "arn:aws:dynamodb:us-*", "arn:aws:dynamodb:eu-west-1*")]
    [InlineData("Resource", "arn:aws:s3:::111", "arn:aws:s3:::111")]
    [InlineData("AWS", "111", "222")]
    [InlineData("AWS", "*", "*")]
    [InlineData("aws:PrincipalArn", "arn:aws:iam::111:role/*", "arn:aws:iam::222:role/*")]
    [InlineData("aws:PrincipalAccount", "111", "222")]
    [InlineData("aws:RequestedRegion", "us-east-1", "eu-west-1")]
    [InlineData("dynamodb:LeadingKeys", "111", "111")]
    public void A_policy_means_the_same_in_another_region_and_account(string key, string value, string expected)
    {
        string Policy(string text) => $$"""{"Statement":[{"{{key}}":["{{text}}"]}]}""";
        AccessRecord moved = _move.Of(new() { Document = Policy(value), InlinePolicies = { ["p"] = Policy(value) } });
        Assert.Equal((Policy(expected), Policy(expected)), (moved.Document, moved.InlinePolicies["p"]));
    }

    [Fact]
    public void A_principal_keeps_its_id() => Assert.Equal(
        KeyValuePair.Create("arn:aws:iam::222:user/a", "id"),
        Assert.Single(_move.Of(new() { PrincipalIds = { ["arn:aws:iam::111:user/a"] = "id" } }).PrincipalIds));
}
