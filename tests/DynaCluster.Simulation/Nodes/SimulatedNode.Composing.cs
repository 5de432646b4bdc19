using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Sequencing;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Rows;

namespace DynaCluster.Simulation.Nodes;

/// <summary>The replicas of one life: those of a real cluster member, or those that a scenario places.</summary>
public sealed partial class SimulatedNode
{
    /// <summary>Small enough that rows are evicted.</summary>
    private const long RowCacheBytes = 64 * 1024;

    /// <param name="control">Null in a scripted cluster.</param>
    internal NodeHost Compose(NodeLife life, ClusterParts cluster, ILeaderFitness fitness, NodeControl? control)
    {
        (SimulatedProcess process, NodeLog log, NodeForms forms) = (life.Process, life.Log!, _cluster.Forms);
        ReplicaLinks? links = forms.Nodes == 1 ? null : new ReplicaLinks(
            _cluster.Network, Number, process,
            control is null ? _cluster.Directory.Find : (_, replica) => control.FindNodeOf(replica))
        {
            Timing = forms.Timing,
            Run = control?.Runs.Ledger.Run ?? 0,
            Accepts = run => control?.Runs.Accepts(run) != false,
        };
        life.Partitions = cluster.Channel;
        return life.Host = new NodeHost(
            new NodeSettings
            {
                ClusterId = _cluster.Id,
                Region = forms.Region,
                Account = Account,
                DataGroups = forms.DataGroups,
                First = Id == DiskNode.FounderId ? _definition : null,
                Replicas = control is not null ? FindReplicas(log.Store) : [.. _replicas.Values
                    .Where(one => one.Group <= forms.DataGroups || GroupLog.FindIdentity(log.Store, one.Group) == one)
                    .Select(one => new ReplicaPlacement(one) { Founding = _cluster.Founding(one.Group) })],
            },
            new NodeParts
            {
                Cluster = cluster,
                Storage = new ReplicaStorage(this, life, new LogSetup(links, fitness, control?.Snapshots)),
                DiskReads = log.DiskReads,
                Rows = new RowCache(RowCacheBytes, _world.Random, static _ => { }),
                Supply = control is null ? null : new SimulatedSupply(this, control, log, _world.Random),
                Groups = life.Groups,
                Time = process.Time,
                Clock = forms.HasFaultyNodes && control is not null
                    ? control.Clock
                    : new(process.Time, Limits.ClockOffsetMax, deletionDelayMax: TimeSpan.Zero) { IsCompared = false },
                Random = new Random(_world.Random.Next()),
                Logging = new NodeEvents(_cluster, Number) { IsQuiet = control is null },
                Failed = fault => Stop(life, "a part of the node failed", fault),
                FlushScheduler = process.Scheduler,
                Flushing = forms.Flushing,
            });
    }

    private Task StartMemberAsync(NodeLife life, NodeDefinition joined)
    {
        life.Control = new NodeControl(_cluster, life, joined, (message, cause) => Stop(life, message, cause));
        life.View = life.Control.Member.View;
        return life.Control.Member.StartAsync(CancellationToken.None);
    }

    private Task StartScriptedAsync(NodeLife life)
    {
        NodeEvents events = new(_cluster, Number) { IsQuiet = true };
        ClusterParts lone = LoneNode.Connect(new CatalogView(), life.Process.Time, life.Groups, Space, events);
        NodeHost host = Compose(
            life, _cluster.Forms.Nodes > 1 ? lone with { Channel = ClusterChannel.Of(_cluster, life) } : lone,
            new ScriptedFitness(), control: null);
        life.View = ScriptedView.Of(host.Catalog) with
        {
            Timing = _cluster.Forms.Timing,
            Leading = host.Open.Leads,
            Leaders = group => _cluster.Serving.FirstOrDefault(one => one.LogOf(group)?.Leads == true)?.Id ?? 0,
            Unreachable = node
                => _cluster.Nodes[(int)node - 1].Serving is null || !_cluster.Network.Connects(Number, (int)node - 1),
        };
        return host.StartAsync(CancellationToken.None);
    }

    private GroupSettings GroupSettingsOf(SimulatedProcess process)
    {
        NodeForms forms = _cluster.Forms;
        SimulatedKinesis kinesis =
            new(_cluster.KinesisStream, process.Time, _world.Random) { IsDown = () => _cluster.IsKinesisDown };
        return new GroupSettings
        {
            Ttl = new TtlTiming
            {
                SweepInterval = TimeSpan.FromMilliseconds(forms.Expires ? 100 : 3000),
                ChangeInterval = TimeSpan.Zero,
            },
            Timing = forms.Timing,
            Streams = forms.Streams,
            CheckInterval = TimeSpan.FromSeconds(forms.HasFaultyNodes ? 4 : 0),
            Journal = forms.Backups?.Journal ?? new(),
            Regions = forms.Regions,
            Kinesis = new() { Endpoint = kinesis },
            Vectors = new()
            {
                UncachedEntriesMax = 2,
                PageBytes = 256,
                SliceRowsMax = 6,
                PendingKeysMax = int.IsOddInteger(Number) ? 1 : 100,
                Processors = 1 + Number,
            },
            EntrySizes = !forms.HasLargeTransactions ? EntrySizes.Default
                : forms.CommitsInOneEntry ? LargeTransactions.Sizes with { TransactionBytes = int.MaxValue }
                : LargeTransactions.Sizes,

            // Under few clients a node that gathers has one entry in flight, another one several.
            GatheredOperations = int.IsOddInteger(Number) ? GroupSettings.EntryGatheredOperations : 1,
        };
    }

    private MemoryEngine OpenEngine(uint group, NodeLog log, SlowReads? slow)
    {
        MemoryEngine engine = Disk.OpenEngine(group, GroupLog.StateFolder(log.Store, group));
        engine.Misses = () => slow?.Misses() == true;
        return engine;
    }

    private WatchedState Watched(ReplicaIdentity replica, ReplicatedState state, MemoryEngine engine, NodeLog log)
        => new(_cluster.Watch, replica, state)
        {
            Splitting = split => WatchSplit(replica, split, engine, log),
            Compared = _cluster.Forms.ComparesStates ? engine : null,
            Changes = (_cluster.Changes, engine),
            KeepsLog = _cluster.Forms.KeepsLog,
        };

    private SimulatedLog OpenLog(NodeLife life, LogSetup setup, WatchedState state, Membership? founding)
    {
        uint group = state.Replica.Group;
        SimulatedLog simulated = new(life.Log!, state.Replica, state)
        {
            LeadsEarly = true,
            IsFickle = (Number + group) % 2 == 0,
            QuorumPatience = _cluster.Forms.Timing.Scale(_cluster.QuorumPatience),
            LeaseDuration = _cluster.Forms.LeaseDuration,
            Founding = founding ?? new Membership(),
            Snapshots = setup.Snapshots,
            Fitness = _cluster.Forms.ShownFitness(setup.Fitness),
            ResetsConnection = _cluster.ResetsConnections,
            Links = setup.Links,
            Watch = _cluster.Watch,
            Behind = (replica, start) => _cluster.ReportBehind(group, replica, start),
        };
        life.Logs[group] = simulated;
        Place(state.Replica);
        return simulated;
    }

    private sealed record LogSetup(ReplicaLinks? Links, ILeaderFitness Fitness, SnapshotStore? Snapshots);

    private sealed class ReplicaStorage(SimulatedNode node, NodeLife life, LogSetup setup) : IReplicaStorage
    {
        private NodeLog Log => life.Log!; // it is open before the replicas are composed

        public IStorageEngine OpenEngine(ReplicaIdentity replica, bool isDamaged)
            => life.Engines[replica.Group] = node.OpenEngine(replica.Group, Log, Log.DiskReads as SlowReads);

        public IReplicatedLog OpenLog(ReplicaIdentity replica, Membership? founding, ReplicatedState state)
            => node._cluster.Forms.OpenLog(new LogOpening(
                replica.Group, state, node._world.Random,
                shown => node.OpenLog(
                    life, setup, node.Watched(replica, shown, life.Engines[replica.Group], Log), founding)));

        public Task<bool> CreateChildAsync(ChildReplica child) => node.CreateChildAsync(life, Log, child);

        public Task PaceCheckAsync(int bytes, CancellationToken token) => Task.CompletedTask;
    }
}
