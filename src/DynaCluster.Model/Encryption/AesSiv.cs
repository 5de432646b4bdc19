using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// AES-SIV (RFC 5297) with one associated string: deterministic encryption, whose output is a 16-byte synthetic IV
/// followed by the ciphertext. Thread-safe.
/// </summary>
public sealed class AesSiv : IDisposable
{
    public const int IvBytes = 16;

    private const int BlockBytes = 16;
    private const ulong CounterMask = 0x7FFFFFFF_7FFFFFFF;

    private readonly AesBlockCipher _mac;
    private readonly AesBlockCipher _counter;
    private readonly Vector128<byte> _wholeSubkey;
    private readonly Vector128<byte> _paddedSubkey;

    /// <param name="key">32, 48 or 64 bytes: the key for the IV, then the key for the ciphertext.</param>
    public AesSiv(ReadOnlySpan<byte> key)
    {
        _mac = new AesBlockCipher(key[..(key.Length / 2)].ToArray());
        _counter = new AesBlockCipher(key[(key.Length / 2)..].ToArray());
        _wholeSubkey = Double(_mac.Encrypt(Vector128<byte>.Zero));
        _paddedSubkey = Double(_wholeSubkey);
    }

    /// <summary>The state of S2V after the associated data. Compute it once for each such string.</summary>
    public Vector128<byte> Associate(ReadOnlySpan<byte> data)
        => Double(Cmac(new byte[BlockBytes])) ^ Cmac(data);

    /// <param name="associated">From <see cref="Associate"/>.</param>
    /// <param name="target">Exactly <see cref="IvBytes"/> longer than the plaintext.</param>
    public void Encrypt(Vector128<byte> associated, ReadOnlySpan<byte> plaintext, Span<byte> target)
    {
        Span<byte> body = target[IvBytes..];
        Vector128<byte> iv;
        if (plaintext.Length >= BlockBytes)
        {
            plaintext.CopyTo(body);
            (Vector128.Create<byte>(body[^BlockBytes..]) ^ associated).CopyTo(body[^BlockBytes..]);
            iv = Cmac(body);
        }
        else
        {
            iv = _mac.Encrypt(Double(associated) ^ Pad(plaintext) ^ _wholeSubkey);
        }

        iv.CopyTo(target);
        ApplyKeystream(target[..IvBytes], plaintext, body);
    }

    /// <summary>Decrypts without checking the IV. The caller authenticates the input by other means.</summary>
    public void DecryptUnverified(ReadOnlySpan<byte> encrypted, Span<byte> target)
        => ApplyKeystream(encrypted[..IvBytes], encrypted[IvBytes..], target);

    /// <summary>Orders two outputs by their plaintexts, and decrypts only up to the first difference. An input that is
    /// too short comes before all others. It does not allocate.</summary>
    public int Compare(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        if (left.Length < IvBytes || right.Length < IvBytes)
        {
            return left.Length < IvBytes && right.Length < IvBytes
                ? left.SequenceCompareTo(right)
                : left.Length - right.Length;
        }

        int common = Math.Min(left.Length, right.Length) - IvBytes;
        for (int at = 0; at < common; at += BlockBytes)
        {
            Vector128<byte> one = DecryptBlock(left, at), other = DecryptBlock(right, at);
            int first = BitOperations.TrailingZeroCount(~Vector128.Equals(one, other).ExtractMostSignificantBits());
            if (first < BlockBytes && at + first < common)
            {
                return one[first] - other[first];
            }
        }

        return left.Length - right.Length;
    }

    public void Dispose()
    {
        _mac.Dispose();
        _counter.Dispose();
    }

    /// <summary>Multiplies by x in GF(2^128), without a branch on the secret bit.</summary>
    private static Vector128<byte> Double(Vector128<byte> block)
    {
        Span<byte> bytes = stackalloc byte[BlockBytes];
        block.CopyTo(bytes);
        UInt128 value = BinaryPrimitives.ReadUInt128BigEndian(bytes);
        BinaryPrimitives.WriteUInt128BigEndian(bytes, (value << 1) ^ ((value >> 127) * 0x87));
        return Vector128.Create<byte>(bytes);
    }

    private static Vector128<byte> Pad(ReadOnlySpan<byte> rest)
    {
        Span<byte> block = stackalloc byte[BlockBytes];
        block.Clear();
        rest.CopyTo(block);
        block[rest.Length] = 0x80;
        return Vector128.Create<byte>(block);
    }

    private Vector128<byte> Cmac(ReadOnlySpan<byte> message)
    {
        Vector128<byte> chain = Vector128<byte>.Zero;
        for (; message.Length > BlockBytes; message = message[BlockBytes..])
        {
            chain = _mac.Encrypt(chain ^ Vector128.Create(message));
        }

        return _mac.Encrypt(chain ^ (message.Length == BlockBytes
            ? Vector128.Create(message) ^ _wholeSubkey
            : Pad(message) ^ _paddedSubkey));
    }

    /// <summary>The block of the keystream at an offset of the plaintext. The bits that the mask clears keep the low
    /// half of the counter from overflowing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Vector128<byte> Keystream(ReadOnlySpan<byte> iv, int at)
    {
        ulong low = (BinaryPrimitives.ReadUInt64BigEndian(iv[8..]) & CounterMask) + (uint)(at / BlockBytes);
        return _counter.Encrypt(
            Vector128.Create(BinaryPrimitives.ReadUInt64LittleEndian(iv), BinaryPrimitives.ReverseEndianness(low))
                .AsByte());
    }

    /// <summary>The plaintext at an offset. The bytes after its end are arbitrary.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Vector128<byte> DecryptBlock(ReadOnlySpan<byte> encrypted, int at)
    {
        // A short last block is read together with the bytes before it, and then shifted. The IV makes that possible.
        int start = Math.Min(IvBytes + at, encrypted.Length - BlockBytes);
        Vector128<byte> shift = Vector128<byte>.Indices + Vector128.Create((byte)(IvBytes + at - start));
        return Vector128.ShuffleNative(Vector128.Create(encrypted[start..]), shift) ^ Keystream(encrypted, at);
    }

    private void ApplyKeystream(ReadOnlySpan<byte> iv, ReadOnlySpan<byte> source, Span<byte> target)
    {
        int at = 0;
        for (; at + BlockBytes <= source.Length; at += BlockBytes)
        {
            (Vector128.Create(source[at..]) ^ Keystream(iv, at)).CopyTo(target[at..]);
        }

        if (at < source.Length)
        {
            Span<byte> last = stackalloc byte[BlockBytes];
            (Pad(source[at..]) ^ Keystream(iv, at)).CopyTo(last);
            last[..(source.Length - at)].CopyTo(target[at..]);
        }
    }
}
