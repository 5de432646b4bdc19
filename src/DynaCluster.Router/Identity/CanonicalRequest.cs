using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Router.Requests;

namespace DynaCluster.Router.Identity;

/// <summary>
/// Builds the Signature Version 4 canonical request in a thread-local buffer. Do not hold it across an await.
/// </summary>
internal sealed class CanonicalRequest
{
    public const int HexLength = 2 * SHA256.HashSizeInBytes;

    [ThreadStatic]
    private static CanonicalRequest? s_ofThread;

    private readonly ArrayBufferWriter<byte> _text = new(1024);

    public static CanonicalRequest OfThread => s_ofThread ??= new CanonicalRequest();

    /// <summary>SHA-256 in lower-case hex.</summary>
    public static void Hash(ReadOnlySpan<byte> bytes, Span<byte> hex)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        ShortHash.Sha256(bytes, hash);
        Convert.TryToHexStringLower(hash, hex, out _);
    }

    /// <param name="payload">The hash of the body in hex, or the word that stands for it.</param>
    /// <param name="connection">Replaces the value of the Connection header, unless it is null.</param>
    /// <returns>Valid until the next call.</returns>
    public ReadOnlySpan<byte> StringToSign(
        RequestView request, in SignatureClaim claim, Signer signer, ReadOnlySpan<byte> payload, string? connection)
    {
        _text.ResetWrittenCount();
        Add([], request is { Method: "POST", RawTarget: "/" }
            ? "POST\n/\n"
            : $"{request.Method}\n{PathOf(request.RawTarget)}\n" + QueryOf(request.QueryString, claim));
        foreach ((string name, byte[] before) in signer.Headers)
        {
            Add(before, Trimmed(ReferenceEquals(name, claim.TimeHeader) ? claim.Time
                : connection is not null && name == "connection" ? connection
                : request.FindSigned(name)));
        }

        Add(signer.BehindHeaders);
        Add(payload);
        Span<byte> hash = stackalloc byte[HexLength];
        Hash(_text.WrittenSpan, hash);

        _text.ResetWrittenCount();
        Add("AWS4-HMAC-SHA256\n"u8, claim.Time);
        Add(signer.BehindTime);
        Add(hash);
        return _text.WrittenSpan;
    }

    private static ReadOnlySpan<char> Trimmed(ReadOnlySpan<char> value)
        => value is [' ', ..] or [.., ' '] || value.Contains('\t') || value.Contains("  ", StringComparison.Ordinal)
            ? string.Join(' ', value.ToString().Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            : value;

    /// <summary>Without empty and relative segments, and escaped once more than it came.</summary>
    private static string PathOf(string target)
    {
        string path = target.Split('?')[0];
        List<string> segments = [];

        // What came by way of a proxy has scheme and host in front.
        foreach (string segment in path.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Skip(path.StartsWith('/') ? 0 : 2))
        {
            if (segment is not ("." or ".."))
            {
                segments.Add(Uri.EscapeDataString(segment));
            }
            else if (segment == ".." && segments.Count > 0)
            {
                segments.RemoveAt(segments.Count - 1);
            }
        }

        return "/" + string.Join('/', segments) + (segments.Count > 0 && path.EndsWith('/') ? "/" : "");
    }

    private static string QueryOf(string query, SignatureClaim claim) => string.Join(
        '&',
        query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(static pair => pair.Split('=', 2))
            .Select(static pair => (Name: Escaped(pair[0]), Value: pair.Length > 1 ? Escaped(pair[1]) : ""))
            .Where(pair => claim.TimeHeader is not null || pair.Name != SignatureFields.SignatureParameter)
            .OrderBy(static pair => pair.Name, StringComparer.Ordinal)
            .ThenBy(static pair => pair.Value, StringComparer.Ordinal)
            .Select(static pair => $"{pair.Name}={pair.Value}"));

    private static string Escaped(string text) => Uri.EscapeDataString(Uri.UnescapeDataString(text.Replace('+', ' ')));

    private void Add(ReadOnlySpan<byte> bytes, ReadOnlySpan<char> text = default)
    {
        const int bytesOfCharacterMax = 3;
        Span<byte> room = _text.GetSpan(bytes.Length + (bytesOfCharacterMax * text.Length));
        bytes.CopyTo(room);
        _text.Advance(bytes.Length + (text.Length == 0 ? 0 : Encoding.UTF8.GetBytes(text, room[bytes.Length..])));
    }
}
