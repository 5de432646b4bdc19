using System.Security.Cryptography;
using DynaCluster.Model.Changes;
using DynaCluster.Node.Hosting;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Partitions;
using DynaCluster.Tests.Node.Streams;
using DynaCluster.Tests.Storage;

namespace DynaCluster.Tests.Node.Hosting;

public sealed class DeletionReclaimerTests
{
    private const int Records = 64;
    private const int RecordBytes = 16 * 1024;

    [Theory]
    [InlineData(ColumnFamily.Items)]
    [InlineData(ColumnFamily.LocalIndex)]
    [InlineData(ColumnFamily.Changes)]
    public void A_range_that_was_deleted_just_before_a_stop_is_freed_after_the_start(ColumnFamily family)
    {
        using TemporaryFolder folder = new();
        using RocksResources resources = new(8 * 1024 * 1024, 64 * 1024 * 1024);
        RocksEngine Open() => RocksEngine.Open(resources, folder["group"], new GroupIdentity("cluster", 1, 1));
        RocksEngine engine = Open();
        using (ChangeLogBed bed = new(engine))
        {
            using StorageBatch batch = engine.CreateBatch();
            for (int index = 0; index < Records; index++)
            {
                byte[] key = new ChangeOffset(index, 0).Key(ChangeLogBed.Table); // all keys begin with their table
                batch.Put(family, key, RandomNumberGenerator.GetBytes(RecordBytes));
            }

            engine.Write(batch);
            bed.State.Flush();
            (family == ColumnFamily.Changes ? () => bed.Trim(new ChangeOffset(Records, 0)) : (Action)bed.Drop)();
            bed.State.Flush();
        }

        engine = Open();
        using PartitionState state = new(1, engine, TimeProvider.System, faults: null);
        bool isDue = false;
        state.ReclaimDue = () => isDue = true;
        Assert.InRange(engine.FileBytes(family), Records * RecordBytes, long.MaxValue);

        state.NoteDeletedEarlier(DeletionReclaimer.FindDeleted(state));
        Assert.True(isDue);
        state.Reclaim(TestContext.Current.CancellationToken);

        Assert.InRange(engine.FileBytes(family), 0, RecordBytes);
    }
}
