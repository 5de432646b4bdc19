using DynaCluster.Model.Changes;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Tests.Storage;
using Xunit;

namespace DynaCluster.Tests.Node.Streams;

/// <summary>A change log in the store that servers have, which gives back the room of what was trimmed.</summary>
public sealed class StoredChangeLogTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly RocksResources _resources = new(8 * 1024 * 1024, 8 * 1024 * 1024);
    private readonly ChangeLogBed _bed;

    public StoredChangeLogTests()
        => _bed = new ChangeLogBed(RocksEngine.Open(_resources, _folder["group"], new GroupIdentity("cluster", 1, 1)));

    public void Dispose()
    {
        _bed.Dispose();
        _resources.Dispose();
        _folder.Dispose();
    }

    /// <summary>Changes that lie hours apart share a file, of which each trim takes the oldest.</summary>
    [Fact]
    public void Hazard20_a_stream_of_a_quiet_table_keeps_each_change_for_a_day_whatever_is_trimmed_before_it()
    {
        _bed.PutShard(start: 2);
        List<long> kept = [];
        for (int written = 0; written < 5; written++)
        {
            kept.Add(_bed.Change());
            _bed.Time.Advance(TimeSpan.FromHours(2));
        }

        _bed.State.Flush();
        _bed.Time.Advance(TimeSpan.FromHours(15)); // 25 hours after the first
        while (kept.Count > 0)
        {
            kept.RemoveAt(0);
            _bed.Trim(_bed.Retention.FirstKept(ChangeLogBed.Table));
            _bed.State.Flush();
            _bed.State.Reclaim(TestContext.Current.CancellationToken);
            Assert.Equal(kept, Places());
            _bed.Time.Advance(TimeSpan.FromHours(2));
        }
    }

    private List<long> Places()
    {
        List<long> places = [];
        using IStorageCursor cursor = _bed.State.OpenCursor(ColumnFamily.Changes, [], [], reverse: false);
        while (cursor.MoveNext())
        {
            places.Add(ChangeOffset.OfKey(cursor.Key).Index);
        }

        return places;
    }
}
