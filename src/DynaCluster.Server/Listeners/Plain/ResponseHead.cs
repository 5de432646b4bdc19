using System.Globalization;
using System.IO.Hashing;
using System.Text;
using System.Text.Unicode;
using DynaCluster.Model;
using DynaCluster.Router.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace DynaCluster.Server.Listeners.Plain;

/// <summary>Writes the status line and the headers that Kestrel would write, in the same order.</summary>
internal static class ResponseHead
{
    public const int BytesMax = 512;

    private static volatile Tuple<long, byte[]>? s_date;

    /// <returns>The length.</returns>
    public static int Write(Span<byte> target, in PlainResponse response, string id, bool closes, TimeProvider time)
    {
        ReadOnlySpan<byte> connection = closes ? "Connection: close\r\n"u8 : [];
        ReadOnlySpan<byte> type = response.ContentType is null ? [] : "Content-Type: "u8;
        ReadOnlySpan<byte> typeEnd = response.ContentType is null ? [] : "\r\n"u8;
        ReadOnlySpan<byte> coding = response.IsCompressed ? "Content-Encoding: gzip\r\n"u8 : [];
        Invariant.That(Utf8.TryWrite(
            target, CultureInfo.InvariantCulture,
            $"HTTP/1.1 {response.Status} {ReasonPhrases.GetReasonPhrase(response.Status)}\r\n"
            + $"Content-Length: {response.Body.Length}\r\n{connection}{type}{response.ContentType}{typeEnd}"
            + $"Date: {DateOf(time)}\r\nServer: Server\r\n{coding}x-amzn-RequestId: {id}\r\n"
            + $"x-amz-crc32: {Crc32.HashToUInt32(response.Body.Span)}\r\n\r\n",
            out int length));
        return length;
    }

    /// <summary>The response to a head that has not arrived in time.</summary>
    public static byte[] OfTimeout(TimeProvider time) =>
    [
        .. "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\nConnection: close\r\nDate: "u8, .. DateOf(time),
        .. "\r\n\r\n"u8,
    ];

    private static ReadOnlySpan<byte> DateOf(TimeProvider time)
    {
        DateTimeOffset now = time.GetUtcNow();
        long second = now.UtcTicks / TimeSpan.TicksPerSecond;
        if (s_date is not { } date || date.Item1 != second)
        {
            s_date = date = Tuple.Create(second, Encoding.ASCII.GetBytes(now.ToString("r")));
        }

        return date.Item2;
    }
}
