using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Archive.Stores;
using DynaCluster.Model.Encryption;

namespace DynaCluster.Archive.Formats;

/// <summary>
/// An encrypted archive file. Little-endian:
/// <code>"DYNAENC1" | id of the data key u64 | length of the content i64 | salt 32 | wrapped data key | blocks</code>
/// A block is up to 64 KiB of AES-256-GCM ciphertext and its tag, with the block's number as nonce. Each file has its
/// own key, derived with HKDF from the data key, the header and the file's name, so no block can be moved or cut off.
/// </summary>
internal sealed class EncryptedFile
{
    public const int HeaderBytes = WrappedOffset + GcmCipher.KeyBytes + MasterKeys.OverheadBytes;

    private const int IdOffset = 8;
    private const int LengthOffset = 16;
    private const int SaltOffset = 24;
    private const int WrappedOffset = SaltOffset + 32;
    private const int BlockBytes = 64 * 1024;
    private const int StoredBlockBytes = BlockBytes + GcmCipher.TagBytes;

    private readonly byte[] _header;
    private readonly string _path;

    /// <param name="start">The first bytes of a file for which <see cref="IsEncrypted"/> holds.</param>
    /// <exception cref="ArchiveDamagedException">The header is incomplete.</exception>
    public EncryptedFile(ReadOnlySpan<byte> start, string path)
    {
        _header = start.Length >= HeaderBytes
            && BinaryPrimitives.ReadUInt64LittleEndian(start[LengthOffset..]) <= ObjectStores.FileBytesMax
            ? start[..HeaderBytes].ToArray()
            : throw ArchiveDamagedException.Damaged(path);
        _path = path;
    }

    /// <summary>No plain file begins like this: as the length of a block, the last four bytes are too large.</summary>
    public static ReadOnlySpan<byte> Magic => "DYNAENC1"u8;

    public ulong KeyId => BinaryPrimitives.ReadUInt64LittleEndian(_header.AsSpan(IdOffset));

    /// <summary>The data key under the master key of the time, so that a copied file needs nothing else.</summary>
    public ReadOnlyMemory<byte> WrappedKey => _header.AsMemory(WrappedOffset);

    private int Length => (int)BinaryPrimitives.ReadInt64LittleEndian(_header.AsSpan(LengthOffset));

    /// <summary>An empty file has one empty block, which authenticates its header.</summary>
    private int LastBlock => Math.Max(0, Length - 1) / BlockBytes;

    public static bool IsEncrypted(ReadOnlySpan<byte> start) => start.StartsWith(Magic);

    /// <summary>How much of a file must be read to get this much of its content.</summary>
    public static int StoredLengthOf(int length) => HeaderBytes
        + (StoredBlockBytes * (((Math.Clamp(length, 1, ObjectStores.FileBytesMax) - 1) / BlockBytes) + 1));

    public static byte[] Encrypt(ReadOnlySpan<byte> content, string path, ArchiveKey key)
    {
        int blocks = (Math.Max(0, content.Length - 1) / BlockBytes) + 1;
        byte[] stored = GC.AllocateUninitializedArray<byte>(
            HeaderBytes + content.Length + (blocks * GcmCipher.TagBytes));
        Magic.CopyTo(stored);
        BinaryPrimitives.WriteUInt64LittleEndian(stored.AsSpan(IdOffset), key.Id);
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(LengthOffset), content.Length);
        RandomNumberGenerator.Fill(stored.AsSpan(SaltOffset..WrappedOffset));
        key.Wrapped.CopyTo(stored, WrappedOffset);
        using AesGcm cipher = new EncryptedFile(stored, path).CreateCipher(key.Bytes);
        for (int block = 0; block < blocks; block++)
        {
            ReadOnlySpan<byte> part = content[(block * BlockBytes)..Math.Min((block + 1) * BlockBytes, content.Length)];
            Span<byte> target = stored.AsSpan(HeaderBytes + (block * StoredBlockBytes));
            cipher.Encrypt(NonceOf(block), part, target[..part.Length], target.Slice(part.Length, GcmCipher.TagBytes));
        }

        return stored;
    }

    /// <summary>Where the blocks for a range of the content are in the file. There is at least one.</summary>
    public (long Offset, int Length) Locate(long offset, int length)
    {
        (int first, int last) = BlocksOf(offset, length);
        return (HeaderBytes + ((long)first * StoredBlockBytes), (last - first + 1) * StoredBlockBytes);
    }

    /// <param name="blocks">What the file has where <see cref="Locate"/> says.</param>
    /// <exception cref="ArchiveDamagedException">A block is missing or was changed.</exception>
    public byte[] Decrypt(ReadOnlySpan<byte> blocks, long offset, int length, byte[] dataKey)
    {
        (int first, int last) = BlocksOf(offset, length);
        int start = first * BlockBytes;
        byte[] content = GC.AllocateUninitializedArray<byte>(Math.Min(Length, (last + 1) * BlockBytes) - start);
        if (blocks.Length < content.Length + ((last - first + 1) * GcmCipher.TagBytes))
        {
            throw ArchiveDamagedException.Damaged(_path);
        }

        using AesGcm cipher = CreateCipher(dataKey);
        try
        {
            for (int at = 0; at <= last - first; at++)
            {
                Span<byte> part = content.AsSpan((at * BlockBytes)..Math.Min((at + 1) * BlockBytes, content.Length));
                ReadOnlySpan<byte> source = blocks[(at * StoredBlockBytes)..];
                cipher.Decrypt(
                    NonceOf(first + at), source[..part.Length], source.Slice(part.Length, GcmCipher.TagBytes), part);
            }
        }
        catch (AuthenticationTagMismatchException)
        {
            throw ArchiveDamagedException.Damaged(_path);
        }

        (int from, int to) = ((int)Math.Min(offset, Length) - start, (int)Math.Min(offset + length, Length) - start);
        return to - from == content.Length ? content : content[from..to];
    }

    private static byte[] NonceOf(int block)
    {
        byte[] nonce = new byte[GcmCipher.NonceBytes];
        BinaryPrimitives.WriteInt32LittleEndian(nonce, block);
        return nonce;
    }

    private (int First, int Last) BlocksOf(long offset, int length)
    {
        int first = (int)Math.Min(offset / BlockBytes, LastBlock);
        return (first, (int)Math.Clamp((offset + length - 1) / BlockBytes, first, LastBlock));
    }

    /// <summary>Only the last part of the path counts, so that a directory can be copied elsewhere.</summary>
    private AesGcm CreateCipher(byte[] dataKey) => new(
        HKDF.DeriveKey(
            HashAlgorithmName.SHA256, dataKey, GcmCipher.KeyBytes, _header[SaltOffset..WrappedOffset],
            [.. _header.AsSpan(0, SaltOffset), .. Encoding.UTF8.GetBytes(_path[(_path.LastIndexOf('/') + 1)..])]),
        GcmCipher.TagBytes);
}
