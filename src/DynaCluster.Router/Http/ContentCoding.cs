using System.IO.Compression;
using System.IO.Pipelines;
using DynaCluster.Model;
using Microsoft.AspNetCore.Http;

namespace DynaCluster.Router.Http;

/// <summary>
/// Decompresses request bodies that declare an encoding, and compresses responses for clients that ask for it.
/// </summary>
internal static class ContentCoding
{
    public const string GZip = "gzip";

    private const string Deflate = "deflate";

    /// <summary>Compression saves almost nothing on smaller responses.</summary>
    private const int CompressedBytesMin = 1024;

    /// <summary>A body with an unknown encoding is not decoded, and then fails to parse as JSON.</summary>
    public static bool IsCompressed(HttpRequest request) => CodingOf(request) is GZip or Deflate;

    /// <summary>Returns a reader of the decompressed body.</summary>
    public static PipeReader Decode(HttpRequest request, Stream sent) => PipeReader.Create(CodingOf(request) == GZip
        ? new GZipStream(sent, CompressionMode.Decompress)
        : new ZLibStream(sent, CompressionMode.Decompress));

    /// <summary>
    /// Compresses a response if the client accepts gzip. Large responses are not compressed, because that would double
    /// their memory.
    /// </summary>
    /// <returns>Null if the body is to be sent as it is.</returns>
    public static byte[]? Encode(ReadOnlySpan<char> acceptEncoding, ReadOnlySpan<byte> body)
    {
        if (body.Length is < CompressedBytesMin or > Limits.KeptBufferBytesMax || !Accepts(acceptEncoding))
        {
            return null;
        }

        using MemoryStream compressed = new(body.Length / 2);
        using (GZipStream stream = new(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            stream.Write(body);
        }

        return compressed.ToArray();
    }

    private static string? CodingOf(HttpRequest request)
        => request.Headers.ContentEncoding is [{ } coding] ? coding.Trim().ToLowerInvariant() : null;

    private static bool Accepts(ReadOnlySpan<char> codings)
        => codings.Contains(GZip, StringComparison.OrdinalIgnoreCase) && codings.ToString().Split(',').Any(
            static coding => coding.Split(';', StringSplitOptions.TrimEntries) is var parts
                && parts[0].Equals(GZip, StringComparison.OrdinalIgnoreCase) && !Array.Exists(parts, IsZeroWeight));

    /// <summary>A weight of zero rejects a coding. It may have decimals, as in <c>q=0.000</c>.</summary>
    private static bool IsZeroWeight(string parameter)
        => parameter.StartsWith("q=0", StringComparison.OrdinalIgnoreCase)
            && !parameter.AsSpan("q=".Length).ContainsAnyExcept('0', '.');
}
