using DynaCluster.Model.Changes;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Topology;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Sequencing;
using DynaCluster.Tests.Node.Streams;

namespace DynaCluster.Tests.Node.Indexes;

public sealed class ChangeWindowTests
{
    /// <summary>A new leader asks a destination how far it is: it may have been sent nothing of the last changes,
    /// which are trimmed since. Were that taken for a lag, an index on a table that rests would never become ACTIVE.
    /// </summary>
    [Fact]
    public async Task Whoever_is_behind_what_was_trimmed_goes_on_behind_it()
    {
        using ChangeLogBed bed = new();
        TableDefinition table = SequencerBed.Table();
        bed.Learn(table);
        bed.Change(records: 2);
        long last = bed.Change(records: 3);
        using NodeMetrics metrics = new();
        ChangeWindow Open() => new(
            ChangeLogBed.Table, bed.State, new StateReads(bed.State, ReadScheduler.Inline, metrics),
            new GroupSchemas(bed.State), new PartitionMap([(1u, 0ul)]));
        ChangeOffset from = new(1, 0);
        Assert.Equal(last, (await Open().ReadAsync(from))?.To.Index);

        bed.Trim(new ChangeOffset(last + 1, 0));
        ChangeWindow next = Open();
        ChangeChunk? passed = await next.ReadAsync(from);
        Assert.Equal((last, 0), (passed?.To.Index, passed?.For(1).Count));
        Assert.Null(await next.ReadAsync(passed!.To)); // as just seen
    }
}
