# SPDX-License-Identifier: Apache-2.0
#
# Prometheus alerting rules; the chart builds its PrometheusRule from this file. See docs/operations/monitoring.md.
# They do not depend on a job name: meridian_node identifies each target's cluster.
# Each runbook anchor also exists in docs/operations.md, so that the chart's runbookUrl may point to either page.
groups:
  - name: meridian-nodes
    rules:
      # "up" would miss a deleted pod, whose scrape target disappears with it.
      - alert: MeridianNodeDown
        expr: >-
          group by (cluster, region, node) (max_over_time(meridian_node[1d]))
          unless on (cluster, node) meridian_node
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} is down.
          runbook_url: docs/runbooks.md#a-lost-node
      # A node that is waiting to join, or still opening its replicas, has none of the metrics that the alerts below need.
      - alert: MeridianNodeNotServing
        expr: meridian_node unless on (job, instance) meridian_max_clients
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} is running but not serving.
          runbook_url: docs/runbooks.md#health
      - alert: MeridianRegionDown
        expr: >-
          group by (cluster, region) (max_over_time(meridian_node[1d]))
          unless on (cluster, region) meridian_node
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: All nodes in region {{ $labels.region }} of cluster {{ $labels.cluster }} are down.
          runbook_url: docs/runbooks.md#a-lost-region
      - alert: MeridianDiskFillsUp
        expr: meridian_disk_free_bytes < 2^30 or predict_linear(meridian_disk_free_bytes[6h], 4 * 3600) < 2^28
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} has less than 1 GiB free, or will be full in four hours.
          runbook_url: docs/runbooks.md#a-full-disk
      - alert: MeridianDiskFull
        expr: meridian_disk_free_bytes < 2^28
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} has less than 256 MiB free, too little for writes.
          runbook_url: docs/runbooks.md#a-full-disk
      - alert: MeridianDiskSlow
        expr: >-
          histogram_quantile(0.99, sum without (group) (rate(meridian_disk_wal_fsync_duration_seconds_bucket[5m])))
          > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 fsync latency on {{ $labels.instance }} is above 250 ms.
          runbook_url: docs/runbooks.md#a-slow-disk
      - alert: MeridianDiskHangs
        expr: meridian_disk_hanging == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Disk writes on {{ $labels.instance }} are hanging.
          runbook_url: docs/runbooks.md#a-slow-disk
      - alert: MeridianClockWrong
        expr: max without (group) (abs(meridian_group_wall_clock_ahead_seconds)) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} is more than 0.5 s off the other nodes' clocks.
          runbook_url: docs/runbooks.md#a-wrong-clock
      - alert: MeridianCertificateEnds
        expr: meridian_certificate_end_seconds - time() < 14 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in less than two weeks.
          runbook_url: docs/runbooks.md#a-certificate-that-ends
      # A cache is full by design, and so is a node whose databases can sleep.
      - alert: MeridianMemoryNearlyFull
        expr: >-
          (meridian_memory_used_bytes - meridian_memory_reclaimable_bytes or meridian_memory_used_bytes)
          / meridian_memory_max_bytes > 0.9
          unless sum without (group) (rate(meridian_evicted_keys_total[1h])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Keys use more than 90 % of the memory limit on {{ $labels.instance }}, and none are being evicted.
          runbook_url: docs/runbooks.md#a-big-key
      - alert: MeridianRegionNeedsNodes
        expr: max by (cluster, region, resource) (meridian_capacity_used_ratio{resource!="working_set"}) > 0.8
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Region {{ $labels.region }} uses more than 80 % of its capacity for {{ $labels.resource }}.
          runbook_url: docs/runbooks.md#full-regions
      - alert: MeridianDatabaseFillsNode
        expr: meridian_memory_share_reached_bytes > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Database {{ $labels.database }} has filled its share of the memory of {{ $labels.instance }}, and gets OOM.
          runbook_url: docs/runbooks.md#a-big-key
      # A request that is too large by itself is refused too, so the budget must also be in use.
      - alert: MeridianMemoryBudgetExhausted
        expr: >-
          sum without (use) (rate(meridian_memory_budget_refusals_total[5m])) > 0
          and sum without (use) (meridian_memory_budget_used_bytes) > meridian_memory_budget_limit_bytes / 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The memory budget of {{ $labels.instance }} keeps running out, so large requests wait or get BUSY.
          runbook_url: docs/runbooks.md#when-something-is-wrong
      - alert: MeridianProcessorBusy
        expr: process_cpu_usage > 0.9 and on (job, instance) meridian_node
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node on {{ $labels.instance }} uses more than 90 % of its CPU.
          runbook_url: docs/runbooks.md#a-hot-key

  - name: meridian-groups
    rules:
      - alert: MeridianGroupHasNoLeader
        expr: >-
          max by (cluster, group) (meridian_server_has_leader * on (job, instance) group_left (cluster) meridian_node)
          == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Group {{ $labels.group }} has no leader and accepts no writes.
          runbook_url: docs/runbooks.md#a-lost-region
      # Leaders report it, so only the sum lasts through an election. The delay allows for a rolling restart.
      - alert: MeridianSurvivalAtRisk
        expr: >-
          sum by (cluster, survive) (meridian_databases_at_risk * on (job, instance) group_left (cluster) meridian_node)
          > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Databases of cluster {{ $labels.cluster }} should survive the loss of a {{ $labels.survive }}, but would not.
          runbook_url: docs/runbooks.md#survival-at-risk
      # The threshold is above what a rolling restart of three nodes causes.
      - alert: MeridianLeaderChangesOften
        expr: >-
          max by (cluster, group) (
            increase(meridian_server_leader_changes_seen_total[15m])
            * on (job, instance) group_left (cluster) meridian_node
          ) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has had more than five leader changes in 15 minutes.
          runbook_url: docs/runbooks.md#a-slow-disk
      - alert: MeridianCommitsSlow
        expr: histogram_quantile(0.99, rate(meridian_group_commit_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 commit latency of group {{ $labels.group }} is above 1 s.
          runbook_url: docs/runbooks.md#a-slow-disk
      - alert: MeridianReplicaStopped
        expr: meridian_group_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: The replica of group {{ $labels.group }} on {{ $labels.instance }} has stopped; see the node's log.
          runbook_url: docs/runbooks.md#when-something-is-wrong
      - alert: MeridianReplicaHindered
        expr: meridian_group_hindered == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The replica of group {{ $labels.group }} on {{ $labels.instance }} is degraded; see the node's log.
          runbook_url: docs/runbooks.md#when-something-is-wrong
      # A replica that has never heard from its leader may report NaN, the only value that differs from itself.
      - alert: MeridianReplicaStale
        expr: >-
          meridian_group_staleness_seconds > 10
          or meridian_group_staleness_seconds != meridian_group_staleness_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Reads of group {{ $labels.group }} on {{ $labels.instance }} may be more than 10 s stale.
          runbook_url: docs/runbooks.md#health
      - alert: MeridianReplicasDiffer
        expr: meridian_group_differing_replicas > 0
        labels: {severity: critical}
        annotations:
          summary: Replicas of group {{ $labels.group }} differ; the log of {{ $labels.instance }} names them.
          runbook_url: docs/runbooks.md#are-the-replicas-equal
      # Voters only, because leaders verify. A restart resets the timestamp until the next verification, 6 h later.
      - alert: MeridianReplicasNotVerified
        expr: >-
          time() - max by (cluster, group) (
            (meridian_group_verified_timestamp_seconds and meridian_server_is_learner == 0)
            * on (job, instance) group_left (cluster) meridian_node
          ) > 86400
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: The replicas of group {{ $labels.group }} have not been verified as equal for more than a day.
          runbook_url: docs/runbooks.md#are-the-replicas-equal
      - alert: MeridianChangeDoesNotEnd
        expr: max by (cluster) (meridian_topology_changing * on (job, instance) group_left (cluster) meridian_node) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A membership change in cluster {{ $labels.cluster }} has been in progress for an hour.
          runbook_url: docs/runbooks.md#a-change-that-does-not-end

  - name: meridian-clients
    rules:
      - alert: MeridianCommandsFail
        expr: rate(meridian_errors_total{err=~"CLUSTERDOWN|MISCONF|OOM|UNKNOWN"}[2m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Clients of {{ $labels.instance }} keep getting the error {{ $labels.err }}.
          runbook_url: docs/runbooks.md#when-something-is-wrong
      - alert: MeridianTooManyClients
        expr: meridian_connected_clients / meridian_max_clients > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 80 % of the connection limit is in use on {{ $labels.instance }}.
          runbook_url: docs/runbooks.md#a-runaway-client
      - alert: MeridianQuotaReached
        expr: rate(meridian_database_refused_commands_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Clients of database {{ $labels.database }} on {{ $labels.instance }} are exceeding its quota.
          runbook_url: docs/runbooks.md#a-runaway-client

  - name: meridian-queue
    rules:
      - alert: MeridianDeliveriesOverdue
        expr: meridian_queue_overdue_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Messages on {{ $labels.instance }} have been due for more than a minute without being sent.
          runbook_url: docs/runbooks.md#overdue-deliveries
      - alert: MeridianDeliveryLimitReached
        expr: meridian_queue_deliveries_in_flight / meridian_queue_deliveries_max > 0.7
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 70 % of the limit on deliveries in flight is in use on {{ $labels.instance }}.
          runbook_url: docs/runbooks.md#overdue-deliveries
      # One crash expires leases once, which does not last long enough to fire.
      - alert: MeridianLeasesExpire
        expr: >-
          increase(meridian_queue_leases_expired_total[10m]) + increase(meridian_queue_leases_abandoned_total[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Leases of deliveries keep expiring on {{ $labels.instance }}, so messages are sent twice.
          runbook_url: docs/runbooks.md#expiring-leases
      - alert: MeridianQueuePausedAfterRestore
        expr: >-
          max by (cluster, group) (
            meridian_queue_paused{cause="restore"} * on (job, instance) group_left (cluster) meridian_node
          ) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A queue in group {{ $labels.group }} has been paused since a restore; the doctor names it.
          runbook_url: docs/runbooks.md#paused-queues

  - name: meridian-topics
    rules:
      - alert: MeridianSegmentsUnavailable
        expr: meridian_segments_unavailable > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: No node has sent the missing segments of group {{ $labels.group }} to {{ $labels.instance }}.
          runbook_url: docs/runbooks.md#missing-segments
      # A large repair takes hours, so only one whose remainder does not shrink is reported.
      - alert: MeridianSegmentRepairStuck
        expr: >-
          meridian_segments_missing_bytes > 0
          and delta(meridian_segments_missing_bytes[15m]) > -1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The repair of group {{ $labels.group }} on {{ $labels.instance }} is not catching up.
          runbook_url: docs/runbooks.md#missing-segments
      - alert: MeridianSegmentsDamaged
        expr: increase(meridian_segments_damaged_ranges_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A segment file of group {{ $labels.group }} on {{ $labels.instance }} was damaged; check its disk.
          runbook_url: docs/runbooks.md#missing-segments
      - alert: MeridianSegmentWritesStall
        expr: meridian_segments_stalled == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A replica on {{ $labels.instance }} applies no entries, because it cannot write a segment.
          runbook_url: docs/runbooks.md#unwritable-segments
      - alert: MeridianCompactionFails
        expr: increase(meridian_compaction_failures_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Log compaction keeps failing on {{ $labels.instance }}; see the node's log.
          runbook_url: docs/runbooks.md#failing-compaction
      - alert: MeridianTopicDiskQuota
        expr: >-
          max by (cluster, group) (meridian_topics_full_databases * on (job, instance) group_left (cluster) meridian_node)
          > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The topics of a database in group {{ $labels.group }} use 90 % of its disk quota.
          runbook_url: docs/runbooks.md#full-topics
      - alert: MeridianKafkaRequestsFail
        expr: >-
          rate(meridian_kafka_responses_total{
            error=~"KAFKA_STORAGE_ERROR|REQUEST_TIMED_OUT|UNKNOWN_SERVER_ERROR|COORDINATOR_NOT_AVAILABLE"
          }[2m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.api }} requests to {{ $labels.instance }} keep failing with {{ $labels.error }}."
          runbook_url: docs/runbooks.md#kafka-errors

  # These never fire without backups, because the metrics are absent then.
  - name: meridian-backups
    rules:
      - alert: MeridianBackupLate
        expr: >-
          time() - max by (cluster, group) (
            (meridian_backup_succeeded_timestamp_seconds and meridian_server_is_learner == 0)
            * on (job, instance) group_left (cluster) meridian_node
          ) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Group {{ $labels.group }} has had no backup for two days.
          runbook_url: docs/runbooks.md#a-backup-that-is-late
      - alert: MeridianArchiveLate
        expr: >-
          time() - max by (cluster, group) (
            (meridian_backup_archived_timestamp_seconds and meridian_server_is_learner == 0)
            * on (job, instance) group_left (cluster) meridian_node
          ) > 900
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The log archive of group {{ $labels.group }} is more than 15 minutes behind.
          runbook_url: docs/runbooks.md#a-backup-that-is-late
      - alert: MeridianArchiveHasGap
        expr: increase(meridian_backup_gaps_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: The log archive of group {{ $labels.group }} has a gap; see the log of {{ $labels.instance }}.
          runbook_url: docs/runbooks.md#a-backup-that-is-late
      - alert: MeridianRestoreDrillFailed
        expr: max by (cluster) (meridian_backup_drill_failed * on (job, instance) group_left (cluster) meridian_node) == 1
        labels: {severity: warning}
        annotations:
          summary: The newest backups of cluster {{ $labels.cluster }} cannot be restored completely.
          runbook_url: docs/runbooks.md#failed-restore-drills
      - alert: MeridianRestoreDrillIncomplete
        # The window bridges changes of the leader, which would otherwise restart the 12 hours.
        expr: >-
          max_over_time((max by (cluster)
          (meridian_backup_drill_incomplete * on (job, instance) group_left (cluster) meridian_node))[15m:1m]) == 1
        for: 12h
        labels: {severity: warning}
        annotations:
          summary: The restore drills of cluster {{ $labels.cluster }} have not finished for 12 hours.
          runbook_url: docs/runbooks.md#failed-restore-drills
