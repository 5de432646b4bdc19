using System.Buffers.Binary;
using System.Security.Cryptography;
using DynaCluster.Model.Encryption;
using DynaCluster.Model.Files;

namespace DynaCluster.Storage.Folders;

/// <summary>
/// The data keys of one encrypted store. They are stored wrapped in the group's directory and in its snapshots, as
/// <c>generation u32, little-endian | AES-SIV key 64 | AES-GCM key 32</c>.
/// </summary>
public sealed class StoreKey
{
    private const int SivKeyBytes = 64;

    private readonly byte[] _bytes;

    private StoreKey(byte[] bytes) => _bytes = bytes;

    public uint Generation => BinaryPrimitives.ReadUInt32LittleEndian(_bytes);

    internal ulong Id => MasterKeys.IdOf(_bytes);

    internal ReadOnlySpan<byte> ForKeys => _bytes.AsSpan(sizeof(uint), SivKeyBytes);

    internal byte[] ForValues => _bytes[^GcmCipher.KeyBytes..];

    /// <returns>Null if the directory's store is not encrypted.</returns>
    /// <exception cref="MasterKeyException">The file cannot be decrypted.</exception>
    public static StoreKey? Find(string folder, MasterKeys master)
    {
        string path = Path.Combine(folder, NodeKeys.FileName);
        return File.Exists(path) ? new StoreKey(master.Unwrap(File.ReadAllBytes(path), path)) : null;
    }

    /// <summary>Generates and saves random keys for a new store; null if the node does not encrypt.</summary>
    internal static StoreKey? Create(string folder, NodeKeys keys)
    {
        if (keys.CurrentGeneration() is not (> 0 and var generation))
        {
            return null;
        }

        StoreKey key = new(RandomNumberGenerator.GetBytes(sizeof(uint) + SivKeyBytes + GcmCipher.KeyBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(key._bytes, generation);
        key.Save(folder, keys);
        return key;
    }

    /// <summary>Reads the keys of an existing store, and wraps them with this node's first master key.</summary>
    /// <inheritdoc cref="Find"/>
    internal static StoreKey? Open(string folder, NodeKeys keys)
    {
        StoreKey? key = Find(folder, keys.Master);
        keys.AdvanceTo(Math.Max(key?.Generation ?? 0, keys.Required())); // a snapshot may be ahead of the catalog
        keys.Rewrap(Path.Combine(folder, NodeKeys.FileName));
        return key;
    }

    internal void Save(string folder, NodeKeys keys)
        => DurableFile.ReplaceSecret(Path.Combine(folder, NodeKeys.FileName), keys.Wrap(_bytes));
}
