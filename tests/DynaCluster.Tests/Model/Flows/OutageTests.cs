using DynaCluster.Model.Flows;
using Microsoft.Extensions.Time.Testing;

namespace DynaCluster.Tests.Model.Flows;

public sealed class OutageTests
{
    [Fact]
    public void An_outage_is_reported_when_it_begins_and_once_more_when_it_persists()
    {
        FakeTimeProvider time = new();
        Outage outage = new(time);
        (bool IsNews, bool IsPersistent) FailAfter(TimeSpan pause)
        {
            time.Advance(pause);
            return (outage.NoteFailure(), outage.IsPersistent);
        }

        Assert.Equal((true, false), FailAfter(Outage.OutageWarningDelay));
        Assert.Equal((false, false), FailAfter(Outage.OutageWarningDelay / 2));
        Assert.Equal((true, true), FailAfter(Outage.OutageWarningDelay / 2));
        Assert.Equal((false, true), FailAfter(Outage.OutageWarningDelay));
        outage.End();
        Assert.Equal((true, false), FailAfter(TimeSpan.Zero));
    }
}
