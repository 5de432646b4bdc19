using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Node.Hosting;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Worlds;
using Google.Protobuf;

namespace DynaCluster.Simulation.Nodes;

/// <summary>Replaces <see cref="DiskReplicaSupply"/>. Log entries come from the source's real
/// <see cref="SnapshotStore"/>, and a snapshot is a copy of its state in memory.</summary>
internal sealed class SimulatedSupply(SimulatedNode node, NodeControl control, NodeLog log, Random random)
    : ReplicaSupply(log)
{
    private const int TransferMillisecondsMax = 400;

    private readonly Dictionary<string, GroupSnapshot> _fetched = [];
    private readonly NodeLog _log = log;

    public override Task<(CatchUpOutcome Outcome, Membership? Founding)> FindFoundingAsync(
        ReplicaIdentity replica, ulong from, CancellationToken token)
        => LogCatchUp.FindFoundingAsync(new LogSource(control, from), replica.Group, replica.Replica, token);

    public override Task<(CatchUpOutcome Outcome, long Lag)> CatchUpAsync(
        IReplicatedLog learner, ulong from, CancellationToken token)
        => LogCatchUp.StepAsync(((SimulatedLog)learner).Log, new LogSource(control, from), token);

    public override async Task<FetchedState> FetchAsync(
        ReplicaIdentity replica, ulong from, IProgress<SnapshotProgress> progress, CancellationToken token)
    {
        TimeSpan transfer = TimeSpan.FromMilliseconds(random.Next(TransferMillisecondsMax));
        try
        {
            GroupSnapshot snapshot = await control.Calls.CallAsync(
                control.FindHostOf(from),
                async source =>
                {
                    GroupSnapshot copy = Copy(source, replica);
                    await Task.Delay(transfer, source.Process.Time, CancellationToken.None);
                    return copy;
                },
                Timeout.InfiniteTimeSpan, token);
            string name = node.NextFolder();
            _fetched[name] = snapshot;
            return new FetchedState(name, snapshot.Start, Bytes: 0);
        }
        catch (IOException lost)
        {
            throw new SnapshotException(lost.Message, lost);
        }
    }

    public override Task InstallAsync(ReplicaIdentity replica, FetchedState state)
    {
        _fetched.Remove(state.Name, out GroupSnapshot? snapshot);
        return node.InstallAsync(_log, replica, snapshot!, state.Name); // it was fetched
    }

    public override ReplicaChecks LoadChecks(uint group)
        => node.Disk.Checks.GetValueOrDefault((group, GroupLog.StateFolder(_log.Store, group))) ?? new();

    public override bool TrySaveChecks(uint group, ReplicaChecks checks)
    {
        node.Disk.Checks[(group, GroupLog.StateFolder(_log.Store, group))] = checks;
        return true;
    }

    public override void SetAside(ReplicaIdentity replica)
    {
        if (control.Runs.Ledger.Records.All(static record => record.Era == 0))
        {
            throw new SimulationException($"{replica} was outvoted, without a comparison or an accepted loss.");
        }
    }

    public override void Discard(FetchedState state) => _fetched.Remove(state.Name);

    public override Task RetireAsync(ReplicaIdentity replica) => node.RetireAsync(_log, replica);

    /// <summary>As in production, the request for the members also keeps the source's log after the copy.</summary>
    private GroupSnapshot Copy(NodeLife source, ReplicaIdentity replica)
    {
        (LogPosition position, MemoryEngine state) =
            source.CopyState(replica.Group) ?? throw new IOException("The node has no replica of the group");
        LogRequest request = RequestOf(replica, position, isMembersOnly: true);
        if (state.DamagedFamily is not null)
        {
            source.Control!.Snapshots.Suspect(new() { Cluster = request.Cluster, Group = replica.Group }); // it listens
            throw new IOException("The snapshot failed its verification");
        }

        if (node.RefusesSnapshots)
        {
            throw new IOException("The disk has no room for a snapshot");
        }

        LogResponse response = source.Control!.Snapshots.FetchLog(request); // it listens
        return response.Answer == LogAnswer.Entries && Membership.Decode(response.Members.Span) is { } members
            ? new GroupSnapshot(new LogStart(position, members), state)
            : throw new IOException($"The node cannot provide the log after {position}: {response.Answer}");
    }

    private static LogRequest RequestOf(ReplicaIdentity replica, LogPosition position, bool isMembersOnly) => new()
    {
        Cluster = ByteString.CopyFrom(replica.Cluster.ToByteArray(bigEndian: true)),
        Group = replica.Group,
        Replica = replica.Replica,
        Index = position.Index,
        Term = position.Term,
        MembersOnly = isMembersOnly,
    };

    private sealed class LogSource(NodeControl control, ulong from) : ILogSource
    {
        public Task<LogResponse> FetchLogAsync(
            uint group, ulong asker, LogPosition place, bool isMembersOnly, CancellationToken token)
            => control.Calls.CallAsync(
                control.FindHostOf(from),
                source => new ValueTask<LogResponse>(source.Control!.Snapshots.FetchLog(
                    RequestOf(new ReplicaIdentity(control.ClusterId, group, asker), place, isMembersOnly))),
                SnapshotClient.FetchLogDuration, token);
    }
}
