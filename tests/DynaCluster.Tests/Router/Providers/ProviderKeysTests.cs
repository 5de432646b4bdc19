using DynaCluster.Processes;
using DynaCluster.Protocol;
using DynaCluster.Router.Providers;
using DynaCluster.Tests.Router.Iam;

namespace DynaCluster.Tests.Router.Providers;

public sealed class ProviderKeysTests : IDisposable
{
    private const string Unreachable = "IDPCommunicationError";
    private const string Invalid = "InvalidIdentityToken";

    private readonly IamBed _bed = new();
    private readonly IssuerServer _server = new();
    private readonly TestIssuer _issuer = new("issuer.example");
    private readonly TestIssuer _rotated = new("issuer.example", keyId: "two");

    public ProviderKeysTests()
    {
        _bed.Gate.Router.Providers = _server.Network;
        Publish("https://keys.example/keys");
        _server.Pages["/keys"] = _issuer.KeySet;
        _bed.Register(_issuer, new AccessRecord { Authority = _server.Authority });
        Assert.Null(_bed.CreateRole(_issuer.Trust()));
    }

    private int Fetches => _server.Requests.Count(static path => path == IssuerServer.Discovery);

    public void Dispose()
        => Array.ForEach<IDisposable>([_bed, _server, _issuer, _rotated], static one => one.Dispose());

    [Fact]
    public async Task Keys_are_fetched_at_first_use_and_then_hourly()
    {
        Assert.Equal((0, null, null, 1), (Fetches, await TryAsync(_issuer), await TryAsync(_issuer), Fetches));
        _server.Pages["/keys"] = _rotated.KeySet;
        _bed.Gate.Time.Advance(TimeSpan.FromMinutes(59));
        Assert.Equal((null, 1), (await TryAsync(_issuer), Fetches));
        _bed.Gate.Time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((Invalid, 2), (await TryAsync(_issuer), Fetches));
    }

    [Fact(Explicit = true)]
    [Trait("Suite", "properties")]
    public async Task HazardI1_Ten_thousand_tokens_of_other_issuers_cause_no_fetch()
    {
        string signature = _issuer.Sign("{}").Split('.')[2];
        string header = TestIssuer.Encode("""{"alg":"RS256","jku":"https://keys.example/keys"}""");
        for (int i = 0; i < 10_000; i++)
        {
            string url = (i % 3) switch { 0 => $"https://{i}.example", 1 => $"{_issuer.Url}/{i}", _ => _issuer.Name };
            string claims = TestIssuer.Encode(_issuer.Claims(_bed.Now, more: $"`iss`:`{url}`"));
            FormReply reply = await _bed.ExchangeAsync($"{header}.{claims}.{signature}");
            Assert.Contains("No OpenIDConnect provider", reply.Xml);
        }

        Assert.Empty(_server.Connections);
    }

    [Theory]
    [InlineData("http://keys.example/keys", "192.0.2.2")]
    [InlineData("https://169.254.169.254/keys", "192.0.2.2")]
    [InlineData("https://[fe80::1]/keys", "192.0.2.2")]
    [InlineData("https://keys.example/keys", "169.254.169.254")]
    [InlineData("https://keys.example/keys", "::ffff:169.254.169.254")]
    [InlineData("https://keys.example/keys", "fd00:ec2::254")]
    public async Task HazardI1_Plaintext_and_link_local_addresses_are_not_used(string url, string address)
    {
        Publish(url);
        _server.Addresses["keys.example"] = address;
        Assert.Equal((Unreachable, 1), (await TryAsync(_issuer), _server.Connections.Count));
    }

    [Theory]
    [InlineData("redirect")]
    [InlineData("large")]
    [InlineData("other issuer")]
    [InlineData("other CA")]
    [InlineData("not JSON")]
    public async Task HazardI1_A_response_is_rejected(string fault)
    {
        _server.Pages["/moved"] = _issuer.KeySet;
        _server.Pages["/keys"] = fault switch
        {
            "redirect" => "HTTP/1.1 302 Found\r\nLocation: https://keys.example/moved\r\nConnection: close\r\n\r\n",
            "large" => _issuer.KeySet.PadRight(ProviderDiscovery.ProviderResponseBytesMax + 1),
            "not JSON" => "<html>",
            _ => _issuer.KeySet,
        };
        Publish("https://keys.example/keys", fault == "other issuer" ? _issuer.Url + "/" : null);
        using IssuerServer other = new();
        AccessRecord changed = new() { Kind = AccessKind.Provider, Name = _issuer.Name, Authority = other.Authority };
        Assert.Null(fault == "other CA" ? _bed.Change(AccessAction.Update, changed) : null);
        Assert.Equal(Unreachable, await TryAsync(_issuer));
    }

    [Fact]
    public async Task HazardI1_I2_A_fetch_ends_after_five_seconds_and_holds_a_bounded_number_of_requests()
    {
        TaskCompletionSource released = new();
        _server.Released = released.Task;
        string token = _issuer.Sign(_issuer.Claims(_bed.Now));
        Task<FormReply>[] waiting =
            [.. Enumerable.Range(0, ProviderKeys.WaitingWebTokensMax).Select(_ => _bed.ExchangeAsync(token))];
        Assert.Equal("Throttling", await TryAsync(_issuer));
        await _server.Called.Task;
        _bed.Gate.Time.Advance(TimeSpan.FromSeconds(5));
        Assert.All(await Task.WhenAll(waiting), static reply => Assert.Equal(Unreachable, reply.Code));
        released.SetResult();
    }

    [Fact]
    public async Task HazardI2_Tokens_that_wait_for_an_unknown_key_do_not_keep_out_valid_ones()
    {
        Assert.Null(await TryAsync(_issuer));
        TaskCompletionSource released = new();
        _server.Released = released.Task;
        _bed.Gate.Time.Advance(TimeSpan.FromSeconds(30));
        string token = _rotated.Sign(_rotated.Claims(_bed.Now));
        Task<FormReply>[] waiting =
            [.. Enumerable.Range(0, ProviderKeys.WaitingWebTokensMax).Select(_ => _bed.ExchangeAsync(token))];
        Assert.Equal(("Throttling", null), (await TryAsync(_rotated), await TryAsync(_issuer)));
        released.SetResult();
        Assert.All(await Task.WhenAll(waiting), static reply => Assert.Equal(Invalid, reply.Code));
    }

    [Theory]
    [InlineData("two")]
    [InlineData("one")]
    public async Task HazardI2_A_rotated_key_works_within_30_seconds_and_is_fetched_once(string keyId)
    {
        using TestIssuer next = new(_issuer.Name, "ES256", keyId);
        Assert.Null(await TryAsync(_issuer));
        _server.Pages["/keys"] = next.KeySet;
        _bed.Gate.Time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal((Invalid, Invalid, 1), (await TryAsync(next), await TryAsync(next), Fetches));
        _bed.Gate.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((null, Invalid, 2), (await TryAsync(next), await TryAsync(_issuer), Fetches));
    }

    [Fact]
    public async Task HazardI2_Keys_outlast_an_outage_of_the_provider_by_24_hours()
    {
        Assert.Null(await TryAsync(_issuer));
        _server.Pages.Clear();
        _bed.Gate.Time.Advance(TimeSpan.FromHours(23.9));
        Assert.Equal((null, Unreachable, 2), (await TryAsync(_issuer), await TryAsync(_rotated), Fetches));
        _bed.Gate.Time.Advance(TimeSpan.FromHours(0.1));
        Assert.Equal(Unreachable, await TryAsync(_issuer));
    }

    [Fact]
    public async Task Stored_keys_replace_fetched_ones_at_once_and_cause_no_fetch()
    {
        Assert.Null(await TryAsync(_issuer));
        AccessRecord stored = new() { Kind = AccessKind.Provider, Name = _issuer.Name, SigningKeys = _rotated.KeySet };
        Assert.Null(_bed.Change(AccessAction.Update, stored, new AccessRecord { Authority = "*" }));
        _bed.Gate.Time.Advance(TimeSpan.FromHours(2));
        Assert.Equal((Invalid, null, 1), (await TryAsync(_issuer), await TryAsync(_rotated), Fetches));
    }

    private void Publish(string keys, string? issuer = null)
        => _server.Pages[IssuerServer.Discovery] = $$"""{"issuer":"{{issuer ?? _issuer.Url}}","jwks_uri":"{{keys}}"}""";

    private async Task<string?> TryAsync(TestIssuer signer)
        => (await _bed.ExchangeAsync(signer.Sign(signer.Claims(_bed.Now)))).Code;
}
