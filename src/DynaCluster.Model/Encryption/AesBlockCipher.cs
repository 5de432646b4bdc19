using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Security.Cryptography;
using ArmAes = System.Runtime.Intrinsics.Arm.Aes;
using X86Aes = System.Runtime.Intrinsics.X86.Aes;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// Encrypts single AES blocks. It uses the processor's AES instructions where there are any, because a call into the
/// system's library costs several times as much as one block (ADR 0028). Thread-safe.
/// </summary>
internal sealed class AesBlockCipher : IDisposable
{
    private const int WordsPerBlock = 4;

    private readonly ThreadLocal<(ICryptoTransform Cipher, byte[] Buffer)> _library;
    private readonly Vector128<byte>[] _roundKeys = [];

    /// <param name="key">16, 24 or 32 bytes.</param>
    public AesBlockCipher(byte[] key)
    {
        _library = new(() => (CreateLibraryCipher(key), new byte[Vector128<byte>.Count]));
        if (HasInstructions)
        {
            _roundKeys = ExpandKey(key);
            Invariant.That(Encrypt(Vector128<byte>.Indices) == EncryptWithLibrary(Vector128<byte>.Indices));
        }
    }

    private static bool HasInstructions => X86Aes.IsSupported || ArmAes.IsSupported;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Vector128<byte> Encrypt(Vector128<byte> block)
    {
        Vector128<byte>[] keys = _roundKeys;
        if (X86Aes.IsSupported)
        {
            block ^= keys[0];
            for (int round = 1; round < keys.Length - 1; round++)
            {
                block = X86Aes.Encrypt(block, keys[round]);
            }

            return X86Aes.EncryptLast(block, keys[^1]);
        }

        if (ArmAes.IsSupported)
        {
            for (int round = 0; round < keys.Length - 2; round++)
            {
                block = ArmAes.MixColumns(ArmAes.Encrypt(block, keys[round]));
            }

            return ArmAes.Encrypt(block, keys[^2]) ^ keys[^1];
        }

        return EncryptWithLibrary(block);
    }

    public void Dispose() => _library.Dispose();

    /// <summary>The key expansion of FIPS 197, on little-endian words.</summary>
    private static Vector128<byte>[] ExpandKey(ReadOnlySpan<byte> key)
    {
        int keyWords = key.Length / sizeof(uint), rounds = keyWords + 6;
        uint[] words = new uint[WordsPerBlock * (rounds + 1)];
        MemoryMarshal.Cast<byte, uint>(key).CopyTo(words);
        uint constant = 1;
        for (int i = keyWords; i < words.Length; i++)
        {
            uint word = words[i - 1];
            if (i % keyWords == 0)
            {
                word = uint.RotateRight(Substitute(word), 8) ^ constant;
                constant = (constant << 1) ^ ((constant >> 7) * 0x11B);
            }
            else if (keyWords > 6 && i % keyWords == WordsPerBlock)
            {
                word = Substitute(word);
            }

            words[i] = words[i - keyWords] ^ word;
        }

        return MemoryMarshal.Cast<uint, Vector128<byte>>(words).ToArray();
    }

    /// <summary>Applies the S-box to each byte. With four equal columns, a round's shift of the rows has no
    /// effect.</summary>
    private static uint Substitute(uint word)
    {
        Vector128<byte> columns = Vector128.Create(word).AsByte(), noKey = Vector128<byte>.Zero;
        return (X86Aes.IsSupported ? X86Aes.EncryptLast(columns, noKey) : ArmAes.Encrypt(columns, noKey))
            .AsUInt32().ToScalar();
    }

    private static ICryptoTransform CreateLibraryCipher(byte[] key)
    {
        using Aes aes = Aes.Create();
#pragma warning disable CA5358, CA5401 // single blocks are the primitive that CMAC and CTR are built from
        (aes.Mode, aes.Padding) = (CipherMode.ECB, PaddingMode.None);
        return aes.CreateEncryptor(key, null);
#pragma warning restore CA5358, CA5401
    }

    private Vector128<byte> EncryptWithLibrary(Vector128<byte> block)
    {
        (ICryptoTransform cipher, byte[] buffer) = _library.Value;
        block.CopyTo(buffer);
        cipher.TransformBlock(buffer, 0, buffer.Length, buffer, 0);
        return Vector128.Create(buffer);
    }
}
