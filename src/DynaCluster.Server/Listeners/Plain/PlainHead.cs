using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using DynaCluster.Model;
using Microsoft.AspNetCore.Server.Kestrel.Core.Internal.Http;
using Microsoft.Net.Http.Headers;

namespace DynaCluster.Server.Listeners.Plain;

public enum HeadState
{
    /// <summary>The bytes so far may become a plain head.</summary>
    Incomplete,
    Plain,

    /// <summary>Kestrel must read the request, whether it is valid or not.</summary>
    Other,
}

/// <summary>
/// Recognizes the head of a plain request, and finds its headers. It never rejects a request: whatever Kestrel or a
/// proxy might read in another way is <see cref="HeadState.Other"/> (hazard L1). One connection reuses it.
/// </summary>
public sealed class PlainHead
{
    private const int LengthDigitsMax = 18;
    private const int KeptCharactersMax = 4096;

    private static readonly HttpParser<Handler> s_parser = new(showErrorDetails: false);

    private static readonly SearchValues<byte> s_nameBytes =
        SearchValues.Create("-_.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    private static readonly SearchValues<byte> s_valueBytes =
        SearchValues.Create([(byte)'\t', .. Enumerable.Range(' ', '~' - ' ' + 1).Select(static code => (byte)code)]);

    private static readonly SearchValues<char> s_hostCharacters =
        SearchValues.Create("-_.0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private static readonly SearchValues<char> s_addressCharacters = SearchValues.Create(":.0123456789ABCDEFabcdef");

    /// <summary>Where each header's name and value are in the text.</summary>
    private readonly List<(int Start, int NameLength, int ValueLength)> _headers = [];

    private char[] _text = [];
    private int _textLength;

    /// <summary>Has the <see cref="BitOf"/> of each header's name. Most searches are for an absent header.</summary>
    private ulong _nameBits;
    private bool _isOther;

    /// <summary>The bytes that have been parsed; for a plain head, its length.</summary>
    public int Length { get; private set; }

    public long ContentLength { get; private set; }

    public string Host { get; private set; } = "";

    /// <summary>Whether the client has sent "Connection: close".</summary>
    public bool Closes { get; private set; }

    private static ReadOnlySpan<byte> RequestLine => "POST / HTTP/1.1\r\n"u8;

    public void Reset()
    {
        _headers.Clear();
        (Length, _textLength, _nameBits, _isOther) = (0, 0, 0, false);
        _text = _text.Length > KeptCharactersMax ? [] : _text;
    }

    /// <param name="received">All bytes from the start of the request. Each call continues the previous one.</param>
    public HeadState Parse(ReadOnlyMemory<byte> received)
    {
        if (Length == 0 && !received.Span.StartsWith(RequestLine))
        {
            return RequestLine.StartsWith(received.Span) ? HeadState.Incomplete : HeadState.Other;
        }

        Length = Math.Max(Length, RequestLine.Length);
        SequenceReader<byte> reader = new(new ReadOnlySequence<byte>(received[Length..]));
        bool isComplete;
        try
        {
            isComplete = s_parser.ParseHeaders(new Handler(this), ref reader);
        }
        catch (BadHttpRequestException)
        {
            return HeadState.Other;
        }

        Length += (int)reader.Consumed;
        return _isOther || (isComplete ? Length : received.Length) >= Limits.HttpHeadersBytesMax ? HeadState.Other
            : !isComplete ? HeadState.Incomplete
            : ReadLength() && ReadHost() && ReadConnection() && Find(HeaderNames.Expect) is null
                && Find(HeaderNames.Upgrade) is null && Find(HeaderNames.TransferEncoding) is null ? HeadState.Plain
            : HeadState.Other;
    }

    /// <returns>Null if there is no such header. The value is valid until the next <see cref="Reset"/>.</returns>
    public Memory<char>? Find(ReadOnlySpan<char> name)
    {
        if ((_nameBits & BitOf(name)) == 0)
        {
            return null;
        }

        foreach ((int start, int nameLength, int valueLength) in CollectionsMarshal.AsSpan(_headers))
        {
            if (nameLength == name.Length && Ascii.EqualsIgnoreCase(_text.AsSpan(start, nameLength), name))
            {
                return _text.AsMemory(start + nameLength, valueLength);
            }
        }

        return null;
    }

    /// <summary>A name, an IPv4 address or an IPv6 address, and a port.</summary>
    private static bool IsPlainHost(ReadOnlySpan<char> host)
    {
        int portAt = host.LastIndexOf(':') is var colon && colon > host.LastIndexOf(']') ? colon : host.Length;
        return (portAt == host.Length || (host[portAt..] is [_, _, ..] && IsNumber(host[(portAt + 1)..])))
            && (host[..portAt] is ['[', .. var address, ']']
                ? address.Length >= "::1".Length && !address.ContainsAnyExcept(s_addressCharacters)
                : portAt > 0 && !host[..portAt].ContainsAnyExcept(s_hostCharacters));
    }

    /// <summary>The low five bits of a letter do not depend on its case.</summary>
    private static ulong BitOf(ReadOnlySpan<char> name)
        => name.IsEmpty ? 1 : 1UL << (((3 * name.Length) + (name[^1] & 0x1F)) & 0x3F);

    private static bool IsNumber(ReadOnlySpan<char> text) => !text.IsEmpty && !text.ContainsAnyExceptInRange('0', '9');

    private void Add(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        _isOther |= _headers.Count == HttpHost.HttpHeadersMax
            || name.ContainsAnyExcept(s_nameBytes) || value.ContainsAnyExcept(s_valueBytes);
        if (_isOther)
        {
            return;
        }

        int end = _textLength + name.Length + value.Length;
        if (end > _text.Length)
        {
            Array.Resize(ref _text, Math.Max(end, 2 * _text.Length));
        }

        Span<char> added = _text.AsSpan(_textLength..end);
        Ascii.ToUtf16(name, added, out _);
        Ascii.ToUtf16(value, added[name.Length..], out _);
        _isOther = Find(added[..name.Length]) is not null; // it is repeated
        _nameBits |= BitOf(added[..name.Length]);
        _headers.Add((_textLength, name.Length, value.Length));
        _textLength = end;
    }

    private bool ReadLength()
    {
        ReadOnlySpan<char> digits = Find(HeaderNames.ContentLength).GetValueOrDefault().Span;
        bool isPlain = digits.Length <= LengthDigitsMax && IsNumber(digits);
        ContentLength = isPlain ? long.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture) : 0;
        return isPlain && (digits[0] != '0' || digits.Length == 1); // Kestrel drops such zeros before signatures count
    }

    private bool ReadHost()
    {
        ReadOnlySpan<char> host = Find(HeaderNames.Host).GetValueOrDefault().Span;
        if (!host.SequenceEqual(Host))
        {
            Host = IsPlainHost(host) ? host.ToString() : "";
        }

        return Host.Length > 0;
    }

    private bool ReadConnection()
    {
        Memory<char>? header = Find(HeaderNames.Connection);
        Span<char> value = header.GetValueOrDefault().Span;
        Ascii.ToLowerInPlace(value, out _); // as Kestrel does
        Closes = value is "close";
        return header is null || value is "close" or "keep-alive";
    }

    /// <summary>The parser is generic in its handler, and a struct lets it call the methods directly.</summary>
    private readonly struct Handler(PlainHead head) : IHttpHeadersHandler, IHttpRequestLineHandler
    {
        public void OnHeader(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) => head.Add(name, value);

        public void OnHeadersComplete(bool endStream)
        {
            // The parser's result says so too.
        }

        public void OnStartLine(
            HttpVersionAndMethod versionAndMethod, TargetOffsetPathLength targetPath, Span<byte> startLine)
            => throw new NotSupportedException();

        public void OnStaticIndexedHeader(int index) => throw new NotSupportedException();

        public void OnStaticIndexedHeader(int index, ReadOnlySpan<byte> value) => throw new NotSupportedException();
    }
}
