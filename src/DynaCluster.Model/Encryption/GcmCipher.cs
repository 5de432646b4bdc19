using System.Buffers.Binary;
using System.Security.Cryptography;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// AES-256-GCM with its own nonces. The output is <c>nonce 12 | ciphertext | tag 16</c>. Each thread has its own cipher
/// object, and counts its nonces from a value that the system's generator has drawn. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // finalizers free the cipher objects, so no reader can meet a disposed one
public sealed class GcmCipher(byte[] key)
#pragma warning restore CA1001
{
    public const int KeyBytes = 32;
    public const int NonceBytes = 12;
    public const int TagBytes = 16;
    public const int OverheadBytes = NonceBytes + TagBytes;

    private readonly ThreadLocal<ThreadState> _states = new(() => new ThreadState(GcmContext.Create(key)));

    public static byte[] NewKey() => RandomNumberGenerator.GetBytes(KeyBytes);

    /// <param name="target">Exactly <see cref="OverheadBytes"/> longer than the plaintext.</param>
    public void Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated, Span<byte> target)
    {
        ThreadState state = _states.Value!; // the factory returns one
        state.NextNonce().CopyTo(target);
        state.Cipher.Encrypt(plaintext, associated, target);
    }

    public byte[] Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated)
    {
        byte[] encrypted = new byte[plaintext.Length + OverheadBytes];
        Encrypt(plaintext, associated, encrypted);
        return encrypted;
    }

    /// <param name="target">Exactly <see cref="OverheadBytes"/> shorter than the input.</param>
    /// <returns>False unless this key has encrypted the input with the same associated data.</returns>
    public bool TryDecrypt(ReadOnlySpan<byte> encrypted, ReadOnlySpan<byte> associated, Span<byte> target)
        => encrypted.Length >= OverheadBytes
            && _states.Value!.Cipher.TryDecrypt(encrypted, associated, target); // the factory returns one

    /// <returns>Null unless this key has encrypted the input with the same associated data.</returns>
    public byte[]? Decrypt(ReadOnlySpan<byte> encrypted, ReadOnlySpan<byte> associated)
    {
        byte[] plaintext = new byte[Math.Max(0, encrypted.Length - OverheadBytes)];
        return TryDecrypt(encrypted, associated, plaintext) ? plaintext : null;
    }

    private sealed class ThreadState(GcmContext cipher)
    {
        private readonly byte[] _nonce = new byte[NonceBytes];
        private uint _left;

        public GcmContext Cipher => cipher;

        /// <summary>The last four bytes count, and all twelve are drawn again before they repeat.</summary>
        public ReadOnlySpan<byte> NextNonce()
        {
            if (_left == 0)
            {
                RandomNumberGenerator.Fill(_nonce);
                _left = uint.MaxValue;
            }

            _left--;
            Span<byte> counter = _nonce.AsSpan(NonceBytes - sizeof(uint));
            uint last = BinaryPrimitives.ReadUInt32BigEndian(counter);
            BinaryPrimitives.WriteUInt32BigEndian(counter, unchecked(last + 1));
            return _nonce;
        }
    }
}
