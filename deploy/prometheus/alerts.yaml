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
          runbook: docs/operations/alerts.md#a-node-is-not-ready
      - alert: DynaClusterNoLeader
        expr: 'max by (job, group) (dynacluster_group_leading) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Group {{ $labels.group }} has no leader and takes no writes.'
          runbook: docs/operations/alerts.md#a-group-has-no-leader
      - alert: DynaClusterReplicaBehind
        expr: 'dynacluster_replica_behind == 1 and on (job, group) dynacluster_group_leading == 1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is behind in group {{ $labels.group }}.'
          runbook: docs/operations/alerts.md#a-replica-is-behind
      - alert: DynaClusterDiskFull
        expr: 'dynacluster_disk_free_bytes <= 2 * dynacluster_disk_reserve_bytes'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B of its disk left.'
          runbook: docs/operations/disk-full.md
      - alert: DynaClusterDiskHangs
        expr: 'dynacluster_log_sync_wait_seconds > 1'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} has waited {{ $value | humanizeDuration }} for its disk.'
          runbook: docs/operations/alerts.md#a-disk-hangs
      - alert: DynaClusterWritesRefused
        expr: 'sum by (job) (rate(dynacluster_request_duration_seconds_count{operation=~"PutItem|UpdateItem|DeleteItem|BatchWriteItem|TransactWriteItems|Load|ExecuteStatement|BatchExecuteStatement|ExecuteTransaction", outcome=~"throttled|failed"}[2m])) / sum by (job) (rate(dynacluster_request_duration_seconds_count{operation=~"PutItem|UpdateItem|DeleteItem|BatchWriteItem|TransactWriteItems|Load|ExecuteStatement|BatchExecuteStatement|ExecuteTransaction"}[2m])) > 0.01'
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value | humanizePercentage }} of the writes are throttled or fail.'
          runbook: docs/operations/alerts.md#writes-are-refused
      - alert: DynaClusterIndexLate
        expr: 'max by (job, table, index) (dynacluster_index_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Index {{ $labels.index }} of {{ $labels.table }} is {{ $value | humanizeDuration }} behind.'
          runbook: docs/operations/alerts.md#an-index-is-late
      - alert: DynaClusterRegionLate
        expr: 'max by (job, receiving_region) (dynacluster_replication_lag_seconds) > 60'
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.receiving_region }} is {{ $value | humanizeDuration }} behind.'
          runbook: docs/operations/regions.md#a-region-cannot-be-reached
      - alert: DynaClusterClockOff
        expr: 'abs(dynacluster_clock_ahead_seconds) > dynacluster_clock_offset_max_seconds / 2'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}.'
          runbook: docs/operations/alerts.md#a-clock-is-off
      - alert: DynaClusterCertificateEnds
        expr: 'dynacluster_certificate_expires_seconds < 14 * 86400 or (dynacluster_certificate_expires_seconds and dynacluster_certificate_refused == 1)'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has no usable successor for a certificate that ends in {{ $value | humanizeDuration }}.'
          runbook: docs/operations/security.md#certificates
