using System.Net;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using DynaCluster.Router.Forwarding;
using DynaCluster.Router.Requests;
using DynaCluster.Tests.Consensus.Links;
using DynaCluster.Tests.Router.Identity;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Tests.Router.Forwarding;

/// <summary>Which requests are forwarded, and what the target believes about them.</summary>
public sealed class ForwardingTrustTests
{
    [Theory]
    [InlineData("ListTables", "dynamodb", "{}", "TableNames")]
    [InlineData("DynamoDBStreams_20120810.ListStreams", "dynamodb", "{}", "\"Streams\"")]
    [InlineData("TrentService.DescribeKey", "kms", """{"KeyId":"alias/aws/dynamodb"}""", "arn:aws:kms:us-east-1")]
    [InlineData("", "sts", "Action=GetCallerIdentity&Version=2011-06-15", "user/writer")]
    [InlineData(
        "AnyScaleFrontendService.DescribeScalableTargets", "application-autoscaling",
        """{"ServiceNamespace":"dynamodb"}""", "\"ScalableTargets\"")]
    public async Task Every_service_works_with_a_key_that_only_the_target_knows(
        string operation, string service, string body, string expected)
    {
        await using ForwardingBed bed = new() { SourceMode = AuthMode.On };
        await bed.StartAsync(bed.ServeAsync);
        HttpRequest request = bed.Target.Request(bed.Target.Writer, operation, body, "us-east-1/" + service);
        request.ContentType = service == "sts" ? "application/x-www-form-urlencoded" : request.ContentType;
        Assert.Contains(expected, (await bed.SendAsync(request)).Text);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3_000_000)]
    public async Task The_target_rejects_an_unknown_key(int bytes)
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync(bed.ServeAsync);
        HttpRequest request = bed.Target.Request(AccessCredentials.Create(), body: "{}".PadRight(bytes));
        Assert.Contains("UnrecognizedClientException", (await bed.SendAsync(request)).Text);
    }

    [Fact]
    public async Task A_forwarded_loopback_address_cannot_use_the_local_operator_key()
    {
        await using ForwardingBed bed = new();
        await bed.StartAsync(bed.ServeAsync);
        HttpRequest local = bed.Target.Request(bed.Target.State.Operator);
        local.HttpContext.Connection.RemoteIpAddress = IPAddress.Loopback;
        Assert.Equal(200, (await bed.Target.SendAsync(local)).Status);
        Assert.Contains(
            "UnrecognizedClientException", (await bed.SendAsync(bed.Target.Request(bed.Target.State.Operator))).Text);
    }

    [Theory]
    [InlineData("uncertified", "--certs")]
    [InlineData("unprotected target", "--auth on")]
    [InlineData("plaintext", "Connect with TLS")]
    [InlineData("replaced source", "dyna region add")]
    [InlineData("replaced target", "dyna region add")]
    public async Task The_target_rejects_unsafe_forwarding_and_names_the_remedy(string fault, string remedy)
    {
        await using ForwardingBed bed = fault switch
        {
            "uncertified" => new() { IsCertified = false },
            "unprotected target" => new(AuthMode.Observe) { SourceMode = AuthMode.On },
            "plaintext" => new() { RequiresTls = true },
            "replaced source" => new() { SourceCluster = "new" },
            _ => new() { TargetCluster = "old" },
        };
        await bed.StartAsync(bed.ServeAsync);
        Assert.Matches("AccessDeniedException.*" + remedy, (await bed.CallAsync("ListTables")).Text);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void The_transport_is_secure_only_if_both_connections_are(bool caller, bool between, bool expected)
    {
        DefaultHttpContext call = new();
        call.Features.Set(between ? TrustedProxy.Instance : null);
        Assert.Equal(
            expected, new HttpContextView(ForwardingCodec.Unwrap(call, new() { IsSecure = caller })).IsSecure);
    }

    [Theory]
    [InlineData("eu-west-1/dynamodb", false, true)]
    [InlineData("eu-west-1/dynamodb", true, false)]
    [InlineData("us-east-1/dynamodb", false, false)]
    [InlineData("eu-west-2/dynamodb", false, false)]
    [InlineData("eu-west-1", false, false)]
    public void A_request_is_forwarded_only_to_a_known_region_and_only_once(
        string scope, bool wasForwarded, bool expected)
    {
        using GateBed bed = new();
        bed.Router.Partitions.Introduce("eu-west-1");
        using RegionForwarder forwarder = new(bed.Router.Context, bed.Gate, static region => new(region, [], null));
        HttpContext caller = bed.Request(bed.Writer, scope: scope).HttpContext;
        caller = wasForwarded ? ForwardingCodec.Unwrap(caller, ForwardingCodec.Describe(caller)) : caller;
        Assert.Equal(expected, forwarder.FindTarget(new HttpContextView(caller)) is not null);
    }

    [Theory]
    [InlineData("DeleteTable", "eu-west-1", "", 1)]
    [InlineData("DescribeTable", "eu-west-1", "", 1)]
    [InlineData("DeleteTable", "eu-west-1", "held", 1)]
    [InlineData("DeleteTable", "eu-west-1", "accepts", 0)]
    [InlineData("DeleteTable", "us-east-1", "", 0)]
    [InlineData("DeleteTable", "local", "", 0)]
    public async Task A_request_for_another_connected_region_is_rejected_unless_the_level_or_an_option_allows_it(
        string operation, string region, string mode, int warnings)
    {
        LinkLog log = new(1);
        RouterHost router = new(new() { AcceptsOtherRegions = mode == "accepts" }, log);
        router.Partitions.Introduce("eu-west-1");
        router.Partitions.Edit(
            edit => edit.Define(new(edit.FindCluster()) { UsedLevel = mode == "held" ? 0 : FeatureLevels.Safeguards }));
        bool isRejected = region == "eu-west-1" && mode == "";
        for (int i = 0; i < 2; i++)
        {
            DoorAnswer answer = await router.SendAsync(request =>
            {
                request.Headers.Authorization = $"AWS4-HMAC-SHA256 Credential=k/1/{region}/dynamodb/aws4_request";
                request.Headers["X-Amz-Target"] = "DynamoDB_20120810." + operation;
                request.ContentType = "application/x-amz-json-1.0";
                request.Body = new MemoryStream("""{"TableName":"abc"}"""u8.ToArray());
            });
            Assert.Equal(isRejected ? "InvalidSignatureException" : "ResourceNotFoundException", answer.Error);
            Assert.Equal(isRejected, answer.Text.Contains("an endpoint of eu-west-1", StringComparison.Ordinal));
        }

        Assert.Equal(warnings, log.Events.Count(static logged => logged.Event == "SignedForOtherRegion"));
    }
}
