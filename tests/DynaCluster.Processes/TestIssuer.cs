using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace DynaCluster.Processes;

/// <summary>Signs ID tokens, without the library that validates them.</summary>
/// <param name="name">The issuer's URL without https://.</param>
public sealed class TestIssuer(string name, string algorithm = "RS256", string keyId = "one") : IDisposable
{
    public const string Audience = "dynacluster";

    /// <summary>Generating an RSA key is slow, so issuers with the same key id share one.</summary>
    private static readonly ConcurrentDictionary<string, RSAParameters> s_rsa = [];

    private readonly AsymmetricAlgorithm _key = algorithm switch
    {
        "ES256" => ECDsa.Create(ECCurve.NamedCurves.nistP256),
        "ES384" => ECDsa.Create(ECCurve.NamedCurves.nistP384),
        "ES512" => ECDsa.Create(ECCurve.NamedCurves.nistP521),
        _ => RSA.Create(s_rsa.GetOrAdd(keyId, static _ => RSA.Create(2048).ExportParameters(true))),
    };

    public string Name => name;
    public string Url => $"https://{name}";
    public string Arn => $"arn:aws:iam::000000000000:oidc-provider/{name}";
    public string Header => $$"""{"alg":"{{algorithm}}","kid":"{{keyId}}"}""";
    public string KeySet => $$"""{"keys":[{{PublicKey}}]}""";

    public string PublicKey => _key is RSA rsa && rsa.ExportParameters(false) is var numbers
        ? $$"""{"kty":"RSA","kid":"{{keyId}}","n":"{{Encode(numbers.Modulus)}}","e":"{{Encode(numbers.Exponent)}}"}"""
        : $$"""{"kty":"EC","kid":"{{keyId}}","crv":"P-{{_key.KeySize}}",{{Point}}}""";

    private string Point => ((ECDsa)_key).ExportParameters(false).Q is var point
        ? $"\"x\":\"{Encode(point.X)}\",\"y\":\"{Encode(point.Y)}\""
        : "";

    public static string Encode(string text) => Encode(Encoding.UTF8.GetBytes(text));

    /// <summary>The claims of a token that is valid for an hour.</summary>
    /// <param name="more">Members that add to or replace those, with ` for a quotation mark. Null removes one.</param>
    public string Claims(DateTimeOffset now, string subject = "ann", string more = "")
    {
        JsonObject claims = new()
        {
            ["iss"] = Url,
            ["sub"] = subject,
            ["aud"] = Audience,
            ["exp"] = now.AddHours(1).ToUnixTimeSeconds(),
        };
        foreach ((string claim, JsonNode? value) in JsonNode.Parse($"{{{more.Replace('`', '"')}}}")!.AsObject())
        {
            claims.Remove(claim);
            _ = value is not null && claims.TryAdd(claim, value.DeepClone());
        }

        return claims.ToJsonString();
    }

    public string Sign(string claims, string? header = null)
    {
        string signed = $"{Encode(header ?? Header)}.{Encode(claims)}";
        (byte[] bytes, HashAlgorithmName hash) = (Encoding.ASCII.GetBytes(signed), new($"SHA{algorithm[2..]}"));
        return signed + "." + Encode(_key is RSA rsa
            ? rsa.SignData(bytes, hash, algorithm[0] == 'P' ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1)
            : ((ECDsa)_key).SignData(bytes, hash));
    }

    /// <summary>A trust policy for this issuer's tokens.</summary>
    /// <param name="condition">Members of Condition, with ` for a quotation mark and @ for the issuer and a colon.
    /// </param>
    public string Trust(string condition = "`StringEquals`:{`@sub`:`ann`}", string action = "sts:*") => $$"""
        {`Version`:`2012-10-17`,`Statement`:[{`Effect`:`Allow`,`Action`:`{{action}}`,
         `Principal`:{`Federated`:`{{Arn}}`},`Condition`:{ {{condition.Replace("@", name + ":")}} } }]}
        """.Replace('`', '"');

    public void Dispose() => _key.Dispose();

    private static string Encode(byte[]? bytes) => Base64Url.EncodeToString(bytes);
}
