using System.Text;
using System.Text.Unicode;

namespace DynaCluster.Server.Listeners;

/// <summary>
/// Decodes the values of HTTP/1.1 request headers as UTF-8, and rejects invalid ones with status 400. With its default
/// encoding, Kestrel closes such a connection without a response and logs a warning with a stack trace.
/// </summary>
internal sealed class HeaderEncoding : UTF8Encoding
{
    public static HeaderEncoding Instance { get; } = new();

    public override unsafe int GetCharCount(byte* bytes, int count)
    {
        ReadOnlySpan<byte> value = new(bytes, count);
        return Utf8.IsValid(value) && !value.Contains((byte)0)
            ? base.GetCharCount(bytes, count)
            : throw new BadHttpRequestException("A header's value is not UTF-8, or contains a null character.");
    }
}
