using DynaCluster.Consensus;
using DynaCluster.Consensus.Logs;
using DynaCluster.Model.Flows;
using DynaCluster.Protocol;
using DynaCluster.Simulation.Checkers;
using DynaCluster.Simulation.Disks;
using DynaCluster.Simulation.Logs;
using DynaCluster.Simulation.Worlds;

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

        NodeLife life = new(process, Number) { Groups = GroupSettingsOf(process) };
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
            await (life.Control?.Member.DisposeAsync() ?? host.DisposeAsync());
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
            NodeDefinition? joined = _cluster.Forms.HasController ? await JoinAsync(life) : null;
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
            await (joined is null ? StartScriptedAsync(life) : StartMemberAsync(life, joined));
            life.IsReady = true;
            life.Replicator = _cluster.Replicates?.Invoke(life);
            life.Replicator?.Start();
            life.Jobs = _cluster.Forms.Backups is { } backups ? ComposeJobs(life, life.Host!, backups) : null;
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
