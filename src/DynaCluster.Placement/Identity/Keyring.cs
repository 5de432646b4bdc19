using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using DynaCluster.Model.Encryption;
using DynaCluster.Protocol;
using DynaCluster.Protocol.Security;
using Google.Protobuf;

namespace DynaCluster.Placement.Identity;

/// <summary>
/// The keys that encrypt secrets before they reach the catalog. They are stored in a file on each node, never in a log
/// or snapshot. Keys are only ever added. Thread-safe.
/// </summary>
public sealed class Keyring
{
    public const string FileName = "keyring";
    public const int KeyBytes = 32;

    /// <summary>The file's first line; each further one is a key in hex.</summary>
    private const string Head = "dynacluster-keyring 1";
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly NodeKeys _files;
    private volatile ImmutableDictionary<ulong, byte[]> _keys = ImmutableDictionary<ulong, byte[]>.Empty;

    /// <param name="path">Is made with the first key.</param>
    /// <exception cref="InvalidDataException">The file is something else.</exception>
    /// <exception cref="MasterKeyException">The file needs another master key.</exception>
    public Keyring(string path, NodeKeys? files = null)
    {
        (_path, _files) = (path, files ?? NodeKeys.None);
        if (File.Exists(path))
        {
            _keys = Encoding.UTF8.GetString(_files.ReadFile(path)).TrimStart('\uFEFF')
                .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries) is [Head, .. string[] lines]
                && lines.All(static line => line.Length == 2 * KeyBytes && line.All(char.IsAsciiHexDigit))
                ? With(lines.Select(Convert.FromHexString))
                : throw new InvalidDataException(
                    $"The keyring {path} is damaged. Restore it from a backup, or move it aside so that the node "
                    + "fetches the keyring from the other nodes.");
        }
    }

    public int Count => _keys.Count;

    public IEnumerable<ByteString> Keys => _keys.Values.Select(static key => ByteString.CopyFrom(key));

    public bool Has(ulong id) => _keys.ContainsKey(id);

    /// <summary>The id of one of its keys that is not retired. If there is none, it adds one.</summary>
    public ulong AnyKey(IEnumerable<ulong>? retired = null)
        => _keys.Keys.Except(retired ?? []).Order().Select(static id => (ulong?)id).FirstOrDefault() ?? AddNew();

    /// <returns>The id of the new key.</returns>
    public ulong AddNew()
    {
        byte[] key = RandomNumberGenerator.GetBytes(KeyBytes);
        Add([ByteString.CopyFrom(key)]);
        return IdOf(key);
    }

    /// <summary>They are durable before they are used.</summary>
    public void Add(IEnumerable<ByteString> keys)
    {
        lock (_gate)
        {
            ImmutableDictionary<ulong, byte[]> next = With(
                keys.Where(static key => key.Length == KeyBytes).Select(static key => key.ToByteArray()));
            if (next.Count > _keys.Count)
            {
                string lines = string.Concat(next.Values.Select(static key => Convert.ToHexStringLower(key) + "\n"));
                _files.WriteFile(_path, Encoding.UTF8.GetBytes($"{Head}\n{lines}"));
                _keys = next;
            }
        }
    }

    public AccessKeyDefinition Seal(AccessCredentials credentials, ulong sealingKey) => new()
    {
        Id = credentials.KeyId,
        SealingKey = sealingKey,
        SealedSecret = ByteString.CopyFrom(
            Encrypt(sealingKey, Encoding.UTF8.GetBytes(credentials.Secret), Encoding.UTF8.GetBytes(credentials.KeyId))),
    };

    /// <returns>The secret; null: no key of this ring has sealed it for this id.</returns>
    public string? Open(AccessKeyDefinition key)
        => Decrypt(key.SealingKey, key.SealedSecret.Span, Encoding.UTF8.GetBytes(key.Id)) is { } secret
            ? Encoding.UTF8.GetString(secret)
            : null;

    /// <returns>The nonce, the tag and the ciphertext of AES-256-GCM.</returns>
    internal byte[] Encrypt(ulong sealingKey, ReadOnlySpan<byte> plaintext, ReadOnlySpan<byte> associated)
    {
        byte[] bytes = new byte[NonceBytes + TagBytes + plaintext.Length];
        Span<byte> box = bytes;
        RandomNumberGenerator.Fill(box[..NonceBytes]);
        using AesGcm cipher = new(_keys[sealingKey], TagBytes);
        cipher.Encrypt(
            box[..NonceBytes], plaintext, box[(NonceBytes + TagBytes)..], box.Slice(NonceBytes, TagBytes), associated);
        return bytes;
    }

    /// <returns>Null unless that key of this ring has encrypted it with the same associated data.</returns>
    internal byte[]? Decrypt(ulong sealingKey, ReadOnlySpan<byte> box, ReadOnlySpan<byte> associated)
    {
        if (!_keys.TryGetValue(sealingKey, out byte[]? key) || box.Length < NonceBytes + TagBytes)
        {
            return null;
        }

        byte[] plaintext = new byte[box.Length - NonceBytes - TagBytes];
        using AesGcm cipher = new(key, TagBytes);
        try
        {
            cipher.Decrypt(
                box[..NonceBytes], box[(NonceBytes + TagBytes)..], box.Slice(NonceBytes, TagBytes), plaintext,
                associated);
            return plaintext;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static ulong IdOf(byte[] key) => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(key));

    private ImmutableDictionary<ulong, byte[]> With(IEnumerable<byte[]> keys)
        => _keys.SetItems(keys.Select(static key => KeyValuePair.Create(IdOf(key), key)));
}
