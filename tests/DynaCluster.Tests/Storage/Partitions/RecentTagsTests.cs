using DynaCluster.Model.Keys;
using DynaCluster.Model.Log;
using DynaCluster.Model.Tables;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Entries;
using DynaCluster.Storage.Partitions;
using DynaCluster.Storage.Records;

namespace DynaCluster.Tests.Storage.Partitions;

public sealed class RecentTagsTests : IDisposable
{
    private static readonly byte[] s_item = [.. KeyCodec.HashEdge(5, 77), 1, 0, 1];
    private static readonly byte[] s_globalEntry = [.. KeyCodec.HashEdge(GlobalIndexSchema.FirstId, 78), 1, 0, 1];

    private readonly EntryWriter _writer = new();
    private readonly PartitionState _state = new(1, new MemoryEngine(), TimeProvider.System, faults: null);

    public RecentTagsTests()
    {
        _writer.BeginBarrier();
        Apply(default);
    }

    [Fact]
    public void The_tags_are_fixed_and_a_read_depends_on_one_of_them()
    {
        ChangeTags tags = ChangeTags.Of(s_item);
        Assert.Equal(new ChangeTags(362512715, 2046922605, 994493875), tags);
        Assert.Equal(tags.Key, ChangeTags.OfKey(s_item));
        Assert.Equal(tags.Hash, ChangeTags.OfRange(s_item, KeyCodec.PrefixEnd(s_item), isLocalIndex: false));
        byte[] local = KeyCodec.IndexHashEdge(5, 2, 77);
        Assert.Equal(tags.Hash, ChangeTags.OfRange([.. local, 1], [.. local, 2], isLocalIndex: true));
        Assert.Equal(tags.Table, ChangeTags.OfRange(local, KeyCodec.IndexHashEdge(5, 2, 78), isLocalIndex: true));
        Assert.Equal(tags.Table, ChangeTags.OfRange(s_item, KeyCodec.TableEnd(5), isLocalIndex: false));
    }

    [Fact]
    public void Items_and_GSI_entries_have_tags()
    {
        ApplyEffects(() => _writer.Put(ColumnFamily.Items, s_item, [1]));
        ApplyEffects(() => _writer.Delete(ColumnFamily.LocalIndex, s_globalEntry));
        ApplyEffects(() => _writer.Put(ColumnFamily.LocalIndex, KeyCodec.IndexHashEdge(5, 2, 77), [1]));
        Assert.Equal(TagsOf(s_item).Concat(TagsOf(s_globalEntry)).Order(), Read(_state.Recent, after: 1));
        Assert.Equal(TagsOf(s_globalEntry).Order(), Read(_state.Recent, after: 2));
        Assert.Equal([], Read(_state.Recent, after: 3)!);
    }

    [Theory]
    [InlineData("schema")]
    [InlineData("drop")]
    [InlineData("items")]
    [InlineData("index")]
    public void HazardD14_An_entry_that_changes_reads_without_a_put_empties_the_ring(string change)
    {
        if (change is "items" or "index")
        {
            (ColumnFamily family, uint id) =
                change == "items" ? (ColumnFamily.Items, 5) : (ColumnFamily.LocalIndex, GlobalIndexSchema.FirstId);
            ApplyEffects(() => _writer.DeleteRange(family, KeyCodec.HashEdge(id, 0), KeyCodec.TableEnd(id)));
        }
        else
        {
            (change == "drop"
                ? () => _writer.BeginDropTable(5)
                : (Action)(() => _writer.BeginSchemaChange(new(5, 1), [1])))();
            Apply(default);
        }

        Assert.Null(Read(_state.Recent, after: 1));
        Assert.Equal([], Read(_state.Recent, after: 2)!);
    }

    [Fact]
    public void HazardD05_An_entry_that_is_partly_overwritten_or_not_complete_is_never_reported()
    {
        RecentTags ring = new(applied: 10, capacity: 8);
        Assert.Null(Read(ring, after: 9));
        for (uint index = 11; index <= 13; index++)
        {
            ring.Add(index, new ChangeTags(index, 100 + index, 200));
            Assert.Equal([], Read(ring, after: index - 1)!);
            ring.Cover(index);
        }

        Assert.Null(Read(ring, after: 10));
        Assert.Equal([12u, 13, 112, 113, 200], Read(ring, after: 11)!);
    }

    [Fact]
    public async Task HazardD12_The_ring_covers_every_index_that_is_applied()
    {
        Task applying = Task.Factory.StartNew(() =>
        {
            for (int entry = 0; entry < 50_000; entry++)
            {
                ApplyEffects(() => _writer.Put(ColumnFamily.Items, s_item, [1]));
            }
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        for (HashSet<uint> tags = []; !applying.IsCompleted;)
        {
            long applied = _state.AppliedIndex;
            Assert.True(_state.Recent.Read(applied, tags).Through >= applied);
        }

        await applying;
    }

    /// <summary>If GetItem, Query or Scan can show a new kind, it needs tags. Otherwise, add it here.</summary>
    [Fact]
    public void HazardD15_Every_kind_of_record_has_tags_or_is_known_to_need_none() => Assert.Equal(
        "BulkReceipt Catalog Change DecidedTransaction DroppedTable ExpiryBackfill ExpiryEntry GroupState "
            + "IndexBackfill "
            + "IndexHandover IndexWatermark ItemCollection JournalState KinesisCheckpoint KinesisFeed LocalIndexEntry "
            + "Membership OrphanSweep PreparedTransaction Recording RewindMark Schema Shard ShippingPlace Split "
            + "TableTotals Tombstone TombstoneTurn TrimMark",
        string.Join(
            ' ', Enum.GetValues<RecordKind>().Except(RecordKinds.Tagged.ToArray()).Select(kind => $"{kind}").Order()));

    public void Dispose()
    {
        _writer.Dispose();
        _state.Dispose();
    }

    private static uint[] TagsOf(byte[] key) => ChangeTags.Of(key) is var (one, hash, table) ? [one, hash, table] : [];

    /// <returns>Null for a gap.</returns>
    private static uint[]? Read(RecentTags ring, long after)
    {
        SortedSet<uint> tags = [];
        return ring.Read(after, tags).IsComplete ? [.. tags] : null;
    }

    private void ApplyEffects(Action write)
    {
        _writer.BeginEffects();
        write();
        Apply(new EntryHeader(1, _state.Meta.LastEffectIndex, 0, 0));
    }

    private void Apply(EntryHeader header) => _state.Apply(
        [new LogEntry(_state.AppliedIndex + 1, 1, LogEntryKind.Application, _writer.Finish(header))],
        new ApplyVerdict[1]);
}
