using System.Buffers.Binary;
using DynaCluster.Model.Encryption;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Engines.Gaps;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Tests.Storage.Engines;

/// <summary>Cursors that seek over deleted keys, in the real engine.</summary>
public sealed class DeletedKeysTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private RocksResources _resources = null!; // set by Open
    private RocksEngine _engine = null!;
    private ColumnFamily _family = ColumnFamily.Items;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _engine.Dispose();
        _resources.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void The_head_of_a_busy_queue_passes_each_tombstone_about_once(bool reverse, bool encrypts)
    {
        const int Jobs = 3000;
        int KeyOf(int job) => reverse ? Jobs - job : job;
        Open(encrypts);
        Write([.. Enumerable.Range(0, 1010).Select(job => (KeyOf(job), true))]);
        Write([.. Enumerable.Range(0, 1000).Select(job => (KeyOf(job), false))]);
        Assert.Null(TryCached(0, Jobs + 1, reverse, limit: 1));
        Assert.Equal([KeyOf(1000)], Read(0, Jobs + 1, reverse, limit: 1));

        for (int job = 1000; job < Jobs - 10; job++)
        {
            Write([(KeyOf(job + 10), true), (KeyOf(job), false)]);
            Assert.Equal([KeyOf(job + 1)], TryCached(0, Jobs + 1, reverse, limit: 1));
        }

        Assert.InRange(_engine.SkippedTombstones, Jobs - 10, 10 * Jobs);
    }

    [Fact]
    public void A_key_that_is_put_into_a_gap_while_its_cursor_is_open_is_found_afterwards()
    {
        Open(encrypts: false);
        Write([.. Enumerable.Range(0, 100).Select(static key => (key, false))]);
        using (IStorageCursor cursor = OpenCursor(0, 100, reverse: false))
        {
            Write([(50, true)]);
            Assert.False(cursor.MoveNext());
        }

        Assert.Equal([50], Read(0, 100, reverse: false));
    }

    [Fact]
    public void A_gap_that_is_found_after_a_cursor_was_opened_hides_nothing_from_it()
    {
        Open(encrypts: false);
        Write([.. Enumerable.Range(0, 100).Select(static key => (key, key == 50))]);
        using IStorageCursor cursor = OpenCursor(0, 100, reverse: false);
        Write([(50, false)]);
        Assert.Empty(Read(0, 100, reverse: false));
        Assert.True(cursor.MoveNext());
    }

    [Theory]
    [InlineData(ColumnFamily.Items)]
    [InlineData(ColumnFamily.LocalIndex)]
    public void A_scan_remembers_a_long_gap_and_finds_a_key_that_is_put_into_it(ColumnFamily family)
    {
        _family = family;
        Open(encrypts: true);
        Write([.. Enumerable.Range(0, 3000).Select(static key => (key, key is 100 or 2900))]);
        Assert.Equal([100, 2900], Read(0, 3000, reverse: false, isScan: true));
        Assert.Equal((false, true), (HasGap(0, 100), HasGap(101, 2900)));

        Write([(1500, true)]);
        long before = _engine.SkippedTombstones;
        Assert.Equal([100, 1500, 2900], Read(0, 3000, reverse: false, isScan: true));
        Assert.InRange(_engine.SkippedTombstones - before, 0, 200);
    }

    [Fact]
    public void Tombstones_that_reads_keep_passing_are_compacted()
    {
        const int Keys = 20_000;
        Open(encrypts: true);
        Write([.. Enumerable.Range(0, Keys).Select(static key => (key, key % 10 == 0))]);
        bool isDue = false;
        _engine.ReclaimDue = () => isDue = true;
        for (int scan = 0; scan < 5 && !isDue; scan++)
        {
            Read(0, Keys, reverse: false);
        }

        Assert.True(isDue);
        _engine.Reclaim(Token);
        long before = _engine.SkippedTombstones;
        Assert.Equal(Keys / 10, Read(0, Keys, reverse: false).Count);
        Assert.Equal(before, _engine.SkippedTombstones);
    }

    [Fact]
    public void Deleting_a_part_of_the_keys_asks_for_a_flush()
    {
        Open(encrypts: false);
        Write([.. Enumerable.Range(0, 2000).Select(static key => (key, true))]);
        Assert.False(_engine.HasManyDeletions);
        Write([.. Enumerable.Range(0, 1000).Select(static key => (key, false))]);
        Assert.True(_engine.HasManyDeletions);
        _engine.Flush();
        Assert.False(_engine.HasManyDeletions);
    }

    [Theory]
    [InlineData(1, false, ColumnFamily.LocalIndex)]
    [InlineData(2, true, ColumnFamily.Items)]
    public Task Every_read_shows_one_state_between_its_start_and_its_end(int seed, bool encrypts, ColumnFamily family)
        => RaceAsync(seed, encrypts, family, batches: 1500);

    [Theory(Explicit = true)]
    [Trait("Suite", "properties")]
    [InlineData(3, false, ColumnFamily.Items)]
    [InlineData(4, true, ColumnFamily.Items)]
    [InlineData(5, false, ColumnFamily.LocalIndex)]
    [InlineData(6, true, ColumnFamily.LocalIndex)]
    public Task Every_read_of_a_long_run_shows_one_state(int seed, bool encrypts, ColumnFamily family)
        => RaceAsync(seed, encrypts, family, batches: 10_000);

    private static byte[] Encode(int key)
    {
        byte[] bytes = new byte[2 * sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(int)), key);
        return bytes;
    }

    private static Task Start(Action work)
        => Task.Factory.StartNew(work, Token, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>One writer, three readers, and a thread that flushes and compacts. The seed fixes what each does, and
    /// the machine how they interleave. The cache is too small for the values, so reads on the cache miss.</summary>
    private async Task RaceAsync(int seed, bool encrypts, ColumnFamily family, int batches)
    {
        const int Keys = 600;
        _family = family;
        Open(encrypts, cacheBytes: 64 * 1024);
        bool[][] states = new bool[batches + 1][];
        states[0] = new bool[Keys];
        (int begun, int ended, int misses, int amongGaps) = (0, 0, 0, 0);
        Task writer = Start(() =>
        {
            Random random = new(seed);
            for (int at = 1; at <= batches; at++)
            {
                int first = random.Next(Keys);
                (int Key, bool IsLive)[] batch =
                [
                    .. Enumerable.Range(first, Math.Min(random.Next(150), Keys - first)).Select(key => (key, false)),
                    .. Enumerable.Range(0, random.Next(4)).Select(_ => (random.Next(Keys), true)),
                ];
                bool[] state = states[at] = [.. states[at - 1]];
                Array.ForEach(batch, one => state[one.Key] = one.IsLive);
                Volatile.Write(ref begun, at);
                Write(batch, valueBytes: 4000);
                Volatile.Write(ref ended, at);
                Thread.Yield();
            }
        });
        Task Reader(int number) => Start(() =>
        {
            for (Random random = new((100 * seed) + number); !writer.IsCompleted;)
            {
                int low = random.Next(2) * random.Next(Keys);
                int high = random.Next(2) == 0 ? Keys : random.Next(low + 1, Keys + 1);
                int limit = random.Next(1, 9);
                (bool reverse, int from) = (random.Next(2) == 0, Volatile.Read(ref ended));
                (bool triesCache, bool isScan) = (random.Next(3) != 0, random.Next(4) == 0);
                Interlocked.Add(ref amongGaps, random.Next(50) == 0 && HasGap(low, high) ? 1 : 0);
                List<int>? cached = triesCache ? TryCached(low, high, reverse, limit, isScan) : null;
                Interlocked.Add(ref misses, triesCache && cached is null ? 1 : 0);
                List<int> found = cached ?? Read(low, high, reverse, limit, isScan);
                IEnumerable<int> keys = Enumerable.Range(low, high - low)
                    .Select(key => reverse ? low + high - 1 - key : key);
                Assert.Contains(
                    states[from..(Volatile.Read(ref begun) + 1)],
                    state => keys.Where(key => state[key]).Take(limit).SequenceEqual(found));
            }
        });
        Task maintenance = Start(() =>
        {
            Random random = new(-seed);
            for (int next = 0; !writer.IsCompleted; next += 100)
            {
                SpinWait.SpinUntil(() => Volatile.Read(ref ended) >= next || writer.IsCompleted);
                (random.Next(4) switch
                {
                    0 => () => _engine.Compact(_family, Token),
                    1 => () => _engine.Reclaim(Token),
                    _ => (Action)_engine.Flush,
                })();
            }
        });

        await Task.WhenAll([writer, maintenance, .. Enumerable.Range(1, 3).Select(Reader)]);
        Assert.True(misses > 0 && amongGaps > 0, $"{misses} misses, {amongGaps} reads among gaps");
    }

    private bool HasGap(int low, int high)
    {
        GapMap gaps = _engine.GapsOf(_family);
        if (gaps.Open(Encode(low), Encode(high), reverse: false, needsGap: true) is not { } view)
        {
            return false;
        }

        gaps.Close(view);
        return true;
    }

    private void Open(bool encrypts, long cacheBytes = 8 * 1024 * 1024)
    {
        NodeKeys? keys = encrypts
            ? new NodeKeys(_folder.Path, new MasterKeys([GcmCipher.NewKey()])) { Required = static () => 1 }
            : null;
        _resources = new RocksResources(cacheBytes, 64 * 1024 * 1024, keys);
        _engine = RocksEngine.Open(_resources, _folder["group"], new GroupIdentity("cluster", 1, 1));
    }

    private void Write((int Key, bool IsLive)[] changes, int valueBytes = 10)
    {
        using StorageBatch batch = _engine.CreateBatch();
        foreach ((int key, bool isLive) in changes)
        {
            if (isLive)
            {
                batch.Put(_family, Encode(key), new byte[valueBytes]);
            }
            else
            {
                batch.Delete(_family, Encode(key));
            }
        }

        _engine.Write(batch);
    }

    private IStorageCursor OpenCursor(int low, int high, bool reverse, bool isScan = false) => _engine.OpenCursor(
        _family, Encode(low), Encode(high), reverse, new CursorUse { IsScan = isScan, SkipsGaps = true });

    /// <returns>Null after a miss.</returns>
    private List<int>? TryCached(int low, int high, bool reverse, int limit, bool isScan = false)
    {
        using CachedReads cached = CachedReads.Begin();
        List<int> keys = Read(low, high, reverse, limit, isScan);
        return cached.HasMissed ? null : keys;
    }

    private List<int> Read(int low, int high, bool reverse, int limit = int.MaxValue, bool isScan = false)
    {
        List<int> keys = [];
        using IStorageCursor cursor = OpenCursor(low, high, reverse, isScan);
        while (keys.Count < limit && cursor.MoveNext())
        {
            keys.Add(BinaryPrimitives.ReadInt32BigEndian(cursor.Key[sizeof(int)..]));
        }

        return keys;
    }
}
