using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Tests.Router.Iam;

namespace DynaCluster.Tests.Router.Providers;

public sealed class WebTokenTests : IDisposable
{
    private const string Invalid = "InvalidIdentityToken";

    private readonly IamBed _bed = new();
    private readonly TestIssuer _issuer = new("issuer.example");

    public WebTokenTests()
    {
        _bed.Register(_issuer);
        Assert.Null(_bed.CreateRole(_issuer.Trust()));
    }

    private string Claims => _issuer.Claims(_bed.Now);

    public void Dispose()
    {
        _bed.Dispose();
        _issuer.Dispose();
    }

    [Fact]
    public async Task An_exchange_returns_a_working_session_and_writes_nothing_to_the_catalog()
    {
        long revision = _bed.Gate.State.Catalog.Current.Revision;
        FormReply reply = (await _bed.ExchangeAsync(_issuer.Sign(Claims) + "\n", "app", "DurationSeconds=900")).Ok;
        Assert.Equal(
            ["ann", _issuer.Url, TestIssuer.Audience, "arn:aws:sts::000000000000:assumed-role/app/test"],
            [reply["SubjectFromWebIdentityToken"], reply["Provider"], reply["Audience"], reply["Arn"]]);
        Assert.Null(await _bed.JsonAsync(reply.Credentials, "ListTables"));
        Assert.Equal(revision, _bed.Gate.State.Catalog.Current.Revision);
        _bed.Gate.Time.Advance(TimeSpan.FromSeconds(901));
        Assert.Equal("ExpiredTokenException", await _bed.JsonAsync(reply.Credentials, "ListTables"));
    }

    [Theory]
    [InlineData("RS384", null)]
    [InlineData("RS512", null)]
    [InlineData("ES256", null)]
    [InlineData("ES384", null)]
    [InlineData("ES512", null)]
    [InlineData("PS256", Invalid)]
    public async Task The_algorithms_are_those_of_AWS(string algorithm, string? error)
    {
        using TestIssuer issuer = new("other.example", algorithm);
        _bed.Register(issuer);
        Assert.Null(_bed.CreateRole(issuer.Trust(), "other"));
        Assert.Equal(error, (await _bed.ExchangeAsync(issuer.Sign(issuer.Claims(_bed.Now)), "other")).Code);
    }

    [Theory]
    [InlineData("exp", -299, null)]
    [InlineData("exp", -301, "ExpiredTokenException")]
    [InlineData("nbf", 299, null)]
    [InlineData("nbf", 301, Invalid)]
    public async Task The_lifetime_has_five_minutes_of_tolerance(string claim, int seconds, string? error)
    {
        string claims = _issuer.Claims(_bed.Now, more: $"`{claim}`:{_bed.Now.ToUnixTimeSeconds() + seconds}");
        FormReply reply = await _bed.ExchangeAsync(_issuer.Sign(claims));
        Assert.Equal((error is null ? 200 : 400, error), (reply.Status, reply.Code));
    }

    [Theory]
    [InlineData("`sub`:null")]
    [InlineData("`sub`:``")]
    [InlineData("`sub`:[`ann`]")]
    [InlineData("`exp`:null")]
    [InlineData("`aud`:null")]
    [InlineData("`aud`:`dynacluster/`")]
    [InlineData("`aud`:`sts.amazonaws.com`,`azp`:`dynacluster`")]
    [InlineData("`iss`:`https://issuer.example/`")]
    [InlineData("`iss`:`https://ISSUER.example`")]
    [InlineData("`https://aws.amazon.com/tags`:{`principal_tags`:{`a`:[`1`,`2`]}}")]
    [InlineData("`https://aws.amazon.com/tags`:{`principal_tags`:{`a`:[`1`]},`transitive_tag_keys`:[`a`]}")]
    public async Task HazardI3_I8_A_signed_token_with_a_wrong_claim_is_invalid(string claim) => Assert.Equal(
        Invalid, (await _bed.ExchangeAsync(_issuer.Sign(_issuer.Claims(_bed.Now, more: claim)))).Code);

    [Theory]
    [InlineData("`nbf`:`x`", "malformed claim")]
    [InlineData("`exp`:1e30", "out of range")]
    public async Task A_malformed_time_is_not_blamed_on_the_keys(string claim, string reason) => Assert.Contains(
        reason, (await _bed.ExchangeAsync(_issuer.Sign(_issuer.Claims(_bed.Now, more: claim))))["Message"]);

    [Theory]
    [InlineData("repeated subject")]
    [InlineData("escaped repeated subject")]
    [InlineData("crit")]
    [InlineData("unsigned")]
    [InlineData("HMAC with the public key")]
    [InlineData("embedded key")]
    [InlineData("other payload")]
    [InlineData("encrypted")]
    public async Task HazardI3_A_forged_token_is_invalid(string trick)
    {
        using TestIssuer forger = new(_issuer.Name, "ES256");
        string hmac = $"{TestIssuer.Encode("""{"alg":"HS256","kid":"one"}""")}.{TestIssuer.Encode(Claims)}";
        string[] other = _issuer.Sign(_issuer.Claims(_bed.Now, "bob")).Split('.');
        string token = trick switch
        {
            "repeated subject" => _issuer.Sign("""{"sub":"bob",""" + Claims[1..]),
            "escaped repeated subject" => _issuer.Sign("""{"s\u0075b":"bob",""" + Claims[1..]),
            "crit" => _issuer.Sign(Claims, """{"alg":"RS256","kid":"one","crit":["x"],"x":1}"""),
            "unsigned" => $"{TestIssuer.Encode("""{"alg":"none"}""")}.{TestIssuer.Encode(Claims)}.AA",
            "HMAC with the public key" => hmac + "." + Base64Url.EncodeToString(
                HMACSHA256.HashData(Encoding.UTF8.GetBytes(_issuer.PublicKey), Encoding.UTF8.GetBytes(hmac))),
            "embedded key" => forger.Sign(Claims, $$"""{"alg":"ES256","jwk":{{forger.PublicKey}}}"""),
            "other payload" => $"{other[0]}.{TestIssuer.Encode(Claims)}.{other[2]}",
            _ => _issuer.Sign(Claims) + ".AA.AA",
        };
        Assert.Equal(Invalid, (await _bed.ExchangeAsync(token)).Code);
    }

    [Theory]
    [InlineData("DurationSeconds=3601")]
    [InlineData("ProviderId=www.amazon.com")]
    [InlineData("Tags.member.1.Key=a")]
    [InlineData("WebIdentityToken=second")]
    public async Task An_invalid_parameter_is_rejected(string field)
        => Assert.Equal("ValidationError", (await _bed.ExchangeAsync(_issuer.Sign(Claims), "app", field)).Code);

    [Theory]
    [InlineData(20_000, Invalid)]
    [InlineData(20_001, "ValidationError")]
    [InlineData(70_000, "ValidationError")]
    public async Task A_token_has_at_most_20000_characters(int length, string error)
        => Assert.Equal(error, (await _bed.ExchangeAsync(new string('a', length))).Code);

    [Fact]
    public async Task HazardI8_A_token_is_not_accepted_in_plaintext_from_another_machine()
    {
        _bed.Source = IPAddress.Parse("192.0.2.7");
        Assert.Contains("HTTPS", (await _bed.ExchangeAsync(_issuer.Sign(Claims)))["Message"]);
    }

    [Theory]
    [InlineData(AuthMode.Off, 0)]
    [InlineData(AuthMode.Observe, 1)]
    public async Task Unless_authentication_is_on_any_token_gets_placeholders(AuthMode mode, int reported)
    {
        using IamBed bed = new(mode);
        Assert.Equal("authentication-is-off", (await bed.ExchangeAsync(_issuer.Sign(Claims))).Ok["SessionToken"]);
        Assert.Equal(reported, bed.Gate.State.Refusals.Total);
    }
}
