# Written by ./dev generate metrics from src/DynaCluster.Telemetry.
# Each cluster is a job of its own, with dynacluster in its name.
groups:
  - name: dynacluster
    rules:
      - alert: DynaClusterNodeNotReady
        expr: 'dynacluster_ready == 0 or up{job=~".*dynacluster.*"} == 0 or absent(up{job=~".*dynacluster.*"}) or (max by (job, peer) (dynacluster_peer_silent) == 1 unless on (job) up{job=~".*dynacluster.*"} == 0)'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ or $labels.instance $labels.peer "Every node" }} is down or not ready.'
          runbook: docs/runbooks/node-not-ready.md
      - alert: DynaClusterNoLeader
        expr: 'max by (job, group) (dynacluster_group_leading) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Group {{ $labels.group }} has no leader and cannot accept writes.'
          runbook: docs/runbooks/no-leader.md
      - alert: DynaClusterReplicaBehind
        expr: 'dynacluster_replica_behind == 1 and on (job, group) dynacluster_group_leading == 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The replica of group {{ $labels.group }} on {{ $labels.instance }} lags behind its leader.'
          runbook: docs/runbooks/replica-behind.md
      - alert: DynaClusterGroupsDegraded
        expr: 'max by (job) (dynacluster_groups_degraded) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} groups have too few healthy replicas. Run dyna status.'
          runbook: docs/runbooks/replica-behind.md
      - alert: DynaClusterReplicaDamaged
        expr: 'dynacluster_replica_damaged == 1'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The replica of group {{ $labels.group }} on {{ $labels.instance }} is damaged.'
          runbook: docs/runbooks/damaged-replica.md
      - alert: DynaClusterReplicaRepaired
        expr: 'sum by (job, instance) (increase(dynacluster_replica_repairs_total[1h])) > 0 or sum by (job, instance) (dynacluster_replica_set_aside) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} had a damaged replica. Check its disk.'
          runbook: docs/runbooks/damaged-replica.md
      - alert: DynaClusterCloneOrRollback
        expr: 'dynacluster_doubts > 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has found a clone or a rollback. Run dyna status there.'
          runbook: docs/runbooks/held-node.md
      - alert: DynaClusterInvariantViolated
        expr: 'dynacluster_invariant_violations_total > 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has stopped an unsafe step. Search its log for InvariantViolated.'
          runbook: docs/runbooks/invariant-violated.md
      - alert: DynaClusterLinkFailed
        expr: 'dynacluster_links_failed > 0'
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} reaches another node only through a third one.'
          runbook: docs/runbooks/node-not-ready.md
      - alert: DynaClusterDiskSlow
        expr: 'dynacluster_disk_slow == 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has given up its leaderships, because its disk is slow.'
          runbook: docs/runbooks/disk-hangs.md
      - alert: DynaClusterDiskFull
        expr: 'dynacluster_disk_free_bytes <= 2 * dynacluster_disk_reserve_bytes'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space left.'
          runbook: docs/runbooks/disk-full.md
      - alert: DynaClusterDiskHangs
        expr: 'dynacluster_log_sync_wait_seconds > 1'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for a log sync to disk.'
          runbook: docs/runbooks/disk-hangs.md
      - alert: DynaClusterWritesRefused
        expr: '(sum by (job) (rate(dynacluster_request_duration_seconds_count{operation=~"PutItem|UpdateItem|DeleteItem|BatchWriteItem|TransactWriteItems|Load|ExecuteStatement|BatchExecuteStatement|ExecuteTransaction", outcome=~"throttled|failed"}[2m])) - (sum by (job) (rate(dynacluster_writes_over_limit_total[2m])) or 0 * sum by (job) (dynacluster_request_duration_seconds_count))) / sum by (job) (rate(dynacluster_request_duration_seconds_count{operation=~"PutItem|UpdateItem|DeleteItem|BatchWriteItem|TransactWriteItems|Load|ExecuteStatement|BatchExecuteStatement|ExecuteTransaction"}[2m])) > 0.01'
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of writes are throttled or fail.'
          runbook: docs/runbooks/writes-rejected.md
      - alert: DynaClusterIndexLate
        expr: 'max by (job, table, index) (dynacluster_index_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Index {{ $labels.index }} of table {{ $labels.table }} is {{ $value | humanizeDuration }} behind.'
          runbook: docs/runbooks/index-lag.md
      - alert: DynaClusterKinesisLate
        expr: 'max by (job, table) (dynacluster_kinesis_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The Kinesis destination of table {{ $labels.table }} is {{ $value | humanizeDuration }} behind.'
          runbook: docs/runbooks/kinesis.md
      - alert: DynaClusterKinesisChangesLost
        expr: 'sum by (job, table) (increase(dynacluster_kinesis_records_total{result=~"discarded|oversized"}[10m])) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'The Kinesis destination of table {{ $labels.table }} has missed changes.'
          runbook: docs/runbooks/kinesis.md
      - alert: DynaClusterStreamTrimmedEarly
        expr: 'sum by (job) (increase(dynacluster_stream_early_trims_total[1h])) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'An operator has discarded stream records.'
          runbook: docs/runbooks/disk-full.md
      - alert: DynaClusterChangesBlockWrites
        expr: 'sum by (job, table, consumer) (dynacluster_changes_blocked_groups) > 0'
        for: 0m
        labels:
          severity: critical
        annotations:
          summary: 'Disk space is low, and {{ $labels.table }} keeps changes for the consumer {{ $labels.consumer }}. To give them up, run: dyna changes discard {{ $labels.consumer }}{{ if ne $labels.consumer `journal` }} {{ $labels.table }}{{ end }}'
          runbook: docs/runbooks/disk-full.md
      - alert: DynaClusterRegionLate
        expr: 'max by (job, receiving_region) (dynacluster_replication_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Replication to region {{ $labels.receiving_region }} is {{ $value | humanizeDuration }} behind.'
          runbook: docs/runbooks/region-lag.md
      - alert: DynaClusterStrongQuorumLost
        expr: 'max by (job, stretch) (dynacluster_strong_quorum) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The strongly consistent tables of {{ $labels.stretch }} reject writes.'
          runbook: docs/runbooks/strong-tables.md
      - alert: DynaClusterStrongRegionDown
        expr: 'max by (job, stretch) (dynacluster_strong_regions) == 2'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.stretch }} has two of three regions. Another failure stops its tables.'
          runbook: docs/runbooks/strong-tables.md
      - alert: DynaClusterStrongReplicaLate
        expr: 'max by (job, receiving_region) (dynacluster_strong_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The replicas in {{ $labels.receiving_region }} are {{ $value | humanizeDuration }} behind.'
          runbook: docs/runbooks/strong-tables.md
      - alert: DynaClusterClockOff
        expr: 'abs(dynacluster_clock_ahead_seconds) > dynacluster_clock_offset_max_seconds / 2'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}.'
          runbook: docs/runbooks/clock-offset.md
      - alert: DynaClusterDeletionsPostponed
        expr: 'dynacluster_clock_deletions_postponed == 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} postpones TTL, stream trimming and the expiry of backups.'
          runbook: docs/runbooks/clock-offset.md
      - alert: DynaClusterCertificateEnds
        expr: 'dynacluster_certificate_expires_seconds < 14 * 86400 or (dynacluster_certificate_expires_seconds and dynacluster_certificate_refused == 1)'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A certificate of {{ $labels.instance }} has no valid replacement and expires in {{ $value | humanizeDuration }}.'
          runbook: docs/runbooks/certificate-expiry.md
      - alert: DynaClusterArchiveStale
        expr: 'max by (job, group) (dynacluster_archive_lag_seconds) > on (job) group_left () max by (job) (5 * dynacluster_archive_journal_interval_seconds + 300)'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The archive is {{ $value | humanizeDuration }} behind group {{ $labels.group }}.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterRecoveryPointOld
        expr: 'max by (job, table) (dynacluster_recovery_point_age_seconds > dynacluster_recovery_point_age_limit_seconds)'
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'Table {{ $labels.table }} has no recovery point of the last {{ $value | humanizeDuration }}.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterArchiveFailing
        expr: 'dynacluster_archive_failing == 1'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot use the archive.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterJobFailed
        expr: 'sum by (job, kind) (increase(dynacluster_jobs_failed_total[1h])) > 0'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A job of kind {{ $labels.kind }} has failed.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterJobDelayed
        expr: 'max by (job, kind) (dynacluster_jobs_delayed) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'A job of kind {{ $labels.kind }} makes no progress.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterVerificationOverdue
        expr: 'max by (job, table) (dynacluster_recovery_verified_age_seconds) > 8 * 86400'
        for: 60m
        labels:
          severity: warning
        annotations:
          summary: 'The archive of table {{ $labels.table }} was last verified {{ $value | humanizeDuration }} ago.'
          runbook: docs/runbooks/archive.md
      - alert: DynaClusterVerificationFailed
        expr: 'max by (job, table) (dynacluster_recovery_mismatch) == 1'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'The archive of table {{ $labels.table }} differs from the table.'
          runbook: docs/runbooks/archive.md
