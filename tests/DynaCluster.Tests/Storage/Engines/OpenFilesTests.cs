using System.Buffers.Binary;
using DynaCluster.Model;
using DynaCluster.Model.Errors;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;

namespace DynaCluster.Tests.Storage.Engines;

/// <summary>Real stores with more table files than they may keep open.</summary>
public sealed class OpenFilesTests : IDisposable
{
    private const int Keys = 3200;
    private const int FileBytes = 8 * 1024;

    /// <summary>Leaves about 70 descriptors for the table files of two stores.</summary>
    private static readonly DescriptorShares s_few = new(480);

    private readonly TemporaryFolder _folder = new();
    private readonly List<IDisposable> _opened = [];

    public void Dispose()
    {
        CloseAll();
        _folder.Dispose();
    }

    [Fact]
    public void A_store_keeps_only_its_share_of_the_files_open()
    {
        RocksResources resources = Resources(s_few);
        RocksEngine large = Fill(Open(resources, "large"));
        _ = Open(resources, "empty");
        Divide(resources);

        Assert.Equal(Keys, Count(large));
        Assert.All(Enumerable.Range(0, Keys), key => Assert.NotNull(large.Get(ColumnFamily.Items, KeyOf(key))));
        Assert.InRange(resources.OpenTableFilesMax, 1, Math.Min(s_few.TableFiles(2), resources.TableFiles / 2));
        Assert.InRange(CountOpenFiles(), resources.OpenTableFilesMax / 2, resources.OpenTableFilesMax);
    }

    [Fact]
    public void Further_stores_take_descriptors_from_the_first()
    {
        DescriptorShares descriptors = new(800);
        RocksResources resources = Resources(descriptors);
        RocksEngine first = Fill(Open(resources, "first"));
        Divide(resources);
        Assert.Equal(Keys, Count(first));
        RocksEngine[] all = [first, Fill(Open(resources, "second")), Fill(Open(resources, "third"))];
        Divide(resources);

        Assert.All(all, engine => Assert.Equal(Keys, Count(engine)));
        Assert.InRange(CountOpenFiles(), descriptors.TableFiles(3) / 2, descriptors.TableFiles(3));
    }

    [Fact]
    public void The_first_store_of_a_start_leaves_descriptors_for_the_others()
    {
        RocksResources resources = Resources(new DescriptorShares(65_536));
        resources.ExpectStores(513);
        Assert.Equal(32, Open(resources, "first").Files.OpenMax);
    }

    [Fact]
    public void With_enough_descriptors_a_store_gets_all_that_it_needs()
    {
        RocksResources resources = Resources(DescriptorShares.Ample);
        RocksEngine engine = Fill(Open(resources, "store"));
        Divide(resources);

        Assert.InRange(engine.Files.OpenMax, 4 * resources.TableFiles, long.MaxValue);
    }

    [Fact]
    public void A_read_from_the_cache_misses_if_its_file_is_closed()
    {
        RocksEngine engine = Fill(Open(Resources(s_few), "store"));
        Assert.Equal(Keys, Count(engine)); // every block is cached now
        int misses = 0;
        foreach (int key in Enumerable.Range(0, Keys))
        {
            using (CachedReads cached = CachedReads.Begin())
            {
                byte[]? value = engine.Get(ColumnFamily.Items, KeyOf(key));
                Assert.True(cached.HasMissed || value.AsSpan().SequenceEqual(ValueOf(key)));
                misses += cached.HasMissed ? 1 : 0;
            }

            using CachedReads again = CachedReads.Begin();
            using IStorageCursor cursor = engine.OpenCursor(ColumnFamily.Items, KeyOf(key), [], reverse: false);
            Assert.True(cursor.MoveNext() ? cursor.Key.SequenceEqual(KeyOf(key)) : again.HasMissed);
        }

        Assert.InRange(misses, Keys / 2, Keys);
    }

    [Fact]
    public void A_verification_keeps_few_files_open()
    {
        RocksEngine engine = Fill(Open(Resources(s_few), "store"));
        int most = 0;
        engine.Verify(_ => most = Math.Max(most, CountOpenFiles("verifying")));

        Assert.InRange(most, 1, engine.Files.Count() / 2);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_start_notices_a_lost_file_that_it_does_not_open(bool isTruncated)
    {
        Fill(Open(Resources(s_few), "store"));
        CloseAll();
        string[] files = [.. Directory.GetFiles(_folder["store"], "*.sst", SearchOption.AllDirectories).Order()];
        if (isTruncated)
        {
            File.WriteAllBytes(files[files.Length / 2], [1]);
        }
        else
        {
            File.Delete(files[files.Length / 2]);
        }

        FolderRefusedException refused = Assert.Throws<FolderRefusedException>(() => Open(Resources(s_few), "store"));
        Assert.Equal(StoreFault.Damaged, refused.Fault);
        Assert.Contains(Path.GetFileNameWithoutExtension(files[files.Length / 2]).TrimStart('0'), refused.Message);
    }

    private static byte[] KeyOf(int key) => BitConverter.GetBytes(BinaryPrimitives.ReverseEndianness(key));

    private static byte[] ValueOf(int key)
    {
        byte[] value = new byte[1000];
        new Random(key).NextBytes(value);
        return value;
    }

    private static void Divide(RocksResources resources)
    {
        resources.Stores.Measure();
        resources.Stores.DivideDescriptors();
    }

    /// <summary>Two flushes overlap, so the compaction rewrites them into small files.</summary>
    private static RocksEngine Fill(RocksEngine engine)
    {
        foreach (IGrouping<int, int> half in Enumerable.Range(0, Keys).GroupBy(static key => key % 2))
        {
            using StorageBatch batch = engine.CreateBatch();
            half.ToList().ForEach(key => batch.Put(ColumnFamily.Items, KeyOf(key), ValueOf(key)));
            engine.Write(batch);
            engine.Flush();
        }

        engine.Compact(ColumnFamily.Items, CancellationToken.None);
        return engine;
    }

    private static int Count(RocksEngine engine)
    {
        using IStorageCursor cursor = engine.OpenCursor(ColumnFamily.Items, [], [], reverse: false);
        int count = 0;
        while (cursor.MoveNext())
        {
            count++;
        }

        return count;
    }

    private RocksResources Resources(DescriptorShares descriptors)
        => Keep(new RocksResources(16 << 20, 32 << 20) { Descriptors = descriptors, FileBytes = FileBytes });

    private RocksEngine Open(RocksResources resources, string name)
        => Keep(RocksEngine.Open(resources, _folder[name], new GroupIdentity("cluster", 1, 1)));

    private T Keep<T>(T opened) where T : IDisposable
    {
        _opened.Insert(0, opened);
        return opened;
    }

    private void CloseAll()
    {
        _opened.ForEach(static opened => opened.Dispose());
        _opened.Clear();
    }

    private int CountOpenFiles(string directory = "")
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "It reads the open files from /proc.");
        return Directory.GetFiles("/proc/self/fd").Select(static link => new FileInfo(link).LinkTarget).Count(
            path => path?.StartsWith(_folder.Path, StringComparison.Ordinal) == true
                && path.Contains(directory, StringComparison.Ordinal) && Path.GetExtension(path) == ".sst");
    }
}
