using DynaCluster.Model.Changes;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;

namespace DynaCluster.Tests.Node.Streams;

/// <summary>Trims that are applied while a shard is being read.</summary>
public sealed class ConcurrentTrimTests
{
    [Fact]
    public void A_trim_just_before_the_cursor_opens_is_reported()
    {
        using MemoryEngine engine = new();
        using ChangeLogBed bed = new(engine);
        bed.PutShard(2);
        long first = bed.Change(records: 2);
        engine.CursorOpened = (_, _) =>
        {
            engine.CursorOpened = null;
            bed.Trim(new ChangeOffset(first, 1));
        };
        ChangesResponse read = bed.Read(2, default);
        Assert.Equal(
            new ChangesResponse { Trimmed = true, FirstKept = new ChangePosition { Index = first, Ordinal = 1 } },
            read);
    }
}
