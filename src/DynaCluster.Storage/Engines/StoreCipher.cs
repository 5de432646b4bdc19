using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using DynaCluster.Model.Encryption;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Encrypts the keys and values of one store, and gives RocksDB a comparator that orders encrypted keys by their
/// plaintext. Keys use AES-SIV with the column family as associated data, so that equal keys have equal bytes. Values
/// use AES-256-GCM with the encrypted key as associated data, which also authenticates that key. Thread-safe. Dispose
/// of it after its store is closed.
/// </summary>
internal sealed unsafe class StoreCipher : IDisposable
{
    public const int RecordOverheadBytes = AesSiv.IvBytes + GcmCipher.OverheadBytes;

    private readonly AesSiv _keys;
    private readonly GcmCipher _values;
    private readonly Vector128<byte>[] _families;
    private readonly nint _name;
    private GCHandle<StoreCipher> _self;

    public StoreCipher(StoreKey key)
    {
        Key = key;
        _keys = new AesSiv(key.ForKeys);
        _values = new GcmCipher(key.ForValues);
        _families = [.. Enum.GetValues<ColumnFamily>().Select(family => _keys.Associate([(byte)family]))];

        // RocksDB does not open a store whose comparator has another name, so a wrong key is never used for sorting.
        _name = Marshal.StringToCoTaskMemUTF8($"dynacluster.aes-siv.{MasterKeys.Format(key.Id)}");
        _self = new GCHandle<StoreCipher>(this);
        Comparator = RocksNative.rocksdb_comparator_create(
            GCHandle<StoreCipher>.ToIntPtr(_self), &Release, &Compare, &NameOf);
    }

    public StoreKey Key { get; }

    public nint Comparator { get; }

    /// <inheritdoc cref="IStorageEngine.Failing"/>
    public Action<RocksException>? Failing { get; init; }

    /// <summary>Returns the key as RocksDB stores it.</summary>
    /// <param name="cipher">Null if the store is not encrypted.</param>
    public static ReadOnlySpan<byte> Stored(StoreCipher? cipher, ColumnFamily family, ReadOnlySpan<byte> key)
        => cipher is null ? key : cipher.EncryptKey(family, key);

    public byte[] EncryptKey(ColumnFamily family, ReadOnlySpan<byte> key)
    {
        byte[] stored = new byte[AesSiv.IvBytes + key.Length];
        _keys.Encrypt(_families[(int)family - 1], key, stored);
        return stored;
    }

    public void DecryptKey(ReadOnlySpan<byte> stored, Span<byte> key) => _keys.DecryptUnverified(stored, key);

    public void EncryptValue(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> value, Span<byte> stored)
        => _values.Encrypt(value, storedKey, stored);

    /// <exception cref="RocksException">The value is not the one that was stored under the key.</exception>
    public void DecryptValue(ReadOnlySpan<byte> storedKey, ReadOnlySpan<byte> stored, Span<byte> value)
    {
        if (!_values.TryDecrypt(stored, storedKey, value))
        {
            RocksException failure = new("Corruption: a stored value cannot be decrypted.");
            Failing?.Invoke(failure);
            throw failure;
        }
    }

    public void Dispose()
    {
        RocksNative.rocksdb_comparator_destroy(Comparator);
        Marshal.FreeCoTaskMem(_name);
        _self.Dispose();
        _keys.Dispose();
    }

    /// <summary>RocksDB calls this on any of its threads. An exception would end the process.</summary>
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Compare(nint state, byte* left, nuint leftLength, byte* right, nuint rightLength)
    {
        ReadOnlySpan<byte> one = new(left, (int)leftLength), other = new(right, (int)rightLength);
        return one.SequenceEqual(other) ? 0 : GCHandle<StoreCipher>.FromIntPtr(state).Target._keys.Compare(one, other);
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static nint NameOf(nint state) => GCHandle<StoreCipher>.FromIntPtr(state).Target._name;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Release(nint state)
    {
        // The C API requires a destructor. Dispose frees the state.
    }
}
