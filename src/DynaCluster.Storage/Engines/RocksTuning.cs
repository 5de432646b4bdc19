using static DynaCluster.Storage.Engines.RocksNative;

namespace DynaCluster.Storage.Engines;

/// <summary>The RocksDB settings of a group's store. Settings that affect durability come first.</summary>
internal static class RocksTuning
{
    /// <summary>The size of the base level (the level into which level 0 is compacted) on a large disk.</summary>
    public const long BaseLevelBytes = 256 * 1024 * 1024;

    /// <summary>The size of the table files in the upper levels on a large disk.</summary>
    public const long FileBytes = 32 * 1024 * 1024;

    /// <summary>Parts of one compaction that run in parallel, so that it keeps up on a disk with slow reads.</summary>
    private const uint Subcompactions = 4;

    /// <summary>RocksDB starts these threads for every column family, even an empty one, while a split waits for the
    /// store to open. Its default is 16.</summary>
    private const int FileOpeningThreads = 4;

    private const nuint LogFileBytesMax = 1024 * 1024;
    private const nuint ManifestBytesMax = 16 * 1024 * 1024;
    private const nuint ManifestPreallocationBytes = 64 * 1024;

    /// <summary>Files reach the disk in pieces of this size. A sync of the log may wait for one of them.</summary>
    private const ulong SyncBytes = 256 * 1024;

    /// <summary>Only a backstop: the flusher's bounds are lower.</summary>
    private const nuint FamilyWriteBufferBytes = 128 * 1024 * 1024;
    private const nuint ItemArenaBytes = 256 * 1024;
    private const nuint OtherArenaBytes = 32 * 1024;
    private const nuint BlockBytes = 8 * 1024;
    private const ulong PartitionBytes = 16 * 1024;
    private const int TwoLevelIndex = 2;
    private const int OnFlush = 1;
    private const int BloomBitsPerKey = 10;
    private const int FormatVersion = 6;

    /// <summary>Applies from the second level below the base level on. A group of 32 GiB has files of 128 MiB.
    /// </summary>
    private const int FileGrowthPerLevel = 2;

    /// <summary>
    /// The number of flushed files that triggers a compaction of level 0. With 800 MB of new 1 KB values per group and
    /// flushes of 32 MB, the measured write amplification (device bytes per user byte) was 3.5 at 4 files and 3.0 at 8.
    /// With overwrites of 25 MB, it was 0.8.
    /// </summary>
    public const int Level0FilesBeforeCompaction = 8;
    private const int Level0FilesBeforePressure = 16;
    private const int Level0FilesBeforeSlowdown = 32;
    private const int Level0FilesBeforeStop = 48;
    private const int WriteBuffersMax = 6;

    /// <summary>RocksDB's default for a store that is far behind. With a rate limiter, it would take that one's rate.
    /// </summary>
    private const ulong SlowdownBytesPerSecond = 16 * 1024 * 1024;

    /// <summary>RocksDB slows writes down at 64 GiB.</summary>
    private const double DebtBytesBeforePressure = 8L << 30;
    private const double DebtBytesAtFullPressure = 48L << 30;

    /// <summary>A file is compacted immediately if this fraction of its entries are deletions, or of any window of
    /// consecutive entries. The window finds one table's deletions among the puts of others.</summary>
    private const double DeletionRatioBeforeCompaction = 0.75;
    private const int DeletionWindow = 1024;
    private const int DeletionsInWindow = (int)(DeletionRatioBeforeCompaction * DeletionWindow);

    /// <summary>Deleting one in this many keys of a store justifies an early flush.</summary>
    private const int KeysPerDeletionMax = 50;

    /// <summary>
    /// RocksDB keeps evicting a deleted file's blocks from the cache as long as about one in this many lookups finds a
    /// block.
    /// </summary>
    private const uint UncacheAggressiveness = 300;

    private const int NoCompression = 0;
    private const int Lz4 = 4;
    private const int Warnings = 2;

    /// <returns>Options that the caller must destroy (rocksdb_options_destroy) or pass to RocksStore.Open, which
    /// destroys them.</returns>
    public static nint Store(RocksResources resources, bool create, int openFilesMax)
    {
        nint options = rocksdb_options_create();

        // There is no WAL, so all families are flushed atomically to leave a consistent state after a crash.
        rocksdb_options_set_atomic_flush(options, 1);
        rocksdb_options_set_create_if_missing(options, create ? (byte)1 : (byte)0);
        rocksdb_options_set_create_missing_column_families(options, create ? (byte)1 : (byte)0);
        rocksdb_options_set_paranoid_checks(options, 1);

        rocksdb_options_set_write_buffer_manager(options, resources.WriteBuffers);
        rocksdb_options_set_max_background_jobs(options, resources.BackgroundJobs);
        rocksdb_options_set_max_subcompactions(options, Subcompactions);

        // Otherwise the request that releases the last reference to an old file would delete it.
        rocksdb_options_set_avoid_unnecessary_blocking_io(options, 1);
        StoreFiles.Limit(options, openFilesMax);
        rocksdb_options_set_max_file_opening_threads(options, FileOpeningThreads);
        rocksdb_options_set_bytes_per_sync(options, SyncBytes);
        rocksdb_options_set_writable_file_max_buffer_size(options, SyncBytes);
        resources.Pace.ApplyTo(options);
        rocksdb_options_set_delayed_write_rate(options, SlowdownBytesPerSecond);
        rocksdb_options_set_info_log_level(options, Warnings);
        rocksdb_options_set_keep_log_file_num(options, 2);
        rocksdb_options_set_max_log_file_size(options, LogFileBytesMax);
        rocksdb_options_set_max_manifest_file_size(options, ManifestBytesMax);
        rocksdb_options_set_manifest_preallocation_size(options, ManifestPreallocationBytes);
        rocksdb_options_set_stats_dump_period_sec(options, 0);
        rocksdb_options_set_skip_stats_update_on_db_open(options, 1);
        return options;
    }

    /// <inheritdoc cref="Store"/>
    public static nint Family(RocksResources resources, ColumnFamily family, StoreCipher? cipher, bool compacts)
    {
        nint options = rocksdb_options_create();
        SetTable(options, resources, family);
        rocksdb_options_set_write_buffer_size(options, FamilyWriteBufferBytes);
        rocksdb_options_set_max_write_buffer_number(options, WriteBuffersMax);
        rocksdb_options_set_arena_block_size(options, family == ColumnFamily.Items ? ItemArenaBytes : OtherArenaBytes);
        rocksdb_options_set_compression(options, cipher is null ? Lz4 : NoCompression);
        if (cipher is not null)
        {
            rocksdb_options_set_comparator(options, cipher.Comparator);
        }

        rocksdb_options_set_disable_auto_compactions(options, compacts ? 0 : 1);
        rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 1);
        rocksdb_options_set_level0_file_num_compaction_trigger(options, Level0FilesBeforeCompaction);
        rocksdb_options_set_level0_slowdown_writes_trigger(options, Level0FilesBeforeSlowdown);
        rocksdb_options_set_level0_stop_writes_trigger(options, Level0FilesBeforeStop);

        // Otherwise the blocks of compacted files fill the cache, and new blocks cost page faults until it is full.
        rocksdb_options_set_uncache_aggressiveness(options, UncacheAggressiveness);

        // A compaction needs as much free space as it merges, so a small disk gets smaller compactions.
        rocksdb_options_set_target_file_size_base(options, (ulong)resources.FileBytes);
        rocksdb_options_set_target_file_size_multiplier(options, FileGrowthPerLevel);
        rocksdb_options_set_max_bytes_for_level_base(options, (ulong)resources.BaseLevelBytes);
        rocksdb_options_set_max_compaction_bytes(options, (ulong)resources.CompactionBytesMax);

        // Otherwise the space of deleted items is reclaimed only after enough other items have been written.
        if (family != ColumnFamily.Changes) // it has only range deletions
        {
            rocksdb_options_add_compact_on_deletion_collector_factory_del_ratio(
                options, DeletionWindow, DeletionsInWindow, DeletionRatioBeforeCompaction);
        }

        return options;
    }

    /// <summary>The options of a family that is opened only to be verified: every read goes to the file.</summary>
    /// <inheritdoc cref="Store" path="/returns"/>
    public static nint UncachedFamily(StoreCipher? cipher)
    {
        (nint options, nint table) = (rocksdb_options_create(), rocksdb_block_based_options_create());
        rocksdb_block_based_options_set_no_block_cache(table, 1);
        rocksdb_block_based_options_set_filter_policy(table, rocksdb_filterpolicy_create_bloom_full(BloomBitsPerKey));
        rocksdb_options_set_block_based_table_factory(options, table);
        rocksdb_block_based_options_destroy(table);
        if (cipher is not null)
        {
            rocksdb_options_set_comparator(options, cipher.Comparator);
        }

        return options;
    }

    public static bool AreManyDeletions(long deletions, long keys)
        => deletions >= Math.Max(DeletionsInWindow, keys / KeysPerDeletionMax);

    /// <inheritdoc cref="CompactionDebt.Pressure"/>
    public static double PressureOf(long level0Files, long unflushedBuffers, long debtBytes)
    {
        static double Between(double value, double low, double high) => Math.Clamp((value - low) / (high - low), 0, 1);
        return Math.Max(
            Between(level0Files, Level0FilesBeforePressure, Level0FilesBeforeSlowdown - 1),
            Math.Max(
                Between(unflushedBuffers, 1, WriteBuffersMax - 2),
                Between(debtBytes, DebtBytesBeforePressure, DebtBytesAtFullPressure)));
    }

    private static void SetTable(nint options, RocksResources resources, ColumnFamily family)
    {
        nint table = rocksdb_block_based_options_create();
        rocksdb_block_based_options_set_block_cache(table, resources.Cache);
        rocksdb_block_based_options_set_block_size(table, BlockBytes);
        rocksdb_block_based_options_set_format_version(table, FormatVersion);
        rocksdb_block_based_options_set_filter_policy(table, rocksdb_filterpolicy_create_bloom_full(BloomBitsPerKey));
        rocksdb_block_based_options_set_cache_index_and_filter_blocks(table, 1);
        rocksdb_block_based_options_set_pin_l0_filter_and_index_blocks_in_cache(table, 1);
        rocksdb_block_based_options_set_cache_index_and_filter_blocks_with_high_priority(table, 1);
        rocksdb_block_based_options_set_optimize_filters_for_memory(table, 1);

        // Indexes and filters are cached in parts, so that a miss never reloads those of a whole file.
        rocksdb_block_based_options_set_index_type(table, TwoLevelIndex);
        rocksdb_block_based_options_set_partition_filters(table, 1);
        rocksdb_block_based_options_set_metadata_block_size(table, PartitionBytes);
        if (family is ColumnFamily.Meta or ColumnFamily.Catalog)
        {
            rocksdb_block_based_options_set_prepopulate_block_cache(table, OnFlush); // the sequencer reads these
        }

        rocksdb_options_set_block_based_table_factory(options, table);
        rocksdb_block_based_options_destroy(table);
    }
}
