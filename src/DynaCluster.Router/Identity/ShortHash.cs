using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Router.Identity;

/// <summary>
/// SHA-256, and HMAC with a fixed key, for short inputs. .NET goes through OpenSSL's providers, whose allocations and
/// lookups take several times as long as hashing such an input. On Linux this class therefore calls OpenSSL's low-level
/// functions, whose state can be copied by value; elsewhere it uses .NET. Thread-safe.
/// </summary>
internal sealed unsafe class ShortHash
{
    private const int BlockBytes = 64;

    private static readonly nint s_init = OpenSsl.Export("SHA256_Init");
    private static readonly nint s_update = OpenSsl.Export("SHA256_Update");
    private static readonly nint s_final = OpenSsl.Export("SHA256_Final");
    private static readonly bool s_isNative = s_init != 0 && s_update != 0 && s_final != 0;
    private static readonly State s_empty = Begin([]);

    private readonly byte[] _key;
    private readonly State _inner;
    private readonly State _outer;

    /// <param name="key">At most a block.</param>
    public ShortHash(byte[] key) => (_key, _inner, _outer) = (key, Begin(Pad(key, 0x36)), Begin(Pad(key, 0x5C)));

    public static void Sha256(ReadOnlySpan<byte> text, Span<byte> hash)
    {
        if (s_isNative)
        {
            End(s_empty, text, hash);
        }
        else
        {
            SHA256.HashData(text, hash);
        }
    }

    /// <summary>RFC 2104, from the states behind the padded keys (its section 4).</summary>
    public void Hmac(ReadOnlySpan<byte> text, Span<byte> hash)
    {
        if (s_isNative)
        {
            End(_inner, text, hash);
            End(_outer, hash[..SHA256.HashSizeInBytes], hash);
        }
        else
        {
            HMACSHA256.HashData(_key, text, hash);
        }
    }

    private static byte[] Pad(byte[] key, byte pad)
        => [.. key.Concat(new byte[BlockBytes - key.Length]).Select(one => (byte)(one ^ pad))];

    private static State Begin(ReadOnlySpan<byte> text)
    {
        State state = default;
        if (s_isNative)
        {
            ((delegate* unmanaged<State*, int>)s_init)(&state);
            fixed (byte* bytes = text)
            {
                ((delegate* unmanaged<State*, byte*, nuint, int>)s_update)(&state, bytes, (nuint)text.Length);
            }
        }

        return state;
    }

    private static void End(State state, ReadOnlySpan<byte> text, Span<byte> hash)
    {
        fixed (byte* bytes = text, target = hash[..SHA256.HashSizeInBytes])
        {
            ((delegate* unmanaged<State*, byte*, nuint, int>)s_update)(&state, bytes, (nuint)text.Length);
            ((delegate* unmanaged<byte*, State*, int>)s_final)(target, &state);
        }
    }

    /// <summary>SHA256_CTX of openssl/sha.h, a part of the library's binary interface.</summary>
    [InlineArray(28)]
    private struct State
    {
        private uint _word;
    }
}
