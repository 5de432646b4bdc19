using DynaCluster.Protocol;
using DynaCluster.Tests.Node.Regions;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Items;

public sealed class LoadTests
{
    /// <summary>Whichever version of the schema it names.</summary>
    [Theory]
    [InlineData(0u)]
    [InlineData(1u)]
    public void HazardR11_A_load_that_comes_late_does_not_bring_back_what_was_deleted(uint newer)
        => SequencerBed.RunLeading(
            async bed =>
            {
                bed.Log.CommitsAtOnce = true;
                Target target = new() { Table = bed.Definition.Id, SchemaVersion = bed.Definition.Version };
                ReplicationRequest load = new()
                {
                    Batch = new() { Target = target, Load = true, Changes = { RegionsBed.Version("a", 1, 50, 2) } },
                };
                Assert.Null((await bed.Regions.AnswerAsync(load, CancellationToken.None)).Error);
                Assert.NotNull(bed.Stored(NodeItems.Key("a")));

                bed.Definition = new(bed.Definition) { Loading = false, Version = bed.Definition.Version + 1 };
                await bed.DeleteAsync(NodeItems.Key("a"));
                target.SchemaVersion += newer;
                Assert.NotNull((await bed.Regions.AnswerAsync(load, CancellationToken.None)).Error);
                Assert.Null(bed.Stored(NodeItems.Key("a")));
            },
            new TableDefinition(SequencerBed.Table()) { Loading = true });
}
