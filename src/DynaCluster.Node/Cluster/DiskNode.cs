using System.Diagnostics.Metrics;
using DynaCluster.Consensus;
using DynaCluster.Consensus.Elections;
using DynaCluster.Consensus.Links;
using DynaCluster.Consensus.Logs;
using DynaCluster.Consensus.Loops;
using DynaCluster.Consensus.Snapshots;
using DynaCluster.Model;
using DynaCluster.Model.Files;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Quantities;
using DynaCluster.Node.Control;
using DynaCluster.Node.Hosting;
using DynaCluster.Node.Telemetry;
using DynaCluster.Placement.Catalog;
using DynaCluster.Placement.Runs;
using DynaCluster.Storage.Disks;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Folders;
using DynaCluster.Storage.Rows;
using DynaCluster.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Cluster;

/// <summary>
/// A node on a real disk. Its data directory holds <c>node.id</c> (identity), <c>raftlog/</c> (the log of all groups),
/// <c>groups/N/</c> (each group's state), <c>shelf/</c> (snapshots that other nodes fetch), <c>set-aside/</c> (outvoted
/// stores), <c>probe</c> (times the disk) and <c>ballast</c> (space that is released when the disk is nearly full).
/// </summary>
public sealed class DiskNode
{
    /// <summary>The node warns at startup if less space than this is free above the reserve.</summary>
    private const long LowSpaceWarningBytes = 1024L * 1024 * 1024;

    /// <summary>The id of the node that creates a cluster.</summary>
    public const ulong FounderId = 1;

    private readonly DiskNodeSettings _settings;
    private readonly NodeIdentity _identity;
    private readonly MemberContext _member;
    private readonly ILoggerFactory _logging;
    private readonly DiskShares _shares;
    private readonly DiskReserve _reserve;
    private readonly ReadPool _reads;
    private readonly RocksResources _resources;
    private readonly CacheShares _caches;
    private readonly SegmentLogStore _store;
    private readonly NodeLog _log;
    private readonly ReplicaFolders _folders;
    private readonly DiskReplicaSupply _supply;
    private readonly long _occupiedAtStart;

    /// <summary>Opens the log, or creates it if the data directory is empty.</summary>
    /// <param name="opened">Receives everything that must be closed.</param>
    /// <exception cref="LogStoreException">The log cannot be used; the message says what to do.</exception>
    internal DiskNode(
        DiskNodeSettings settings, NodeIdentity identity, MemberContext member, ILoggerFactory logging,
        ComponentStack opened)
    {
        (_settings, _identity, _member, _logging) = (settings, identity, member, logging);
        (string folder, TimeProvider time) = (settings.Folder, settings.Time);
        _occupiedAtStart = DiskSpace.MeasureOccupied(folder);
        _shares = new DiskShares(MeasureSpace().Room);
        _reserve = opened.AddDisposable(new DiskReserve(MeasureSpace, settings.ReserveBytes, CreateBallast(), time));
        WarnIfDiskSpaceIsLow();
        _reads = ReadPool.For(Environment.ProcessorCount, settings.Memory.HeapBytes);
        LargeReads = ReadPool.ForLargeReads(Environment.ProcessorCount, settings.Memory.HeapBytes);
        Memory = MemoryBudget.OfProcess(settings.Memory.HeapBytes, time);
        _resources = opened.AddDisposable(
            RocksResources.For(settings.Memory, _shares, settings.Keys, settings.Descriptors));
        _caches = opened.AddDisposable(new CacheShares(_resources, settings.CachesRows, settings.Random));
        _store = opened.AddDisposable(
            SegmentLogStore.Open(Path.Combine(folder, "raftlog"), sync: true, _shares.LogSegmentBytes, settings.Keys));
        foreach ((string path, int offset) in _store.Discarded)
        {
            member.Events.TornWriteDiscarded(path, offset);
        }

        _log = new NodeLog(_store, member.Fatal)
        {
            Time = time,
            Timing = settings.Groups.Timing,
            DiskReads = _reads,
            UsesLoops = true,
            ExtraPinnedBytes = ExtraUnflushedBytes,
            LongTailAge = settings.Elasticity.ReplaceAfter is { Ticks: > 0 } age ? age : TimeSpan.MaxValue,
        };
        opened.AddDisposable(new NodeLogThread(_log));
        _folders = new ReplicaFolders(Path.Combine(folder, "groups"), _log, _resources, time);
        Probe = new DiskProbe(
            () => DiskProbe.SyncAsync(Path.Combine(folder, "probe")), () => _log.CommitAge, time,
            fault => member.Fatal("The disk probe failed. Restart the node.", fault))
        {
            IsNeeded = () => settings.IsStorage && member.Catalog.Current.Nodes.Count > 1,
        };
        Transfers = new TransferThrottle(
            settings.TransferBytesPerSecond ?? Limits.TransferBytesPerSecondFor(Environment.ProcessorCount), time);
        Snapshots = opened.AddDisposable(
            new SnapshotStore(identity.Cluster, Path.Combine(folder, "shelf"), time, Transfers, _reads));
        RunLedger ledger = member.Ledger;
        Links = opened.Add(new PeerLinks(
            identity.Cluster, identity.Node, time, logging.CreateLogger<PeerLinks>(), settings.Certificates)
        {
            Run = ledger.Run,
        });
        _supply = opened.AddDisposable(new DiskReplicaSupply(identity.Cluster, Links.Directory, _log, _folders, time)
        {
            Tls = settings.Tls,
            Run = ledger.Run,
            Space = _reserve,
        });
        Encryption = new DiskEncryption(settings, _log, _store, new StoreRebuilder(_folders, settings.Keys, Transfers)
        {
            MayRebuild = () => member.Catalog.Current.MayRebuild(identity.Node),
            Space = _reserve,
        });
    }

    public FreeSpace Space => _reserve;

    /// <summary>The memory budget that all requests of the process share.</summary>
    public MemoryBudget Memory { get; }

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

    public int StoresSetAside => _folders.SetAside.Count;

    internal DiskEncryption Encryption { get; }

    private long ExtraUnflushedBytes => Math.Min(_settings.Memory.ExtraWriteBufferBytes, _shares.ExtraUnflushedBytes);

    /// <inheritdoc cref="INodeEnvironment.OpenHost"/>
    /// <exception cref="FolderRefusedException">A group's directory cannot be used; the message says what to
    /// do.</exception>
    internal NodeHost OpenHost(ClusterParts cluster, ILeaderFitness fitness)
    {
        ObserveLinks(cluster.Own.Metrics.Meter);
        RaftNode raft = new(_log, Links, _settings.Time, Snapshots)
        {
            Fitness = fitness,
            Events = _logging.CreateLogger("DynaCluster.Consensus"),
        };
        TransferThrottle checks = new(
            () => ReplicaChecker.BytesPerSecond(_resources.TableFileBytes, _settings.Groups.CheckInterval),
            _settings.Time);
        NodeSettings settings = HostSettings();
        _resources.ExpectStores(settings.Replicas.Count);
        NodeHost host = new(settings, new NodeParts
        {
            Cluster = cluster,
            Storage = new DiskReplicaStorage(_folders, raft, [checks, Transfers]),
            Supply = _supply,
            Rebuilder = Encryption.Rebuilder,
            Groups = _settings.Groups with
            {
                Vectors = _settings.Groups.Vectors with { Processors = Environment.ProcessorCount },
            },
            Rows = _caches.Rows,
            VectorMemory = new(_caches.VectorBytesMax, _caches.LendToVectors, _settings.Time),
            Memory = Memory,
            Clock = _member.Clock,
            Time = _settings.Time,
            Random = _settings.Random,
            Logging = _logging,
            Failed = fault => _member.Fatal("A partition group failed. Restart the node.", fault),
            DiskReads = _reads,
            LargeReads = LargeReads,
            Flushing = _shares.Flushing with
            {
                TotalBytesMax = _shares.Flushing.TotalBytesMax + ExtraUnflushedBytes,
                Threads = _resources.FlushThreads,
            },
        });
        _member.Components.Start(new StoreTuner(
            _resources, () => cluster.Own.Activity, new(_reserve, _reads, _settings.Time, _member.Failed)));
        LogRetention retention = new(
            _log, RetentionLimits.For(_settings.Memory, _settings.Descriptors, _shares.LogSegmentBytes), _reserve,
            _member.Failed);
        _member.Components.Start(retention);
        host.Metrics.Meter.Observe(StorageMetricList.LogRetained, () => retention.RetainedBytes);
        Observe(host.Metrics); // the host ends these gauges before the stores are closed
        return host;
    }

    /// <summary>Unflushed data does not count as free space, because the next flush will write it.</summary>
    private DiskSpace MeasureSpace()
    {
        DiskSpace space = DiskSpace.Of(_settings.Folder);
        long unflushed = _member.Replicas.UnflushedBytes;
        return space with { Available = space.Available - unflushed, Occupied = _occupiedAtStart };
    }

    private NodeSettings HostSettings() => new()
    {
        ClusterId = _identity.Cluster,
        Region = _settings.Region,
        Account = _settings.Account,
        DataGroups = _identity.DataGroups,
        RequiresCredentials = _settings.RequiresCredentials,
        Throughput = _settings.Throughput,
        DefaultProtection = _settings.DefaultProtection,
        First = _identity.Node == FounderId ? _member.Self : null,
        Replicas = [.. Enumerable.Range(0, _identity.DataGroups + 1).Select(static group => (uint)group)
            .Union(_folders.Groups).Select(FindReplica).OfType<ReplicaPlacement>()],
    };

    private void Observe(NodeMetrics metrics)
    {
        Meter meter = metrics.Meter;
        metrics.ObserveLinks(Links.Counters);
        meter.Observe(MetricList.Syncs, () => _log.CommitCount);
        meter.Observe(MetricList.SyncWait, () => _log.CommitAge.TotalSeconds);
        meter.Observe(MetricList.LogWritten, () => _store.WrittenBytes);
        meter.Observe(MetricList.LogMoved, () => _store.MovedBytes);
        meter.Observe(MetricList.StoresSetAside, () => StoresSetAside);
        if (_settings.IsStorage)
        {
            meter.Observe(MetricList.CacheUsed, () => _resources.CacheUsedBytes);
            meter.Observe(MetricList.CacheLimit, () => _resources.CacheBytes);
            meter.Observe(StorageMetricList.TableFiles, () => _resources.TableFiles);
            meter.Observe(StorageMetricList.OpenTableFilesLimit, () => _resources.OpenTableFilesMax);
            meter.Observe(StorageMetricList.CompactionPace, () => _resources.PacedBytesPerSecond);
            meter.Observe(MetricList.DiskReadsWaiting, () => _reads.Waiting);
            meter.Observe(MetricList.DiskReadsRunning, () => _reads.Running);
            meter.Observe(MetricList.DiskFree, () => _reserve.FreeBytes);
            meter.Observe(MetricList.DiskReserve, () => _reserve.ReserveBytes);
        }
    }

    private void ObserveLinks(Meter meter)
    {
        IEnumerable<LoopWatchdog> loops = RaftLoop.Started.Select(static loop => loop.Watchdog);
        meter.Observe(LinkMetricList.DirectLinks, () => Links.CountLinks(direct: true));
        meter.Observe(LinkMetricList.GrpcLinks, () => Links.CountLinks(direct: false));
        meter.Observe(LinkMetricList.BlockedLoops, () => loops.Sum(static loop => loop.Replacements));
        meter.Observe(
            LinkMetricList.LongestRound,
            () => loops.Select(static loop => loop.LongestRound.TotalSeconds).DefaultIfEmpty().Max());
    }

    private void WarnIfDiskSpaceIsLow()
    {
        if (!_settings.IsStorage)
        {
            return; // this node stores no items
        }

        ILogger<DiskNode> log = _logging.CreateLogger<DiskNode>();
        string free = ByteSize.Describe(_reserve.Space.Available);
        string reserve = ByteSize.Describe(_reserve.ReserveBytes);
        if (_reserve.IsNearlyFull)
        {
            log.DiskIsFull(_settings.Folder, free, reserve);
        }
        else if (_reserve.Space.Available - _reserve.ReserveBytes < LowSpaceWarningBytes)
        {
            log.DiskHasLittleRoom(_settings.Folder, free, reserve);
        }
    }

    private Ballast? CreateBallast()
    {
        long bytes = DiskShares.BallastBytes(_settings.ReserveBytes ?? _shares.ReserveBytes);
        return _settings.HasBallast && bytes > 0 ? new Ballast(Path.Combine(_settings.Folder, "ballast"), bytes) : null;
    }

    /// <summary>
    /// Finds the node's replica of a group at startup. This is the replica that the log records, if any. Otherwise, the
    /// node that created the cluster gets the group's first replica, unless that was retired. The catalog issues
    /// replica ids above those of the first replicas.
    /// </summary>
    private ReplicaPlacement? FindReplica(uint group)
    {
        if (GroupLog.FindIdentity(_store, group) is { } known)
        {
            return new ReplicaPlacement(known);
        }

        if (group > _identity.DataGroups)
        {
            _folders.Sweep(group); // delete the hard links that an interrupted split left
            return null;
        }

        _ = _folders.Current(group); // rejects the start if the group's log is missing
        ulong first = group + 1UL;
        return _identity.Node == FounderId && !GroupLog.IsRetired(_store, group)
            ? new ReplicaPlacement(new ReplicaIdentity(_identity.Cluster, group, first))
            {
                Founding = new Membership(first),
            }
            : null;
    }
}
