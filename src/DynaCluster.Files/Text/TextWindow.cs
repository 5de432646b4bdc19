using System.Text;
using System.Text.Unicode;
using DynaCluster.Model;
using ZstdSharp;

namespace DynaCluster.Files.Text;

/// <summary>
/// A sliding window over a file, decompressed and converted to UTF-8. It tracks the line on which the window begins.
/// </summary>
internal sealed class TextWindow : IDisposable
{
    private const int FirstBytes = 256 * 1024;

    private readonly Stream _text;
    private readonly ReadOptions? _options;
    private byte[] _buffer = new byte[FirstBytes];
    private int _start;
    private int _end;

    /// <summary>Reads the bytes as they are.</summary>
    public TextWindow(Stream text) => _text = text;

    /// <summary>Detects the file's compression and encoding.</summary>
    public TextWindow(Stream file, ReadOptions options)
    {
        _options = options;
        Stream text = Peek(file, out byte[] head);
        text = head switch
        {
            [0x1F, 0x8B, ..] => Peek(new WholeGZipStream(text), out head),
            [0x28, 0xB5, 0x2F, 0xFD] or [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18]
                => Peek(new DecompressionStream(text, leaveOpen: false), out head),
            _ => text,
        };
        Encoding? encoding = EncodingOf(head, options);
        _text = encoding is null or UTF8Encoding
            ? text
            : Encoding.CreateTranscodingStream(text, encoding, Encoding.UTF8);
    }

    public ReadOnlySpan<byte> Span => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Nothing follows what is in the window.</summary>
    public bool IsLast { get; private set; }

    public long Line { get; private set; } = 1;

    /// <summary>Bytes that were passed.</summary>
    public long Position { get; private set; }

    /// <summary>Called with the number of new bytes after each read from the file.</summary>
    public Action<int> Filled { get; init; } = static _ => { };

    /// <summary>Makes the window longer, or finds that it is the last one.</summary>
    /// <returns>False: it was the last one, or has as much as any row may.</returns>
    public bool More()
    {
        int length = _end - _start;
        if (IsLast || length >= Limits.ImportRowBytesMax)
        {
            return false;
        }

        byte[] next = length > _buffer.Length / 2 ? new byte[_buffer.Length * 2] : _buffer;
        Span.CopyTo(next);
        (_buffer, _start) = (next, 0);
        _end = length + _text.ReadAtLeast(next.AsSpan(length), next.Length - length, throwOnEndOfStream: false);
        IsLast = _end < next.Length;
        Filled(_end - length);
        return true;
    }

    /// <summary>Whether there are so many bytes, after reading them if need be.</summary>
    public bool Has(int count)
    {
        while (Span.Length < count && More())
        {
        }

        return Span.Length >= count;
    }

    /// <summary>Lines end with LF, CRLF or CR.</summary>
    public void Advance(int count)
    {
        Has(count + 1);
        Line = LineAt(count);
        _start += count;
        Position += count;
    }

    /// <summary>Passes what editors leave between records, byte-order marks of files that were joined among it.
    /// </summary>
    /// <returns>False: the file has ended.</returns>
    public bool Skip(ReadOnlySpan<byte> blanks)
    {
        while (Has(3) || !Span.IsEmpty)
        {
            int count = Span.StartsWith("\uFEFF"u8) ? 3 : Span.IndexOfAnyExcept(blanks);
            if (count == 0)
            {
                return true;
            }

            Advance(count < 0 ? Span.Length : count);
        }

        return false;
    }

    /// <summary>Up to the end of this line, however long it is.</summary>
    public void SkipLine()
    {
        for (int end = -1; end < 0 && Has(1);)
        {
            end = Span.IndexOfAny("\r\n"u8);
            Advance(end < 0 ? Span.Length : end + 1);
        }
    }

    /// <exception cref="InputException">The next bytes are no text.</exception>
    public void CheckText(int count)
    {
        if (!Utf8.IsValid(Span[..count]))
        {
            Utf8.ToUtf16(Span[..count], new char[count], out int at, out _, replaceInvalidSequences: false);
            throw new InputException($"byte {Span[at]:X2} in line {LineAt(at)} is not UTF-8: save the file as UTF-8 "
                + "(\"CSV UTF-8\")" + _options?.Advice(
                    ", or specify its encoding, for example with dyna import --encoding windows-1252", ""));
        }
    }

    public void Dispose() => _text.Dispose();

    private static Encoding? EncodingOf(byte[] head, ReadOptions options) => head switch
    {
        [0xEF, 0xBB, 0xBF, ..] => null,
        [0xFF, 0xFE, 0, 0] => new UTF32Encoding(false, false, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..] => new UnicodeEncoding(head[0] == 0xFE, false, throwOnInvalidBytes: true),
        [0x50, 0x4B, 3, 4] or [0xD0, 0xCF, 0x11, 0xE0] => throw new InputException(
            "the file is a workbook or a ZIP archive: save the sheet as \"CSV UTF-8\", or unpack the archive"),
        [0xE0, 1, _, 0xEA] => throw new InputException(
            "the file is binary Amazon Ion, which is not supported: convert it to Ion text"),
        [_, 0, ..] or [0, _, ..] when options.Encoding is null => throw new InputException(
            "byte 00 in line 1 is not UTF-8 text: save the file as UTF-8" + options.Advice(
                ", or, if it is UTF-16 without a byte-order mark, use dyna import --encoding "
                    + (head[0] == 0 ? "utf-16be" : "utf-16le"),
                "")),
        _ => options.Encoding,
    };

    /// <returns>The whole stream, which may be a pipe.</returns>
    private static JoinedStream Peek(Stream stream, out byte[] head)
    {
        head = new byte[4];
        head = head[..stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
        return new JoinedStream(head, stream);
    }

    private long LineAt(int count)
    {
        ReadOnlySpan<byte> text = Span[..count];
        int returns = text.Count((byte)'\r');
        return Line + text.Count((byte)'\n')
            + (returns == 0 ? 0 : returns - Span[..Math.Min(count + 1, Span.Length)].Count("\r\n"u8));
    }
}
