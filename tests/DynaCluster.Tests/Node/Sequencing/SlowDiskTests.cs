using DynaCluster.Consensus;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Keys;
using DynaCluster.Model.Time;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Items;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Streams;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Engines;
using DynaCluster.Tests.Node.Items;
using Google.Protobuf;

namespace DynaCluster.Tests.Node.Sequencing;

/// <summary>Writes whose reads miss the cache, and writes that outrun compaction.</summary>
public sealed class SlowDiskTests
{
    /// <summary>A transaction reads its two items, and then its token in the sequencer.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_write_that_misses_waits_alone_and_then_sees_later_writes(int missedRead)
        => SequencerBed.RunLeading(async bed =>
        {
            bed.Log.CommitsAtOnce = true;
            await bed.TransactAsync("first", null, NodeItems.Item("other", 1));
            TaskCompletionSource disk = new();
            int reads = 0;
            (bed.Disk.Released, bed.Engine.Misses) = (disk.Task, () => ++reads == missedRead);
            Task<TransactResponse> slow = bed.TransactAsync(
                "slow", "attribute_not_exists(pk)", NodeItems.Item("a", 1), NodeItems.Item("b", 1));
            await bed.IdleAsync();
            Assert.Null((await bed.PutAsync(NodeItems.Item("a", 2))).Error);
            Assert.False(slow.IsCompleted);
            disk.SetResult();
            Assert.Equal(TransactVerdict.Refused, (await slow).Verdict);
            Assert.Equal(NodeItems.Item("a", 2), bed.Stored(NodeItems.Key("a")));
            Assert.Equal(2, bed.TotalOf(0));
        });

    [Fact]
    public void A_write_finishes_even_if_nothing_stays_in_the_cache() => SequencerBed.RunLeading(async bed =>
    {
        (bed.Log.CommitsAtOnce, bed.Engine.Misses) = (true, static () => true);
        Assert.Equal(TransactVerdict.Done, (await bed.TransactAsync("token", null, NodeItems.Item("a", 1))).Verdict);
        Assert.Equal(
            TransactVerdict.Repeated, (await bed.TransactAsync("token", null, NodeItems.Item("a", 1))).Verdict);
        Assert.Equal(1, bed.TotalOf(0));
    });

    [Fact]
    public void A_full_queue_rejects_only_the_writes_that_miss() => SequencerBed.RunLeading(async bed =>
    {
        (bed.Log.CommitsAtOnce, bed.Disk.IsQueueFull) = (true, true);
        Assert.Null((await bed.PutAsync(NodeItems.Item("a", 1))).Error);
        bed.Engine.Misses = static () => true;
        RequestError error = (await bed.PutAsync(NodeItems.Item("a", 2))).Error;
        Assert.Equal((RequestFate.NotApplied, PartitionClient.BusyType), (error.Fate, error.Type));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_table_that_is_deleted_while_a_read_waits_does_not_look_empty(bool isScan)
        => SequencerBed.RunLeading(async bed =>
        {
            bed.Log.CommitsAtOnce = true;
            await bed.PutAsync(NodeItems.Item("a", 1));
            GroupReplica replica = bed.CreateReplica(1);
            Target target = new() { Group = 1, Table = bed.Definition.Id };
            TaskCompletionSource disk = new();
            (bed.Disk.Released, bed.Engine.Misses) = (disk.Task, static () => true);
            ValueTask<IGroupAnswer> read = replica.AnswerAsync(
                isScan
                    ? new RangeRequest
                    {
                        Target = target,
                        Low = ByteString.CopyFrom(KeyCodec.HashEdge(target.Table, 0)),
                        High = ByteString.CopyFrom(KeyCodec.TableEnd(target.Table)),
                    }
                    : new GetRequest { Target = target, Key = ByteString.CopyFrom(NodeItems.Key("a")) },
                CancellationToken.None);
            await bed.IdleAsync();
            Assert.False(read.IsCompleted);
            bed.Engine.Misses = static () => false;
            await bed.Sequencer.SubmitAsync(new DropTableWrite(bed.Definition));
            disk.SetResult();
            Assert.Equal("ResourceNotFoundException", (await read).Error?.Type);
        });

    [Fact]
    public void Changes_that_are_read_late_reach_an_index_that_was_added_meanwhile()
        => SequencerBed.RunLeading(async bed =>
        {
            bed.Log.CommitsAtOnce = true;
            async Task AddIndexAsync(uint number)
            {
                bed.Definition = bed.Definition.Clone();
                bed.Definition.Version++;
                bed.Definition.GlobalIndexes.Add(IndexOf(number, bed.Definition));
                await bed.LearnTableAsync();
                await bed.PutAsync(NodeItems.Item($"key{number}", 1));
            }

            await AddIndexAsync(1);
            ChangeWindow window = new(
                bed.Definition.Id, bed.State, bed.Core.Reads, bed.Schemas, new PartitionMap([(1u, 0ul)]));
            TaskCompletionSource disk = new();
            (bed.Disk.Released, bed.Engine.Misses) = (disk.Task, static () => true);
            ValueTask<ChangeChunk?> read = window.ReadAsync(new ChangeOffset(1, 0));
            bed.Engine.Misses = static () => false;
            await AddIndexAsync(2);
            disk.SetResult();
            Assert.Equal([1u, 1u, 2u], (await read)!.For(1).Select(static entry => entry.Index - 0x80000000));
        });

    [Fact]
    public void A_failed_read_of_changes_is_not_kept_for_the_next_attempt() => SequencerBed.RunLeading(async bed =>
    {
        bed.Log.CommitsAtOnce = true;
        bed.Definition = bed.Definition.Clone();
        bed.Definition.Version++;
        bed.Definition.GlobalIndexes.Add(IndexOf(1, bed.Definition));
        await bed.LearnTableAsync();
        await bed.PutAsync(NodeItems.Item("a", 1));
        ChangeWindow window = new(
            bed.Definition.Id, bed.State, bed.Core.Reads, bed.Schemas, new PartitionMap([(1u, 0ul)]));
        (bed.Disk.Released, bed.Engine.Misses) = (Task.FromException(new IOException()), static () => true);
        await Assert.ThrowsAsync<IOException>(() => window.ReadAsync(new ChangeOffset(1, 0)).AsTask());
        bed.Disk.Released = Task.CompletedTask;
        Assert.Single((await window.ReadAsync(new ChangeOffset(1, 0)))!.For(1));
    });

    [Fact]
    public void A_replica_closes_only_when_its_reads_on_the_pool_have_ended() => SequencerBed.RunLeading(async bed =>
    {
        TaskCompletionSource disk = new();
        bed.Disk.Released = disk.Task;
        Task<int> read = bed.Core.Reads.RunOnDiskAsync(1, static () => 7);
        Task closed = bed.Core.Reads.CloseAsync();
        await bed.IdleAsync();
        Assert.False(closed.IsCompleted);
        disk.SetResult();
        await closed;
        Assert.Equal(7, await read);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => bed.Core.Reads.RunOnDiskAsync(1, static () => 8));
    });

    [Theory]
    [InlineData(0, 0, 1)]
    [InlineData(0.5, 160, 200)]
    [InlineData(1, 1350, 1450)]
    public void Writes_slow_down_as_the_pressure_rises(double pressure, int millisecondsMin, int millisecondsMax)
        => SequencerBed.RunLeading(async bed =>
        {
            (bed.Log.CommitsAtOnce, bed.Engine.Debt) = (true, new CompactionDebt(0, pressure));
            long begun = bed.Time.GetTimestamp();
            for (int write = 0; write < 30; write++)
            {
                Assert.Null((await bed.PutAsync(NodeItems.Map(("pk", "a"), ("v", new string('x', 100_000))))).Error);
            }

            Assert.InRange(bed.Time.GetElapsedTime(begun).TotalMilliseconds, millisecondsMin, millisecondsMax);
        });

    [Fact]
    public void A_costly_condition_keeps_its_verdict_after_the_memory_of_its_item_is_reused()
        => SequencerBed.Run(bed =>
        {
            ItemCondition condition = new(
                ByteString.CopyFrom(bed.Condition("attribute_exists(v) AND attribute_not_exists(w)")));
            byte[] pooled = NodeItems.Map(("pk", "a"), ("v", new string('x', 350_000)));
            ItemVersion version = new(default, pooled.Length, pooled);
            Assert.True(condition.IsOpen(version));
            condition.EvaluatePending();
            NodeItems.Map(("pk", "a"), ("w", new string('x', 350_000))).CopyTo(pooled, 0);
            condition.EvaluatePending(); // a later action of the same transaction was postponed
            Assert.True(condition.Holds(version));
            return Task.CompletedTask;
        });

    private static GlobalIndexDefinition IndexOf(uint number, TableDefinition table) => new()
    {
        Id = 0x80000000 + number,
        Name = $"index{number}",
        PartitionKey = { table.PartitionKey },
        Projection = ProjectionType.All,
        Status = IndexStatus.Active,
        SinceVersion = table.Version,
    };
}
