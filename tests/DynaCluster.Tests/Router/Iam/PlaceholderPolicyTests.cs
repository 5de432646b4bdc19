using DynaCluster.Tests.Policies;

namespace DynaCluster.Tests.Router.Iam;

public sealed class PlaceholderPolicyTests : IDisposable
{
    private const string Arn = "arn:aws:iam::aws:policy/service-role/AWSLambdaBasicExecutionRole";
    private const string Policy = $"PolicyArn={Arn}";
    private const string User = "UserName=app";

    private readonly IamBed _bed = new(isEphemeral: true);

    public void Dispose() => _bed.Dispose();

    [Fact]
    public async Task An_ephemeral_server_attaches_any_AWS_managed_policy_beside_an_own_one_of_that_name()
    {
        string own = (await _bed.DoAsync(
            "CreatePolicy", "PolicyName=AWSLambdaBasicExecutionRole",
            $"PolicyDocument={PolicyBed.Allow("dynamodb:Scan")}"))["Arn"];
        await _bed.DoAsync("CreateUser", User, $"PermissionsBoundary={Arn}");
        await _bed.DoAsync("AttachUserPolicy", User, Policy);
        await _bed.DoAsync("AttachUserPolicy", User, $"PolicyArn={own}");

        FormReply attached = await _bed.DoAsync("ListAttachedUserPolicies", User);
        Assert.Equal([own, Arn], attached.All("PolicyArn"));
        Assert.Equal("AWSLambdaBasicExecutionRole", Assert.Single(attached.All("PolicyName").Distinct()));
        Assert.Equal(Arn, (await _bed.DoAsync("GetUser", User))["PermissionsBoundaryArn"]);
        Assert.Equal([own], (await _bed.DoAsync("ListPolicies", "Scope=Local")).All("Arn"));

        await _bed.DoAsync("DetachUserPolicy", User, Policy);
        Assert.Equal([own], (await _bed.DoAsync("ListAttachedUserPolicies", User)).All("PolicyArn"));
    }

    [Fact]
    public async Task It_can_be_read_without_being_stored_and_never_changed()
    {
        Assert.Equal(Arn, (await _bed.DoAsync("GetPolicy", Policy))["Arn"]);
        Assert.Contains("none%3Anull", (await _bed.DoAsync("GetPolicyVersion", Policy, "VersionId=v1"))["Document"]);
        Assert.DoesNotContain(Arn, (await _bed.DoAsync("ListPolicies")).All("Arn"));
        Assert.Contains("cannot be changed", (await _bed.CallAsync("DeletePolicy", Policy))["Message"]);
    }

    [Theory]
    [InlineData(false, Arn)]
    [InlineData(true, $"{IamBed.Iam}policy/missing")]
    public async Task Other_servers_and_other_policies_are_not_affected(bool isEphemeral, string arn)
    {
        using IamBed bed = new(isEphemeral: isEphemeral);
        await bed.DoAsync("CreateUser", User);
        Assert.Equal("NoSuchEntity", (await bed.CallAsync("AttachUserPolicy", User, $"PolicyArn={arn}")).Code);
    }
}
