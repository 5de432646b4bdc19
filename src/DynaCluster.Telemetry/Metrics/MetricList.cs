using static DynaCluster.Telemetry.Metrics.MetricKind;

namespace DynaCluster.Telemetry.Metrics;

/// <summary>
/// Every metric of the server. Instruments, graphs and alerts are built from these definitions. After a change,
/// <c>./dev generate metrics</c> regenerates the docs, the dashboard and the rules.
/// </summary>
public static class MetricList
{
    private static readonly List<MetricDefinition> s_all = [];

    public static IReadOnlyList<MetricDefinition> All
        => [.. s_all, .. StorageMetricList.All, .. StreamMetricList.All, .. StrongMetricList.All,
            .. VectorMetricList.All, .. OperationMetricList.All, .. LinkMetricList.All];

    /// <summary>Whose instruments are exported.</summary>
    public static IReadOnlyList<string> Meters { get; } =
        ["DynaCluster*", "System.Runtime", "Microsoft.AspNetCore.Server.Kestrel"];

    public static MetricDefinition Requests { get; } = Add(new(
        Histogram, "dynacluster.request.duration", "s",
        "Time from reading and admitting a request to its response, on the HTTP and gRPC APIs. The outcome is "
            + "`ok`, `throttled`, `refused` (other 4xx errors) or `failed` (5xx errors).", "operation", "outcome")
    {
        DynamoName = "SuccessfulRequestLatency, ThrottledRequests, UserErrors, SystemErrors",
        Buckets = [0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.1, 0.25, 1, 2.5, 10],
    });

    public static MetricDefinition ReadUnits { get; } = Add(new(
        Counter, "dynacluster.consumed_read_capacity_units", "{unit}",
        "Read capacity units consumed, as DynamoDB would bill them, by the table and its indexes.", "table")
    {
        IsObserved = true,
        DynamoName = "ConsumedReadCapacityUnits",
    });

    public static MetricDefinition WriteUnits { get; } = Add(new(
        Counter, "dynacluster.consumed_write_capacity_units", "{unit}",
        "Write capacity units consumed, including those of writes whose condition failed.", "table")
    {
        IsObserved = true,
        DynamoName = "ConsumedWriteCapacityUnits",
    });

    public static MetricDefinition IndexReadUnits { get; } = Add(new(
        Counter, "dynacluster.index.consumed_read_capacity_units", "{unit}",
        "The part of a table's read capacity units that a GSI consumed.",
        "table", "index")
    {
        IsObserved = true,
        DynamoName = "ConsumedReadCapacityUnits",
    });

    public static MetricDefinition IndexWriteUnits { get; } = Add(new(
        Counter, "dynacluster.index.consumed_write_capacity_units", "{unit}",
        "The part of a table's write capacity units that a GSI consumed.",
        "table", "index")
    {
        IsObserved = true,
        DynamoName = "ConsumedWriteCapacityUnits",
    });

    public static MetricDefinition ReplicatedWriteUnits { get; } = Add(new(
        Counter, "dynacluster.replicated_write_capacity_units", "{unit}",
        "Write capacity units consumed by the writes of other regions.",
        "table")
    {
        IsObserved = true,
    });

    public static MetricDefinition ProvisionedReadUnits { get; } = Add(new(
        Gauge, "dynacluster.provisioned_read_capacity_units", "{unit}",
        "Provisioned read units of the tables that this node has served. The index is empty for a table.",
        "table", "index")
    {
        DynamoName = "ProvisionedReadCapacityUnits",
    });

    public static MetricDefinition ProvisionedWriteUnits { get; } = Add(new(
        Gauge, "dynacluster.provisioned_write_capacity_units", "{unit}",
        "Provisioned write units of the tables that this node has served. The index is empty for a table.",
        "table", "index")
    {
        DynamoName = "ProvisionedWriteCapacityUnits",
    });

    public static MetricDefinition ThrottledRequests { get; } = Add(new(
        Counter, "dynacluster.throttled_requests", "{request}",
        "Throttled requests and items of batches, by DynamoDB's reason. The cause is `limit` or `overload`.",
        "table", "index", "reason", "cause")
    {
        IsObserved = true,
        DynamoName = "ReadThrottleEvents, WriteThrottleEvents",
    });

    public static MetricDefinition ForwardedRequests { get; } = Add(new(
        Counter, "dynacluster.forwarded_requests", "{request}",
        "Requests for other regions on a node with `--route-by-region`. The outcome is relayed if the caller got that "
            + "region's response, failed if the request had no effect, and otherwise unknown.", "region", "outcome"));

    public static MetricDefinition WritesOverLimit { get; } = Add(new(
        Counter, "dynacluster.writes_over_limit", "{request}",
        "Writes and PartiQL requests that failed because a table exceeded its own limit."));

    public static MetricDefinition Overloaded { get; } = Add(new(
        Gauge, "dynacluster.overloaded", "{node}",
        "1 while this node throttles tables because it is overloaded, otherwise 0."));

    public static MetricDefinition FailedConditions { get; } = Add(new(
        Counter, "dynacluster.conditional_check_failed_requests", "{request}",
        "Writes whose condition failed.",
        "table")
    {
        IsObserved = true,
        DynamoName = "ConditionalCheckFailedRequests",
    });

    public static MetricDefinition ReturnedItems { get; } = Add(new(
        Counter, "dynacluster.returned_items", "{item}",
        "Items returned by Query, Scan and PartiQL SELECT.",
        "table")
    {
        IsObserved = true,
        DynamoName = "ReturnedItemCount",
    });

    public static MetricDefinition Expired { get; } = Add(new(
        Counter, "dynacluster.time_to_live.deleted_items", "{item}",
        "Items deleted by TTL in the groups that this node leads.", "table")
    {
        DynamoName = "TimeToLiveDeletedItemCount",
    });

    public static MetricDefinition Ready { get; } = Add(new(
        Gauge, "dynacluster.ready", "{node}", "1 while /readyz returns 200, otherwise 0."));

    public static MetricDefinition PeerSilent { get; } = Add(new(
        Gauge, "dynacluster.peer.silent", "{node}",
        "1 while the peer is unreachable from this node, otherwise 0.", "peer"));

    public static MetricDefinition Leading { get; } = Add(new(
        Gauge, "dynacluster.group.leading", "{group}",
        "1 while this node is the group's leader. If the value is 0 on all nodes, the group has no leader.", "group"));

    public static MetricDefinition GroupSize { get; } = Add(new(
        Gauge, "dynacluster.group.size", "By", "Disk space of this node's replica of the group.", "group"));

    public static MetricDefinition GroupBusy { get; } = Add(new(
        Gauge, "dynacluster.group.busy", "{share}",
        "The share of time, from 0 to 1, that the group's sequencer spends on the writes of clients.", "group"));

    public static MetricDefinition ClusterTasks { get; } = Add(new(
        Gauge, "dynacluster.cluster.tasks", "{task}",
        "The drains, replacements, repairs and splits that are `running`, or `waiting` for the reason that `dyna task` "
        + "shows.", "state"));

    public static MetricDefinition ReplicaBehind { get; } = Add(new(
        Gauge, "dynacluster.replica.behind", "{replica}",
        "1 while this node's replica is not yet a voter, has no contact with a leader, or is missing entries "
            + "that were committed a second ago.", "group"));

    public static MetricDefinition GroupsDegraded { get; } = Add(new(
        Gauge, "dynacluster.groups.degraded", "{group}",
        "Groups with fewer healthy replicas than they should have, by the rule of `dyna status --check`. The catalog's "
            + "leader reports it."));

    public static MetricDefinition ReplicaDamaged { get; } = Add(new(
        Gauge, "dynacluster.replica.damaged", "{replica}",
        "1 while this node's replica is damaged, or differs from the others, otherwise 0.", "group"));

    public static MetricDefinition ReplicaRepairs { get; } = AddObserved(new(
        Counter, "dynacluster.replica.repairs", "{repair}",
        "Damaged stores that this node has replaced with a copy of an intact replica."));

    public static MetricDefinition StoresSetAside { get; } = Add(new(
        Gauge, "dynacluster.replica.set_aside", "{store}",
        "Outvoted stores and replaced data directories in this node's `set-aside` directory."));

    public static MetricDefinition Doubts { get; } = Add(new(
        Gauge, "dynacluster.doubts", "{doubt}",
        "Clones and rollbacks of this node, its cluster or its region that may need an operator."));

    public static MetricDefinition Checks { get; } = Add(new(
        Counter, "dynacluster.checks", "{check}",
        "Checks of this node's replicas: `checksums` or `comparison`, with the result `passed`, `damaged` or `failed`.",
        "kind", "result"));

    public static MetricDefinition ChecksRead { get; } = Add(new(
        Counter, "dynacluster.checks.read", "By", "Bytes that background checks have read."));

    public static MetricDefinition DiskSlow { get; } = Add(new(
        Gauge, "dynacluster.disk.slow", "{disk}",
        "1 while this node's disk hangs or is much slower than its peers' disks, otherwise 0."));

    public static MetricDefinition LinksFailed { get; } = Add(new(
        Gauge, "dynacluster.links.failed", "{link}", "Storage nodes that other nodes reach, but this one does not."));

    public static MetricDefinition Committed { get; } = Add(new(
        Gauge, "dynacluster.group.committed", "{entry}",
        "Raft commit index: the last log entry that a quorum has stored.", "group"));

    public static MetricDefinition Applied { get; } = Add(new(
        Gauge, "dynacluster.group.applied", "{entry}",
        "Index of the last log entry that this node has applied.", "group"));

    public static MetricDefinition GroupRequests { get; } = AddObserved(new(
        Counter, "dynacluster.partition.requests", "{request}",
        "Requests that reached partition groups, by kind: write, get, range and others.", "kind"));

    public static MetricDefinition Queue { get; } = Add(new(
        Gauge, "dynacluster.sequencer.queue", "{operation}",
        "Writes that are waiting to be appended to the log.", "group"));

    public static MetricDefinition Throttled { get; } = Add(new(
        Counter, "dynacluster.sequencer.throttled", "{operation}",
        "Writes that were throttled because the queue was full or a GSI was too far behind.", "group")
    {
        DynamoName = "WriteThrottleEvents",
    });

    public static MetricDefinition EntryOperations { get; } = Add(new(
        Histogram, "dynacluster.sequencer.entry.operations", "{operation}",
        "Number of writes per log entry.", "group"));

    public static MetricDefinition EntrySize { get; } = Add(new(
        Histogram, "dynacluster.sequencer.entry.size", "By", "Size of each log entry.", "group"));

    public static MetricDefinition OldestLock { get; } = Add(new(
        Gauge, "dynacluster.transaction.oldest_lock", "s",
        "Age of the oldest item lock held by a transaction that spans groups, usually 0. More than a few "
            + "seconds means that the coordinator group has no leader and the item cannot be written. Run `dyna "
            + "transaction list` for details.", "group"));

    public static MetricDefinition DiskFree { get; } = Add(new(
        Gauge, "dynacluster.disk.free", "By",
        "Free disk space of a storage node, including the space that its ballast file holds."));

    public static MetricDefinition DiskReserve { get; } = Add(new(
        Gauge, "dynacluster.disk.reserve", "By",
        "Disk space that the node keeps in reserve. A group rejects writes that add data unless a quorum of its "
            + "replicas has this much free space."));

    public static MetricDefinition CacheHits { get; } = AddObserved(new(
        Counter, "dynacluster.cache.hits", "{read}",
        "Reads of a group's state, such as an item, a page or the read before a write, that were served from "
            + "memory."));

    public static MetricDefinition CacheMisses { get; } = AddObserved(new(
        Counter, "dynacluster.cache.misses", "{read}",
        "Reads of a group's state that needed a file. The operating system's page cache may still have served them."));

    public static MetricDefinition CacheUsed { get; } = Add(new(
        Gauge, "dynacluster.cache.used", "By", "Size of the blocks, indexes and filters in the block cache."));

    public static MetricDefinition CacheLimit { get; } = Add(new(
        Gauge, "dynacluster.cache.limit", "By", "Capacity of the block cache, which follows from `--memory`."));

    public static MetricDefinition DiskReadsRunning { get; } = Add(new(
        Gauge, "dynacluster.disk.reads.running", "{read}", "Cache misses that are being read from the disk."));

    public static MetricDefinition DiskReadsWaiting { get; } = Add(new(
        Gauge, "dynacluster.disk.reads.waiting", "{read}",
        "Cache misses in the I/O queue. If this stays above 0, the disk cannot keep up."));

    public static MetricDefinition KeyGeneration { get; } = Add(new(
        Gauge, "dynacluster.encryption.generation", "{generation}",
        "Generation of the data keys that encrypt this node's new files. It is 0 if the node is not encrypted."));

    public static MetricDefinition EncryptionPending { get; } = Add(new(
        Gauge, "dynacluster.encryption.pending", "{file}",
        "Stores, log segments and small files of an encrypted node that are still plain or have old data keys."));

    public static MetricDefinition RebuiltBytes { get; } = AddObserved(new(
        Counter, "dynacluster.encryption.rebuilt", "By", "Bytes that were copied into stores with new data keys."));

    public static MetricDefinition CompactionDebt { get; } = Add(new(
        Gauge, "dynacluster.compaction.debt", "By", "Estimated bytes that compactions have yet to rewrite.", "group"));

    public static MetricDefinition WritePressure { get; } = Add(new(
        Gauge, "dynacluster.compaction.pressure", "{pressure}",
        "How far flushes and compactions are behind, from 0 to 1. Above 0, a leader slows its group's writes down.",
        "group"));

    public static MetricDefinition WritesPaused { get; } = Add(new(
        Counter, "dynacluster.compaction.write_delay", "s",
        "Time for which writes were delayed so that flushes and compactions could catch up.", "group"));

    public static MetricDefinition Syncs { get; } = AddObserved(new(
        Counter, "dynacluster.log.syncs", "{sync}",
        "Syncs of the log to disk. One sync covers all writes that were waiting."));

    public static MetricDefinition SyncWait { get; } = Add(new(
        Gauge, "dynacluster.log.sync_wait", "s",
        "How long the current log sync has waited for the disk, or 0 if none is in progress."));

    public static MetricDefinition LogWritten { get; } = AddObserved(new(
        Counter, "dynacluster.log.written", "By", "Bytes written to the log."));

    public static MetricDefinition LogMoved { get; } = AddObserved(new(
        Counter, "dynacluster.log.moved", "By",
        "Bytes of log entries that were rewritten to reclaim the disk space around them."));

    public static MetricDefinition IndexBacklog { get; } = Add(new(
        Gauge, "dynacluster.index.backlog", "By",
        "Size of the changes not yet applied to a global secondary index (GSI), in the groups that this node "
            + "leads. Above 64 MiB in one group, writes to the table are throttled.", "table", "index"));

    public static MetricDefinition IndexLag { get; } = Add(new(
        Gauge, "dynacluster.index.lag", "s",
        "Age of the oldest change not yet applied to a GSI, in the groups that this node leads.", "table", "index"));

    public static MetricDefinition KinesisRecords { get; } = Add(new(
        Counter, "dynacluster.kinesis.records", "{record}",
        "Records for Kinesis destinations. The result is delivered, retried, discarded from the backlog, or oversized.",
        "table", "result"));

    public static MetricDefinition KinesisBacklog { get; } = Add(new(
        Gauge, "dynacluster.kinesis.backlog", "By",
        "Size of the changes not yet sent to Kinesis, in the groups that this node leads.", "table"));

    public static MetricDefinition KinesisLag { get; } = Add(new(
        Gauge, "dynacluster.kinesis.lag", "s",
        "Age of the oldest change not yet sent to Kinesis, in the groups that this node leads.", "table"));

    public static MetricDefinition StreamLag { get; } = Add(new(
        Histogram, "dynacluster.stream.lag", "s",
        "Age of the newest change in each GetRecords response. An empty response counts as 0, because the "
            + "consumer is up to date.", "table")
    {
        Buckets = [0.1, 0.5, 1, 5, 15, 60, 300, 900, 3600, 14_400, 43_200, 86_400],
    });

    public static MetricDefinition RegionLatency { get; } = Add(new(
        Histogram, "dynacluster.replication.latency", "ms",
        "Time from a write to its arrival in another region.", "table", "receiving_region")
    {
        DynamoName = "ReplicationLatency",
    });

    public static MetricDefinition RegionPending { get; } = Add(new(
        Gauge, "dynacluster.replication.pending", "{record}",
        "Changes that another region has not received yet. Sum over all nodes to get the table's total.",
        "table", "receiving_region")
    {
        DynamoName = "PendingReplicationCount",
    });

    public static MetricDefinition RegionLag { get; } = Add(new(
        Gauge, "dynacluster.replication.lag", "s",
        "Age of the oldest change that another region has not received. It grows while replication is stalled.",
        "table", "receiving_region"));

    public static MetricDefinition StampsAhead { get; } = Add(new(
        Counter, "dynacluster.region.stamps_ahead", "{item}",
        "Item versions from other regions whose timestamps are further in the future than the allowed clock "
            + "offset. They win over later writes, so correct the faulty clock.", "group"));

    public static MetricDefinition ArchiveLag { get; } = Add(new(
        Gauge, "dynacluster.archive.lag", "s",
        "Time since the point up to which a group's recorded changes are in the archive. The group's leader reports "
            + "it. It normally reaches `--journal-interval`, or five times that while the group is idle.", "group"));

    public static MetricDefinition JournalInterval { get; } = Add(new(
        Gauge, "dynacluster.archive.journal_interval", "s", "The value of `--journal-interval`."));

    public static MetricDefinition ArchiveFailing { get; } = Add(new(
        Gauge, "dynacluster.archive.failing", "{node}",
        "1 while a job, a backup schedule or point-in-time recovery needs the archive and this node cannot read or "
            + "write it, otherwise 0."));

    public static MetricDefinition ArchiveWritten { get; } = AddObserved(new(
        Counter, "dynacluster.archive.written", "By", "Total size of the files that this node wrote to the archive."));

    public static MetricDefinition JobsOpen { get; } = Add(new(
        Gauge, "dynacluster.jobs.open", "{job}",
        "Jobs of the cluster that have not ended; every node reports the same number. The kind is `backup`, "
            + "`restore`, `export`, `base_copy`, `verify` or `bulk_put`.", "kind"));

    public static MetricDefinition JobsDelayed { get; } = Add(new(
        Gauge, "dynacluster.jobs.delayed", "{job}",
        "Open jobs that are retrying after an error; every node reports the same number.", "kind"));

    public static MetricDefinition JobsFailed { get; } = AddObserved(new(
        Counter, "dynacluster.jobs.failed", "{job}", "Jobs that failed on this node.", "kind"));

    public static MetricDefinition BulkPutRecords { get; } = AddObserved(new(
        Counter, "dynacluster.bulk_put.records", "{record}",
        "Records of bulk puts that this node has processed. The outcome is `written`, `failed`, or `skipped` for a "
            + "false condition.", "outcome"));

    public static MetricDefinition RecoveryVerifiedAge { get; } = Add(new(
        Gauge, "dynacluster.recovery.verified_age", "s",
        "Time since the archive was last compared with the table, or else since the table's first base copy. The "
            + "comparison runs weekly.", "table"));

    public static MetricDefinition RecoveryMismatch { get; } = Add(new(
        Gauge, "dynacluster.recovery.mismatch", "{table}",
        "1 if the last comparison found that the archive differs from the table, otherwise 0.", "table"));

    public static MetricDefinition RecoveryUnprotected { get; } = Add(new(
        Gauge, "dynacluster.recovery.unprotected", "{table}",
        "1 while a table has point-in-time recovery enabled but no recovery window, because there is no shared "
            + "archive or its first base copy is not complete; otherwise 0.", "table"));

    public static MetricDefinition ClockAhead { get; } = Add(new(
        Gauge, "dynacluster.clock.ahead", "s",
        "Offset of this node's clock from the cluster's median clock. The true offset is at least this large. A "
            + "positive value means ahead, and a negative value means behind."));

    public static MetricDefinition DeletionsPostponed { get; } = Add(new(
        Gauge, "dynacluster.clock.deletions_postponed", "{node}",
        "1 while this node postpones deletions by time, because its clock has jumped or no quorum agrees with it."));

    public static MetricDefinition ClockOffsetMax { get; } = Add(new(
        Gauge, "dynacluster.clock.offset_max", "s",
        "The value of `--clock-offset-max`. A node with a larger clock offset transfers its leaderships and "
            + "declines new ones."));

    public static MetricDefinition Connects { get; } = AddObserved(new(
        Counter, "dynacluster.links.connects", "{connection}",
        "Connections that this node has opened to other nodes. Continuous growth indicates an unstable link."));

    public static MetricDefinition MessagesSent { get; } = AddObserved(new(
        Counter, "dynacluster.links.messages.sent", "{message}",
        "Messages sent to other nodes. One message carries all frames that were waiting."));

    public static MetricDefinition FramesSent { get; } = AddObserved(new(
        Counter, "dynacluster.links.frames.sent", "{frame}", "Frames sent to other nodes."));

    public static MetricDefinition FramesReceived { get; } = AddObserved(new(
        Counter, "dynacluster.links.frames.received", "{frame}", "Frames received from other nodes."));

    public static MetricDefinition FramesRefused { get; } = AddObserved(new(
        Counter, "dynacluster.links.frames.refused", "{frame}",
        "Frames that this node rejected, and responses that did not match their request. It rises briefly at restarts "
            + "and splits. A steady rise means a node of another cluster, a replaced replica or a faulty link."));

    public static MetricDefinition RepliesDropped { get; } = AddObserved(new(
        Counter, "dynacluster.links.replies.dropped", "{frame}",
        "Responses to other nodes that were dropped because there was no buffer space or no connection."));

    public static MetricDefinition BytesSent { get; } = AddObserved(new(
        Counter, "dynacluster.links.sent", "By", "Total size of the frames sent to other nodes."));

    public static MetricDefinition BytesReceived { get; } = AddObserved(new(
        Counter, "dynacluster.links.received", "By", "Total size of the frames received from other nodes."));

    public static MetricDefinition CacheReads { get; } = AddObserved(new(
        Counter, "dynacluster.read_cache.reads", "{read}",
        "Eventually consistent reads of one key, or of one group's part of a page, on a node with `--cache`. "
            + "The result is hit, miss, or bypass if the cache could not be used.", "result"));

    public static MetricDefinition CacheSize { get; } = AddObserved(new(
        Gauge, "dynacluster.read_cache.size", "By", "Memory of the entries in the cache of `--cache`."));

    public static MetricDefinition DaxConnections { get; } = AddObserved(new(
        Gauge, "dynacluster.dax.connections", "{connection}", "Open connections of DAX clients."));

    public static MetricDefinition DaxMalformed { get; } = AddObserved(new(
        Counter, "dynacluster.dax.malformed", "{connection}",
        "DAX connections that were closed because a request was malformed or too large."));

    public static MetricDefinition AuthRefusals { get; } = AddObserved(new(
        Counter, "dynacluster.auth.refusals", "{request}",
        "Requests without a valid signature or the required permission. With `--auth observe`, they are counted "
            + "but still served."));

    public static MetricDefinition AuditWritten { get; } = AddObserved(new(
        Counter, "dynacluster.audit.written", "{line}", "Lines written to the audit log."));

    public static MetricDefinition AuditDropped { get; } = AddObserved(new(
        Counter, "dynacluster.audit.dropped", "{line}",
        "Lines of the audit log that were lost, because the disk was too slow or could not be written."));

    public static MetricDefinition CertificateExpires { get; } = Add(new(
        Gauge, "dynacluster.certificate.expires", "s", "Time until the certificate in use expires.", "certificate"));

    public static MetricDefinition CertificateRefused { get; } = Add(new(
        Gauge, "dynacluster.certificate.refused", "{certificate}",
        "1 while the node cannot use a certificate's files, otherwise 0.", "certificate"));

    public static MetricDefinition HeapLimit { get; } = Add(new(
        Gauge, "dynacluster.heap.limit", "By",
        "Maximum size of the managed heap. The memory limits of caches and requests are derived from it."));

    public static MetricDefinition Processor { get; } = AddObserved(new(
        Counter, "dotnet.process.cpu.time", "s", "CPU time used by the process.", "cpu_mode"));

    public static MetricDefinition Memory { get; } = Add(new(
        Gauge, "dotnet.process.memory.working_set", "By", "Resident memory of the process."));

    private static MetricDefinition AddObserved(MetricDefinition counter) => Add(counter with { IsObserved = true });

    private static MetricDefinition Add(MetricDefinition metric)
    {
        s_all.Add(metric);
        return metric;
    }
}
