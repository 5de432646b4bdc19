using System.Runtime.InteropServices;

namespace DynaCluster.Storage.Engines;

/// <summary>An open RocksDB with its column families.</summary>
internal sealed unsafe class RocksStore : IDisposable
{
    /// <summary>RocksDB requires this column family. Nothing is written to it.</summary>
    private const string DefaultFamily = "default";

    private readonly nint[] _families;

    private RocksStore(nint handle, nint[] families)
    {
        Handle = handle;
        _families = families;
    }

    public nint Handle { get; }

    /// <summary>The handles of the column families that were passed to <see cref="Open"/>, in the same order.</summary>
    public ReadOnlySpan<nint> Families => _families.AsSpan(1);

    /// <param name="options">RocksDB copies these options and those of the families; this method destroys both.</param>
    /// <exception cref="RocksException">The store is damaged or in use, or cannot be opened for another
    /// reason.</exception>
    public static RocksStore Open(
        string folder, nint options, IReadOnlyList<(string Name, nint Options)> families, bool isReadOnly = false)
    {
        (string Name, nint Options)[] all = [(DefaultFamily, RocksNative.rocksdb_options_create()), .. families];
        nint path = Marshal.StringToCoTaskMemUTF8(folder);
        nint[] names = [.. all.Select(static family => Marshal.StringToCoTaskMemUTF8(family.Name))];
        nint[] familyOptions = [.. all.Select(static family => family.Options)];
        nint[] handles = new nint[all.Length];
        nint error = 0;
        nint store;
        fixed (nint* name = names, familyOption = familyOptions, handle = handles)
        {
            store = isReadOnly
                ? RocksNative.rocksdb_open_for_read_only_column_families(
                    options, (byte*)path, all.Length, (byte**)name, familyOption, handle, failsWithLog: 0, &error)
                : RocksNative.rocksdb_open_column_families(
                    options, (byte*)path, all.Length, (byte**)name, familyOption, handle, &error);
        }

        Array.ForEach([path, .. names], Marshal.FreeCoTaskMem);
        Array.ForEach([options, .. familyOptions], RocksNative.rocksdb_options_destroy);
        RocksNative.Check(error);
        return new RocksStore(store, handles);
    }

    /// <summary>Creates a checkpoint: hard links to the store's SST files, and copies of its other files.</summary>
    /// <param name="logBytes">The size of the write-ahead log from which RocksDB flushes first; with 0, it always
    /// flushes.</param>
    public void Checkpoint(string folder, ulong logBytes)
    {
        nint error = 0;
        nint checkpoint = RocksNative.rocksdb_checkpoint_object_create(Handle, &error);
        RocksNative.Check(error);
        nint path = Marshal.StringToCoTaskMemUTF8(folder);
        RocksNative.rocksdb_checkpoint_create(checkpoint, (byte*)path, logBytes, &error);
        Marshal.FreeCoTaskMem(path);
        RocksNative.rocksdb_checkpoint_object_destroy(checkpoint);
        RocksNative.Check(error);
    }

    /// <summary>Looks up keys only to load them into the cache. Errors are left to the reads that follow.</summary>
    public void MultiGet(nint options, nint family, IReadOnlyList<byte[]> keys)
    {
        byte[] joined = [.. keys.SelectMany(static key => key)];
        nuint[] lengths = [.. keys.Select(static key => (nuint)key.Length)];
        (nint[] starts, nint[] values, nint[] errors) =
            (new nint[keys.Count], new nint[keys.Count], new nint[keys.Count]);
        fixed (byte* first = joined)
        fixed (nuint* length = lengths)
        fixed (nint* start = starts, value = values, error = errors)
        {
            for (int at = 0, offset = 0; at < keys.Count; offset += keys[at++].Length)
            {
                starts[at] = (nint)(first + offset);
            }

            RocksNative.rocksdb_batched_multi_get_cf(
                Handle, options, family, (nuint)keys.Count, (byte**)start, length, value, error, isSorted: 0);
        }

        Array.ForEach(values, RocksNative.rocksdb_pinnableslice_destroy); // both functions accept null
        Array.ForEach(errors, RocksNative.rocksdb_free);
    }

    /// <returns>Null if the property does not exist.</returns>
    public string? Property(nint family, string name)
    {
        nint key = Marshal.StringToCoTaskMemUTF8(name);
        nint value = RocksNative.rocksdb_property_value_cf(Handle, family, (byte*)key);
        Marshal.FreeCoTaskMem(key);
        if (value == 0)
        {
            return null;
        }

        string? text = Marshal.PtrToStringUTF8(value);
        RocksNative.rocksdb_free(value);
        return text;
    }

    public void Dispose()
    {
        Array.ForEach(_families, RocksNative.rocksdb_column_family_handle_destroy);
        RocksNative.rocksdb_close(Handle);
    }
}
