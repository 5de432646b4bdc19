using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

[assembly: DisableRuntimeMarshalling]

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Imports the functions used from RocksDB's C API (rocksdb/c.h) under their original names. The package's own binding
/// creates a delegate for all two thousand functions when a process opens its first store, which costs 0.4 s and 50 MB.
/// <para>Errors are strings allocated by RocksDB, which <see cref="Check"/> throws as exceptions. Booleans are
/// bytes. A function that compares keys can call back into <see cref="StoreCipher"/>, so it must keep its GC
/// transition.</para>
/// </summary>
internal static unsafe partial class RocksNative
{
    public const string Library = "rocksdb";

    /// <summary>The read tier that uses only write buffers and the block cache.</summary>
    public const int CacheTier = 1;

    /// <summary>The read tier that uses only what is flushed.</summary>
    public const int PersistedTier = 2;

    public const int PerfDisabled = 1;
    public const int PerfCounts = 2;

    /// <summary>The performance counter of the tombstones that this thread's iterators have passed.</summary>
    public const int SkippedDeletes = 11;

    /// <summary>Throws the error that a function returned in its last argument; 0 means no error.</summary>
    /// <exception cref="RocksException">The message is RocksDB's own.</exception>
    public static void Check(nint error)
    {
        if (error != 0)
        {
            throw ExceptionOf(error);
        }
    }

    /// <summary>Whether a read that may use only the cache needs the disk. If so, the error is freed.</summary>
    public static bool TakeIncomplete(nint error)
    {
        bool isIncomplete = error != 0
            && MemoryMarshal.CreateReadOnlySpanFromNullTerminated((byte*)error).StartsWith("Result incomplete"u8);
        if (isIncomplete)
        {
            rocksdb_free(error);
        }

        return isIncomplete;
    }

    /// <summary>Frees the error.</summary>
    public static RocksException ExceptionOf(nint error)
    {
        string text = Marshal.PtrToStringUTF8(error)!; // the pointer is not null
        rocksdb_free(error);
        return new RocksException(text);
    }

    [LibraryImport(Library)]
    public static partial nint rocksdb_open_for_read_only_column_families(
        nint options, byte* path, int count, byte** names, nint* familyOptions, nint* families, byte failsWithLog,
        nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_set_db_options(nint store, int count, byte** names, byte** values, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_disable_file_deletions(nint store, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_enable_file_deletions(nint store, nint* error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles(nint store);

    [LibraryImport(Library)]
    public static partial int rocksdb_livefiles_count(nint files);

    [LibraryImport(Library)]
    public static partial nint rocksdb_livefiles_name(nint files, int index);

    [LibraryImport(Library)]
    public static partial nuint rocksdb_livefiles_size(nint files, int index);

    [LibraryImport(Library)]
    public static partial void rocksdb_livefiles_destroy(nint files);

    [LibraryImport(Library)]
    public static partial void rocksdb_verify_checksum(nint store, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_options_set_use_direct_reads(nint options, byte value);

    [LibraryImport(Library)]
    public static partial void rocksdb_block_based_options_set_no_block_cache(nint options, byte value);

    [LibraryImport(Library)]
    public static partial void rocksdb_readoptions_set_ignore_range_deletions(nint options, byte value);

    [LibraryImport(Library)]
    public static partial nint rocksdb_open_column_families(
        nint options, byte* path, int count, byte** names, nint* familyOptions, nint* families, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_close(nint store);

    [LibraryImport(Library)]
    public static partial void rocksdb_column_family_handle_destroy(nint family);

    [LibraryImport(Library)]
    public static partial void rocksdb_free(nint memory);

    [LibraryImport(Library)]
    public static partial void rocksdb_write(nint store, nint options, nint batch, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_flush_cfs(nint store, nint options, nint* families, int count, nint* error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_get_pinned_cf(
        nint store, nint options, nint family, byte* key, nuint keyLength, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_batched_multi_get_cf(
        nint store,
        nint options,
        nint family,
        nuint count,
        byte** keys,
        nuint* keyLengths,
        nint* values,
        nint* errors,
        byte isSorted);

    [LibraryImport(Library), SuppressGCTransition]
    public static partial byte* rocksdb_pinnableslice_value(nint slice, nuint* length);

    [LibraryImport(Library)]
    public static partial void rocksdb_pinnableslice_destroy(nint slice);

    /// <returns>0 if the property exists.</returns>
    [LibraryImport(Library)]
    public static partial int rocksdb_property_int_cf(nint store, nint family, byte* name, ulong* value);

    [LibraryImport(Library)]
    public static partial nint rocksdb_property_value_cf(nint store, nint family, byte* name);

    [LibraryImport(Library)]
    public static partial void rocksdb_approximate_sizes_cf(
        nint store,
        nint family,
        int ranges,
        byte** lows,
        nuint* lowLengths,
        byte** highs,
        nuint* highLengths,
        ulong* sizes,
        nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_disable_manual_compaction(nint store);

    [LibraryImport(Library)]
    public static partial void rocksdb_compact_range_cf_opt(
        nint store, nint family, nint options, byte* low, nuint lowLength, byte* high, nuint highLength);

    [LibraryImport(Library)]
    public static partial nint rocksdb_checkpoint_object_create(nint store, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_checkpoint_create(nint checkpoint, byte* path, ulong logBytes, nint* error);

    [LibraryImport(Library)]
    public static partial void rocksdb_checkpoint_object_destroy(nint checkpoint);

    [LibraryImport(Library)]
    public static partial nint rocksdb_create_snapshot(nint store);

    [LibraryImport(Library)]
    public static partial void rocksdb_release_snapshot(nint store, nint snapshot);

    [LibraryImport(Library)]
    public static partial void rocksdb_set_perf_level(int level);

    [LibraryImport(Library)]
    public static partial nint rocksdb_perfcontext_create();

    [LibraryImport(Library), SuppressGCTransition]
    public static partial ulong rocksdb_perfcontext_metric(nint context, int metric);

    [LibraryImport(Library)]
    public static partial void rocksdb_perfcontext_destroy(nint context);

    [LibraryImport(Library)]
    public static partial nint rocksdb_create_iterator_cf(nint store, nint options, nint family);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_destroy(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_seek_to_first(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_seek_to_last(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_next(nint iterator);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_prev(nint iterator);

    [LibraryImport(Library), SuppressGCTransition]
    public static partial byte rocksdb_iter_valid(nint iterator);

    [LibraryImport(Library), SuppressGCTransition]
    public static partial byte* rocksdb_iter_key(nint iterator, nuint* length);

    [LibraryImport(Library), SuppressGCTransition]
    public static partial byte* rocksdb_iter_value(nint iterator, nuint* length);

    [LibraryImport(Library)]
    public static partial void rocksdb_iter_get_error(nint iterator, nint* error);

    [LibraryImport(Library)]
    public static partial nint rocksdb_writebatch_create();

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_destroy(nint batch);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_clear(nint batch);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_put_cf(
        nint batch, nint family, byte* key, nuint keyLength, byte* value, nuint valueLength);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_delete_cf(nint batch, nint family, byte* key, nuint keyLength);

    [LibraryImport(Library)]
    public static partial void rocksdb_writebatch_delete_range_cf(
        nint batch, nint family, byte* low, nuint lowLength, byte* high, nuint highLength);

    [LibraryImport(Library)]
    public static partial nint rocksdb_comparator_create(
        nint state,
        delegate* unmanaged[Cdecl]<nint, void> release,
        delegate* unmanaged[Cdecl]<nint, byte*, nuint, byte*, nuint, int> compare,
        delegate* unmanaged[Cdecl]<nint, nint> name);

    [LibraryImport(Library)]
    public static partial void rocksdb_comparator_destroy(nint comparator);
}
