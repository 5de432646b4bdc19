using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model;
using DynaCluster.Model.Flows;
using DynaCluster.Node.Cluster;
using DynaCluster.Node.Control;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Sequencing;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Networks;
using DynaCluster.Simulation.Workloads;
using DynaCluster.Simulation.Worlds;
using DynaCluster.Storage.Engines;

namespace DynaCluster.Simulation.Nodes;

/// <summary>
/// One node over its lives: the real NodeHost with its sequencers, on the real GroupLog and NodeLog, over a simulated
/// disk that outlives it.
/// </summary>
public sealed partial class SimulatedNode
{
    /// <summary>Clocks of two nodes differ in their rate by nearly as much as leases allow for.</summary>
    private const int PaceMin = 950;
    private const int PaceMax = 1050;

    private readonly SimulatedCluster _cluster;
    private readonly SimulatedWorld _world;
    private readonly SortedDictionary<uint, ReplicaIdentity> _replicas = [];
    private NodeLife? _life;

    internal SimulatedNode(SimulatedCluster cluster, int number)
    {
        _cluster = cluster;
        _world = cluster.World;
        Number = number;
        Disk = new SimulatedDisk(_world);
    }

    public int Number { get; }

    public SimulatedDisk Disk { get; }

    public int LifeCount { get; private set; }

    public int CrashCount { get; private set; }

    public bool IsAlive => _life is { Process.IsAlive: true };

    /// <summary>Its wall clock's error in the next life.</summary>
    public TimeSpan Skew { get; set; }

    /// <summary>The process and its way to the partitions, while it serves; else null.</summary>
    public NodeLife? Serving => _life is { Process.IsAlive: true, IsReady: true } life ? life : null;

    /// <summary>Begins a life, unless it lives or must not; it serves some time later.</summary>
    public void Start()
    {
        if (IsAlive || IsGone)
        {
            return;
        }

        SimulatedProcess process = _world.NewProcess($"node {Number} life {++LifeCount}");
        process.Time.Skew = Skew + ClockError + ClockFault;
        if (!_cluster.Forms.HasFaultyNodes) // there, nodes compare their clocks, which drift far less than this
        {
            process.Time.Pace = _world.Random.Next(PaceMin, PaceMax + 1);
        }

        NodeLife life = new(process, Number);
        _life = life;
        process.Post(_ => RunAsync(life), null);
    }

    /// <summary>kill -9, or the loss of power: what was not synced may be gone.</summary>
    public void Kill()
    {
        if (IsAlive)
        {
            CrashCount++;
            _life?.Process.Kill();
            ReleaseMeters();
            Disk.Crash();
        }
    }

    /// <summary>SIGTERM: it stops in order; false: it did not within the bound and was killed.</summary>
    public async Task<bool> StopAsync()
    {
        if (_life is not { Process.IsAlive: true, Host: { } host } life)
        {
            return true;
        }

        Task<bool> stopping = life.Process.CallAsync(async () =>
        {
            await (life.Jobs?.Driver.DisposeAsync() ?? ValueTask.CompletedTask);
            await (life.Replicator?.DisposeAsync() ?? ValueTask.CompletedTask);
            await (life.Control?.DisposeAsync() ?? ValueTask.CompletedTask);
            await host.DisposeAsync();
            return true;
        });
        Task first = await Task.WhenAny(stopping, Task.Delay(TimeSpan.FromSeconds(30), _world.Time));
        bool wasKilled = stopping.Exception?.InnerException is ProcessLostException;
        bool inOrder = first == stopping && stopping.IsCompletedSuccessfully;
        _world.Trace.Add($"node {Number} stopped in order: {inOrder}, was killed: {wasKilled}");
        if (_life == life)
        {
            Kill();
        }

        return inOrder || wasKilled;
    }

    /// <summary>Ends the leadership of one group, if it has it; a lone voter leads again under the next term.</summary>
    public void Depose(uint group) => WithLog(group, "depose", log => log.Depose());

    /// <summary>One append of a group gets no place in its log.</summary>
    public void RefuseAppend(uint group) => WithLog(group, "refuse an append of", log => log.RefuseNextAppend());

    /// <summary>Asks the leader of a group, if it is here, to hand over.</summary>
    public void Transfer(uint group, ulong replica)
        => WithLog(group, $"hand over to {replica} in", async log =>
        {
            TransferOutcome outcome = await log.TransferLeadershipAsync(replica, CancellationToken.None);
            _world.Trace.Add($"node {Number}: handing over group {group} to {replica}: {outcome}");
        });

    /// <summary>Up to where this life's state of a group is applied; -1: it does not serve.</summary>
    public long AppliedIndex(uint group) => Serving?.LogOf(group)?.AppliedIndex ?? -1;

    /// <summary>The log of a group in this life, whether the node serves already or not; null: it is not
    /// started.</summary>
    public SimulatedLog? LogOf(uint group)
        => _life is { Process.IsAlive: true } life && life.Logs.TryGetValue(group, out SimulatedLog? log)
            && log.IsStarted ? log : null;

    public ReplicaIdentity ReplicaOf(uint group) => _replicas[group];

    /// <returns>0 if the node should have no replica of the group.</returns>
    public ulong ReplicaIdOf(uint group) => _replicas.GetValueOrDefault(group)?.Replica ?? 0;

    internal void ReleaseMeters() => _life?.ReleaseMeters();

    internal void Place(ReplicaIdentity replica) => _replicas[replica.Group] = replica;

    private void WithLog(uint group, string what, Action<SimulatedLog> act)
    {
        if (Serving is { } life && life.Logs.TryGetValue(group, out SimulatedLog? log) && log.Leads)
        {
            _world.Trace.Add($"node {Number}: {what} group {group}");
            life.Process.Post(_ => act(log), null);
        }
    }

    private async void RunAsync(NodeLife life)
    {
        try
        {
            BeginRebuild();
            life.Control = _cluster.Forms.HasController
                ? new NodeControl(_cluster, life, await JoinAsync(life), fault => Stop(life, "a task failed", fault))
                : null;
            ILogStore store = _cluster.Forms.OpenStore(Disk, life.Process.Time);
            NodeLog log = new(store, (message, cause) => Stop(life, message, cause))
            {
                Time = life.Process.Time,
                Timing = _cluster.Forms.Timing,
                DiskReads = _cluster.Forms.HasSlowReads
                    ? new SlowReads(life.Process.Time, new Random(_world.Random.Next()))
                    : ReadScheduler.Inline,
            };
            _ = new NodeLogFlow(log, life.Process);
            await RestoreAsync(log);
            life.Log = log;
            life.Host = Compose(life, log);
            life.View = ScriptedView.Of(life.Host.Catalog) with
            {
                Timing = log.Timing,
                Leading = life.Host.Leads,
                Leaders = group => _cluster.LeaderFor(life, group),
                Unreachable = node => life.Control?.IsUnreachable(node, TimeSpan.FromSeconds(2))
                    ?? (_cluster.Nodes[(int)node - 1].Serving is null
                        || !_cluster.Network.Connects(Number, (int)node - 1)),
            };
            await (life.Control?.StartAsync(this) ?? life.Host.StartAsync(CancellationToken.None));
            life.IsReady = true;
            life.Replicator = _cluster.Replicates?.Invoke(life);
            life.Replicator?.Start();
            life.Jobs = _cluster.Forms.Backups is { } backups ? ComposeJobs(life, life.Host, backups) : null;
            life.Jobs?.Driver.Start();
            _world.Trace.Add($"{life.Process.Name} serves");
        }
        catch (LogStoreException damage) when (damage.Fault == LogStoreFault.Damaged && Disk.IsDamaged)
        {
            _world.Trace.Add($"node {Number} finds that its log is damaged");
            Kill();
        }
        catch (Exception fault)
        {
            _cluster.Found(Checker.None, $"{life.Process.Name} does not start: {fault}");
        }
    }

    private NodeHost Compose(NodeLife life, NodeLog log)
    {
        (SimulatedProcess process, NodeControl? control) = (life.Process, life.Control);
        NodeForms forms = _cluster.Forms;
        ReplicaLinks? links = forms.Nodes == 1 ? null : new ReplicaLinks(
            _cluster.Network, Number, process,
            control is null ? _cluster.Directory.Find : (_, replica) => control.FindNodeOf(replica))
        {
            Timing = forms.Timing,
            Run = control?.Runs.Ledger.Run ?? 0,
            Accepts = run => control?.Runs.Accepts(run) != false,
        };
        SlowReads? slow = log.DiskReads as SlowReads;
        return new NodeHost(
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
                Catalog = control?.Catalog ?? new(),
                OpenEngine = replica => life.Engines[replica.Group] = OpenEngine(replica.Group, log, slow),
                DiskReads = log.DiskReads,
                OpenLog = (replica, founding, state) => forms.OpenLog(new LogOpening(
                    replica.Group,
                    state,
                    _world.Random,
                    shown => OpenLog(
                        life, log, links, Watched(replica, shown, life.Engines[replica.Group], log), founding))),
                ReachCluster = own => life.Partitions = control?.ReachCluster(own)
                    ?? (forms.Nodes > 1 ? ClusterChannel.Of(_cluster, life) : own),
                Supply = control is null ? null : new SimulatedSupply(this, control, log, _world.Random),
                Voters = control is null ? null : new CatalogVoterPlan(control.Catalog, control.Snapshots),
                CreateChildAsync = child => CreateChildAsync(life, log, child),
                Groups = GroupSettingsOf(process),
                Time = process.Time,
                Clock = forms.HasFaultyNodes && control is not null
                    ? control.Clock
                    : new(process.Time, Limits.ClockOffsetMax, deletionDelayMax: TimeSpan.Zero),
                Random = new Random(_world.Random.Next()),
                Logging = new NodeEvents(_cluster, Number) { IsQuiet = control is null },
                Failed = fault => Stop(life, "a part of the node failed", fault),
                FlushScheduler = process.Scheduler,
                Flushing = forms.Flushing,
                Disks = control?.Fitness.Disks ?? new(life.Id, Space, new(), process.Time),
                TermFloor = () => control?.Runs.Ledger.Current.TermFloor ?? 0,
            });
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

    private SimulatedLog OpenLog(
        NodeLife life, NodeLog log, ReplicaLinks? links, WatchedState state, Membership? founding)
    {
        uint group = state.Replica.Group;
        SimulatedLog simulated = new(log, state.Replica, state)
        {
            LeadsEarly = true,
            IsFickle = (Number + group) % 2 == 0,
            QuorumPatience = log.Timing.Scale(_cluster.QuorumPatience),
            LeaseDuration = _cluster.Forms.LeaseDuration,
            Founding = founding ?? new Membership(),
            Snapshots = life.Control?.Snapshots,
            MayLead = () => life.Control?.Fitness.MayLead != false,
            MustStepDown = members => life.Control?.Fitness.MustStepDown(members) == true,
            Links = links,
            Watch = _cluster.Watch,
            Behind = (replica, start) => _cluster.ReportBehind(group, replica, start),
        };
        life.Logs[group] = simulated;
        Place(state.Replica);
        return simulated;
    }

    /// <summary>What ends the process in production. The injected failures of the disk are expected to, nothing else
    /// is.</summary>
    private void Stop(NodeLife life, string message, Exception cause)
    {
        if (!Disk.SyncFails)
        {
            _cluster.Found(Checker.None, $"{life.Process.Name} stopped itself: {message}: {cause}");
        }

        if (life.Process.IsAlive)
        {
            Kill();
        }
    }
}
