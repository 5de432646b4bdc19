using DynaCluster.Model;
using DynaCluster.Model.Keys;
using DynaCluster.Node.Items;
using DynaCluster.Node.Transactions;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Node.Items;
using DynaCluster.Tests.Node.Streams;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>Each kind of read whose result can be large takes one of the read pool's places for large reads.</summary>
public sealed class LargeReadTests
{
    private const int ItemBytes = 100 * 1024;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);
    private static readonly string[] s_keys = ["a", "b", "c"];

    [Fact]
    public void A_scan_stops_after_its_first_piece_and_waits_for_the_rest() => RunWithLargeItems(bed =>
    {
        RangeRequest scan = new()
        {
            Low = ByteString.CopyFrom(KeyCodec.HashEdge(bed.Definition.Id, 0)),
            High = ByteString.CopyFrom(KeyCodec.TableEnd(bed.Definition.Id)),
        };
        RangeResponse page = RangeRead.Read(bed.State, TableSchemas.From(bed.Definition), scan);
        Assert.Equal((1u, true), (page.Count, page.Rest is not null));
        AssertWaits(() => RangeRead.Read(bed.State, TableSchemas.From(bed.Definition), scan, page));
        Assert.Equal((3u, false), (page.Count, page.Rest is not null));
    });

    [Fact]
    public void A_read_transaction_waits_and_counts_what_it_holds() => RunWithLargeItems(bed =>
    {
        TransactRead read = new(new TransactReadRequest
        {
            Items =
            {
                s_keys.Select(key => new GetRequest
                {
                    Key = ByteString.CopyFrom(NodeItems.StorageKey(bed.Definition, NodeItems.Key(key))),
                }),
            },
        });
        AssertWaits(() => read.Prefetch(bed.State, bed.Schemas));
        Assert.InRange(read.PrefetchedBytes, s_keys.Length * ItemBytes, (s_keys.Length + 1) * ItemBytes);
    });

    [Fact]
    public void A_stream_read_waits_and_reads_ahead_without_filling_the_cache()
    {
        MemoryEngine engine = new();
        using ChangeLogBed bed = new(engine);
        bed.PutShard(2);
        bed.Change(records: 3, bytes: ItemBytes);
        List<CursorUse> uses = [];
        engine.CursorOpened = (_, use) => uses.Add(use);
        AssertWaits(() => bed.Read(2, default, limit: 100));
        Assert.Equal([new CursorUse(100 * 1024, IsScan: true)], uses);
    }

    private static void RunWithLargeItems(Action<SequencerBed> check) => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        foreach (string key in s_keys)
        {
            await bed.PutAsync(NodeItems.Map(("pk", key), ("text", new string('x', ItemBytes))));
        }

        check(bed);
    });

    private static void AssertWaits(Action read)
    {
        ReadPool pool = new(threadsMax: 4, largeReadsMax: 1);
        using ManualResetEventSlim taken = new();
        using ManualResetEventSlim released = new();
        using ManualResetEventSlim done = new();
        _ = pool.RunAsync(uint.MaxValue, () =>
        {
            ReadPool.NoteResultSize(Limits.PageBytesMax);
            taken.Set();
            return released.Wait(s_patience);
        });
        Assert.True(taken.Wait(s_patience));
        _ = pool.RunAsync(1, () =>
        {
            read();
            done.Set();
            return true;
        });
        Assert.False(done.Wait(TimeSpan.FromMilliseconds(200)));
        released.Set();
        Assert.True(done.Wait(s_patience));
    }
}
