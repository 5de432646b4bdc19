using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// The master keys of a process. The first one wraps data keys and small files, and all of them unwrap. The wrapped
/// form is <c>"DYNAKEY1" | id of the master key u64, big-endian | AES-256-GCM</c>. Thread-safe.
/// </summary>
public sealed class MasterKeys(IEnumerable<byte[]> keys)
{
    public const int OverheadBytes = HeaderBytes + GcmCipher.OverheadBytes;

    private const int HeaderBytes = 8 + sizeof(ulong);

    private readonly (ulong Id, GcmCipher Cipher)[] _keys =
        [.. keys.Select(static key => (IdOf(key), new GcmCipher(key))).DistinctBy(static key => key.Item1)];

    public static MasterKeys None { get; } = new([]);

    /// <summary>The wrapping key comes first.</summary>
    public IEnumerable<ulong> Ids => _keys.Select(static key => key.Id);

    /// <summary>The id of the key that wraps; 0 if there is none.</summary>
    public ulong Primary => _keys.Length == 0 ? 0 : _keys[0].Id;

    private static ReadOnlySpan<byte> Magic => "DYNAKEY1"u8;

    /// <summary>Identifies a key without revealing anything about it. It is never 0.</summary>
    public static ulong IdOf(ReadOnlySpan<byte> key)
        => Math.Max(1, BinaryPrimitives.ReadUInt64BigEndian(HMACSHA256.HashData(key, "dynacluster key id"u8)));

    public static string Format(ulong id) => id.ToString("x16", CultureInfo.InvariantCulture);

    /// <returns>The id of the master key that has wrapped the bytes; 0 if they are not wrapped.</returns>
    public static ulong WrapperOf(ReadOnlySpan<byte> bytes) => bytes.Length >= HeaderBytes && bytes.StartsWith(Magic)
        ? BinaryPrimitives.ReadUInt64BigEndian(bytes[Magic.Length..])
        : 0;

    public byte[] Wrap(ReadOnlySpan<byte> content) => Wrap(content, Primary);

    /// <param name="id">One of <see cref="Ids"/>.</param>
    public byte[] Wrap(ReadOnlySpan<byte> content, ulong id)
    {
        byte[] wrapped = new byte[content.Length + OverheadBytes];
        Magic.CopyTo(wrapped);
        BinaryPrimitives.WriteUInt64BigEndian(wrapped.AsSpan(Magic.Length), id);
        Array.Find(_keys, key => key.Id == id).Cipher
            .Encrypt(content, wrapped.AsSpan(0, HeaderBytes), wrapped.AsSpan(HeaderBytes));
        return wrapped;
    }

    /// <param name="file">The name of the file for messages.</param>
    /// <exception cref="MasterKeyException">Another master key has wrapped it, or it is damaged.</exception>
    public byte[] Unwrap(ReadOnlySpan<byte> wrapped, string file)
    {
        ulong id = WrapperOf(wrapped);
        GcmCipher? cipher = Array.Find(_keys, key => key.Id == id).Cipher;
        return id != 0 && cipher is null
            ? throw new MasterKeyException(Missing(id, file))
            : cipher?.Decrypt(wrapped[HeaderBytes..], wrapped[..HeaderBytes])
                ?? throw new MasterKeyException($"{file} is damaged and cannot be decrypted. Restore it from a copy.")
                {
                    IsDamage = true,
                };
    }

    /// <summary>The message for a file whose master key this process does not have.</summary>
    public string Missing(ulong id, string file) => $"{file} is encrypted with the master key {Format(id)}, but "
        + (_keys.Length == 0
            ? "no master key was given. Add --master-key with that key."
            : $"--master-key gives {string.Join(" and ", Ids.Select(Format))}. Specify the right key, or add it as a "
                + "second --master-key.");
}
