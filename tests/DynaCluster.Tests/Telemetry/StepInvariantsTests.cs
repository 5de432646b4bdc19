using DynaCluster.Telemetry;
using DynaCluster.Tests.Consensus.Links;

namespace DynaCluster.Tests.Telemetry;

public sealed class StepInvariantsTests
{
    [Fact]
    public void A_step_whose_invariant_holds_proceeds_silently()
    {
        using LinkLog log = new(1);
        Assert.True(log.Allows(holds: true, "delete a", "it is unused"));
        Assert.Empty(log.Events);
    }

    [Fact]
    public void Every_attempt_is_stopped_and_counted_but_each_step_is_logged_once()
    {
        using LinkLog log = new(1);
        long before = StepInvariants.Violations;
        foreach (string step in (string[])["delete a", "delete b", "delete a"])
        {
            Assert.False(log.Allows(holds: false, step, "it is unused"));
        }

        Assert.InRange(StepInvariants.Violations, before + 3, long.MaxValue); // other tests count too
        Assert.Equal(2, log.Violations);
    }
}
