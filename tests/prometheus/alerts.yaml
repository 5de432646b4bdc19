# For promtool test rules (./dev test monitoring): each alert fires for its fault, and not for a similar harmless state.
rule_files: [../../deploy/prometheus/alerts.yaml]
tests:
  - name: a node that stays unready fires the alert, and a restarting node does not
    interval: 1m
    input_series:
      - series: up{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_ready{job="dynacluster", instance="a"}
        values: 0x20
      - series: dynacluster_ready{job="dynacluster", instance="b"}
        values: 1x13 0 0 1
    alert_rule_test:
      - alertname: DynaClusterNodeNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a is down or not ready.
              runbook: docs/runbooks/node-not-ready.md

  - name: a killed node fires one alert
    interval: 1m
    input_series:
      - series: up{job="dynacluster", instance="a"}
        values: 0x20
      - series: dynacluster_peer_silent{job="dynacluster", instance="b", peer="a:8002"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterNodeNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a is down or not ready.
              runbook: docs/runbooks/node-not-ready.md

  - name: a pod that is no longer a scrape target fires the alert
    interval: 1m
    input_series:
      - series: up{job="dynacluster", instance="b"}
        values: 1x20
      - series: dynacluster_peer_silent{job="dynacluster", instance="b", peer="a:8002"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterNodeNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, peer: "a:8002" }
            exp_annotations:
              summary: a:8002 is down or not ready.
              runbook: docs/runbooks/node-not-ready.md

  - name: all pods are gone
    interval: 1m
    input_series:
      - series: up{job="dynacluster", instance="a"}
        values: 1 1 stale
    alert_rule_test:
      - alertname: DynaClusterNodeNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: Every node is down or not ready.
              runbook: docs/runbooks/node-not-ready.md

  - name: only the group without a leader fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_group_leading{job="dynacluster", instance="a", group="1"}
        values: 0x20
      - series: dynacluster_group_leading{job="dynacluster", instance="a", group="2"}
        values: 0x20
      - series: dynacluster_group_leading{job="dynacluster", instance="b", group="2"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterNoLeader
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, group: "1" }
            exp_annotations:
              summary: Group 1 has no leader and cannot accept writes.
              runbook: docs/runbooks/no-leader.md

  - name: a lagging replica fires the alert only if its group has a leader
    interval: 1m
    input_series:
      - series: dynacluster_replica_behind{job="dynacluster", instance="a", group="1"}
        values: 1x20
      - series: dynacluster_replica_behind{job="dynacluster", instance="a", group="2"}
        values: 1x20
      - series: dynacluster_group_leading{job="dynacluster", instance="b", group="1"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterReplicaBehind
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a, group: "1" }
            exp_annotations:
              summary: The replica of group 1 on a lags behind its leader.
              runbook: docs/runbooks/replica-behind.md

  - name: the disk alert fires before the reserve is reached
    interval: 1m
    input_series:
      - series: dynacluster_disk_free_bytes{job="dynacluster", instance="a"}
        values: 2048x20
      - series: dynacluster_disk_reserve_bytes{job="dynacluster", instance="a"}
        values: 1024x20
      - series: dynacluster_disk_free_bytes{job="dynacluster", instance="b"}
        values: 2049x20
      - series: dynacluster_disk_reserve_bytes{job="dynacluster", instance="b"}
        values: 1024x20
    alert_rule_test:
      - alertname: DynaClusterDiskFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a has 2kiB of free disk space left.
              runbook: docs/runbooks/disk-full.md

  - name: a stalled disk fires the alert, and a busy disk does not
    interval: 1m
    input_series:
      - series: dynacluster_log_sync_wait_seconds{job="dynacluster", instance="a"}
        values: 0+60x20
      - series: dynacluster_log_sync_wait_seconds{job="dynacluster", instance="b"}
        values: 0.2x20
    alert_rule_test:
      - alertname: DynaClusterDiskHangs
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a has waited 15m 0s for a log sync to disk.
              runbook: docs/runbooks/disk-hangs.md

  - name: failed conditions and reads do not count as failed writes
    interval: 1m
    input_series:
      - series: dynacluster_request_duration_seconds_count{job="dynacluster", instance="a", operation="PutItem", outcome="refused"}
        values: 0+80x20
      - series: dynacluster_request_duration_seconds_count{job="dynacluster", instance="a", operation="PutItem", outcome="failed"}
        values: 0+10x20
      - series: dynacluster_request_duration_seconds_count{job="dynacluster", instance="a", operation="UpdateItem", outcome="throttled"}
        values: 0+10x20
      - series: dynacluster_request_duration_seconds_count{job="dynacluster", instance="a", operation="GetItem", outcome="failed"}
        values: 0+99x20
    alert_rule_test:
      - alertname: DynaClusterWritesRefused
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical }
            exp_annotations:
              summary: 20% of writes are throttled or fail.
              runbook: docs/runbooks/writes-rejected.md

  - name: a table that exceeds its own limit fires no alert
    interval: 1m
    input_series:
      - series: dynacluster_request_duration_seconds_count{job="dynacluster", instance="a", operation="PutItem", outcome="throttled"}
        values: 0+50x20
      - series: dynacluster_writes_over_limit_total{job="dynacluster", instance="a"}
        values: 0+50x20
    alert_rule_test:
      - alertname: DynaClusterWritesRefused
        eval_time: 15m
        exp_alerts: []

  - name: the index lag is the maximum over all nodes
    interval: 1m
    input_series:
      - series: dynacluster_index_lag_seconds{job="dynacluster", instance="a", table="t", index="i"}
        values: 90x20
      - series: dynacluster_index_lag_seconds{job="dynacluster", instance="b", table="t", index="i"}
        values: 0x20
      - series: dynacluster_index_lag_seconds{job="dynacluster", instance="a", table="t", index="j"}
        values: 5x20
    alert_rule_test:
      - alertname: DynaClusterIndexLate
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, table: t, index: i }
            exp_annotations:
              summary: Index i of table t is 1m 30s behind.
              runbook: docs/runbooks/index-lag.md

  - name: a Kinesis destination is late, and then loses changes
    interval: 1m
    input_series:
      - series: dynacluster_kinesis_lag_seconds{job="dynacluster", instance="a", table="t"}
        values: 90x20
      - series: dynacluster_kinesis_records_total{job="dynacluster", instance="a", table="t", result="retried"}
        values: 0+100x20
      - series: dynacluster_kinesis_records_total{job="dynacluster", instance="a", table="t", result="discarded"}
        values: 0x10 5x10
    alert_rule_test:
      - alertname: DynaClusterKinesisLate
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, table: t }
            exp_annotations:
              summary: The Kinesis destination of table t is 1m 30s behind.
              runbook: docs/runbooks/kinesis.md
      - alertname: DynaClusterKinesisChangesLost
        eval_time: 5m
        exp_alerts: []
      - alertname: DynaClusterKinesisChangesLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, table: t }
            exp_annotations:
              summary: The Kinesis destination of table t has missed changes.
              runbook: docs/runbooks/kinesis.md

  - name: the first early trim of a stream fires at once
    interval: 1m
    input_series:
      - series: dynacluster_stream_early_trims_total{job="dynacluster", instance="a"}
        values: 0x10 1x10
    alert_rule_test:
      - alertname: DynaClusterStreamTrimmedEarly
        eval_time: 5m
        exp_alerts: []
      - alertname: DynaClusterStreamTrimmedEarly
        eval_time: 12m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning }
            exp_annotations:
              summary: An operator has discarded stream records.
              runbook: docs/runbooks/disk-full.md

  - name: a blocked table names its consumer and the command
    interval: 1m
    input_series:
      - series: dynacluster_changes_blocked_groups{job="dynacluster", instance="a", table="t", consumer="kinesis"}
        values: 0x5 1x10
    alert_rule_test:
      - alertname: DynaClusterChangesBlockWrites
        eval_time: 3m
        exp_alerts: []
      - alertname: DynaClusterChangesBlockWrites
        eval_time: 8m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, table: t, consumer: kinesis }
            exp_annotations:
              summary: >-
                Disk space is low, and t keeps changes for the consumer kinesis. To give them up, run: dyna changes
                discard kinesis t
              runbook: docs/runbooks/disk-full.md

  - name: a lagging region fires one alert for all tables
    interval: 1m
    input_series:
      - series: dynacluster_replication_lag_seconds{job="dynacluster", instance="a", table="t", receiving_region="eu"}
        values: 90x20
      - series: dynacluster_replication_lag_seconds{job="dynacluster", instance="a", table="u", receiving_region="eu"}
        values: 70x20
      - series: dynacluster_replication_lag_seconds{job="dynacluster", instance="a", table="u", receiving_region="ap"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterRegionLate
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, receiving_region: eu }
            exp_annotations:
              summary: Replication to region eu is 1m 30s behind.
              runbook: docs/runbooks/region-lag.md

  - name: a stretch cluster counts as reached if any node reaches it
    interval: 1m
    input_series:
      - series: dynacluster_strong_quorum{job="dynacluster", instance="a", stretch="lost"}
        values: 0x20
      - series: dynacluster_strong_quorum{job="dynacluster", instance="a", stretch="two"}
        values: 0x20
      - series: dynacluster_strong_quorum{job="dynacluster", instance="b", stretch="two"}
        values: 1x20
      - series: dynacluster_strong_regions{job="dynacluster", instance="a", stretch="lost"}
        values: 1x20
      - series: dynacluster_strong_regions{job="dynacluster", instance="b", stretch="two"}
        values: 2x20
      - series: dynacluster_strong_regions{job="dynacluster", instance="b", stretch="whole"}
        values: 3x20
      - series: dynacluster_strong_lag_seconds{job="dynacluster", instance="a", table="t", receiving_region="eu"}
        values: 90x20
      - series: dynacluster_strong_lag_seconds{job="dynacluster", instance="a", table="t", receiving_region="ap"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterStrongQuorumLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, stretch: lost }
            exp_annotations:
              summary: The strongly consistent tables of lost reject writes.
              runbook: docs/runbooks/strong-tables.md
      - alertname: DynaClusterStrongRegionDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, stretch: two }
            exp_annotations:
              summary: two has two of three regions. Another failure stops its tables.
              runbook: docs/runbooks/strong-tables.md
      - alertname: DynaClusterStrongReplicaLate
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, receiving_region: eu }
            exp_annotations:
              summary: The replicas in eu are 1m 30s behind.
              runbook: docs/runbooks/strong-tables.md

  - name: a clock that is behind also fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_clock_ahead_seconds{job="dynacluster", instance="a"}
        values: -0.3x20
      - series: dynacluster_clock_offset_max_seconds{job="dynacluster", instance="a"}
        values: 0.5x20
      - series: dynacluster_clock_ahead_seconds{job="dynacluster", instance="b"}
        values: 0.1x20
      - series: dynacluster_clock_offset_max_seconds{job="dynacluster", instance="b"}
        values: 0.5x20
    alert_rule_test:
      - alertname: DynaClusterClockOff
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: The clock of a is off by 300ms.
              runbook: docs/runbooks/clock-offset.md

  - name: a certificate expires in one day
    interval: 1m
    input_series:
      - series: dynacluster_certificate_expires_seconds{job="dynacluster", instance="a"}
        values: 86400x20
      - series: dynacluster_certificate_expires_seconds{job="dynacluster", instance="b"}
        values: 8640000x20
      - series: dynacluster_certificate_refused{job="dynacluster", instance="b"}
        values: 0x20
    alert_rule_test:
      - alertname: DynaClusterCertificateEnds
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: A certificate of a has no valid replacement and expires in 1d 0h 0m 0s.
              runbook: docs/runbooks/certificate-expiry.md

  - name: new certificate files are rejected
    interval: 1m
    input_series:
      - series: dynacluster_certificate_expires_seconds{job="dynacluster", instance="a"}
        values: 8640000x20
      - series: dynacluster_certificate_refused{job="dynacluster", instance="a"}
        values: 1x20
    alert_rule_test:
      - alertname: DynaClusterCertificateEnds
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: A certificate of a has no valid replacement and expires in 100d 0h 0m 0s.
              runbook: docs/runbooks/certificate-expiry.md

  - name: a stale archive fires the alert although the leader moves, and neither an idle group nor a restart does
    interval: 1m
    input_series:
      - series: dynacluster_archive_journal_interval_seconds{job="dynacluster", instance="a"}
        values: 60x30
      - series: dynacluster_archive_journal_interval_seconds{job="dynacluster", instance="b"}
        values: 60x30
      - series: dynacluster_archive_lag_seconds{job="dynacluster", instance="a", group="1"}
        values: 60+60x14 stale
      - series: dynacluster_archive_lag_seconds{job="dynacluster", instance="b", group="1"}
        values: _x15 960+60x15
      - series: dynacluster_archive_lag_seconds{job="dynacluster", instance="a", group="2"}
        values: 310x30
      - series: dynacluster_archive_lag_seconds{job="dynacluster", instance="b", group="3"}
        values: _x21 7200 7260 30x7
    alert_rule_test:
      - alertname: DynaClusterArchiveStale
        eval_time: 22m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, group: "1" }
            exp_annotations:
              summary: The archive is 23m 0s behind group 1.
              runbook: docs/runbooks/archive.md

  - name: a longer journal interval allows a longer lag
    interval: 1m
    input_series:
      - series: dynacluster_archive_journal_interval_seconds{job="dynacluster", instance="a"}
        values: 300x30
      - series: dynacluster_archive_lag_seconds{job="dynacluster", instance="a", group="1"}
        values: 1500x30
    alert_rule_test:
      - alertname: DynaClusterArchiveStale
        eval_time: 25m
        exp_alerts: []

  - name: a failing archive fires the alert, and a short outage does not
    interval: 1m
    input_series:
      - series: dynacluster_archive_failing{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_archive_failing{job="dynacluster", instance="b"}
        values: 0x12 1 1 1
    alert_rule_test:
      - alertname: DynaClusterArchiveFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a cannot use the archive.
              runbook: docs/runbooks/archive.md

  - name: a failed job fires the alert for an hour, and a restart that resets the counter does not
    interval: 1m
    input_series:
      - series: dynacluster_jobs_failed_total{job="dynacluster", instance="a", kind="backup"}
        values: 0x9 1x80
      - series: dynacluster_jobs_failed_total{job="dynacluster", instance="b", kind="export"}
        values: 3x9 _ _ 0x78
    alert_rule_test:
      - alertname: DynaClusterJobFailed
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, kind: backup }
            exp_annotations:
              summary: A job of kind backup has failed.
              runbook: docs/runbooks/archive.md
      - alertname: DynaClusterJobFailed
        eval_time: 80m
        exp_alerts: []

  - name: a job that keeps retrying fires the alert, and one that waits for a restart does not
    interval: 1m
    input_series:
      - series: dynacluster_jobs_delayed{job="dynacluster", instance="a", kind="export"}
        values: 1x20
      - series: dynacluster_jobs_delayed{job="dynacluster", instance="b", kind="export"}
        values: 1x20
      - series: dynacluster_jobs_delayed{job="dynacluster", instance="a", kind="backup"}
        values: 0x16 1 1 1 1
    alert_rule_test:
      - alertname: DynaClusterJobDelayed
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, kind: export }
            exp_annotations:
              summary: A job of kind export makes no progress.
              runbook: docs/runbooks/archive.md

  - name: an overdue verification fires the alert, and one that is just due does not
    interval: 1m
    input_series:
      - series: dynacluster_recovery_verified_age_seconds{job="dynacluster", instance="a", table="old"}
        values: 777600x70
      - series: dynacluster_recovery_verified_age_seconds{job="dynacluster", instance="a", table="due"}
        values: 610000x70
    alert_rule_test:
      - alertname: DynaClusterVerificationOverdue
        eval_time: 65m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, table: old }
            exp_annotations:
              summary: The archive of table old was last verified 9d 0h 0m 0s ago.
              runbook: docs/runbooks/archive.md

  - name: a mismatch fires one alert for its table
    interval: 1m
    input_series:
      - series: dynacluster_recovery_mismatch{job="dynacluster", instance="a", table="bad"}
        values: 1x10
      - series: dynacluster_recovery_mismatch{job="dynacluster", instance="b", table="bad"}
        values: 1x10
      - series: dynacluster_recovery_mismatch{job="dynacluster", instance="a", table="good"}
        values: 0x10
    alert_rule_test:
      - alertname: DynaClusterVerificationFailed
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, table: bad }
            exp_annotations:
              summary: The archive of table bad differs from the table.
              runbook: docs/runbooks/archive.md

  - name: a cluster without backups fires none of their alerts
    interval: 1m
    input_series:
      - series: dynacluster_archive_journal_interval_seconds{job="dynacluster", instance="a"}
        values: 60x70
      - series: dynacluster_archive_failing{job="dynacluster", instance="a"}
        values: 0x70
      - series: dynacluster_jobs_delayed{job="dynacluster", instance="a", kind="backup"}
        values: 0x70
      - series: dynacluster_jobs_failed_total{job="dynacluster", instance="a", kind="backup"}
        values: 0x70
    alert_rule_test:
      - alertname: DynaClusterArchiveStale
        eval_time: 65m
        exp_alerts: []
      - alertname: DynaClusterArchiveFailing
        eval_time: 65m
        exp_alerts: []
      - alertname: DynaClusterJobFailed
        eval_time: 65m
        exp_alerts: []
      - alertname: DynaClusterJobDelayed
        eval_time: 65m
        exp_alerts: []
      - alertname: DynaClusterVerificationOverdue
        eval_time: 65m
        exp_alerts: []
      - alertname: DynaClusterVerificationFailed
        eval_time: 65m
        exp_alerts: []

  - name: damage that lasts fires the alert, and a prompt repair does not
    interval: 1m
    input_series:
      - series: dynacluster_replica_damaged{job="dynacluster", instance="a", group="1"}
        values: 1x20
      - series: dynacluster_replica_damaged{job="dynacluster", instance="b", group="1"}
        values: 0x18 1 1
    alert_rule_test:
      - alertname: DynaClusterReplicaDamaged
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a, group: "1" }
            exp_annotations:
              summary: The replica of group 1 on a is damaged.
              runbook: docs/runbooks/damaged-replica.md

  - name: a repair fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_replica_repairs_total{job="dynacluster", instance="a"}
        values: 0x10 1x10
      - series: dynacluster_replica_repairs_total{job="dynacluster", instance="b"}
        values: 0x20
    alert_rule_test:
      - alertname: DynaClusterReplicaRepaired
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a had a damaged replica. Check its disk.
              runbook: docs/runbooks/damaged-replica.md

  - name: a store that is set aside fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_replica_set_aside{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_replica_set_aside{job="dynacluster", instance="b"}
        values: 0x20
    alert_rule_test:
      - alertname: DynaClusterReplicaRepaired
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a had a damaged replica. Check its disk.
              runbook: docs/runbooks/damaged-replica.md

  - name: a degraded group fires the alert, and a restart does not
    interval: 1m
    input_series:
      - series: dynacluster_groups_degraded{job="a"}
        values: 2x20
      - series: dynacluster_groups_degraded{job="b"}
        values: 0x15 2x4
    alert_rule_test:
      - alertname: DynaClusterGroupsDegraded
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: a, severity: warning }
            exp_annotations:
              summary: 2 groups have too few healthy replicas. Run dyna status.
              runbook: docs/runbooks/replica-behind.md

  - name: a failed link fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_links_failed{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_links_failed{job="dynacluster", instance="b"}
        values: 0x19 1
    alert_rule_test:
      - alertname: DynaClusterLinkFailed
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a reaches another node only through a third one.
              runbook: docs/runbooks/node-not-ready.md

  - name: a slow disk fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_disk_slow{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_disk_slow{job="dynacluster", instance="b"}
        values: 0x18 1 1
    alert_rule_test:
      - alertname: DynaClusterDiskSlow
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a has given up its leaderships, because its disk is slow.
              runbook: docs/runbooks/disk-hangs.md

  - name: postponed deletions fire the alert
    interval: 1m
    input_series:
      - series: dynacluster_clock_deletions_postponed{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_clock_deletions_postponed{job="dynacluster", instance="b"}
        values: 0x18 1 1
    alert_rule_test:
      - alertname: DynaClusterDeletionsPostponed
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, instance: a }
            exp_annotations:
              summary: a postpones TTL, stream trimming and the expiry of backups.
              runbook: docs/runbooks/clock-offset.md

  - name: a lasting doubt fires the alert
    interval: 1m
    input_series:
      - series: dynacluster_doubts{job="dynacluster", instance="a"}
        values: 1x20
      - series: dynacluster_doubts{job="dynacluster", instance="b"}
        values: 0x18 1 1
    alert_rule_test:
      - alertname: DynaClusterCloneOrRollback
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a has found a clone or a rollback. Run dyna status there.
              runbook: docs/runbooks/held-node.md

  - name: a recovery point fires the alert only if it stays older than its own limit
    interval: 1m
    input_series:
      - series: dynacluster_recovery_point_age_seconds{job="dynacluster", instance="a", table="journal"}
        values: 0+60x60
      - series: dynacluster_recovery_point_age_limit_seconds{job="dynacluster", instance="a", table="journal"}
        values: 420x60
      - series: dynacluster_recovery_point_age_seconds{job="dynacluster", instance="a", table="daily"}
        values: 0+60x60
      - series: dynacluster_recovery_point_age_limit_seconds{job="dynacluster", instance="a", table="daily"}
        values: 173220x60
    alert_rule_test:
      - alertname: DynaClusterRecoveryPointOld
        eval_time: 30m
      - alertname: DynaClusterRecoveryPointOld
        eval_time: 60m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: warning, table: journal }
            exp_annotations:
              summary: Table journal has no recovery point of the last 1h 0m 0s.
              runbook: docs/runbooks/archive.md

  - name: a violated invariant fires the alert until the node restarts, also if it preceded the first scrape
    interval: 1m
    input_series:
      - series: dynacluster_invariant_violations_total{job="dynacluster", instance="a"}
        values: 1x20 0x10
      - series: dynacluster_invariant_violations_total{job="dynacluster", instance="b"}
        values: 0x30
    alert_rule_test:
      - alertname: DynaClusterInvariantViolated
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: dynacluster, severity: critical, instance: a }
            exp_annotations:
              summary: a has stopped an unsafe step. Search its log for InvariantViolated.
              runbook: docs/runbooks/invariant-violated.md
      - alertname: DynaClusterInvariantViolated
        eval_time: 25m
        exp_alerts: []
