using DynaCluster.Model;
using static DynaCluster.Storage.Engines.RocksNative;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// Verifies the checksums of a store that is in use. RocksDB's own verification can be neither paced nor cancelled, and
/// a scan of the store itself would take blocks from the cache. So this scans a checkpoint, which shares the store's
/// files, without any cache.
/// </summary>
internal static unsafe class RocksVerification
{
    private const string FolderName = "verifying";
    private const nuint ReadaheadBytes = 256 * 1024;
    private const int OpenFilesMax = 32;

    /// <summary>A scan reads no filters, so one key in this many is also looked up. A filter block covers thousands of
    /// keys.</summary>
    private const int KeysPerLookup = 512;

    /// <param name="folder">The group's directory.</param>
    /// <inheritdoc cref="IStorageEngine.Verify"/>
    public static void Run(RocksEngine engine, string folder, Action<int> pace)
    {
        string checkpoint = Path.Combine(folder, FolderName);
        nint options = rocksdb_readoptions_create();
        try
        {
            rocksdb_readoptions_set_readahead_size(options, ReadaheadBytes);
            rocksdb_readoptions_set_ignore_range_deletions(options, 1); // a compaction reads deleted keys too
            using (engine.Pace.Slow())
            {
                engine.Files.Store.Checkpoint(checkpoint, logBytes: 0);
            }

            using RocksStore copy = Open(checkpoint, engine.Cipher);
            foreach (nint family in copy.Families)
            {
                Scan(copy.Handle, family, options, pace);
            }
        }
        finally
        {
            rocksdb_readoptions_destroy(options);
            DeleteLeftovers(folder);
        }
    }

    /// <summary>Deletes the checkpoint, which would keep the space of files that the store has since deleted.</summary>
    public static void DeleteLeftovers(string folder)
    {
        foreach (string checkpoint in Directory.GetDirectories(folder, FolderName + "*"))
        {
            Directory.Delete(checkpoint, recursive: true);
        }
    }

    /// <summary>Direct reads also bypass the kernel's cache, but not every file system supports them.</summary>
    private static RocksStore Open(string checkpoint, StoreCipher? cipher)
    {
        RocksStore Open(bool isDirect)
        {
            nint options = rocksdb_options_create();
            rocksdb_options_set_use_direct_reads(options, isDirect ? (byte)1 : (byte)0);
            rocksdb_options_set_max_file_opening_threads(options, 1);
            StoreFiles.Limit(options, OpenFilesMax);
            return RocksStore.Open(
                checkpoint, options,
                [.. Enum.GetValues<ColumnFamily>().Select(one => ($"{one}", RocksTuning.UncachedFamily(cipher)))],
                isReadOnly: true);
        }

        try
        {
            return Open(isDirect: true);
        }
        catch (RocksException)
        {
            return Open(isDirect: false);
        }
    }

    private static void Scan(nint store, nint family, nint options, Action<int> pace)
    {
        nint iterator = rocksdb_create_iterator_cf(store, options, family);
        try
        {
            (nint error, int bytes) = (0, 0);
            rocksdb_iter_seek_to_first(iterator);
            for (long keys = 0; rocksdb_iter_valid(iterator) != 0; keys++, rocksdb_iter_next(iterator))
            {
                nuint keyLength, valueLength;
                byte* key = rocksdb_iter_key(iterator, &keyLength);
                _ = rocksdb_iter_value(iterator, &valueLength);
                if (keys % KeysPerLookup == 0)
                {
                    LookUp(store, family, options, new ReadOnlySpan<byte>(key, (int)keyLength));
                }

                if ((bytes += (int)(keyLength + valueLength)) >= Limits.CheckPortionBytes)
                {
                    pace(bytes);
                    bytes = 0;
                }
            }

            rocksdb_iter_get_error(iterator, &error);
            Check(error);
            if (bytes > 0)
            {
                pace(bytes);
            }
        }
        finally
        {
            rocksdb_iter_destroy(iterator);
        }
    }

    /// <summary>Looks up an absent key just after this one, so that the filters of all levels are read.</summary>
    private static void LookUp(nint store, nint family, nint options, ReadOnlySpan<byte> key)
    {
        byte[] absent = [.. key, 0];
        nint error = 0;
        fixed (byte* bytes = absent)
        {
            rocksdb_pinnableslice_destroy(
                rocksdb_get_pinned_cf(store, options, family, bytes, (nuint)absent.Length, &error));
        }

        Check(error);
    }
}
