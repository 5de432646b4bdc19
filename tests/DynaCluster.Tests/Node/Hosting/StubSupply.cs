using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Worlds;

namespace DynaCluster.Tests.Node.Hosting;

/// <summary>A supply over an empty node log. It keeps the checks, and fails every other call that is not overridden.
/// </summary>
internal abstract class StubSupply(SimulatedWorld world) : ReplicaSupply(OpenLog(world))
{
    public ReplicaChecks Checks { get; set; } = new();

    public override ReplicaChecks LoadChecks(uint group) => Checks;

    public override bool TrySaveChecks(uint group, ReplicaChecks checks)
    {
        Checks = checks;
        return true;
    }

    public override void SetAside(ReplicaIdentity replica) => throw new NotSupportedException();

    public override Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token)
        => throw new NotSupportedException();

    public override Task<FetchedState> FetchAsync(
        ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token)
        => throw new NotSupportedException();

    public override Task InstallAsync(ReplicaIdentity replica, FetchedState state) => throw new NotSupportedException();

    public override void Discard(FetchedState state) => throw new NotSupportedException();

    public override Task RetireAsync(ReplicaIdentity replica) => throw new NotSupportedException();

    private static NodeLog OpenLog(SimulatedWorld world)
    {
        NodeLog log = new(
            new SimulatedLogStore(new SimulatedDisk(world), world.Time), static (message, _) => Assert.Fail(message))
        {
            Time = world.Time,
        };
        _ = new NodeLogFlow(log, world.Outside);
        return log;
    }
}
