using DynaCluster.Telemetry.Metrics;
using static DynaCluster.Telemetry.Metrics.MetricList;
using static DynaCluster.Telemetry.Metrics.OperationMetricList;
using static DynaCluster.Telemetry.Metrics.StrongMetricList;

namespace DynaCluster.Telemetry.Alerts;

/// <summary>All alert rules. Restarting a node fires none of them.</summary>
public static class AlertList
{
    private const string ArchivePage = "runbooks/archive.md";
    private const string DamagePage = "runbooks/damaged-replica.md";
    private const string Up = "up{job=~\".*dynacluster.*\"}";
    private const string Writes = $"operation=~\"{RequestLabels.Writes}|{RequestLabels.Statements}\"";
    private const string Untaken = $"outcome=~\"{RequestLabels.Throttled}|{RequestLabels.Failed}\"";

    public static IReadOnlyList<AlertDefinition> All { get; } =
    [
        new("NodeNotReady", "A node is not ready, or Prometheus or the other nodes cannot reach it.",
            "runbooks/node-not-ready.md")
        {
            // A pod that is gone is no target any more: only its peers miss it, if any are left.
            Condition = $"{Ready} == 0 or {Up} == 0 or absent({Up}) "
                + $"or (max by (job, peer) ({PeerSilent}) == 1 unless on (job) {Up} == 0)",
            Minutes = 2,
            Summary = "{{ or $labels.instance $labels.peer \"Every node\" }} is down or not ready.",
            IsCritical = true,
        },
        new("NoLeader", "A partition group has no leader.", "runbooks/no-leader.md")
        {
            Condition = $"max by (job, group) ({Leading}) == 0",
            Minutes = 1,
            Summary = "Group {{ $labels.group }} has no leader and cannot accept writes.",
            IsCritical = true,
        },
        new("ReplicaBehind", "A replica is lagging behind its leader.", "runbooks/replica-behind.md")
        {
            Condition = $"{ReplicaBehind} == 1 and on (job, group) {Leading} == 1",
            Minutes = 10,
            Summary = "The replica of group {{ $labels.group }} on {{ $labels.instance }} lags behind its leader.",
        },
        new("GroupsDegraded", "A partition group has too few healthy replicas.", "runbooks/replica-behind.md")
        {
            Condition = $"max by (job) ({GroupsDegraded}) > 0",
            Minutes = 15,
            Summary = "{{ $value }} groups have too few healthy replicas. Run dyna status.",
        },
        new("ReplicaDamaged", "A damaged replica has not been repaired.", DamagePage)
        {
            Condition = $"{ReplicaDamaged} == 1",
            Minutes = 5,
            Summary = "The replica of group {{ $labels.group }} on {{ $labels.instance }} is damaged.",
            IsCritical = true,
        },
        new("ReplicaRepaired", "A replica was repaired in the last hour, or an outvoted store is kept.", DamagePage)
        {
            Condition = $"sum by (job, instance) (increase({ReplicaRepairs}[1h])) > 0 "
                + $"or sum by (job, instance) ({StoresSetAside}) > 0",
            Minutes = 1,
            Summary = "{{ $labels.instance }} had a damaged replica. Check its disk.",
        },
        new("CloneOrRollback", "A node, cluster or region is a clone or was rolled back.", "runbooks/held-node.md")
        {
            Condition = $"{Doubts} > 0",
            Minutes = 2,
            Summary = "{{ $labels.instance }} has found a clone or a rollback. Run dyna status there.",
            IsCritical = true,
        },
        new("InvariantViolated", "Since it started, a node has stopped a step that would have violated an invariant.",
            "runbooks/invariant-violated.md")
        {
            Condition = $"{InvariantViolations} > 0",
            Minutes = 1,
            Summary = "{{ $labels.instance }} has stopped an unsafe step. Search its log for InvariantViolated.",
            IsCritical = true,
        },
        new("LinkFailed", "Two storage nodes cannot reach each other, but others reach both.",
            "runbooks/node-not-ready.md")
        {
            Condition = $"{LinksFailed} > 0",
            Minutes = 2,
            Summary = "{{ $labels.instance }} reaches another node only through a third one.",
        },
        new("DiskSlow", "A node's disk is much slower than its peers' disks.", "runbooks/disk-hangs.md")
        {
            Condition = $"{DiskSlow} == 1",
            Minutes = 5,
            Summary = "{{ $labels.instance }} has given up its leaderships, because its disk is slow.",
        },
        new("DiskFull", "Free disk space is at most twice the reserve.", "runbooks/disk-full.md")
        {
            Condition = $"{DiskFree} <= 2 * {DiskReserve}",
            Minutes = 1,
            Summary = "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space left.",
            IsCritical = true,
        },
        new("DiskHangs", "A log sync has waited more than a second for the disk.", "runbooks/disk-hangs.md")
        {
            Condition = $"{SyncWait} > 1",
            Minutes = 1,
            Summary = "{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for a log sync to disk.",
            IsCritical = true,
        },
        new("WritesRefused", "More than 1% of writes and PartiQL statements fail, or are throttled by overload.",
            "runbooks/writes-rejected.md")
        {
            // A table that exceeds its own limit is no fault of the cluster.
            Condition = $"(sum by (job) (rate({Requests}_count{{{Writes}, {Untaken}}}[2m])) "
                + $"- (sum by (job) (rate({WritesOverLimit}[2m])) or 0 * sum by (job) ({Requests}_count))) "
                + $"/ sum by (job) (rate({Requests}_count{{{Writes}}}[2m])) > 0.01",
            Minutes = 3,
            Summary = "{{ $value | humanizePercentage }} of writes are throttled or fail.",
            IsCritical = true,
        },
        new("IndexLate", "A global secondary index (GSI) is more than a minute behind its table.",
            "runbooks/index-lag.md")
        {
            Condition = $"max by (job, table, index) ({IndexLag}) > 60",
            Minutes = 1,
            Summary = "Index {{ $labels.index }} of table {{ $labels.table }} is "
                + "{{ $value | humanizeDuration }} behind.",
        },
        new("KinesisLate", "A Kinesis destination is more than a minute behind its table.", "runbooks/kinesis.md")
        {
            Condition = $"max by (job, table) ({KinesisLag}) > 60",
            Minutes = 1,
            Summary = "The Kinesis destination of table {{ $labels.table }} is {{ $value | humanizeDuration }} behind.",
        },
        new("KinesisChangesLost", "Changes were discarded instead of being sent to Kinesis.", "runbooks/kinesis.md")
        {
            Condition = $"sum by (job, table) (increase({KinesisRecords}{{result=~\"discarded|oversized\"}}[10m])) > 0",
            Minutes = 0,
            Summary = "The Kinesis destination of table {{ $labels.table }} has missed changes.",
            IsCritical = true,
        },
        new("StreamTrimmedEarly", "Stream records were deleted before their retention ended.", "runbooks/disk-full.md")
        {
            Condition = $"sum by (job) (increase({StreamMetricList.EarlyTrims}[1h])) > 0",
            Minutes = 0,
            Summary = "An operator has discarded stream records.",
        },
        new("ChangesBlockWrites", "A table's writes are rejected, because its changes are kept on a low disk.",
            "runbooks/disk-full.md")
        {
            Condition = $"sum by (job, table, consumer) ({StreamMetricList.BlockedGroups}) > 0",
            Minutes = 0,
            Summary = "Disk space is low, and {{ $labels.table }} keeps changes for the consumer "
                + "{{ $labels.consumer }}. To give them up, run: dyna changes discard {{ $labels.consumer }}"
                + "{{ if ne $labels.consumer `journal` }} {{ $labels.table }}{{ end }}",
            IsCritical = true,
        },
        new("RegionLate", "Replication to another region is more than a minute behind.", "runbooks/region-lag.md")
        {
            Condition = $"max by (job, receiving_region) ({RegionLag}) > 60",
            Minutes = 1,
            Summary = "Replication to region {{ $labels.receiving_region }} is {{ $value | humanizeDuration }} behind.",
        },
        new("StrongQuorumLost", "A region cannot reach a quorum of a stretch cluster.", "runbooks/strong-tables.md")
        {
            Condition = $"max by (job, stretch) ({StrongQuorum}) == 0",
            Minutes = 1,
            Summary = "The strongly consistent tables of {{ $labels.stretch }} reject writes.",
            IsCritical = true,
        },
        new("StrongRegionDown", "A stretch cluster has lost one of its three regions.", "runbooks/strong-tables.md")
        {
            Condition = $"max by (job, stretch) ({StrongRegions}) == 2",
            Minutes = 5,
            Summary = "{{ $labels.stretch }} has two of three regions. Another failure stops its tables.",
        },
        new("StrongReplicaLate", "A replica of a strongly consistent table is more than a minute behind.",
            "runbooks/strong-tables.md")
        {
            Condition = $"max by (job, receiving_region) ({StrongLag}) > 60",
            Minutes = 1,
            Summary = "The replicas in {{ $labels.receiving_region }} are {{ $value | humanizeDuration }} behind.",
        },
        new("ClockOff", "A node's clock offset is more than half of `--clock-offset-max`.",
            "runbooks/clock-offset.md")
        {
            Condition = $"abs({ClockAhead}) > {ClockOffsetMax} / 2",
            Minutes = 5,
            Summary = "The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}.",
        },
        new("DeletionsPostponed", "A node deletes nothing by time, because it cannot trust its clock.",
            "runbooks/clock-offset.md")
        {
            Condition = $"{DeletionsPostponed} == 1",
            Minutes = 5,
            Summary = "{{ $labels.instance }} postpones TTL, stream trimming and the expiry of backups.",
        },
        new("CertificateEnds", "A certificate expires within 14 days, or the node has rejected its new files.",
            "runbooks/certificate-expiry.md")
        {
            Condition = $"{CertificateExpires} < 14 * 86400 or ({CertificateExpires} and {CertificateRefused} == 1)",
            Minutes = 10,
            Summary = "A certificate of {{ $labels.instance }} has no valid replacement and expires in "
                + "{{ $value | humanizeDuration }}.",
        },
        new("ArchiveStale", "A group's changes are over five minutes late in reaching the archive.", ArchivePage)
        {
            Condition = $"max by (job, group) ({ArchiveLag}) "
                + $"> on (job) group_left () max by (job) (5 * {JournalInterval} + 300)",
            Minutes = 10,
            Summary = "The archive is {{ $value | humanizeDuration }} behind group {{ $labels.group }}.",
        },
        new("RecoveryPointOld", "A table's newest recovery point is older than its settings allow.", ArchivePage)
        {
            Condition = $"max by (job, table) ({RecoveryPointAge} > {RecoveryPointLimit})",
            Minutes = 30,
            Summary = "Table {{ $labels.table }} has no recovery point of the last {{ $value | humanizeDuration }}.",
        },
        new("ArchiveFailing", "A node cannot read or write the archive while backups need it.", ArchivePage)
        {
            Condition = $"{ArchiveFailing} == 1",
            Minutes = 5,
            Summary = "{{ $labels.instance }} cannot use the archive.",
        },
        new("JobFailed", "A backup, restore, export, base copy or verification failed in the last hour.", ArchivePage)
        {
            Condition = $"sum by (job, kind) (increase({JobsFailed}[1h])) > 0",
            Minutes = 1,
            Summary = "A job of kind {{ $labels.kind }} has failed.",
        },
        new("JobDelayed", "A job keeps retrying after errors.", ArchivePage)
        {
            Condition = $"max by (job, kind) ({JobsDelayed}) > 0",
            Minutes = 15,
            Summary = "A job of kind {{ $labels.kind }} makes no progress.",
        },
        new("VerificationOverdue", "A table's weekly verification is more than a day late.", ArchivePage)
        {
            Condition = $"max by (job, table) ({RecoveryVerifiedAge}) > 8 * 86400",
            Minutes = 60,
            Summary = "The archive of table {{ $labels.table }} was last verified "
                + "{{ $value | humanizeDuration }} ago.",
        },
        new("VerificationFailed", "The last verification found that the archive differs from a table.", ArchivePage)
        {
            Condition = $"max by (job, table) ({RecoveryMismatch}) == 1",
            Minutes = 1,
            Summary = "The archive of table {{ $labels.table }} differs from the table.",
        },
    ];
}
