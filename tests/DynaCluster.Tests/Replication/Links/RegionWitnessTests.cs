using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;
using DynaCluster.Replication.Links;
using DynaCluster.Tests.Placement.Runs;

namespace DynaCluster.Tests.Replication.Links;

public sealed class RegionWitnessTests
{
    private readonly RegionDefinition _region = new(ReplicationBed.Region) { ClusterId = "c1" };
    private readonly RegionWitness _witness = Start(new StoredRuns(), run: 1).Witness;

    [Fact]
    public async Task HazardX7_A_copy_from_just_before_a_delivery_is_rejected_and_accused()
    {
        (RegionWitness original, RunLedger ledger) = Start(new StoredRuns(), run: 2);
        await ledger.SaveAsync();
        StoredRuns snapshot = ledger.Current;
        CancellationToken token = TestContext.Current.CancellationToken;
        Assert.True(_witness.Accepts(_region, await original.PresentAfterSaveAsync(token)));

        (RegionWitness copy, ledger) = Start(snapshot, run: 3);
        await ledger.SaveAsync();
        Assert.False(_witness.Accepts(_region, copy.Present()));
        Assert.True(copy.IsAccused(copy.Present(), _witness.WitnessedOf(_region)));
        Assert.False(original.IsAccused(original.Present(), _witness.WitnessedOf(_region)));
    }

    [Fact]
    public void A_region_needs_a_history_once_it_has_shown_one_until_it_rejoins_or_is_added_again()
    {
        RegionRuns older = new() { ClusterId = "c1", Nodes = { RunHistoriesTests.Of((1, 5), (2, 1)) } };
        Assert.True(_witness.Accepts(_region, null));
        Assert.True(_witness.Accepts(_region, new() { ClusterId = "c1", Nodes = { RunHistoriesTests.Of((1, 9)) } }));
        Assert.False(_witness.Accepts(_region, null));
        Assert.False(_witness.Accepts(_region, older));
        Assert.True(_witness.Accepts(_region, new(older) { Era = 1 }));
        Assert.False(_witness.Accepts(_region, older));
        Assert.True(_witness.Accepts(new(_region) { AddedAtMs = 1 }, older));
    }

    [Fact]
    public void HazardX5_A_caller_introduces_a_new_run_or_era_only_when_the_recorded_endpoints_are_silent()
    {
        RegionRuns original = new() { ClusterId = "c1", Nodes = { RunHistoriesTests.Of((1, 5)) } };
        RegionRuns copy = new() { ClusterId = "c1", Nodes = { RunHistoriesTests.Of((1, 7), (2, 1)) } };
        RegionLink link = new(own: 1, _region, channel: null!);
        Assert.True(_witness.AcceptsCaller(link, original));
        Assert.False(_witness.AcceptsCaller(link, copy));
        link.Reach(TimeSpan.Zero, 0);
        Assert.False(_witness.AcceptsCaller(link, copy));
        Assert.False(_witness.AcceptsCaller(link, new(original) { Era = 1 }));
        Assert.True(_witness.AcceptsCaller(link, original));
        link.Lose("no response");
        Assert.True(_witness.AcceptsCaller(link, copy));
    }

    private static (RegionWitness Witness, RunLedger Ledger) Start(StoredRuns disk, ulong run)
    {
        RunLedger ledger = new(disk, run, static _ => Task.CompletedTask);
        ledger.BeginCounting(new RunHistory());
        return (new RegionWitness(new ReplicationBed().Parts with { Runs = ledger }), ledger);
    }
}
