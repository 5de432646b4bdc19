using DynaCluster.Model;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Nodes;
using DynaCluster.Storage.Disks;

namespace DynaCluster.Simulation.Mutants;

/// <summary>A deliberate bug, which shows that a checker can detect bugs of its kind.</summary>
/// <param name="Checker">The checker that must detect it. None marks a control, which has no bug.</param>
public sealed record Mutant(Checker Checker, Func<NodeForms, NodeForms> Apply)
{
    /// <summary>By the name that ./dev sim --mutant takes.</summary>
    public static IReadOnlyDictionary<string, Mutant> All { get; }
        = new SortedDictionary<string, Mutant>(StringComparer.Ordinal)
        {
            ["acknowledges-before-sync"] = new(Checker.RaftLog, AcknowledgesBeforeSync),
            ["answers-before-the-end"] = new(Checker.Appends, AnswersBeforeTheEnd),
            ["answers-refusals-at-once"] = new(Checker.Counter, AnswersRefusalsAtOnce),
            ["cache-counts-from-arrival"] = new(Checker.Cache, CacheMutants.CountsFromArrival),
            ["cache-fills-from-any-replica"] = new(Checker.Cache, CacheMutants.FillsFromAnyReplica),
            ["cache-ignores-resets"] = new(Checker.Cache, CacheMutants.IgnoresResets),
            ["cache-joins-earlier-fills"] = new(Checker.Cache, CacheMutants.JoinsEarlierFills),
            ["cache-loses-tags"] = new(Checker.Cache, CacheMutants.LosesTags),
            ["cache-lowers-own-marks"] = new(Checker.Cache, CacheMutants.LowersOwnMarks),
            ["cache-omits-index-tags"] = new(Checker.Cache, CacheMutants.OmitsIndexTags),
            ["cache-settles-without-keys"] = new(Checker.Cache, CacheMutants.SettlesWithoutKeys),
            ["cache-skips-entries"] = new(Checker.Cache, CacheMutants.SkipsEntries),
            ["cache-watches-without-barrier"] = new(Checker.Cache, CacheMutants.WatchesWithoutBarrier),
            ["cancels-without-token"] = new(Checker.Transfers, CancelsWithoutToken),
            ["commits-at-entry-time"] = new(Checker.Restores, BackupMutants.CommitsAtEntryTime),
            ["commits-in-one-entry"] = new(Checker.RaftLog, CommitsInOneEntry),
            ["copies-from-lagging-follower"] = new(Checker.Restores, BackupMutants.CopiesFromLaggingFollower),
            ["counts-faulty-replicas"] = new(Checker.Health, CountsFaultyReplicas),
            ["decides-too-late"] = new(Checker.Transfers, DecidesTooLate),
            ["discards-on-low-disk"] = new(Checker.Restores, BackupMutants.DiscardsOnLowDisk),
            ["elects-during-pause"] = new(Checker.Elections, ElectionMutants.ElectsDuringPause),
            ["evaluates-before-barrier"] = new(Checker.Counter, EvaluatesBeforeBarrier),
            ["evaluates-upon-holes"] = new(Checker.Counter, static forms => EvaluatesUponHoles(forms)),
            ["evaluates-upon-holes-guarded"] =
                new(Checker.None, static forms => EvaluatesUponHoles(forms, isGuarded: true)),
            ["index-acknowledges-early"] = new(Checker.ConsistentIndexes, IndexMutants.AcknowledgesEarly),
            ["index-repeats-do-not-wait"] = new(Checker.ConsistentIndexes, IndexMutants.AcknowledgesRepeatsEarly),
            ["index-serves-before-drain"] = new(Checker.ConsistentIndexes, IndexMutants.ServesBeforeDrain),
            ["index-transactions-do-not-wait"] =
                new(Checker.ConsistentIndexes, IndexMutants.AcknowledgesTransactionsEarly),
            ["never-declines"] = new(Checker.Elections, ElectionMutants.NeverDeclines),
            ["never-steps-down"] = new(Checker.Elections, ElectionMutants.NeverStepsDown),
            ["reads-apart"] = new(Checker.Transfers, ReadsApart),
            ["reads-beyond-lease"] = new(Checker.Counter, ReadsBeyondLease),
            ["reads-once"] = new(Checker.Appends, ReadsOnce),
            ["reads-through-locks"] = new(Checker.Transfers, ReadsThroughLocks),
            ["reads-without-barrier"] = new(Checker.Counter, ReadsWithoutBarrier),
            ["renews-tokens"] = new(Checker.Transfers, RenewsTokens),
            ["resolves-from-memory"] = new(Checker.Restores, BackupMutants.ResolvesFromMemory),
            ["resolves-past-transactions"] = new(Checker.Restores, BackupMutants.ResolvesPastTransactions),
            ["rewinds-by-window-end"] = new(Checker.Rewinds, BackupMutants.RewindsByWindowEnd),
            ["rewinds-without-guard"] = new(Checker.Rewinds, BackupMutants.RewindsWithoutGuard),
            ["rewinds-without-marks"] = new(Checker.Rewinds, BackupMutants.RewindsWithoutMarks),
            ["split-asks-wrong-half"] = new(Checker.Transfers, SplitMutants.AsksWrongHalf),
            ["split-checks-range-first"] = new(Checker.Counter, SplitMutants.ChecksRangeFirst),
            ["split-cuts-under-other-voters"] = new(Checker.Splits, SplitMutants.CutsUnderOtherVoters),
            ["split-deletes-first"] = new(Checker.Splits, SplitMutants.DeletesFirst),
            ["split-evaluates-after-cut"] = new(Checker.Counter, SplitMutants.EvaluatesAfterCut),
            ["split-moves-parent-early"] = new(Checker.Splits, SplitMutants.MovesParentEarly),
            ["split-reroutes-by-first-key"] = new(Checker.Transfers, SplitMutants.ReroutesByFirstKey),
            ["split-retires-unknown"] = new(Checker.Splits, SplitMutants.RetiresUnknown),
            ["split-scans-with-newest-epoch"] = new(Checker.Rows, SplitMutants.ScansWithNewestEpoch),
            ["split-ships-early"] = new(Checker.Indexes, SplitMutants.ShipsEarly),
            ["trims-what-is-needed"] = new(Checker.Indexes, TrimsWhatIsNeeded),
            ["votes-under-old-identity"] = new(Checker.RaftLog, VotesUnderOldIdentity),
        };

    private static readonly FlushLimits s_never = new()
    {
        GroupBytesMax = long.MaxValue,
        TotalBytesMax = long.MaxValue,
        AgeMax = TimeSpan.FromDays(1),
    };

    /// <summary>Durability is told before the sync.</summary>
    public static NodeForms AcknowledgesBeforeSync(NodeForms forms)
        => forms with { OpenStore = static (disk, time) => new HastyLogStore(disk, time) };

    /// <summary>Evaluates before its barrier entry is applied. Its places are not the log's: a flushed state of it
    /// could not be opened again.</summary>
    public static NodeForms EvaluatesBeforeBarrier(NodeForms forms) => forms with
    {
        OpenLog = static opening => opening.Group == 0
            ? opening.Open(opening.State)
            : new HastyBarrierLog(opening.State, opening.Open),
        ComparesStates = false,
        Flushing = s_never,
    };

    /// <summary>The health rule counts every open voter on a reachable node, unless it needs a snapshot.</summary>
    public static NodeForms CountsFaultyReplicas(NodeForms forms) => forms.WithFaultyNodes().WithController() with
    {
        ClaimsTolerance = static status => status.Groups.All(static group => group.LeaderNode != 0
            && group.Replicas.Count(static replica
                => replica is { Voter: true, State: { Role: not ReplicaRole.Closed, NeedsSnapshot: false } }) >= 3),
    };

    /// <summary>Strong reads without a barrier.</summary>
    public static NodeForms ReadsWithoutBarrier(NodeForms forms)
        => forms with { OpenLog = static opening => new HastyReadLog(opening.Open(opening.State)) };

    /// <summary>Strong reads by a lease that lasts longer than the voters promise.</summary>
    public static NodeForms ReadsBeyondLease(NodeForms forms)
        => forms with { LeaseDuration = 2 * Limits.VotePromiseDuration };

    /// <summary>Refusals, and all answers without effects, without asking who leads.</summary>
    public static NodeForms AnswersRefusalsAtOnce(NodeForms forms)
        => forms with { OpenLog = static opening => new HastyRefusalLog(opening.Open(opening.State)) };

    /// <summary>Entries that were evaluated upon others which got no place.</summary>
    /// <param name="isGuarded">True: not the mutant but its control, which must not be found.</param>
    public static NodeForms EvaluatesUponHoles(NodeForms forms, bool isGuarded = false) => forms with
    {
        OpenLog = opening => opening.Group == 0
            ? opening.Open(opening.State)
            : new UnchainedLog(
                opening.Open(isGuarded ? opening.State : new HiddenChain(opening.State)), opening.Random),
        ComparesStates = false,
        Flushing = s_never,
        KeepsLog = true,
        LosesDisks = false,
    };

    /// <summary>Trims of change logs delete too many changes.</summary>
    public static NodeForms TrimsWhatIsNeeded(NodeForms forms)
        => forms with { OpenLog = static opening => opening.Open(new GreedyTrims(opening.State)) };

    /// <summary>The commit of a transaction is never split, whatever the schema has become.</summary>
    public static NodeForms CommitsInOneEntry(NodeForms forms)
        => forms with { HasLargeTransactions = true, CommitsInOneEntry = true };

    /// <summary>A transaction that is sent again is another one.</summary>
    public static NodeForms RenewsTokens(NodeForms forms) => forms with { RenewsTokens = true };

    /// <summary>The reads of a transaction are not of one moment.</summary>
    public static NodeForms ReadsApart(NodeForms forms) => forms with { ReadsApart = true };

    /// <summary>A transaction's client is answered when it is decided, and the other groups do their part
    /// later.</summary>
    public static NodeForms AnswersBeforeTheEnd(NodeForms forms)
        => Forge(forms, static request => request is SettleRequest { Committed: true } ? new SettleResponse() : null);

    /// <summary>Decisions are taken though the group's leader may have given them up, or another one before
    /// it.</summary>
    public static NodeForms DecidesTooLate(NodeForms forms) => WithDelayedDecisions(Forge(forms, static request =>
    {
        if (request is TransactRequest transaction)
        {
            transaction.Since = long.MaxValue;
        }

        return null;
    }));

    /// <summary>The conditions of <see cref="DecidesTooLate"/> without its fault.</summary>
    public static NodeForms WithDelayedDecisions(NodeForms forms)
        => forms with { TransactsThrough = channel => new DelayedDecisions(forms.TransactsThrough(channel)) };

    /// <summary>A throttled transaction is cancelled without a look at its token.</summary>
    public static NodeForms CancelsWithoutToken(NodeForms forms) => Forge(
        forms with { ThrottlesTransfers = true },
        static request => request is TransactRequest { Actions: [{ IsThrottled: true }, ..] actions }
            ? new TransactResponse
            {
                Verdict = TransactVerdict.Refused,
                Actions = { actions.Select(static _ => new WriteResponse { Error = new RequestError() }) },
            }
            : null);

    /// <summary>A read of several groups ends with its first round.</summary>
    public static NodeForms ReadsOnce(NodeForms forms) => Forge(forms, static _ => null, static answer =>
    {
        if (answer is TransactReadResponse read)
        {
            read.Changed = false;
        }
    });

    /// <summary>A read shows what a transaction is about to change.</summary>
    public static NodeForms ReadsThroughLocks(NodeForms forms) => Forge(forms, static _ => null, static answer =>
    {
        if (answer is TransactReadResponse read)
        {
            read.Locked.Clear();
        }
    });

    /// <summary>A node with a new disk votes as the replicas that it was.</summary>
    public static NodeForms VotesUnderOldIdentity(NodeForms forms) => forms with { KeepsIdentities = true };

    private static NodeForms Forge(
        NodeForms forms, Func<IGroupRequest, IGroupAnswer?> ask, Action<IGroupAnswer>? hear = null)
        => forms with
        {
            TransactsThrough = channel => new ForgedMessages(channel, ask, hear ?? (static _ => { })),
        };
}
