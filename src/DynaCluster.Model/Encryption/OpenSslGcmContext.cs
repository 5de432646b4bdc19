using System.Security.Cryptography;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// Makes the same EVP calls as .NET's <see cref="AesGcm"/> on Linux. That class also clears OpenSSL's error queue for
/// each of them, which takes longer than decrypting a small item.
/// </summary>
internal sealed unsafe class OpenSslGcmContext : GcmContext
{
    private const int NonceBytes = GcmCipher.NonceBytes; // OpenSSL's default
    private const int TagBytes = GcmCipher.TagBytes;
    private const int GetTag = 0x10;
    private const int SetTag = 0x11;

    private static readonly delegate* unmanaged<nint> s_algorithm =
        (delegate* unmanaged<nint>)OpenSsl.Export("EVP_aes_256_gcm");

    private static readonly delegate* unmanaged<nint> s_new =
        (delegate* unmanaged<nint>)OpenSsl.Export("EVP_CIPHER_CTX_new");

    private static readonly delegate* unmanaged<nint, void> s_free =
        (delegate* unmanaged<nint, void>)OpenSsl.Export("EVP_CIPHER_CTX_free");

    private static readonly delegate* unmanaged<nint, nint, nint, byte*, byte*, int, int> s_init =
        (delegate* unmanaged<nint, nint, nint, byte*, byte*, int, int>)OpenSsl.Export("EVP_CipherInit_ex");

    private static readonly delegate* unmanaged<nint, byte*, int*, byte*, int, int> s_update =
        (delegate* unmanaged<nint, byte*, int*, byte*, int, int>)OpenSsl.Export("EVP_CipherUpdate");

    private static readonly delegate* unmanaged<nint, byte*, int*, int> s_final =
        (delegate* unmanaged<nint, byte*, int*, int>)OpenSsl.Export("EVP_CipherFinal_ex");

    private static readonly delegate* unmanaged<nint, int, int, byte*, int> s_control =
        (delegate* unmanaged<nint, int, int, byte*, int>)OpenSsl.Export("EVP_CIPHER_CTX_ctrl");

    private readonly nint _context = s_new();

    public OpenSslGcmContext(byte[] key)
    {
        Invariant.That(key.Length == GcmCipher.KeyBytes);
        fixed (byte* bytes = key)
        {
            Check(_context != 0 && s_init(_context, s_algorithm(), 0, bytes, null, 0) == 1);
        }
    }

    ~OpenSslGcmContext() => s_free(_context);

    /// <summary>Every build of OpenSSL 3 has all these functions.</summary>
    public static bool IsAvailable => s_algorithm != null;

    public override void Encrypt(ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated, Span<byte> encrypted)
    {
        Transform(encrypted[..NonceBytes], associated, plaintext, encrypted[NonceBytes..^TagBytes], encrypts: true);
        Check(Finish() && Control(GetTag, encrypted[^TagBytes..]));
        GC.KeepAlive(this);
    }

    public override bool TryDecrypt(ReadOnlySpan<byte> encrypted, ReadOnlySpan<byte> associated, Span<byte> target)
    {
        Span<byte> tag = stackalloc byte[TagBytes];
        encrypted[^TagBytes..].CopyTo(tag);
        Transform(encrypted[..NonceBytes], associated, encrypted[NonceBytes..^TagBytes], target, encrypts: false);
        Check(Control(SetTag, tag));
        bool isAuthentic = Finish();
        GC.KeepAlive(this);
        if (!isAuthentic)
        {
            CryptographicOperations.ZeroMemory(target);
        }

        return isAuthentic;
    }

    private static void Check(bool hasSucceeded)
    {
        if (!hasSucceeded)
        {
            throw new CryptographicException("AES-256-GCM has failed. Check the system's OpenSSL configuration.");
        }
    }

    private void Transform(
        ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> associated, ReadOnlySpan<byte> input, Span<byte> output,
        bool encrypts)
    {
        Invariant.That(output.Length == input.Length);
        int written = 0;
        fixed (byte* iv = nonce, extra = associated, from = input, to = output)
        {
            Check(s_init(_context, 0, 0, null, iv, encrypts ? 1 : 0) == 1
                && (associated.IsEmpty || s_update(_context, null, &written, extra, associated.Length) == 1)
                && (input.IsEmpty
                    || (s_update(_context, to, &written, from, input.Length) == 1 && written == input.Length)));
        }
    }

    /// <summary>GCM has no padding, so this writes nothing.</summary>
    private bool Finish()
    {
        byte none;
        int written;
        return s_final(_context, &none, &written) == 1;
    }

    private bool Control(int command, Span<byte> tag)
    {
        fixed (byte* bytes = tag)
        {
            return s_control(_context, command, tag.Length, bytes) == 1;
        }
    }
}
