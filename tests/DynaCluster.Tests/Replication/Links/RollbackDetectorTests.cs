using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Tests.Placement.Runs;

namespace DynaCluster.Tests.Replication.Links;

public sealed class RollbackDetectorTests
{
    private readonly RegionDefinition _region = new(ReplicationBed.Region) { ClusterId = "c1" };
    private readonly RollbackDetector _detector = Start(new StoredRuns(), run: 1).Detector;

    [Fact]
    public async Task HazardX7_A_copy_from_just_before_a_delivery_is_rejected_and_accused()
    {
        (RollbackDetector original, RunLedger ledger) = Start(new StoredRuns(), run: 2);
        await ledger.SaveAsync();
        StoredRuns snapshot = ledger.Current;
        CancellationToken token = TestContext.Current.CancellationToken;
        Assert.True(_detector.Accepts(_region, await original.PresentAfterSaveAsync(token)));

        (RollbackDetector copy, ledger) = Start(snapshot, run: 3);
        await ledger.SaveAsync();
        Assert.False(_detector.Accepts(_region, copy.Present()));
        Assert.True(copy.IsAccused(copy.Present(), _detector.RecordedOf(_region)));
        Assert.False(original.IsAccused(original.Present(), _detector.RecordedOf(_region)));
    }

    [Fact]
    public void A_region_needs_a_run_record_once_it_has_shown_one_until_it_rejoins_or_is_added_again()
    {
        RegionRuns older = new() { ClusterId = "c1", Nodes = { RunRecordsTests.Of((1, 5), (2, 1)) } };
        Assert.True(_detector.Accepts(_region, null));
        Assert.True(_detector.Accepts(_region, new() { ClusterId = "c1", Nodes = { RunRecordsTests.Of((1, 9)) } }));
        Assert.False(_detector.Accepts(_region, null));
        Assert.False(_detector.Accepts(_region, older));
        Assert.True(_detector.Accepts(_region, new(older) { Era = 1 }));
        Assert.False(_detector.Accepts(_region, older));
        Assert.True(_detector.Accepts(new(_region) { AddedAtMs = 1 }, older));
    }

    [Fact]
    public void HazardX5_A_caller_introduces_a_new_run_or_era_only_when_the_recorded_endpoints_are_silent()
    {
        RegionRuns original = new() { ClusterId = "c1", Nodes = { RunRecordsTests.Of((1, 5)) } };
        RegionRuns copy = new() { ClusterId = "c1", Nodes = { RunRecordsTests.Of((1, 7), (2, 1)) } };
        RegionLink link = new(own: 1, _region, channel: null!);
        Assert.True(_detector.AcceptsCaller(link, original));
        Assert.False(_detector.AcceptsCaller(link, copy));
        link.Reach(TimeSpan.Zero, 0);
        Assert.False(_detector.AcceptsCaller(link, copy));
        Assert.False(_detector.AcceptsCaller(link, new(original) { Era = 1 }));
        Assert.True(_detector.AcceptsCaller(link, original));
        link.Lose("no response");
        Assert.True(_detector.AcceptsCaller(link, copy));
    }

    private static (RollbackDetector Detector, RunLedger Ledger) Start(StoredRuns disk, ulong run)
    {
        RunLedger ledger = new(disk, run, static _ => Task.CompletedTask);
        ledger.BeginCounting(new RunHistory());
        return (new RollbackDetector(new ReplicationBed().Parts with { Runs = ledger }), ledger);
    }
}
