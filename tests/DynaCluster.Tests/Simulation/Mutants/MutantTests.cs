using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Xunit;
using Xunit.Sdk;

namespace DynaCluster.Tests.Simulation.Mutants;

/// <summary>The checker that a mutant names detects it within a few seeds, and the same seed passes without the mutant.
/// </summary>
public sealed class MutantTests
{
    private const int SeedsMax = 50;
    private const int Operations = 60;

    [Fact(Explicit = true)]
    public void Mutant_of_one_node_that_acknowledges_before_the_sync_is_found()
        => AssertFound(NodeForms.Real, "acknowledges-before-sync");

    [Fact(Explicit = true)]
    public void Mutant_that_acknowledges_before_the_sync_is_found()
        => AssertFound(NodeForms.Three, "acknowledges-before-sync");

    [Fact(Explicit = true)]
    [Trait("Suite", "faults")]
    public void Mutant_that_counts_faulty_replicas_is_found()
        => AssertFound(
            NodeForms.Three, "counts-faulty-replicas", static forms => forms.WithFaultyNodes().WithController());

    [Fact(Explicit = true)]
    public void Mutant_that_reads_without_a_barrier_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, "reads-without-barrier");

    [Fact(Explicit = true)]
    public void Mutant_that_reads_beyond_its_lease_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, "reads-beyond-lease");

    [Fact(Explicit = true)]
    public void Hazard01_mutant_that_answers_refusals_at_once_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, "answers-refusals-at-once");

    [Fact(Explicit = true)]
    public void Hazard02_mutant_of_one_node_that_evaluates_before_its_barrier_is_found()
        => AssertFound(NodeForms.Real, "evaluates-before-barrier");

    [Fact(Explicit = true)]
    public void Hazard02_mutant_that_evaluates_before_its_barrier_is_found()
        => AssertFound(NodeForms.Three, "evaluates-before-barrier");

    [Fact(Explicit = true)]
    public void Hazard03_mutant_without_the_guard_of_the_chain_is_found()
        => AssertFound(NodeForms.Three, "evaluates-upon-holes", Mutant.All["evaluates-upon-holes-guarded"].Apply);

    [Fact(Explicit = true)]
    public void Hazard04_mutant_that_votes_under_an_old_identity_is_found()
        => AssertFound(NodeForms.Three, "votes-under-old-identity");

    [Fact(Explicit = true)]
    public void Hazard20_mutant_that_trims_what_is_needed_is_found()
        => AssertFound(NodeForms.Real, "trims-what-is-needed");

    [Fact(Explicit = true)]
    public void Mutant_that_repeats_transactions_under_new_tokens_is_found()
        => AssertFound(NodeForms.Three, "renews-tokens");

    [Fact(Explicit = true)]
    public void Mutant_that_reads_the_items_of_a_transaction_apart_is_found()
        => AssertFound(NodeForms.Three, "reads-apart");

    [Fact(Explicit = true)]
    public void HazardT01_mutant_that_answers_before_all_groups_have_done_their_part_is_found()
        => AssertFound(NodeForms.Three, "answers-before-the-end");

    [Fact(Explicit = true)]
    public void HazardT03_mutant_that_decides_what_was_given_up_is_found()
        => AssertFound(NodeForms.Three, "decides-too-late", Mutant.WithDelayedDecisions);

    [Fact(Explicit = true)]
    public void HazardK15_mutant_that_cancels_a_throttled_transaction_without_its_token_is_found()
        => AssertFound(NodeForms.Three with { ThrottlesTransfers = true }, "cancels-without-token");

    [Fact(Explicit = true)]
    public void HazardK15_throttled_transfers_change_nothing_and_find_their_tokens() => Assert.All(
        Enumerable.Range(1, 6),
        static seed => Assert.Empty(
            SimulationRun.Run(seed, NodeForms.Three with { ThrottlesTransfers = true }, Operations).Findings));

    [Fact(Explicit = true)]
    public void HazardT08_mutant_that_reads_once_is_found() => AssertFound(NodeForms.Three, "reads-once");

    [Fact(Explicit = true)]
    public void HazardT09_mutant_that_reads_through_locks_is_found()
        => AssertFound(NodeForms.Three, "reads-through-locks");

    [Fact(Explicit = true)]
    public void HazardR28_mutant_that_commits_in_one_entry_is_found()
        => AssertFound(NodeForms.Three with { HasLargeTransactions = true }, "commits-in-one-entry");

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR02_mutant_that_copies_from_a_lagging_follower_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), "copies-from-lagging-follower");

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR03_mutant_that_takes_the_resolved_time_from_memory_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), "resolves-from-memory");

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR09_mutant_that_discards_the_journal_on_a_low_disk_is_found()
        => AssertFound(NodeForms.Real.WithBackups(), "discards-on-low-disk");

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR04_mutant_whose_resolved_time_ignores_prepared_transactions_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), "resolves-past-transactions");

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR26_mutant_that_commits_at_the_time_of_the_entry_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), "commits-at-entry-time");

    [Theory(Explicit = true)]
    [Trait("Suite", "backups")]
    [InlineData("rewinds-by-window-end")]
    [InlineData("rewinds-without-guard")]
    public void HazardX17_mutant_of_a_rewind_is_found(string name)
        => AssertFound(NodeForms.Three.WithBackups() with { HasRewinds = true }, name);

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardX19_mutant_that_rewinds_an_attribute_without_marks_is_found() => AssertFound(
        NodeForms.Three.WithBackups() with { HasRewinds = true, AimsRewinds = true }, "rewinds-without-marks");

    [Theory(Explicit = true)]
    [Trait("Suite", "cache")]
    [InlineData("cache-joins-earlier-fills")]
    [InlineData("cache-fills-from-any-replica")]
    [InlineData("cache-loses-tags")]
    [InlineData("cache-skips-entries")]
    [InlineData("cache-watches-without-barrier")]
    [InlineData("cache-counts-from-arrival")]
    [InlineData("cache-lowers-own-marks")]
    [InlineData("cache-settles-without-keys")]
    [InlineData("cache-ignores-resets")]
    [InlineData("cache-omits-index-tags")]
    public void HazardD01_to_D15_mutant_of_the_cache_is_found(string name)
        => AssertFound(NodeForms.Three with { Caching = new() }, name);

    [Theory(Explicit = true)]
    [Trait("Suite", "elasticity")]
    [InlineData("split-checks-range-first")]
    [InlineData("split-scans-with-newest-epoch")]
    [InlineData("split-evaluates-after-cut")]
    [InlineData("split-retires-unknown")]
    [InlineData("split-cuts-under-other-voters")]
    [InlineData("split-deletes-first")]
    [InlineData("split-ships-early")]
    [InlineData("split-asks-wrong-half")]
    [InlineData("split-moves-parent-early")]
    [InlineData("split-reroutes-by-first-key")]
    public void HazardE01_E03_E04_E07_E09_E10_E16_E36_E41_E42_mutant_of_splits_is_found(string name)
        => AssertFound(NodeForms.Three with { Elastic = new() }, name);

    [Theory(Explicit = true)]
    [Trait("Suite", "indexes")]
    [InlineData("index-acknowledges-early")]
    [InlineData("index-repeats-do-not-wait")]
    [InlineData("index-transactions-do-not-wait")]
    [InlineData("index-serves-before-drain")]
    public void Mutant_of_consistent_indexes_is_found(string name)
        => AssertFound(NodeForms.Three with { HasConsistentIndexes = true, Elastic = new() }, name);

    [Fact]
    public void An_exception_in_a_test_double_is_no_detection()
    {
        NodeForms broken = NodeForms.Real with { TransactsThrough = static _ => throw new IOException("the double") };
        RunReport report = SimulationRun.Run(1, broken, operations: 4);
        Assert.Contains("the double", report.Findings[0].Text);
        Assert.DoesNotContain(Enum.GetValues<Checker>(), report.IsDetectedBy);
    }

    [Fact]
    public void Only_the_checker_of_the_first_finding_has_detected_a_mutant()
    {
        RunReport report = new() { Seed = 1 };
        report.Find(Checker.RaftLog, "the cause");
        report.Find(Checker.Rows, "a consequence");
        Assert.Equal([Checker.RaftLog], Enum.GetValues<Checker>().Where(report.IsDetectedBy));
    }

    /// <returns>The first seed in which the checker reports the first finding.</returns>
    internal static int FindDetectingSeed(Checker checker, Func<int, RunReport> run)
    {
        for (int seed = 1; seed <= SeedsMax; seed++)
        {
            RunReport report = run(seed);
            if (report.Findings is [var first, ..])
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed}: {first}");
            }

            if (report.IsDetectedBy(checker))
            {
                return seed;
            }
        }

        throw FailException.ForFailure($"The checker {checker} did not detect the mutant in {SeedsMax} seeds.");
    }

    /// <param name="control">Adds the mutant's test doubles without its bug; null to add nothing.</param>
    private static void AssertFound(NodeForms forms, string name, Func<NodeForms, NodeForms>? control = null)
    {
        Mutant mutant = Mutant.All[name];
        int found = FindDetectingSeed(mutant.Checker, seed => SimulationRun.Run(seed, mutant.Apply(forms), Operations));
        Assert.Empty(SimulationRun.Run(found, control?.Invoke(forms) ?? forms, Operations).Findings);
    }
}
