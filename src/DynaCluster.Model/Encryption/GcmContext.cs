using System.Security.Cryptography;

namespace DynaCluster.Model.Encryption;

/// <summary>An AES-256-GCM key that is set up in the system's library. Not thread-safe.</summary>
internal abstract class GcmContext
{
    public static GcmContext Create(byte[] key) => OpenSslGcmContext.IsAvailable ? new OpenSslGcmContext(key)
        : CreatePortable(key);

    public static GcmContext CreatePortable(byte[] key) => new Portable(new AesGcm(key, GcmCipher.TagBytes));

    /// <param name="encrypted">Starts with the nonce, and receives the ciphertext and the tag.</param>
    public abstract void Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated, Span<byte> encrypted);

    /// <returns>False if the tag is wrong. The target is then filled with zeros.</returns>
    public abstract bool TryDecrypt(ReadOnlySpan<byte> encrypted, ReadOnlySpan<byte> associated, Span<byte> target);

    private sealed class Portable(AesGcm cipher) : GcmContext
    {
        private const int NonceBytes = GcmCipher.NonceBytes;
        private const int TagBytes = GcmCipher.TagBytes;

        public override void Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated, Span<byte> encrypted)
            => cipher.Encrypt(
                encrypted[..NonceBytes], plaintext, encrypted[NonceBytes..^TagBytes], encrypted[^TagBytes..],
                associated);

        public override bool TryDecrypt(ReadOnlySpan<byte> encrypted, ReadOnlySpan<byte> associated, Span<byte> target)
        {
            try
            {
                cipher.Decrypt(
                    encrypted[..NonceBytes], encrypted[NonceBytes..^TagBytes], encrypted[^TagBytes..], target,
                    associated);
                return true;
            }
            catch (AuthenticationTagMismatchException)
            {
                return false;
            }
        }
    }
}
