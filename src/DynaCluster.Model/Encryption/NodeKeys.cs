using System.Buffers.Binary;
using System.Collections.Immutable;
using DynaCluster.Model.Files;

namespace DynaCluster.Model.Encryption;

/// <summary>
/// What a node encrypts with: its master keys, and the generation of data keys that new files get. Generation 0 is
/// plaintext, and each rotation adds one. The keys of the log are stored in the data directory, each as
/// <c>generation u32, little-endian | key 32</c>, and the newest one is the node's generation. Thread-safe.
/// </summary>
public sealed class NodeKeys
{
    /// <summary>The file with the wrapped data keys, in the data directory and in each group's directory.</summary>
    public const string FileName = "dynacluster.keys";

    private const int EntryBytes = sizeof(uint) + GcmCipher.KeyBytes;

    private readonly Lock _lock = new();
    private readonly string _path;
    private readonly ulong _foundWrapper;
    private volatile bool _isAccepted = true;
    private volatile ImmutableList<LogKey> _logKeys = [];

    /// <summary>Reads the keys, and changes nothing.</summary>
    /// <exception cref="MasterKeyException">The directory needs another master key.</exception>
    public NodeKeys(string folder, MasterKeys master)
    {
        (Master, _path, _foundWrapper) = (master, Path.Combine(folder, FileName), master.Primary);
        if (folder.Length > 0 && File.Exists(_path))
        {
            byte[] wrapped = File.ReadAllBytes(_path);
            _foundWrapper = MasterKeys.WrapperOf(wrapped);
            _logKeys = [.. master.Unwrap(wrapped, _path).Chunk(EntryBytes).Select(static entry
                => new LogKey(BinaryPrimitives.ReadUInt32LittleEndian(entry), entry[sizeof(uint)..]))];
        }
    }

    /// <summary>For a node without a master key.</summary>
    public static NodeKeys None => new("", MasterKeys.None);

    public MasterKeys Master { get; }

    /// <summary>The master key was made up for a temporary database, which stays plain until a table asks.</summary>
    public bool IsThrowaway { get; init; }

    /// <summary>False while the cluster may still reject the node's master keys. Until then no file depends on a key
    /// that the directory did not need before, so a start with a wrong key leaves it usable with the right one.
    /// </summary>
    public bool IsAccepted { get => _isAccepted; set => _isAccepted = value; }

    /// <summary>The generation that the cluster requires, as far as this node knows.</summary>
    public Func<uint> Required { get; set; } = static () => 0;

    /// <summary>The key for new log entries; null while they are plain.</summary>
    public LogKey? NewestLogKey => _logKeys is [.., var newest] ? newest : null;

    /// <summary>The generation for a file that is created now. If the cluster requires a newer one, the node first
    /// advances to it, so that nothing is written in plaintext once the node knows better.</summary>
    public uint CurrentGeneration() => AdvanceTo(Required());

    /// <returns>The node's generation, which is 0 without a master key, and never falls.</returns>
    public uint AdvanceTo(uint generation)
    {
        if (Master.Primary != 0 && generation > (NewestLogKey?.Generation ?? 0))
        {
            lock (_lock)
            {
                if (generation > (NewestLogKey?.Generation ?? 0))
                {
                    if (IsAccepted)
                    {
                        Store(_logKeys.Add(new LogKey(generation, GcmCipher.NewKey())));
                    }
                }
            }
        }

        return NewestLogKey?.Generation ?? 0;
    }

    /// <summary>Wraps the content of a file in the data directory.</summary>
    public byte[] Wrap(ReadOnlySpan<byte> content) => Master.Wrap(content, IsAccepted ? Master.Primary : _foundWrapper);

    public LogKey? FindLogKey(uint generation) => _logKeys.Find(key => key.Generation == generation);

    /// <summary>Deletes the keys that the log no longer needs.</summary>
    public void ForgetLogKeysBefore(uint generation)
    {
        lock (_lock)
        {
            if (_logKeys is [var oldest, _, ..] && oldest.Generation < generation)
            {
                Store(_logKeys.RemoveAll(key => key.Generation < generation));
            }
        }
    }

    /// <summary>Reads a small file, which may be plain or wrapped.</summary>
    /// <exception cref="MasterKeyException">It cannot be decrypted.</exception>
    public byte[] ReadFile(string path)
    {
        byte[] bytes = File.ReadAllBytes(path);
        return MasterKeys.WrapperOf(bytes) == 0 ? bytes : Master.Unwrap(bytes, path);
    }

    /// <summary>Replaces a small file durably. It is wrapped as a whole if the node is encrypted.</summary>
    public void WriteFile(string path, ReadOnlySpan<byte> content)
    {
        lock (_lock)
        {
            DurableFile.ReplaceSecret(path, CurrentGeneration() == 0 ? content : Wrap(content));
        }
    }

    /// <summary>Wraps a small file with the first master key if the node is encrypted and the file is plain or has
    /// another master key. Does nothing if there is no such file.</summary>
    public void Rewrap(string path)
    {
        lock (_lock)
        {
            if (IsAccepted && CurrentGeneration() > 0 && File.Exists(path)
                && MasterKeys.WrapperOf(File.ReadAllBytes(path)) != Master.Primary)
            {
                WriteFile(path, ReadFile(path));
            }
        }
    }

    private void Store(ImmutableList<LogKey> keys)
    {
        byte[] entries = new byte[keys.Count * EntryBytes];
        for (int at = 0; at < keys.Count; at++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(entries.AsSpan(at * EntryBytes), keys[at].Generation);
            keys[at].Key.CopyTo(entries, (at * EntryBytes) + sizeof(uint));
        }

        DurableFile.ReplaceSecret(_path, Wrap(entries));
        _logKeys = keys;
    }
}

/// <summary>The key of a node's log entries of one generation.</summary>
public sealed class LogKey(uint generation, byte[] key)
{
    public uint Generation => generation;

    public GcmCipher Cipher { get; } = new(key);

    internal byte[] Key => key;
}
