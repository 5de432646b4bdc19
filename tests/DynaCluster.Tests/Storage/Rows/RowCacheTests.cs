using System.Text;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Log;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Rows;

namespace DynaCluster.Tests.Storage.Rows;

public sealed class RowCacheTests : IDisposable
{
    private const int CacheBytes = 64 * 1024;
    private const ColumnFamily Items = ColumnFamily.Items;

    private readonly EntryWriter _writer = new();
    private readonly MemoryEngine _engine = new();
    private readonly RowCache _cache;
    private readonly PartitionState _state;
    private long _reported;

    public RowCacheTests()
    {
        _cache = new RowCache(CacheBytes, new Random(1), bytes => _reported = bytes);
        _state = new PartitionState(1, _engine, TimeProvider.System, faults: null, _cache);
    }

    [Fact]
    public void An_item_and_the_absence_of_another_are_read_from_the_store_once()
    {
        Put("a", "1");
        Assert.Equal(("1", null, "1", null), (Read("a"), Read("b"), Read("a"), Read("b")));
        Assert.Equal((2, 2), (_cache.Hits, _cache.Misses));
    }

    [Fact]
    public void A_job_does_not_fill_the_cache()
    {
        Put("a", "1");
        _state.Rows.Read(Key("a"), fills: false)?.Dispose();
        Assert.Equal(0, _cache.UsedBytes);
    }

    [Fact]
    public void Writes_keep_cached_items_and_ranges_current()
    {
        Put("a", "1");
        Put("c", "3");
        _ = (Read("a"), Read("b"), Fill(reverse: false));
        Put("b", "2");
        Apply(() => _writer.Delete(Items, Key("a")));
        Assert.Equal((null, "2", "2 3"), (Read("a"), Read("b"), ReadCached(reverse: false)));
        Assert.Equal(2, _cache.Hits);
    }

    [Fact]
    public void A_page_that_is_read_again_from_the_disk_counts_once()
    {
        using (CachedReads first = CachedReads.Begin())
        {
            first.Miss();
            _state.Rows.CountPage(Key("a"), isHit: false);
        }

        _state.Rows.CountPage(Key("a"), isHit: false);
        Assert.Equal(1, _cache.Misses);
    }

    [Theory]
    [InlineData(false, "1 2 ...")]
    [InlineData(true, "3 2 ...")]
    public void A_range_is_cached_as_far_as_it_was_read(bool reverse, string expected)
    {
        Put("a", "1");
        Put("b", "2");
        Put("c", "3");
        Fill(reverse, limit: 2);
        Assert.Equal((expected, null), (ReadCached(reverse), ReadCached(!reverse)));
    }

    [Fact]
    public void HazardL5_A_read_that_misses_the_block_cache_fills_nothing()
    {
        Put("a", "1");
        _engine.Misses = static () => true;
        using (CachedReads.Begin())
        {
            _ = (Read("a"), Fill(reverse: false));
        }

        Assert.Equal((null, "1"), (ReadCached(reverse: false), Read("a")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void HazardL5_A_fill_does_not_count_after_a_write_to_its_range(bool deletesRange)
    {
        Put("a", "1");
        using (IStorageCursor cursor = _state.Rows.OpenFilling(Items, Key(""), Key("~"), reverse: false, default))
        {
            Join(cursor);
            Apply(deletesRange
                ? () => _writer.DeleteRange(Items, Key(""), Key("~"))
                : () => _writer.Put(Items, Key("b"), "2"u8));
        }

        Assert.Null(ReadCached(reverse: false));
    }

    [Fact]
    public async Task HazardL5_A_reader_never_sees_an_older_value_than_the_applied_one()
    {
        Put("a", "1");
        Task writing = Task.Run(
            () => Enumerable.Range(2, 20_000).ToList().ForEach(index => Put("a", $"{index}")),
            TestContext.Current.CancellationToken);
        long newest = 0;
        while (!writing.IsCompleted)
        {
            _cache.Resize(0); // the next read fills
            _cache.Resize(CacheBytes);
            for (int read = 0; read < 3; read++)
            {
                long least = Math.Max(newest, _state.AppliedIndex);
                newest = long.Parse(Read("a")!, System.Globalization.CultureInfo.InvariantCulture);
                Assert.True(newest >= least, $"read {newest} after {least}");
            }
        }

        await writing;
    }

    [Fact]
    public void HazardL6_A_deleted_range_leaves_no_rows()
    {
        Put("a", "1");
        _ = (Read("a"), Fill(reverse: false));
        Apply(() => _writer.DeleteRange(Items, Key(""), Key("~")));
        Assert.Equal((null, null), (Read("a"), ReadCached(reverse: false)));
    }

    [Fact]
    public void HazardL6_A_state_that_replaces_another_has_none_of_its_rows()
    {
        Put("a", "1");
        Read("a");
        using PartitionState replacement = new(1, new MemoryEngine(), TimeProvider.System, faults: null, _cache);
        Assert.Null(replacement.Rows.Read(Key("a")));
    }

    [Fact]
    public void A_failed_write_leaves_the_cache_usable_and_equal_to_the_store()
    {
        Put("a", "1");
        Read("a");
        _engine.WriteFault = StoreFault.DiskFull;
        Assert.Throws<StoreException>(() => Put("a", "2"));
        Assert.Equal(("1", "1", 1), (Read("a"), Read("a"), _cache.Hits));
    }

    [Fact]
    public void HazardL7_An_open_cursor_keeps_its_rows_through_writes_and_evictions()
    {
        Put("a", "1");
        Put("b", "1");
        Fill(reverse: false);
        using CachedCursor cursor = _state.Rows.OpenCached(Items, Key(""), Key("~"), reverse: false)!;
        Put("b", "2");
        _cache.Resize(0);
        Assert.Equal("1 1", Join(cursor));
    }

    [Fact]
    public async Task HazardL7_A_page_never_has_half_of_an_entry()
    {
        void PutBoth(int value) => Apply(() =>
        {
            _writer.Put(Items, Key("a"), Encoding.UTF8.GetBytes($"{value}"));
            _writer.Put(Items, Key("b"), Encoding.UTF8.GetBytes($"{value}"));
        });
        PutBoth(0);
        Task writing = Task.Run(
            () => Enumerable.Range(1, 20_000).ToList().ForEach(PutBoth), TestContext.Current.CancellationToken);
        while (!writing.IsCompleted)
        {
            string[] page = (ReadCached(reverse: false) ?? Fill(reverse: false)).Split(' ');
            Assert.Equal(page[0], page[1]);
        }

        await writing;
    }

    [Fact]
    public async Task HazardL7_A_digest_reads_the_store()
    {
        Put("a", "1");
        _ = (Read("a"), Fill(reverse: false));
        _engine.DamagedFamily = Items;
        await Assert.ThrowsAsync<StoreException>(
            () => _state.TakeSnapshotAsync(0, TestContext.Current.CancellationToken));
    }

    [Fact]
    public void Items_that_are_read_again_outlast_many_that_are_read_once()
    {
        for (int key = 0; key < 20_000; key++)
        {
            _ = (Read($"cold{key}"), Read($"hot{key % 20}"));
        }

        Assert.InRange(_cache.Hits, 19_900, 20_000);
    }

    [Fact]
    public void Random_reads_and_writes_agree_with_the_store_within_the_limit()
    {
        Random random = new(1);
        for (int step = 0; step < 30_000; step++)
        {
            (int partition, bool reverse) = (random.Next(12), random.Next(2) == 0);
            byte[] AnyKey() => Key(random.GetString("abc", random.Next(4)), partition);
            byte[] key = AnyKey();
            switch (random.Next(5))
            {
                case 0:
                    byte[] value = random.GetItems<byte>("xyz"u8, 1 + random.Next(random.Next(20) == 0 ? 9000 : 300));
                    Apply(random.Next(3) == 0
                        ? () => _writer.Delete(Items, key)
                        : () => _writer.Put(Items, key, value));
                    break;
                case 1:
                    Assert.Equal(_engine.Get(Items, key), _state.Rows.Read(key)?.Memory.ToArray());
                    break;
                default:
                    byte[] high = random.Next(2) == 0 ? Key("~", partition) : AnyKey();
                    CompareRange(Keys.Min(key, high), Keys.After(Keys.Max(key, high)), reverse, 1 + random.Next(30));
                    break;
            }

            Assert.InRange(_cache.UsedBytes, 0, Math.Min(CacheBytes, _reported));
        }

        Assert.InRange(_cache.Hits, 2000, long.MaxValue);
    }

    public void Dispose()
    {
        _state.Dispose();
        _cache.Dispose();
        _writer.Dispose();
    }

    private static byte[] Key(string sortKey, int partition = 0)
        => [.. KeyCodec.HashEdge(1, (ulong)partition), .. Encoding.UTF8.GetBytes(sortKey)];

    private static string Join(IStorageCursor cursor, int limit = int.MaxValue)
    {
        List<string> values = [];
        while (values.Count < limit && cursor.MoveNext())
        {
            values.Add(Encoding.UTF8.GetString(cursor.Value));
        }

        return string.Join(' ', values);
    }

    private void CompareRange(byte[] low, byte[] high, bool reverse, int limit)
    {
        using CachedCursor? cached = _state.Rows.OpenCached(Items, low, high, reverse);
        string? rows = cached is null ? null : Join(cached, limit);
        _state.Rows.CountPage(low, isHit: cached is { IsCutShort: false });
        using IStorageCursor stored = _state.Rows.OpenFilling(Items, low, high, reverse, default);
        string expected = Join(stored, limit);
        Assert.Equal(cached is { IsCutShort: true } ? expected[..rows!.Length] : expected, rows ?? expected);
    }

    private string? Read(string key)
    {
        using PooledValue? value = _state.Rows.Read(Key(key));
        return value is null ? null : Encoding.UTF8.GetString(value.Memory.Span);
    }

    private string Fill(bool reverse, int limit = int.MaxValue)
    {
        using IStorageCursor cursor = _state.Rows.OpenFilling(Items, Key(""), Key("~"), reverse, default);
        return Join(cursor, limit);
    }

    private string? ReadCached(bool reverse)
    {
        using CachedCursor? cursor = _state.Rows.OpenCached(Items, Key(""), Key("~"), reverse);
        return cursor is null ? null : Join(cursor) + (cursor.IsCutShort ? " ..." : "");
    }

    private void Put(string key, string value)
        => Apply(() => _writer.Put(Items, Key(key), Encoding.UTF8.GetBytes(value)));

    private void Apply(Action write)
    {
        _writer.BeginEffects();
        write();
        byte[] payload = _writer.Finish(new EntryHeader(0, _state.Meta.LastEffectIndex, 0, 0));
        ApplyVerdict[] verdicts = new ApplyVerdict[1];
        _state.Apply([new LogEntry(_state.AppliedIndex + 1, 1, LogEntryKind.Application, payload)], verdicts);
        Assert.Equal(ApplyVerdict.Accepted, verdicts[0]);
    }
}
