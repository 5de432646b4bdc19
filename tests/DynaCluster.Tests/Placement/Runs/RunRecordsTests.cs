using DynaCluster.Placement.Runs;
using DynaCluster.Protocol;

namespace DynaCluster.Tests.Placement.Runs;

public sealed class RunRecordsTests
{
    [Fact]
    public void HazardX1_A_copy_that_runs_longer_than_the_original_does_not_reach_it()
    {
        (RunHistory original, RunHistory copy) = (Of((7, 10)), Of((7, 9), (8, 1000)));
        Assert.False(copy.Reaches(original));
        Assert.True(copy.ConflictsWith(original));
        Assert.True(Of((7, 10), (8, 1)).ConflictsWith(Of((7, 10), (9, 1))));
    }

    [Fact]
    public void HazardX13_A_delayed_run_record_is_no_conflict_and_does_not_replace_the_later_one()
    {
        (RunHistory delayed, RunHistory later) = (Of((7, 9)), Of((7, 10), (8, 1)));
        Assert.False(delayed.ConflictsWith(later));
        Assert.Same(later, Assert.Single(RunRecords.Merge([later], [delayed])));
        Assert.Same(later, Assert.Single(RunRecords.Merge([delayed], [later])));
    }

    [Fact]
    public void A_confirmed_run_record_conflicts_with_what_it_has_discarded_even_before_it_runs_again()
    {
        RunHistory confirmed = new(Of((7, 5))) { Era = 1 };
        Assert.True(confirmed.ConflictsWith(Of((7, 10))));
        Assert.Same(confirmed, Assert.Single(RunRecords.Merge([Of((7, 5))], [confirmed])));
    }

    [Fact]
    public async Task HazardX12_A_crash_loop_keeps_its_runs_until_every_member_has_seen_the_last()
    {
        StoredRuns disk = new();
        for (ulong run = 1; run <= 2 * RunLedger.RunsKept; run++)
        {
            RunLedger ledger = new(disk, run, saved => Task.FromResult(disk = saved));
            ledger.BeginCounting(new RunHistory());
            await ledger.SaveAsync();
            Assert.False(disk.Own.Reaches(Of((1, 2))));
        }

        RunLedger last = new(disk, 1000, saved => Task.FromResult(disk = saved));
        last.BeginCounting(new RunHistory());
        last.NoteRecorded();
        await last.SaveAsync();
        Assert.Equal(RunLedger.RunsKept, disk.Own.Runs.Count);
    }

    [Fact]
    public async Task A_count_is_reported_only_after_it_was_saved()
    {
        TaskCompletionSource disk = new();
        RunLedger ledger = new(new StoredRuns { Own = Of((7, 9)) }, 8, _ => disk.Task);
        ledger.BeginCounting(new RunHistory());
        Task<bool> saving = ledger.SaveAsync();
        Assert.Equal(Of((7, 9)), Assert.Single(ledger.Records));
        disk.SetException(new IOException("No space left on device"));
        Assert.False(await saving);
        Assert.Equal(Of((7, 9)), Assert.Single(ledger.Records));
    }

    internal static RunHistory Of(params (ulong Id, ulong Count)[] runs) => new()
    {
        Runs =
        {
            runs.Select(static (run, at) => new NodeRun { Number = (ulong)at + 1, Id = run.Id, Count = run.Count }),
        },
    };
}
