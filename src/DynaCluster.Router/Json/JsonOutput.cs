using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DynaCluster.Router.Json;

/// <summary>
/// Writes JSON text directly into a buffer, in the chunks that the buffer provides. Holds a chunk between calls, so
/// nothing else may write to the buffer until <see cref="Flush"/>.
/// </summary>
internal ref struct JsonOutput(IBufferWriter<byte> target)
{
    private const int PieceBytes = 256;

    private static readonly SearchValues<byte> s_escaped = SearchValues.Create(EscapedBytes());

    private readonly IBufferWriter<byte> _target = target;
    private Span<byte> _piece;
    private int _used;

    private static ReadOnlySpan<byte> HexDigits => "0123456789ABCDEF"u8;

    public void Flush()
    {
        _target.Advance(_used);
        _piece = default;
        _used = 0;
    }

    /// <summary>At least this many bytes in one piece; <see cref="Take"/> says how many were filled.</summary>
    public Span<byte> Reserve(int bytes)
    {
        if (_piece.Length - _used < bytes)
        {
            Flush();
            _piece = _target.GetSpan(Math.Max(bytes, PieceBytes));
        }

        return _piece[_used..];
    }

    public void Take(int bytes) => _used += bytes;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Byte(byte value)
    {
        if (_used == _piece.Length)
        {
            Reserve(1);
        }

        _piece[_used++] = value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)] // a constant text is then copied without a call
    public void Raw(scoped ReadOnlySpan<byte> text)
    {
        if (text.TryCopyTo(_piece[_used..]))
        {
            _used += text.Length;
        }
        else
        {
            RawInParts(text);
        }
    }

    /// <summary>
    /// A JSON string with its quotes; escapes what JSON asks to escape and nothing else, as the service does.
    /// </summary>
    /// <param name="utf8">Valid UTF-8.</param>
    public void String(scoped ReadOnlySpan<byte> utf8)
    {
        Span<byte> room = _piece[_used..];
        if (room.Length - 2 >= utf8.Length && TryCopyUnescaped(utf8, room[1..]))
        {
            room[0] = room[utf8.Length + 1] = (byte)'"';
            _used += utf8.Length + 2;
        }
        else
        {
            EscapedString(utf8);
        }
    }

    /// <summary>A JSON string of base64 with its quotes.</summary>
    public void Base64String(scoped ReadOnlySpan<byte> bytes)
    {
        const int bytesAtOnce = 3 * 1024;
        Byte((byte)'"');
        while (!bytes.IsEmpty)
        {
            ReadOnlySpan<byte> part = bytes[..Math.Min(bytes.Length, bytesAtOnce)];
            Base64.EncodeToUtf8(part, Reserve(Base64.GetMaxEncodedToUtf8Length(part.Length)), out _, out int written);
            _used += written;
            bytes = bytes[part.Length..];
        }

        Byte((byte)'"');
    }

    /// <summary>Checks and copies in one pass, because two calls cost more than the usual short text.</summary>
    /// <returns>False if a byte must be escaped.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool TryCopyUnescaped(ReadOnlySpan<byte> text, Span<byte> target)
    {
        int width = Vector128<byte>.Count, last = text.Length - width;
        target = target[..text.Length];
        if (last < 0)
        {
            for (int at = 0; at < text.Length; at++)
            {
                if ((target[at] = text[at]) is < (byte)' ' or (byte)'"' or (byte)'\\')
                {
                    return false;
                }
            }

            return true;
        }

        // No block begins after the last one, which overlaps the one before it. So none needs a check of its bounds.
        ref byte from = ref MemoryMarshal.GetReference(text);
        ref byte to = ref MemoryMarshal.GetReference(target);
        Vector128<byte> escaped = CopyBlock(ref from, ref to, last);
        for (int at = 0; at < last; at += width)
        {
            escaped |= CopyBlock(ref from, ref to, at);
        }

        return escaped == Vector128<byte>.Zero;
    }

    /// <returns>The bytes that must be escaped.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> CopyBlock(ref byte from, ref byte to, int at)
    {
        Vector128<byte> block = Vector128.LoadUnsafe(ref Unsafe.Add(ref from, at));
        block.StoreUnsafe(ref Unsafe.Add(ref to, at));
        return Vector128.LessThan(block, Vector128.Create((byte)' '))
            | Vector128.Equals(block, Vector128.Create((byte)'"'))
            | Vector128.Equals(block, Vector128.Create((byte)'\\'));
    }

    private void RawInParts(scoped ReadOnlySpan<byte> text)
    {
        while (!text.IsEmpty)
        {
            Span<byte> room = Reserve(1);
            int part = Math.Min(room.Length, text.Length);
            text[..part].CopyTo(room);
            _used += part;
            text = text[part..];
        }
    }

    private void EscapedString(scoped ReadOnlySpan<byte> utf8)
    {
        Byte((byte)'"');
        while (true)
        {
            int plain = utf8.IndexOfAny(s_escaped);
            if (plain < 0)
            {
                Raw(utf8);
                break;
            }

            Raw(utf8[..plain]);
            Escape(utf8[plain]);
            utf8 = utf8[(plain + 1)..];
        }

        Byte((byte)'"');
    }

    private void Escape(byte value)
    {
        Span<byte> room = Reserve(6);
        room[0] = (byte)'\\';
        byte letter = value switch
        {
            (byte)'"' or (byte)'\\' => value,
            (byte)'\b' => (byte)'b',
            (byte)'\f' => (byte)'f',
            (byte)'\n' => (byte)'n',
            (byte)'\r' => (byte)'r',
            (byte)'\t' => (byte)'t',
            _ => (byte)'u',
        };
        room[1] = letter;
        if (letter != (byte)'u')
        {
            _used += 2;
            return;
        }

        room[2] = (byte)'0';
        room[3] = (byte)'0';
        room[4] = HexDigits[value >> 4];
        room[5] = HexDigits[value & 0xF];
        _used += 6;
    }

    private static byte[] EscapedBytes()
    {
        byte[] escaped = new byte[0x20 + 2];
        for (int i = 0; i < 0x20; i++)
        {
            escaped[i] = (byte)i;
        }

        escaped[0x20] = (byte)'"';
        escaped[0x21] = (byte)'\\';
        return escaped;
    }
}
