using System.Collections.Concurrent;
using DynaCluster.Consensus;
using DynaCluster.Model;
using DynaCluster.Model.Changes;
using DynaCluster.Model.Errors;
using DynaCluster.Model.Flows;
using DynaCluster.Model.Time;
using DynaCluster.Node.Expiry;
using DynaCluster.Node.Groups;
using DynaCluster.Node.Indexes;
using DynaCluster.Node.Items;
using DynaCluster.Node.Kinesis;
using DynaCluster.Node.Recovery;
using DynaCluster.Node.Regions;
using DynaCluster.Node.Sequencing;
using DynaCluster.Node.Splitting;
using DynaCluster.Node.Streams;
using DynaCluster.Node.Telemetry;
using DynaCluster.Node.Transactions;
using DynaCluster.Node.Vectors;
using DynaCluster.Placement.Catalog;
using DynaCluster.Protocol;
using DynaCluster.Routing;
using DynaCluster.Storage.Engines;
using DynaCluster.Storage.Partitions;
using DynaCluster.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace DynaCluster.Node.Hosting;

/// <summary>Opens and closes replicas (state, log, sequencer, schemas) using the node's dependencies.</summary>
internal sealed class ReplicaComposer(NodeSettings settings, NodeParts parts, CatalogView catalog, ILogger events)
    : IDisposable
{
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromSeconds(2);

    private static readonly SchemaEffect[] s_schemaEffects =
    [
        ExpiryGenerations.Change, ShippingPositions.Change, Tombstones.Change, StreamShards.Change,
        JournalRecords.Change, KinesisFeeds.Change, RewindMarks.Change, BulkReceipts.Change,
    ];

    private readonly SemaphoreSlim _reclaiming = new(1);
    private readonly ConcurrentDictionary<uint, ParsedTable> _parsedTables = new();
    private readonly QuestionLimiter _questions = new();

    /// <summary>The replicas that are open and started.</summary>
    public ReplicaTable Replicas => parts.Cluster.Own.Replicas;

    public ChildReplicas Children => field ??= new(parts, Replicas, events);

    public NodeParts Parts => parts;

    public ILogger Events => events;

    public NodeMetrics Metrics => parts.Cluster.Own.Metrics;

    public Flusher Flusher { get; } =
        new(parts.Flushing, parts.Cluster.Disks.Own, parts.Time, parts.FlushScheduler, parts.Failed);

    /// <summary>
    /// Opens a replica's state and creates its components without starting them. If the engine factory throws, the
    /// exception propagates and nothing stays open.
    /// </summary>
    public GroupReplica Compose(ReplicaIdentity identity, Membership? founding, ReplicaCondition condition)
    {
        IStorageEngine engine = parts.Storage.OpenEngine(identity, condition.IsDamaged);
        StateFaults faults = new(
            failure => condition.NoteFailure(failure.Fault, failure.Message),
            failure => Fail(identity, condition, failure));
        try
        {
            PartitionState state = new(identity.Group, engine, parts.Time, faults, parts.Rows);
            GroupReplica replica = Compose(identity, founding, condition, state);
            Flusher.Add(state);
            return replica;
        }
        catch (StoreException)
        {
            engine.Dispose();
            throw;
        }
    }

    /// <summary>A damaged store or a full disk stops only the replica, until its maintenance task reopens it.</summary>
    private void Fail(ReplicaIdentity identity, ReplicaCondition condition, Exception fault)
    {
        if (fault is not StoreException { IsRecoverable: true } failure || parts.Supply is null)
        {
            parts.Failed(fault);
            return;
        }

        if (failure.Fault == StoreFault.DiskFull && !condition.MustReopen)
        {
            parts.Cluster.Disks.Own.NoteFull();
            events.StoreOutOfSpace(identity.Group, failure.Message);
        }

        condition.MustReopen = true;
    }

    private GroupReplica Compose(
        ReplicaIdentity identity, Membership? founding, ReplicaCondition condition, PartitionState state)
    {
        void Failed(Exception fault) => Fail(identity, condition, fault);
        var inFlight = new EntriesInFlight();
        var schemas = new GroupSchemas(state, _parsedTables);
        var changes = new TableSignals();
        state.Changed = changes.Pulse;
        var schemasChanged = new ChangeSignal();
        var backlog = new ChangeBacklog(parts.Groups.IndexBacklogBytesMax);
        Action applied = PulseOnSchemaChange(state, schemasChanged);
        if (identity.Group == CatalogAuthority.Group)
        {
            CatalogSnapshots snapshots = new(state);
            applied = () => catalog.Advance(snapshots.Build());
            applied();
        }

        catalog.Learn(GroupSplitter.SplitsOf(state));
        IReplicatedLog log = parts.Storage.OpenLog(identity, founding, new GroupState(state, inFlight, applied)
        {
            CreateChildAsync = entry => Children.CreateAsync(identity, state, entry),
            Condition = condition,
            Runs = parts.Cluster.Runs,
        });
        GroupClock clock = new(parts.Clock, () => log.Members.IsAlone(identity.Replica));
        var sequencer = new GroupSequencer(new SequencerParts
        {
            Log = log,
            State = state,
            Reads = new StateReads(state, parts.DiskReads, Metrics) { Large = parts.LargeReads ?? parts.DiskReads },
            Schemas = schemas,
            InFlight = inFlight,
            Definitions = table => catalog.Current.Find(table)?.Definition,
            Backlog = backlog,
            Deliveries = new IndexDeliveries(parts.Cluster.Unreachable, () => catalog.Current.Map),
            Disk = new DiskGuard(parts.Cluster.Disks, log, schemas),
            Memory = parts.Memory,
            CountGroups = () => Math.Max(1, catalog.Current.Map?.Count ?? 0),
            HasSafeguards = () => catalog.Current.HasSafeguards,
            Serving = schemasChanged.Pulse,
            SchemaEffects = s_schemaEffects,
            Region = RegionId.Of(settings.Region),
            ClockOffsetMax = parts.Groups.ClockOffsetMax,
            GatheredOperations = parts.Groups.GatheredOperations,
            Sizes = parts.Groups.EntrySizes,
            Timing = parts.Groups.Timing,
            Time = clock,
            Clock = clock,
            Random = parts.Random.Fork(),
            Metrics = Metrics,
            Events = events,
            Failed = Failed,
        });
        GroupCore core = new()
        {
            Log = log,
            State = state,
            Schemas = schemas,
            Sequencer = sequencer,
            Changes = changes,
            SchemasChanged = schemasChanged,
            Backlog = backlog,
            Time = clock,
            Metrics = Metrics,
            Events = events,
            Failed = Failed,
        };
        return Assemble(identity, core, condition);
    }

    private GroupReplica Assemble(ReplicaIdentity identity, GroupCore core, ReplicaCondition condition)
    {
        GroupReplica? replica = null;
        return replica = new GroupReplica(identity, core)
        {
            Condition = condition,
            Retention = new ChangeRetention(core.State, core.Clock)
            {
                Kept = parts.Groups.Streams.Retention,
                Confirmed = table => Confirmed(replica, core, table),
            },
            Regions = new GroupReplication(core, parts.Groups.Regions),
            VectorCodes = new VectorCodeCache(core, parts.VectorMemory, parts.Groups.Vectors),
            Memory = parts.Memory,
            Splitter = new GroupSplitter(core, parts.Random, () => parts.Rebuilder?.Progress?.Group == identity.Group),
        };
    }

    /// <summary>Starts the replica's log, sequencer and background tasks, and makes it available to requests.</summary>
    public async Task StartAsync(GroupReplica replica, CancellationToken token)
    {
        await replica.Log.StartAsync(token);
        replica.Sequencer.Start();
        if (replica.Group != CatalogAuthority.Group)
        {
            replica.BackgroundTasks = CreateBackgroundTasks(replica);
        }

        foreach (BackgroundTask task in replica.BackgroundTasks)
        {
            task.Start();
        }

        Replicas.Show(replica);
    }

    /// <summary>Creates the background tasks of a data group's replica, in start order.</summary>
    private IReadOnlyList<BackgroundTask> CreateBackgroundTasks(GroupReplica replica)
    {
        IPartitionChannel cluster = parts.Cluster.Channel;
        replica.Consumers = new GroupConsumers(replica.Core, new ConsumerParts
        {
            Retention = replica.Retention,
            Cluster = cluster,
            Map = () => catalog.Current.Map,
            Questions = _questions,
            StorePause = parts.Groups.Streams.KeepingPause,
            Random = parts.Random,
        });
        replica.IndexWaits = new IndexWaits(replica.Core, replica.Consumers, replica.Closing.Token);
        return
        [
            new ExpirySweeper(replica.Core, catalog, parts.Groups.Ttl.SweepInterval),
            new LedgerTrimmer(replica.Core, cluster, () => catalog.Current.Map),
            new TransactionResolver(replica.Core, cluster, () => catalog.Current.Map),
            new JournalMarkerTask(replica.Core, parts.Groups.Journal),
            new SplitCleaner(replica.Core, cluster),
            new SpaceReclaimer(replica.Core, parts.FlushScheduler, _reclaiming),
            new DeletionReclaimer(replica.Core, parts, _reclaiming),
            new KinesisDelivery(replica.Core, new(parts.Groups.Kinesis, settings.Region, catalog, parts.Random)),
            replica.VectorCodes,
            replica.Consumers,
        ];
    }

    /// <summary>
    /// Stops a replica and closes all of its resources. Waiting requests end as not applied or unknown. State that was
    /// not flushed is still in the log.
    /// </summary>
    public async Task CloseAsync(GroupReplica replica)
    {
        Replicas.Hide(replica.Group);
        Task served = replica.Gate.CloseAsync();
        await EndRequestsAsync(replica, served);
        await DisposeAsync(replica, served);
        Flusher.Remove(replica.State);
        replica.State.Dispose();
    }

    /// <summary>
    /// Stops the background tasks, gives the requests in progress some time to finish, then ends the remaining ones.
    /// </summary>
    public async Task EndRequestsAsync(GroupReplica replica, Task served)
    {
        await replica.Closing.CancelOnContextAsync();
        await replica.Regions.StopAsync();
        foreach (BackgroundTask task in replica.BackgroundTasks.Reverse())
        {
            await task.DisposeAsync();
        }

        TimeSpan patience = replica.State.HasStopped ? TimeSpan.Zero : s_stopTimeout; // a failed store ends nothing
        try
        {
            await served.WaitAsync(patience, parts.Time);
        }
        catch (TimeoutException)
        {
            // Stopping the sequencer ends the requests that are still waiting.
        }

        await replica.Sequencer.StopAsync(patience);
    }

    /// <summary>Disposes all of the replica's components except its state.</summary>
    public static async Task DisposeAsync(GroupReplica replica, Task served)
    {
        await replica.Log.DisposeAsync();
        await replica.Sequencer.DisposeAsync();
        await served;
        await replica.Core.Reads.CloseAsync();
        replica.Regions.Dispose();
    }

    /// <summary>
    /// Returns a callback to run after entries are applied. It pulses the signal if a table was created, changed or
    /// dropped, or if the group's range changed.
    /// </summary>
    private static Action PulseOnSchemaChange(PartitionState state, ChangeSignal schemasChanged)
    {
        (GroupTables known, ulong epoch) = (state.Tables, state.Meta.RangeEpoch);
        return () =>
        {
            if (!ReferenceEquals(known, state.Tables) || epoch != state.Meta.RangeEpoch)
            {
                (known, epoch) = (state.Tables, state.Meta.RangeEpoch);
                schemasChanged.Pulse();
            }
        };
    }

    /// <summary>Counts bytes that a background check has read, and blocks until it may read more.</summary>
    public void PaceCheck(int bytes, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        Metrics.CheckRead(bytes);
        parts.Storage.PaceCheckAsync(bytes, token).GetAwaiter().GetResult(); // a check has a thread of its own
    }

    /// <summary>
    /// The offset before which all GSI destinations have a table's changes; null if the table has no GSI.
    /// </summary>
    private static ChangeOffset? ConfirmedByIndexes(GroupReplica? replica, GroupSchemas schemas, uint table)
        => schemas.Find(table) is { HasIndexEntries: true }
            ? replica?.Consumers?.ConfirmedOf(table)?.Next ?? default(ChangeOffset)
            : null;

    /// <summary>The offset before which indexes, other regions, the archive and Kinesis have all changes.</summary>
    private static ChangeOffset? Confirmed(GroupReplica? replica, GroupCore core, uint table)
        => new[] { ConfirmedByIndexes(replica, core.Schemas, table), StoredPosition(core, table) }.Min();

    /// <summary>The same without the indexes, whose progress is not stored with each confirmation.</summary>
    public static ChangeOffset? StoredPosition(GroupCore core, uint table) => new[]
    {
        ShippingPositions.Confirmed(core.State, core.Schemas.Find(table)),
        JournalRecords.Confirmed(core.State, table),
        KinesisFeeds.Confirmed(core.State, table),
    }.Min();

    public void Dispose()
    {
        Metrics.Dispose();
        _reclaiming.Dispose();
    }

    /// <summary>Returns how far the GSIs lag behind the groups that this node leads.</summary>
    private List<IndexLag> FindIndexLags()
    {
        bool leads = Replicas.Unordered.Any(static one => one is { IsServing: true, Consumers: not null });
        List<IndexLag> lags = // an idle table has a series too
        [
            .. from table in leads ? catalog.Current.Tables : CatalogTables.Empty
               where table.Schema.HasIndexEntries
               from index in table.Definition.GlobalIndexes
               select new IndexLag(table.Definition.Name, index.Name, default),
        ];
        foreach (GroupReplica replica in Replicas.All.Where(static one => one.IsServing && one.Gate.TryEnter()))
        {
            try
            {
                foreach ((uint table, ChangeLag lag) in replica.Consumers?.Lags ?? [])
                {
                    if (catalog.Current.Find(table)?.Definition is { } definition)
                    {
                        lags.AddRange(definition.GlobalIndexes.Select(
                            index => new IndexLag(definition.Name, index.Name, lag)));
                    }
                }
            }
            catch (StoreException failure) when (failure.IsRecoverable)
            {
                // The replica has recorded the damage, and the next leader reports the lag.
            }
            finally
            {
                replica.Gate.Exit();
            }
        }

        return lags;
    }

    private static CompactionDebt DebtOf(GroupReplica replica)
    {
        if (!replica.Gate.TryEnter())
        {
            return default;
        }

        try
        {
            return replica.State.MeasureDebt();
        }
        finally
        {
            replica.Gate.Exit();
        }
    }

    /// <summary>Registers gauges for the replicas that are open when metrics are collected.</summary>
    public void ObserveReplicas()
    {
        void Observe(MetricDefinition metric, Func<GroupReplica, double> read) => Metrics.Meter.Observe(
            metric, () => Replicas.All.Select(replica => Instruments.Of(read(replica), replica.Group)));
        Observe(MetricList.Queue, static replica => replica.Sequencer.QueueLength);
        Observe(MetricList.Applied, static replica => replica.State.AppliedIndex);
        Observe(MetricList.Committed, static replica => replica.Log.CommitIndex);
        Observe(MetricList.OldestLock, replica => replica.Sequencer.Locks?.AgeOfOldest(parts.Time).TotalSeconds ?? 0);
        Observe(MetricList.CompactionDebt, static replica => DebtOf(replica).Bytes);
        Observe(MetricList.WritePressure, static replica => DebtOf(replica).Pressure);
        Observe(StorageMetricList.SkippedTombstones, static replica => replica.State.SkippedTombstones);
        Observe(MetricList.GroupSize, static replica => replica.MeasureLoad()?.Bytes ?? 0);
        Observe(MetricList.GroupBusy, static replica => replica.MeasureLoad()?.Busy ?? 0);
        Metrics.Meter.Observe(VectorMetricList.CodeCache, () => parts.VectorMemory.UsedBytes);
        if (parts.Rows is { } rows)
        {
            Metrics.Meter.Observe(StorageMetricList.RowCacheSize, () => rows.UsedBytes);
            Metrics.Meter.Observe(StorageMetricList.RowCacheHits, () => rows.Hits);
            Metrics.Meter.Observe(StorageMetricList.RowCacheMisses, () => rows.Misses);
        }

        Metrics.ObserveIndexes(FindIndexLags);
        Metrics.ObserveBlockedTables(() =>
            from replica in Replicas.All
            where replica.IsServing && replica.Core.Disk.IsLow
            from table in catalog.Current.Tables
            select (table.Schema.Name, replica.Core.Disk.FindBlocker(table.Schema, addsData: true)));
        Metrics.Kinesis.Observe(() => Replicas.All
            .SelectMany(static replica => replica.BackgroundTasks.OfType<KinesisDelivery>())
            .SelectMany(static one => one.Lags));
    }
}
