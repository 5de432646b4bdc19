using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Node.Hosting;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Tests.Node.Cluster;
using DynaCluster.Tests.Node.Sequencing;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>What a replica does with a fetched snapshot if its log has committed two entries during the download.
/// </summary>
public sealed class SnapshotReplacementTests
{
    private const ulong Replica = 9;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_snapshot_that_is_ahead_of_the_log_replaces_the_closed_replica(bool isVoter)
        => Assert.Equal(("open, fetch while open, install while closed, open", 1), Run(isVoter, snapshotIndex: 3));

    [Theory]
    [InlineData(true, 1)]
    [InlineData(true, 2)]
    [InlineData(false, 2)]
    public void A_snapshot_that_the_log_has_reached_is_discarded(bool isVoter, long snapshotIndex)
        => Assert.Equal(("open, fetch while open, discard, open", 0), Run(isVoter, snapshotIndex));

    [Fact]
    public void HazardX09_A_damaged_replica_accepts_a_snapshot_that_its_log_has_reached()
        => Assert.Equal(
            ("open, fetch while open, install while closed, open", 1),
            Run(isVoter: true, snapshotIndex: 2, ReplicaDamage.Unreadable));

    [Fact]
    public void HazardX10_An_outvoted_store_is_set_aside_before_it_is_replaced()
        => Assert.Equal(
            ("open, fetch while open, set aside, install while closed, open", 1),
            Run(isVoter: true, snapshotIndex: 2, ReplicaDamage.Outvoted));

    [Fact]
    public void HazardX10_An_outvoted_replica_rejects_a_snapshot_that_does_not_cover_its_log()
    {
        (string steps, int replacements) = Run(isVoter: true, snapshotIndex: 2, ReplicaDamage.Outvoted, lastIndex: 3);
        Assert.StartsWith("open, fetch while open, discard, fetch while open", steps, StringComparison.Ordinal);
        Assert.Equal(0, replacements);
    }

    [Theory]
    [InlineData(ReplicaDamage.Outvoted, 2)]
    [InlineData(ReplicaDamage.Unreadable, 3)]
    public void A_log_that_is_covered_or_trusted_does_not_delay_a_repair(ReplicaDamage damage, long lastIndex)
        => Assert.Equal(1, Run(isVoter: true, snapshotIndex: 2, damage, lastIndex).Replacements);

    [Fact]
    public void A_disputed_store_is_not_replaced()
        => Assert.Equal(("open", 0), Run(isVoter: true, snapshotIndex: 2, ReplicaDamage.Disputed));

    /// <param name="damage">If there is none, the first log needs a snapshot.</param>
    private static (string Steps, int Replacements) Run(
        bool isVoter, long snapshotIndex, ReplicaDamage damage = ReplicaDamage.None, long lastIndex = 0)
    {
        SimulatedWorld world = new(1);
        CatalogView catalog = new();
        catalog.Advance(Catalogs.Of(1, [Catalogs.Node(1), Catalogs.Node(2)], Catalogs.Placement(1, (9, 1), (2, 2))));
        Membership voters = isVoter ? new(2, Replica) : new(2);
        OneSnapshotSupply supply = new(world, new LogStart(new LogPosition(snapshotIndex, 2), voters));
        (supply.Checks, supply.LastIndex) = (new ReplicaChecks { Damage = damage }, lastIndex);
        int replacements = -1;
        world.Run(async () =>
        {
            await using NodeHost host = new(
                new NodeSettings
                {
                    ClusterId = ServedMember.Cluster,
                    Region = "us-east-1",
                    Account = "000000000000",
                    DataGroups = 1,
                    Replicas = [new(new ReplicaIdentity(ServedMember.Cluster, 1, Replica)) { Founding = voters }],
                },
                new ManualNode((_, _, state) => supply.OpenLog(state))
                {
                    Catalog = catalog,
                }.Parts(world.Time) with
                { Supply = supply });
            supply.Status = () => host.Replicas[0];
            await host.StartAsync(CancellationToken.None);
            await Task.Delay(TimeSpan.FromSeconds(10), world.Time);
            replacements = host.Replicas[0].Replacements;
        });
        return (string.Join(", ", supply.Steps), replacements);
    }

    /// <summary>Only the first log that is opened needs a snapshot.</summary>
    private sealed class OneSnapshotSupply(SimulatedWorld world, LogStart start) : StubSupply(world)
    {
        private readonly List<ManualLog> _logs = [];

        public List<string> Steps { get; } = [];

        public long LastIndex { get; set; }

        public Func<ReplicaStatus>? Status { get; set; }

        private string Condition => Status?.Invoke().IsOpen == true ? "open" : "closed";

        public ManualLog OpenLog(ReplicatedState state)
        {
            Steps.Add("open");
            bool isFirst = _logs.Count == 0 && Checks.Damage == ReplicaDamage.None;
            _logs.Add(new() { State = state, Members = start.Members, IsFresh = true, NeedsSnapshot = isFirst });
            _logs[^1].LastIndex = LastIndex;
            return _logs[^1];
        }

        public override Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
            IReplicatedLog learner, ulong from, CancellationToken token)
            => Task.FromResult((learner.NeedsSnapshot ? CatchUpOutcome.SnapshotNeeded : CatchUpOutcome.CaughtUp, 0L));

        public override Task<FetchedState> FetchAsync(
            ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token)
        {
            Steps.Add($"fetch while {Condition}");
            _logs[^1].CommitBarrierOfAnother(); // the replica is opened before it fetches
            _logs[^1].CommitBarrierOfAnother();
            return Task.FromResult(new FetchedState("fetched", start, Bytes: 1));
        }

        public override Task InstallAsync(ReplicaIdentity replica, FetchedState state)
        {
            Steps.Add($"install while {Condition}");
            Checks = new();
            return Task.CompletedTask;
        }

        public override void Discard(FetchedState state) => Steps.Add("discard");

        public override void SetAside(ReplicaIdentity replica) => Steps.Add("set aside");
    }
}
