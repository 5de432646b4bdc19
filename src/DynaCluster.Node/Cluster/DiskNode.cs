using System.Diagnostics.Metrics;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Quantities;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// A node on a real disk. Its data directory holds <c>node.id</c> (identity), <c>raftlog/</c> (the log of all groups),
/// <c>groups/N/</c> (each group's state), <c>shelf/</c> (snapshots that other nodes fetch), <c>set-aside/</c> (outvoted
/// stores), <c>probe</c> (times the disk) and <c>ballast</c> (space that is released when the disk is nearly full).
/// </summary>
public sealed class DiskNode : IAsyncDisposable
{
    /// <summary>The rate at which a node's background checks read.</summary>
    private const long CheckBytesPerSecond = 16 * 1024 * 1024;

    /// <summary>The node warns at startup if less space than this is free above the reserve.</summary>
    private const long LowSpaceWarningBytes = 1024L * 1024 * 1024;

    /// <summary>The id of the node that creates a cluster.</summary>
    public const ulong FounderId = 1;

    private readonly NodeIdentity _identity;
    private readonly RocksResources _resources;
    private readonly SegmentLogStore _store;
    private readonly NodeLogThread _logThread;
    private readonly DiskReplicaSupply _supply;
    private readonly DiskReserve _reserve;
    private readonly ReadPool _reads;
    private readonly SetAsideStores _setAside;
    private readonly TransferThrottle _checks;
    private readonly long _occupiedAtStart;
    private readonly NodeHost? _host;
    private bool _disposed;

    private DiskNode(DiskNodeSettings settings, DiskNodeParts parts, ILoggerFactory logging, FatalStop fatal)
    {
        string folder = settings.Folder;
        _identity = parts.Identity;
        Guid cluster = _identity.Cluster;
        _occupiedAtStart = DiskSpace.MeasureOccupied(folder);
        var shares = new DiskShares(SpaceFor(folder).Room);
        _reserve = new DiskReserve(
            () => SpaceFor(folder), settings.ReserveBytes, BallastOf(settings, shares), settings.Time);
        Disks = new ClusterDisks(_identity.Node, _reserve, parts.Catalog, settings.Time);
        WarnIfDiskSpaceIsLow(settings, logging);
        _reads = ReadPool.For(Environment.ProcessorCount, settings.Memory.HeapBytes);
        LargeReads = ReadPool.ForLargeReads(Environment.ProcessorCount, settings.Memory.HeapBytes);
        _resources = RocksResources.For(settings.Memory, shares, settings.Keys);
        _store = SegmentLogStore.Open(
            Path.Combine(folder, "raftlog"), sync: true, shares.LogSegmentBytes, settings.Keys);
        NodeLog log = new(_store, fatal) { Time = settings.Time, Timing = settings.Groups.Timing, DiskReads = _reads };
        _logThread = new NodeLogThread(log);
        var replicas = new ReplicaFolders(Path.Combine(folder, "groups"), log, _resources, settings.Time)
        {
            Installing = group => (group > _identity.DataGroups ? settings.TakingSplitGroup : null)?.Invoke(),
        };
        _setAside = replicas.SetAside;
        _checks = new TransferThrottle(CheckBytesPerSecond, settings.Time);
        Probe = CreateProbe(settings, parts, log, fatal);
        Links = new PeerLinks(
            cluster, _identity.Node, settings.Time, logging.CreateLogger<PeerLinks>(), settings.Certificates)
        {
            Runs = parts.Runs,
        };
        Transfers = new TransferThrottle(Limits.SnapshotBytesPerSecond, settings.Time);
        Snapshots = new SnapshotStore(cluster, Path.Combine(folder, "shelf"), settings.Time, Transfers, _reads);
        var raft = new RaftNode(log, Links, settings.Time, Snapshots)
        {
            MayLead = parts.MayLead,
            MustStepDown = parts.MustStepDown,
            PausesFollower = parts.PausesFollower,
            Events = logging.CreateLogger("DynaCluster.Consensus"),
        };
        _supply = new DiskReplicaSupply(cluster, Links.Directory, log, replicas, settings.Time)
        {
            Tls = settings.Tls,
            Run = parts.Runs.Own,
            Space = _reserve,
        };
        Encryption = new DiskEncryption(settings, log, _store, new StoreRebuilder(replicas, settings.Keys, Transfers)
        {
            MayRebuild = () => parts.Catalog.Current.MayRebuild(_identity.Node),
            Space = _reserve,
        });
        try
        {
            _host = new NodeHost(
                HostSettings(settings, parts, replicas),
                HostParts(settings, parts, (replicas, raft, shares), logging, fatal));
            Observe(_host.Metrics.Meter, log, settings.IsStorage);
            _host.Metrics.ObserveLinks(Links.Counters);

            // Make the directory entry of groups/ durable, because the log may trim entries once they are flushed
            // there.
            DurableFile.SyncFolder(folder);
        }
        catch
        {
            CloseStores();
            throw;
        }
    }

    public ClusterDisks Disks { get; }

    /// <summary>The fair queue in which long pages are read and encoded.</summary>
    public ReadScheduler LargeReads { get; }

    /// <summary>The Raft connections to the nodes that host the other replicas.</summary>
    public PeerLinks Links { get; }

    /// <summary>The snapshots that other nodes fetch from this one.</summary>
    public SnapshotStore Snapshots { get; }

    /// <summary>Limits the combined rate of snapshots and backups.</summary>
    public TransferThrottle Transfers { get; }

    /// <summary>The caller starts and stops it.</summary>
    public DiskProbe Probe { get; }

    public int StoresSetAside => _setAside.Count;

    internal DiskEncryption Encryption { get; }

    public NodeHost Host => _host!; // set by the constructor

    /// <summary>
    /// Opens the stores in the data directory, or creates them if it is empty. Does not start the node.
    /// </summary>
    /// <param name="fatal">Ends the process when a component cannot continue safely.</param>
    /// <exception cref="FolderRefusedException">A group's directory cannot be used; the message says what to
    /// do.</exception>
    /// <exception cref="LogStoreException">The log cannot be used; the message says what to do.</exception>
    public static DiskNode Open(
        DiskNodeSettings settings, DiskNodeParts parts, ILoggerFactory logging, FatalStop fatal)
        => new(settings, parts, logging, fatal);

    /// <inheritdoc cref="NodeHost.StartAsync(CancellationToken)"/>
    public Task StartAsync(CancellationToken token) => Host.StartAsync(token);

    public async ValueTask DisposeAsync()
    {
        if (!_disposed)
        {
            _disposed = true;
            await Host.DisposeAsync();
            _supply.Dispose();
            await Links.DisposeAsync();
            Snapshots.Dispose();
            CloseStores();
        }
    }

    /// <summary>
    /// Measures the disk. Unflushed data does not count as free space, because the next flush will write it.
    /// </summary>
    private DiskSpace SpaceFor(string folder)
    {
        DiskSpace space = DiskSpace.Of(folder);
        return space with { Available = space.Available - (_host?.UnflushedBytes ?? 0), Occupied = _occupiedAtStart };
    }

    private NodeParts HostParts(
        DiskNodeSettings settings, DiskNodeParts parts,
        (ReplicaFolders Replicas, RaftNode Raft, DiskShares Shares) own, ILoggerFactory logging, FatalStop fatal)
        => new()
        {
            Catalog = parts.Catalog,
            OpenEngine = own.Replicas.OpenState,
            OpenDamagedEngine = replica => own.Replicas.OpenState(replica, compacts: false),
            Clock = parts.Clock ?? new(settings.Time, settings.Groups.ClockOffsetMax, settings.Groups.DeletionDelayMax),
            PaceCheck = (bytes, token) => PaceCheckAsync(bytes, token).GetAwaiter().GetResult(), // on its own thread
            OpenLog = (replica, founding, state) => new RaftGroup(
                own.Raft, replica, founding ?? new Membership(), state, own.Replicas.Current(replica.Group)),
            Supply = _supply,
            CreateChildAsync = own.Replicas.CreateChildAsync,
            Rebuilder = Encryption.Rebuilder,
            Voters = parts.Voters(Snapshots),
            ReachCluster = parts.ReachCluster,
            AskNodesAsync = parts.AskNodesAsync,
            Groups = settings.Groups with
            {
                Vectors = settings.Groups.Vectors with { Processors = Environment.ProcessorCount },
            },
            VectorMemory = new(settings.Memory.CacheBytes / 2, _resources.LendCache, settings.Time),
            Memory = parts.Memory ?? MemoryBudget.OfProcess(settings.Memory.HeapBytes, settings.Time),
            Time = settings.Time,
            Random = settings.Random,
            Logging = logging,
            Failed = fault => fatal("A partition group failed. Restart the node.", fault),
            Disks = Disks,
            DiskReads = _reads,
            LargeReads = LargeReads,
            Flushing = own.Shares.Flushing,
            TermFloor = parts.TermFloor,
        };

    private async Task PaceCheckAsync(int bytes, CancellationToken token)
    {
        await _checks.WaitAsync(bytes, token);
        await Transfers.WaitAsync(bytes, token);
    }

    private static DiskProbe CreateProbe(DiskNodeSettings settings, DiskNodeParts parts, NodeLog log, FatalStop fatal)
        => new(
            () => DiskProbe.SyncAsync(Path.Combine(settings.Folder, "probe")), () => log.CommitAge, settings.Time,
            fault => fatal("The disk probe failed. Restart the node.", fault))
        {
            IsNeeded = () => settings.IsStorage && parts.Catalog.Current.Nodes.Count > 1,
        };

    private NodeSettings HostSettings(DiskNodeSettings settings, DiskNodeParts parts, ReplicaFolders folders) => new()
    {
        ClusterId = _identity.Cluster,
        Region = settings.Region,
        Account = settings.Account,
        DataGroups = _identity.DataGroups,
        RequiresCredentials = settings.RequiresCredentials,
        Throughput = settings.Throughput,
        DefaultProtection = settings.DefaultProtection,
        First = _identity.Node == FounderId ? parts.Definition : null,
        Replicas = [.. Enumerable.Range(0, _identity.DataGroups + 1).Select(static group => (uint)group)
            .Union(folders.Groups).Select(group => FindReplica(group, folders)).OfType<ReplicaPlacement>()],
    };

    private void Observe(Meter meter, NodeLog log, bool isStorage)
    {
        meter.Observe(MetricList.Syncs, () => log.CommitCount);
        meter.Observe(MetricList.SyncWait, () => log.CommitAge.TotalSeconds);
        meter.Observe(MetricList.LogWritten, () => _store.WrittenBytes);
        meter.Observe(MetricList.LogMoved, () => _store.MovedBytes);
        if (isStorage)
        {
            meter.Observe(MetricList.CacheUsed, () => _disposed ? 0 : _resources.CacheUsedBytes);
            meter.Observe(MetricList.CacheLimit, () => _resources.CacheBytes);
            meter.Observe(MetricList.DiskReadsWaiting, () => _reads.Waiting);
            meter.Observe(MetricList.DiskReadsRunning, () => _reads.Running);
            meter.Observe(MetricList.DiskFree, () => _reserve.FreeBytes);
            meter.Observe(MetricList.DiskReserve, () => _reserve.ReserveBytes);
        }
    }

    private void WarnIfDiskSpaceIsLow(DiskNodeSettings settings, ILoggerFactory logging)
    {
        if (!settings.IsStorage)
        {
            return; // this node stores no items
        }

        ILogger<DiskNode> log = logging.CreateLogger<DiskNode>();
        string free = ByteSize.Describe(_reserve.Space.Available);
        string reserve = ByteSize.Describe(_reserve.ReserveBytes);
        if (_reserve.IsNearlyFull)
        {
            log.DiskIsFull(settings.Folder, free, reserve);
        }
        else if (_reserve.Space.Available - _reserve.ReserveBytes < LowSpaceWarningBytes)
        {
            log.DiskHasLittleRoom(settings.Folder, free, reserve);
        }
    }

    private static Ballast? BallastOf(DiskNodeSettings settings, DiskShares shares)
    {
        long bytes = DiskShares.BallastBytes(settings.ReserveBytes ?? shares.ReserveBytes);
        return settings.HasBallast && bytes > 0 ? new Ballast(Path.Combine(settings.Folder, "ballast"), bytes) : null;
    }

    /// <summary>
    /// Finds the node's replica of a group at startup. This is the replica that the log records, if any. Otherwise, the
    /// node that created the cluster gets the group's first replica, unless that was retired. The catalog issues
    /// replica ids above those of the first replicas.
    /// </summary>
    private ReplicaPlacement? FindReplica(uint group, ReplicaFolders folders)
    {
        if (GroupLog.FindIdentity(_store, group) is { } known)
        {
            return new ReplicaPlacement(known);
        }

        if (group > _identity.DataGroups)
        {
            folders.Sweep(group); // delete the hard links that an interrupted split left
            return null;
        }

        _ = folders.Current(group); // rejects the start if the group's log is missing
        ulong first = group + 1UL;
        return _identity.Node == FounderId && !GroupLog.IsRetired(_store, group)
            ? new ReplicaPlacement(new ReplicaIdentity(_identity.Cluster, group, first))
            {
                Founding = new Membership(first),
            }
            : null;
    }

    private void CloseStores()
    {
        _logThread.Dispose();
        _store.Dispose();
        _resources.Dispose();
        _reserve.Dispose();
    }
}
