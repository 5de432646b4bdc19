using DynaCluster.Simulation.Mutants;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Simulation.Runs;
using Xunit;

namespace DynaCluster.Tests.Simulation.Mutants;

/// <summary>Broken builds, kept as doubles: within a few seeds the simulator finds each, and in the same seed without
/// the double it finds nothing.</summary>
public sealed class MutantTests
{
    private const int SeedsMax = 50;
    private const int Operations = 60;

    [Fact(Explicit = true)]
    public void Mutant_of_one_node_that_acknowledges_before_the_sync_is_found()
        => AssertFound(NodeForms.Real, Mutant.AcknowledgesBeforeSync);

    [Fact(Explicit = true)]
    public void Mutant_that_acknowledges_before_the_sync_is_found()
        => AssertFound(NodeForms.Three, Mutant.AcknowledgesBeforeSync);

    [Fact(Explicit = true)]
    public void Mutant_that_reads_without_a_barrier_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, Mutant.ReadsWithoutBarrier);

    [Fact(Explicit = true)]
    public void Mutant_that_reads_beyond_its_lease_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, Mutant.ReadsBeyondLease);

    [Fact(Explicit = true)]
    public void Hazard01_mutant_that_answers_refusals_at_once_is_found()
        => AssertFound(NodeForms.ThreeWithSlowWriters, Mutant.AnswersRefusalsAtOnce);

    [Fact(Explicit = true)]
    public void Hazard02_mutant_of_one_node_that_evaluates_before_its_barrier_is_found()
        => AssertFound(NodeForms.Real, Mutant.EvaluatesBeforeBarrier);

    [Fact(Explicit = true)]
    public void Hazard02_mutant_that_evaluates_before_its_barrier_is_found()
        => AssertFound(NodeForms.Three, Mutant.EvaluatesBeforeBarrier);

    [Fact(Explicit = true)]
    public void Hazard03_mutant_without_the_guard_of_the_chain_is_found()
        => AssertFound(
            NodeForms.Three,
            static forms => Mutant.EvaluatesUponHoles(forms),
            static forms => Mutant.EvaluatesUponHoles(forms, isGuarded: true));

    [Fact(Explicit = true)]
    public void Hazard04_mutant_that_votes_under_an_old_identity_is_found()
        => AssertFound(NodeForms.Three, Mutant.VotesUnderOldIdentity);

    [Fact(Explicit = true)]
    public void Hazard20_mutant_that_trims_what_is_needed_is_found()
        => AssertFound(NodeForms.Real, Mutant.TrimsWhatIsNeeded);

    [Fact(Explicit = true)]
    public void Mutant_that_repeats_transactions_under_new_tokens_is_found()
        => AssertFound(NodeForms.Three, Mutant.RenewsTokens);

    [Fact(Explicit = true)]
    public void Mutant_that_reads_the_items_of_a_transaction_apart_is_found()
        => AssertFound(NodeForms.Three, Mutant.ReadsApart);

    [Fact(Explicit = true)]
    public void HazardT01_mutant_that_answers_before_all_groups_have_done_their_part_is_found()
        => AssertFound(NodeForms.Three, Mutant.AnswersBeforeTheEnd);

    [Fact(Explicit = true)]
    public void HazardT03_mutant_that_decides_what_was_given_up_is_found()
        => AssertFound(NodeForms.Three, Mutant.DecidesTooLate, Mutant.WithDelayedDecisions);

    [Fact(Explicit = true)]
    public void HazardK15_mutant_that_cancels_a_throttled_transaction_without_its_token_is_found()
        => AssertFound(NodeForms.Three with { ThrottlesTransfers = true }, Mutant.CancelsWithoutToken);

    [Fact(Explicit = true)]
    public void HazardK15_throttled_transfers_change_nothing_and_find_their_tokens() => Assert.All(
        Enumerable.Range(1, 6),
        static seed => Assert.Empty(
            SimulationRun.Run(seed, NodeForms.Three with { ThrottlesTransfers = true }, Operations).Findings));

    [Fact(Explicit = true)]
    public void HazardT08_mutant_that_reads_once_is_found() => AssertFound(NodeForms.Three, Mutant.ReadsOnce);

    [Fact(Explicit = true)]
    public void HazardT09_mutant_that_reads_through_locks_is_found()
        => AssertFound(NodeForms.Three, Mutant.ReadsThroughLocks);

    [Fact(Explicit = true)]
    public void HazardR28_mutant_that_commits_in_one_entry_is_found()
        => AssertFound(NodeForms.Three with { HasLargeTransactions = true }, Mutant.CommitsInOneEntry);

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR02_mutant_that_copies_from_a_lagging_follower_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), BackupMutants.CopiesFromLaggingFollower);

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR03_mutant_that_takes_the_resolved_time_from_memory_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), BackupMutants.ResolvesFromMemory);

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR04_mutant_whose_resolved_time_ignores_prepared_transactions_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), BackupMutants.ResolvesPastTransactions);

    [Fact(Explicit = true)]
    [Trait("Suite", "backups")]
    public void HazardR26_mutant_that_commits_at_the_time_of_the_entry_is_found()
        => AssertFound(NodeForms.Three.WithBackups(), BackupMutants.CommitsAtEntryTime);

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
        => AssertFound(NodeForms.Three with { Caching = new() }, Mutant.All[name]);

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
        => AssertFound(NodeForms.Three with { Elastic = new() }, Mutant.All[name]);

    /// <param name="control">The same without the fault; null: the forms as they are.</param>
    private static void AssertFound(
        NodeForms forms, Func<NodeForms, NodeForms> mutant, Func<NodeForms, NodeForms>? control = null)
    {
        int seed = Enumerable.Range(1, SeedsMax)
            .FirstOrDefault(seed => SimulationRun.Run(seed, mutant(forms), Operations).Findings.Count > 0);
        Assert.InRange(seed, 1, SeedsMax);
        NodeForms right = control is null ? forms : control(forms);
        Assert.Empty(SimulationRun.Run(seed, right, Operations).Findings);
    }
}
