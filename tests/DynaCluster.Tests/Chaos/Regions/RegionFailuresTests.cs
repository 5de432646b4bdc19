using DynaCluster.Chaos.Nemeses;
using DynaCluster.Chaos.Regions;
using DynaCluster.Chaos.Workloads;

namespace DynaCluster.Tests.Chaos.Regions;

public sealed class RegionFailuresTests
{
    private static readonly Sample s_failed = new(10, 100, 1, IsWrite: true, Kind: "InternalServerError");

    [Theory]
    [InlineData("link-cut", 0, 1)]
    [InlineData("link-cut", 1, 1)]
    [InlineData("kill-region", 0, 0)]
    [InlineData("kill-region", 1, 1)]
    public void Only_the_region_that_was_hit_itself_may_fail(string nemesis, int hit, int found)
        => Assert.Equal(found, Failures(new FaultSpan(nemesis, "", 9, 11, 12) { Region = hit }).Count());

    [Fact]
    public void What_began_before_the_fault_is_not_held_against_it()
        => Assert.Empty(Failures(new FaultSpan("link-cut", "", 9.95, 11, 12)));

    [Fact]
    public void A_change_of_leaders_explains_it()
        => Assert.Empty(Failures(new FaultSpan("link-cut", "", 9, 11, 12) { Moved = [(0, 1)] }));

    [Fact]
    public void A_region_that_was_not_whole_when_it_began_is_excused_alone()
    {
        Assert.Empty(Failures(new FaultSpan("link-cut", "", 9, 11, 12) { Broken = [0] }));
        Assert.Single(Failures(new FaultSpan("link-cut", "", 9, 11, 12) { Broken = [1] }));
    }

    private static IEnumerable<string> Failures(FaultSpan span)
        => RegionFailures.Of([span], [[s_failed], []], ["first", "second"]);
}
