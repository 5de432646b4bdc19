using System.Text;
using DynaCluster.Placement.Identity;

namespace DynaCluster.Router.Identity;

/// <summary>
/// The signing state that is the same for all of a client's requests on one day, validated and precomputed once.
/// </summary>
internal sealed class Signer
{
    /// <param name="scope">day/region/service/aws4_request.</param>
    /// <param name="signedHeaders">With semicolons between.</param>
    public Signer(AccessKey key, string scope, string signedHeaders)
    {
        (Caller, SigningKey, Scope) = (key.Caller, key.Derive(scope), scope);
        Token = key.Token;
        BehindHeaders = Encoding.UTF8.GetBytes($"\n\n{signedHeaders}\n");
        BehindTime = Encoding.UTF8.GetBytes($"\n{scope}\n");

        // Each once: else a short request that names a long header again and again would make a huge text.
        Headers = [.. signedHeaders.ToLowerInvariant().Split(';').Distinct()
            .Select(static name => (Known(name), Encoding.UTF8.GetBytes($"\n{name}:")))];
    }

    public Caller Caller { get; }

    /// <inheritdoc cref="AccessKey.Token"/>
    public string Token { get; }

    public ShortHash SigningKey { get; }

    public string Scope { get; }

    /// <summary>With what stands before the value in the canonical request.</summary>
    public (string Name, byte[] Before)[] Headers { get; }

    /// <summary>Of the canonical request, up to the payload.</summary>
    public byte[] BehindHeaders { get; }

    /// <summary>Of the string to sign, up to the hash.</summary>
    public byte[] BehindTime { get; }

    /// <summary>These very strings are found by their reference.</summary>
    private static string Known(string name) => name switch
    {
        "host" => Microsoft.Net.Http.Headers.HeaderNames.Host,
        "content-type" => Microsoft.Net.Http.Headers.HeaderNames.ContentType,
        "x-amz-date" => SignatureFields.TimeName,
        _ => name,
    };
}
