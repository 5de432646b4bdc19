using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Router.Identity;
using DynaCluster.Router.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Router.Identity;

/// <summary>AWS's published test vectors of Signature Version 4, with the example key of its documentation.</summary>
public sealed class SigningSuiteTests
{
    [Fact]
    public void The_plainest_request_has_the_published_signature() => Assert.Null(Verify(
        "GET / HTTP/1.1\nHost:example.amazonaws.com\nX-Amz-Date:20150830T123600Z\nAuthorization:AWS4-HMAC-SHA256 "
        + "Credential=AKIDEXAMPLE/20150830/us-east-1/service/aws4_request, SignedHeaders=host;x-amz-date, "
        + "Signature=5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31\n\n"));

    [Fact]
    public void Short_hashes_are_those_of_the_runtime()
    {
        byte[] hash = new byte[SHA256.HashSizeInBytes];
        foreach (byte[] text in Enumerable.Range(0, 300).Select(RandomNumberGenerator.GetBytes))
        {
            byte[] key = SHA256.HashData(text);
            ShortHash.Sha256(text, hash);
            Assert.Equal(key, hash);
            new ShortHash(key).Hmac(text, hash);
            Assert.Equal(HMACSHA256.HashData(key, text), hash);
        }
    }

    /// <summary>Paths that are not normalised are S3's alone, a token that is added to a signed query is IoT's.
    /// </summary>
    [Fact]
    public void Every_request_of_the_suite_is_verified_in_both_forms()
    {
        string? suite = Environment.GetEnvironmentVariable("SIGV4_SUITE");
        Assert.SkipWhen(suite is null, "SIGV4_SUITE names tests/aws-signing-test-suite/v4 of awslabs/aws-c-auth");
        string[] files = [.. Directory.EnumerateFiles(suite, "*-signed-request.txt", SearchOption.AllDirectories)
            .Where(static file => !file.Contains("unnormalized") && !file.Contains("header-after/query"))];
        Assert.NotEmpty(files);
        TestContext.Current.TestOutputHelper?.WriteLine($"{files.Length} requests");

        // A session token is refused once its signature has been found right.
        Assert.All(files.Select(File.ReadAllText), static text
            => Assert.Equal(text.Contains("X-Amz-Security-Token") ? ApiErrors.UnknownKey : null, Verify(text)));
    }

    private static ApiError? Verify(string text)
    {
        using GateBed bed = new();
        bed.Add("example", ManagedPolicies.ReadOnly, new("AKIDEXAMPLE", "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY"));
        string[] parts = text.Split("\n\n", 2);
        string[] lines = parts[0].Replace("\n ", " ").Split('\n');
        string[] first = lines[0][..^" HTTP/1.1".Length].Split(' ', 2);
        HttpRequest request = new DefaultHttpContext().Request;
        request.Method = first[0];
        request.HttpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = first[1];
        request.QueryString = first[1].Split('?', 2) is [_, var query] ? new QueryString("?" + query) : default;
        foreach (string[] header in lines.Skip(1).Select(static line => line.Split(':', 2)))
        {
            request.Headers.Append(header[0], header[1]);
        }

        SigV4Verifier verifier = new(
            "us-east-1", "service", new FakeTimeProvider(new(2015, 8, 30, 12, 36, 0, default)));
        HttpContextView view = new(request.HttpContext);
        SignatureClaim claim = verifier.Inspect(view, new AccessKeys(bed.State));
        Assert.Null(claim.Error);
        byte[] payload = new byte[CanonicalRequest.HexLength];
        CanonicalRequest.Hash(Encoding.UTF8.GetBytes(parts[1]), payload);
        return SigV4Verifier.Verify(view, claim, payload);
    }
}
