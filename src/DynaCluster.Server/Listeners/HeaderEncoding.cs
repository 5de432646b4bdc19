using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Decodes the values of HTTP/1.1 request headers as UTF-8, and rejects invalid ones with status 400. With its default
/// encoding, Kestrel closes such a connection without a response and logs a warning with a stack trace.
/// </summary>
internal class HeaderEncoding : UTF8Encoding
{
    private static readonly LengthEncoding s_length = new();
    private static readonly HeaderEncoding s_text = new();

    public static Encoding For(string header) => header == HeaderNames.ContentLength ? s_length : s_text;

    public override unsafe int GetCharCount(byte* bytes, int count)
    {
        ReadOnlySpan<byte> value = new(bytes, count);
        return Utf8.IsValid(value) && !value.Contains((byte)0)
            ? base.GetCharCount(bytes, count)
            : throw new BadHttpRequestException("A header's value is not UTF-8, or contains a null character.");
    }

    /// <summary>
    /// With any custom encoding, Kestrel decodes Content-Length into 20 characters, fails in the same way if it is
    /// longer, and accepts null characters after the digits. It decodes a trailer of that name as any other text.
    /// </summary>
    private sealed class LengthEncoding : HeaderEncoding
    {
        public override int GetChars(ReadOnlySpan<byte> bytes, Span<char> chars)
            => !bytes.ContainsAnyExceptInRange((byte)'0', (byte)'9')
                && Utf8Parser.TryParse(bytes, out long length, out _)
                && length.TryFormat(chars, out int written, provider: CultureInfo.InvariantCulture)
                    ? written
                    : throw new BadHttpRequestException("Content-Length is not a valid number of bytes.");
    }
}
