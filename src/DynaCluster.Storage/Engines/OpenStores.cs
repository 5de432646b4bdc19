using System.Collections.Immutable;
using System.Numerics;
using DynaCluster.Model;

namespace DynaCluster.Storage.Engines;

/// <summary>
/// The stores that are open in a process. It measures them, and divides the file descriptors among them in proportion
/// to their files. <see cref="Measure"/> and <see cref="DivideDescriptors"/> block, and their calls must not overlap.
/// </summary>
internal sealed class OpenStores(DescriptorShares descriptors)
{
    /// <summary>A store counts as if it had this many more files, so that an empty one can grow.</summary>
    private const int SpareFiles = 16;

    private ImmutableDictionary<RocksEngine, Store> _stores = ImmutableDictionary<RocksEngine, Store>.Empty;

    /// <summary>The table files of all stores at the last measurement.</summary>
    public long Files => _stores.Values.Sum(static store => store.Files);

    /// <summary>Their size.</summary>
    public long Bytes => _stores.Values.Sum(static store => store.Bytes);

    /// <summary>How many of them may be open.</summary>
    public long OpenFilesMax => _stores.Keys.Sum(static engine => (long)engine.Files.OpenMax);

    /// <summary>The limit of open table files with which a further store starts.</summary>
    public int FirstLimit => FirstLimitAmong(Math.Max(_stores.Count + 1, Expected));

    /// <summary>The stores that a start opens. Otherwise it would have to lower the limits of the first ones.</summary>
    public int Expected { get; set; }

    public void Add(RocksEngine engine) => ImmutableInterlocked.TryAdd(ref _stores, engine, new Store(engine));

    /// <summary>Returns when nothing here uses the engine any more.</summary>
    public void Remove(RocksEngine engine)
    {
        if (ImmutableInterlocked.TryRemove(ref _stores, engine, out Store? store))
        {
            store.Use(() => store.IsClosed = true);
        }
    }

    /// <summary>It is cheap for stores whose files have not changed.</summary>
    /// <returns>The total debt, with the worst store's other figures.</returns>
    public CompactionDebt Measure()
    {
        CompactionDebt total = default;
        foreach (Store store in _stores.Values)
        {
            store.Use(store.Measure);
            total = total.With(store.Debt with { Bytes = store.Debt.Bytes + store.Engine.Compactions.RunningBytes });
        }

        return total;
    }

    /// <summary>Limits are rounded, and rise only with a margin, so they seldom change.</summary>
    public void DivideDescriptors()
    {
        Store[] stores = [.. _stores.Values];
        double perFile = descriptors.TableFiles(stores.Length) / (double)stores.Sum(static one => one.Weight);
        foreach (Store store in stores)
        {
            (double share, int limit) = (perFile * store.Weight, store.Engine.Files.OpenMax);

            // RocksDB reads faster from the files that fit into a quarter of the limit.
            int wanted = LimitOf(share) < limit ? LimitOf(share)
                : 4 * store.Files > limit ? Math.Max(limit, LimitOf(Math.Min(0.9 * share, 16 * store.Files)))
                : limit;
            if (wanted != limit)
            {
                store.Use(() => store.Engine.Files.Resize(wanted));
            }
        }
    }

    private int FirstLimitAmong(int stores)
        => Math.Min(LimitOf(descriptors.TableFiles(stores) / stores), StoreFiles.OpenFirst);

    /// <summary>Small shares come with many stores, so they are rounded down to a power of two. Larger ones keep four
    /// binary digits.</summary>
    private static int LimitOf(double share)
    {
        int whole = (int)Math.Min(share, 1 << 30);
        int dropped = BitOperations.Log2((uint)whole) - (whole < StoreFiles.OpenFirst ? 0 : 3);
        return Math.Max(StoreFiles.OpenMin, whole >> dropped << dropped);
    }

    private sealed class Store(RocksEngine engine)
    {
        private readonly Lock _gate = new();
        private long _version;

        public RocksEngine Engine => engine;

        public bool IsClosed { get; set; }

        public long Files { get; private set; }

        public long Weight => Files + SpareFiles;

        public long Bytes { get; private set; }

        public CompactionDebt Debt { get; private set; }

        public void Measure()
        {
            if (engine.Files.ReadVersion() is var version && version != _version)
            {
                (_version, Debt) = (version, engine.MeasureDebt());
                (Files, Bytes) = (engine.Files.Count(), engine.Files.MeasureBytes());
            }
        }

        public void Use(Action use)
        {
            lock (_gate)
            {
                if (!IsClosed)
                {
                    use();
                }
            }
        }
    }
}
