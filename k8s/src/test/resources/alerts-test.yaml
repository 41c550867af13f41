# SPDX-License-Identifier: Apache-2.0
#
# Cases for "promtool test rules": for each alert, one in which it fires and a similar one in which it does not.
# Node a has the problem, node b is healthy. Time starts at 0.
rule_files: [../../../chart/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a node is gone, and another is back in time with a new version
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x9 stale}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x9 stale}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b", version="2"}', values: _x12 1x60}
    alert_rule_test:
      - {alertname: MeridianNodeDown, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianNodeDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, region: us, node: a}
            exp_annotations:
              summary: Node a of cluster shop is down.
              runbook_url: docs/runbooks.md#a-lost-node

  - name: a node never starts serving, another does after ten minutes
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", node="a"}', values: 1x30}
      - {series: 'meridian_node{instance="b", cluster="shop", node="b"}', values: 1x30}
      - {series: 'meridian_max_clients{instance="b"}', values: _x10 100x20}
    alert_rule_test:
      - {alertname: MeridianNodeNotServing, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianNodeNotServing
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, cluster: shop, node: a}
            exp_annotations:
              summary: Node a of cluster shop is running but not serving.
              runbook_url: docs/runbooks.md#health

  - name: a replica never hears from its leader, another does after three minutes
    input_series:
      - {series: 'meridian_group_staleness_seconds{instance="a", group="us/0"}', values: NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'meridian_group_staleness_seconds{instance="b", group="us/0"}', values: NaN NaN NaN 0.2x5}
    alert_rule_test:
      - {alertname: MeridianReplicaStale, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianReplicaStale
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: Reads of group us/0 on a may be more than 10 s stale.
              runbook_url: docs/runbooks.md#health

  - name: databases stay at risk through an election, others only during a restart
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop"}', values: 1x30}
      - {series: 'meridian_node{instance="b", cluster="shop"}', values: 1x30}
      - {series: 'meridian_databases_at_risk{instance="a", survive="region"}', values: 2x5 0x24}
      - {series: 'meridian_databases_at_risk{instance="b", survive="region"}', values: 0x5 2x9 0x14}
      - {series: 'meridian_databases_at_risk{instance="b", survive="node"}', values: 0x8 1x4 0x16}
    alert_rule_test:
      - {alertname: MeridianSurvivalAtRisk, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianSurvivalAtRisk
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, survive: region}
            exp_annotations:
              summary: Databases of cluster shop should survive the loss of a region, but would not.
              runbook_url: docs/runbooks.md#survival-at-risk
      - {alertname: MeridianSurvivalAtRisk, eval_time: 20m, exp_alerts: []}

  - name: one region has lost a node, another its last
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="eu", node="a"}', values: 1x9 stale}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x60}
      - {series: 'meridian_node{instance="c", cluster="shop", region="us", node="c"}', values: 1x9 stale}
    alert_rule_test:
      - {alertname: MeridianRegionDown, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianRegionDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: shop, region: eu}
            exp_annotations:
              summary: All nodes in region eu of cluster shop are down.
              runbook_url: docs/runbooks.md#a-lost-region

  - name: a disk is low on space, then full
    input_series:
      - {series: 'meridian_disk_free_bytes{instance="a"}', values: 1.0e9x20 2.6e8x10}
      - {series: 'meridian_disk_free_bytes{instance="b"}', values: 1.1e9x30}
    alert_rule_test:
      - {alertname: MeridianDiskFillsUp, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianDiskFillsUp
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The disk of a has less than 1 GiB free, or will be full in four hours.
              runbook_url: docs/runbooks.md#a-full-disk
      - {alertname: MeridianDiskFull, eval_time: 20m, exp_alerts: []}
      - alertname: MeridianDiskFull
        eval_time: 23m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: The disk of a has less than 256 MiB free, too little for writes.
              runbook_url: docs/runbooks.md#a-full-disk

  - name: a large disk loses 100 MB a minute, another 1 MB
    input_series:
      - {series: 'meridian_disk_free_bytes{instance="a"}', values: 2e10-1e8x60}
      - {series: 'meridian_disk_free_bytes{instance="b"}', values: 2e10-1e6x60}
    alert_rule_test:
      - {alertname: MeridianDiskFillsUp, eval_time: 10m, exp_alerts: []}
      - alertname: MeridianDiskFillsUp
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The disk of a has less than 1 GiB free, or will be full in four hours.
              runbook_url: docs/runbooks.md#a-full-disk

  - name: one sync in twenty is slow
    input_series:
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="a", group="us/0", le="0.001"}', values: 0+95x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="a", group="us/0", le="0.262"}', values: 0+95x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="a", group="us/0", le="0.524"}', values: 0+100x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="a", group="us/0", le="+Inf"}', values: 0+100x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="b", group="us/0", le="0.001"}', values: 0+100x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="b", group="us/0", le="0.262"}', values: 0+100x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="b", group="us/0", le="0.524"}', values: 0+100x30}
      - {series: 'meridian_disk_wal_fsync_duration_seconds_bucket{instance="b", group="us/0", le="+Inf"}', values: 0+100x30}
    alert_rule_test:
      - {alertname: MeridianDiskSlow, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianDiskSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The p99 fsync latency on a is above 250 ms.
              runbook_url: docs/runbooks.md#a-slow-disk

  - name: one entry in twenty is slow
    input_series:
      - {series: 'meridian_group_commit_seconds_bucket{instance="a", group="us/0", le="0.5"}', values: 0+95x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="a", group="us/0", le="1.048"}', values: 0+95x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="a", group="us/0", le="2.097"}', values: 0+100x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="a", group="us/0", le="+Inf"}', values: 0+100x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="b", group="us/0", le="0.5"}', values: 0+100x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="b", group="us/0", le="1.048"}', values: 0+100x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="b", group="us/0", le="2.097"}', values: 0+100x30}
      - {series: 'meridian_group_commit_seconds_bucket{instance="b", group="us/0", le="+Inf"}', values: 0+100x30}
    alert_rule_test:
      - {alertname: MeridianCommitsSlow, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianCommitsSlow
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: The p99 commit latency of group us/0 is above 1 s.
              runbook_url: docs/runbooks.md#a-slow-disk

  - name: a disk hangs briefly, then permanently
    input_series:
      - {series: 'meridian_disk_hanging{instance="a"}', values: 0 1 0 1x10}
      - {series: 'meridian_disk_hanging{instance="b"}', values: 0x10}
    alert_rule_test:
      - {alertname: MeridianDiskHangs, eval_time: 1m, exp_alerts: []}
      - alertname: MeridianDiskHangs
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: Disk writes on a are hanging.
              runbook_url: docs/runbooks.md#a-slow-disk

  - name: a clock is behind
    input_series:
      - {series: 'meridian_group_wall_clock_ahead_seconds{instance="a", group="us/0"}', values: -0.6x10}
      - {series: 'meridian_group_wall_clock_ahead_seconds{instance="a", group="eu/0"}', values: -0.6x10}
      - {series: 'meridian_group_wall_clock_ahead_seconds{instance="b", group="us/0"}', values: 0.4x10}
    alert_rule_test:
      - {alertname: MeridianClockWrong, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianClockWrong
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The clock of a is more than 0.5 s off the other nodes' clocks.
              runbook_url: docs/runbooks.md#a-wrong-clock

  - name: a certificate has two weeks and ten minutes left, another a year
    input_series:
      - {series: 'meridian_certificate_end_seconds{instance="a"}', values: 1210200x30}
      - {series: 'meridian_certificate_end_seconds{instance="b"}', values: 31536000x30}
    alert_rule_test:
      - {alertname: MeridianCertificateEnds, eval_time: 20m, exp_alerts: []}
      - alertname: MeridianCertificateEnds
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The certificate of a expires in less than two weeks.
              runbook_url: docs/runbooks.md#a-certificate-that-ends

  - name: memory is nearly full, b is a cache, and the databases of c can sleep
    input_series:
      - {series: 'meridian_memory_used_bytes{instance="c"}', values: 95x40}
      - {series: 'meridian_memory_reclaimable_bytes{instance="c"}', values: 60x40}
      - {series: 'meridian_memory_max_bytes{instance="c"}', values: 100x40}
      - {series: 'meridian_memory_used_bytes{instance="a"}', values: 89x10 91x30}
      - {series: 'meridian_memory_used_bytes{instance="b"}', values: 99x40}
      - {series: 'meridian_memory_max_bytes{instance="a"}', values: 100x40}
      - {series: 'meridian_memory_max_bytes{instance="b"}', values: 100x40}
      - {series: 'meridian_evicted_keys_total{instance="a", group="us/0"}', values: 7x40}
      - {series: 'meridian_evicted_keys_total{instance="b", group="us/0"}', values: 0+5x40}
    alert_rule_test:
      - {alertname: MeridianMemoryNearlyFull, eval_time: 20m, exp_alerts: []}
      - alertname: MeridianMemoryNearlyFull
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Keys use more than 90 % of the memory limit on a, and none are being evicted.
              runbook_url: docs/runbooks.md#a-big-key

  - name: a region needs more nodes, unless cold values fill it
    input_series:
      - {series: 'meridian_capacity_used_ratio{region="us", resource="memory"}', values: 0.85x40}
      - {series: 'meridian_capacity_used_ratio{region="us", resource="working_set"}', values: 3x40}
    alert_rule_test:
      - {alertname: MeridianRegionNeedsNodes, eval_time: 20m, exp_alerts: []}
      - alertname: MeridianRegionNeedsNodes
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, region: us, resource: memory}
            exp_annotations:
              summary: Region us uses more than 80 % of its capacity for memory.
              runbook_url: docs/runbooks.md#full-regions

  - name: a database has filled its share of a node
    input_series:
      - {series: 'meridian_memory_share_reached_bytes{instance="a", database="shop"}', values: 88x10}
    alert_rule_test:
      - {alertname: MeridianDatabaseFillsNode, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianDatabaseFillsNode
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, database: shop}
            exp_annotations:
              summary: Database shop has filled its share of the memory of a, and gets OOM.
              runbook_url: docs/runbooks.md#a-big-key

  - name: cursors exhaust the memory budget of a; b refuses requests that are too large; c refuses none
    input_series:
      - {series: 'meridian_memory_budget_limit_bytes{instance="a"}', values: 100x20}
      - {series: 'meridian_memory_budget_used_bytes{instance="a", use="cursors"}', values: 60x20}
      - {series: 'meridian_memory_budget_refusals_total{instance="a", use="queries"}', values: 0+1x20}
      - {series: 'meridian_memory_budget_limit_bytes{instance="b"}', values: 100x20}
      - {series: 'meridian_memory_budget_used_bytes{instance="b", use="indexes"}', values: 5x20}
      - {series: 'meridian_memory_budget_refusals_total{instance="b", use="queries"}', values: 0+1x20}
      - {series: 'meridian_memory_budget_limit_bytes{instance="c"}', values: 100x20}
      - {series: 'meridian_memory_budget_used_bytes{instance="c", use="cursors"}', values: 60x20}
      - {series: 'meridian_memory_budget_refusals_total{instance="c", use="queries"}', values: 7x20}
    alert_rule_test:
      - {alertname: MeridianMemoryBudgetExhausted, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianMemoryBudgetExhausted
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The memory budget of a keeps running out, so large requests wait or get BUSY.
              runbook_url: docs/runbooks.md#when-something-is-wrong

  - name: a node is busy, and so is a process that is not a node
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x60}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x60}
      - {series: 'process_cpu_usage{instance="a"}', values: 0.95x30}
      - {series: 'process_cpu_usage{instance="b"}', values: 0.85x30}
      - {series: 'process_cpu_usage{instance="other"}', values: 1x30}
    alert_rule_test:
      - {alertname: MeridianProcessorBusy, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianProcessorBusy
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: The node on a uses more than 90 % of its CPU.
              runbook_url: docs/runbooks.md#a-hot-key

  - name: one node loses contact with the leader, then all do
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x60}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x60}
      - {series: 'meridian_node{instance="c", cluster="other", region="us", node="c"}', values: 1x60}
      - {series: 'meridian_server_has_leader{instance="a", group="us/0"}', values: 0x20}
      - {series: 'meridian_server_has_leader{instance="b", group="us/0"}', values: 1x10 0x10}
      - {series: 'meridian_server_has_leader{instance="c", group="us/0"}', values: 1x20}
    alert_rule_test:
      - {alertname: MeridianGroupHasNoLeader, eval_time: 10m, exp_alerts: []}
      - alertname: MeridianGroupHasNoLeader
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: shop, group: us/0}
            exp_annotations:
              summary: Group us/0 has no leader and accepts no writes.
              runbook_url: docs/runbooks.md#a-lost-region

  - name: three new leaders, then one each minute
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x60}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x60}
      - {series: 'meridian_server_leader_changes_seen_total{instance="a", group="us/0"}', values: 0 1 2 3x20 4+1x20}
      - {series: 'meridian_server_leader_changes_seen_total{instance="b", group="us/0"}', values: 0 1 2 3x20 4+1x20}
    alert_rule_test:
      - {alertname: MeridianLeaderChangesOften, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianLeaderChangesOften
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, group: us/0}
            exp_annotations:
              summary: Group us/0 has had more than five leader changes in 15 minutes.
              runbook_url: docs/runbooks.md#a-slow-disk

  - name: a replica is degraded, falls behind, and stops
    input_series:
      - {series: 'meridian_group_hindered{instance="a", group="us/0"}', values: 0 1x20}
      - {series: 'meridian_group_hindered{instance="b", group="us/0"}', values: 0x20}
      - {series: 'meridian_group_staleness_seconds{instance="a", group="us/0"}', values: 0+60x20}
      - {series: 'meridian_group_staleness_seconds{instance="b", group="us/0"}', values: 9x20}
      - {series: 'meridian_group_stopped{instance="a", group="us/0"}', values: 0x10 1x10}
      - {series: 'meridian_group_stopped{instance="b", group="us/0"}', values: 0x20}
    alert_rule_test:
      - {alertname: MeridianReplicaHindered, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianReplicaHindered
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: The replica of group us/0 on a is degraded; see the node's log.
              runbook_url: docs/runbooks.md#when-something-is-wrong
      - {alertname: MeridianReplicaStale, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianReplicaStale
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: Reads of group us/0 on a may be more than 10 s stale.
              runbook_url: docs/runbooks.md#health
      - {alertname: MeridianReplicaStopped, eval_time: 10m, exp_alerts: []}
      - alertname: MeridianReplicaStopped
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, group: us/0}
            exp_annotations:
              summary: The replica of group us/0 on a has stopped; see the node's log.
              runbook_url: docs/runbooks.md#when-something-is-wrong

  - name: a replica is found to differ
    input_series:
      - {series: 'meridian_group_differing_replicas{instance="a", group="us/0"}', values: 0x5 1x5}
      - {series: 'meridian_group_differing_replicas{instance="b", group="us/0"}', values: 0x10}
    alert_rule_test:
      - {alertname: MeridianReplicasDiffer, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianReplicasDiffer
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, group: us/0}
            exp_annotations:
              summary: Replicas of group us/0 differ; the log of a names them.
              runbook_url: docs/runbooks.md#are-the-replicas-equal

  - name: errors persist; on b they stop, or are client errors
    input_series:
      - {series: 'meridian_errors_total{instance="a", err="OOM"}', values: 0+1x20}
      - {series: 'meridian_errors_total{instance="b", err="UNKNOWN"}', values: 0 9x20}
      - {series: 'meridian_errors_total{instance="b", err="ERR"}', values: 0+9x20}
    alert_rule_test:
      - {alertname: MeridianCommandsFail, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianCommandsFail
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, err: OOM}
            exp_annotations:
              summary: Clients of a keep getting the error OOM.
              runbook_url: docs/runbooks.md#when-something-is-wrong

  - name: connections approach the limit
    input_series:
      - {series: 'meridian_connected_clients{instance="a"}', values: 81x10}
      - {series: 'meridian_connected_clients{instance="b"}', values: 80x10}
      - {series: 'meridian_max_clients{instance="a"}', values: 100x10}
      - {series: 'meridian_max_clients{instance="b"}', values: 100x10}
    alert_rule_test:
      - {alertname: MeridianTooManyClients, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianTooManyClients
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: More than 80 % of the connection limit is in use on a.
              runbook_url: docs/runbooks.md#a-runaway-client

  - name: commands are refused repeatedly, on b only once
    input_series:
      - {series: 'meridian_database_refused_commands_total{instance="a", database="cache"}', values: 0+1x30}
      - {series: 'meridian_database_refused_commands_total{instance="b", database="cache"}', values: 0 9x30}
    alert_rule_test:
      - {alertname: MeridianQuotaReached, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianQuotaReached
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, database: cache}
            exp_annotations:
              summary: Clients of database cache on a are exceeding its quota.
              runbook_url: docs/runbooks.md#a-runaway-client

  - name: a change is stuck, another cluster's completes
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x70}
      - {series: 'meridian_node{instance="b", cluster="other", region="us", node="b"}', values: 1x70}
      - {series: 'meridian_topology_changing{instance="a"}', values: 1x70}
      - {series: 'meridian_topology_changing{instance="b"}', values: 1x50 0x20}
    alert_rule_test:
      - {alertname: MeridianChangeDoesNotEnd, eval_time: 59m, exp_alerts: []}
      - alertname: MeridianChangeDoesNotEnd
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop}
            exp_annotations:
              summary: A membership change in cluster shop has been in progress for an hour.
              runbook_url: docs/runbooks.md#a-change-that-does-not-end

  - name: a gap is found in the archive; b found one long ago
    input_series:
      - {series: 'meridian_backup_gaps_total{instance="a", group="us/0"}', values: 0x5 1x5}
      - {series: 'meridian_backup_gaps_total{instance="b", group="us/0"}', values: 1x10}
    alert_rule_test:
      - {alertname: MeridianArchiveHasGap, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianArchiveHasGap
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: The log archive of group us/0 has a gap; see the log of a.
              runbook_url: docs/runbooks.md#a-backup-that-is-late

  - name: a restore drill fails, and another cluster's cannot finish, even with a new leader
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x730}
      - {series: 'meridian_node{instance="b", cluster="other", region="us", node="b"}', values: 1x730}
      - {series: 'meridian_backup_drill_failed{instance="a"}', values: 0x5 1x5}
      - {series: 'meridian_backup_drill_failed{instance="b"}', values: 0x10}
      - {series: 'meridian_backup_drill_incomplete{instance="a"}', values: 0x730}
      - {series: 'meridian_backup_drill_incomplete{instance="b"}', values: 1x300 0x2 1x430}
    alert_rule_test:
      - {alertname: MeridianRestoreDrillFailed, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianRestoreDrillFailed
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop}
            exp_annotations:
              summary: The newest backups of cluster shop cannot be restored completely.
              runbook_url: docs/runbooks.md#failed-restore-drills
      - {alertname: MeridianRestoreDrillIncomplete, eval_time: 719m, exp_alerts: []}
      - alertname: MeridianRestoreDrillIncomplete
        eval_time: 721m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: other}
            exp_annotations:
              summary: The restore drills of cluster other have not finished for 12 hours.
              runbook_url: docs/runbooks.md#failed-restore-drills

  - name: deliveries stay overdue, on b only briefly
    input_series:
      - {series: 'meridian_queue_overdue_seconds{instance="a"}', values: 61+60x10}
      - {series: 'meridian_queue_overdue_seconds{instance="b"}', values: 90x2 0x8}
    alert_rule_test:
      - {alertname: MeridianDeliveriesOverdue, eval_time: 4m, exp_alerts: []}
      - alertname: MeridianDeliveriesOverdue
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Messages on a have been due for more than a minute without being sent.
              runbook_url: docs/runbooks.md#overdue-deliveries

  - name: deliveries in flight approach the limit
    input_series:
      - {series: 'meridian_queue_deliveries_in_flight{instance="a"}', values: 3072x15}
      - {series: 'meridian_queue_deliveries_in_flight{instance="b"}', values: 2048x15}
      - {series: 'meridian_queue_deliveries_max{instance="a"}', values: 4096x15}
      - {series: 'meridian_queue_deliveries_max{instance="b"}', values: 4096x15}
    alert_rule_test:
      - {alertname: MeridianDeliveryLimitReached, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianDeliveryLimitReached
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: More than 70 % of the limit on deliveries in flight is in use on a.
              runbook_url: docs/runbooks.md#overdue-deliveries

  - name: leases expire repeatedly, on b only after one crash
    input_series:
      - {series: 'meridian_queue_leases_expired_total{instance="a"}', values: 0x30}
      - {series: 'meridian_queue_leases_abandoned_total{instance="a"}', values: 0+1x30}
      - {series: 'meridian_queue_leases_expired_total{instance="b"}', values: 0 500x30}
      - {series: 'meridian_queue_leases_abandoned_total{instance="b"}', values: 0x30}
    alert_rule_test:
      - {alertname: MeridianLeasesExpire, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianLeasesExpire
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Leases of deliveries keep expiring on a, so messages are sent twice.
              runbook_url: docs/runbooks.md#expiring-leases

  - name: a restore has paused a queue, and another group's owner has paused one
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x70}
      - {series: 'meridian_node{instance="b", cluster="shop", region="us", node="b"}', values: 1x70}
      - {series: 'meridian_queue_paused{instance="a", group="us/0", cause="restore"}', values: 1x70}
      - {series: 'meridian_queue_paused{instance="b", group="us/0", cause="restore"}', values: 1x70}
      - {series: 'meridian_queue_paused{instance="a", group="us/1", cause="request"}', values: 1x70}
    alert_rule_test:
      - {alertname: MeridianQueuePausedAfterRestore, eval_time: 59m, exp_alerts: []}
      - alertname: MeridianQueuePausedAfterRestore
        eval_time: 61m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, group: us/0}
            exp_annotations:
              summary: A queue in group us/0 has been paused since a restore; the doctor names it.
              runbook_url: docs/runbooks.md#paused-queues

  - name: a segment stays unavailable, on b only while a node restarts
    input_series:
      - {series: 'meridian_segments_unavailable{instance="a", group="us/0"}', values: 1x15}
      - {series: 'meridian_segments_unavailable{instance="b", group="us/0"}', values: 1x3 0x12}
    alert_rule_test:
      - {alertname: MeridianSegmentsUnavailable, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianSegmentsUnavailable
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, group: us/0}
            exp_annotations:
              summary: No node has sent the missing segments of group us/0 to a.
              runbook_url: docs/runbooks.md#missing-segments

  - name: a repair stands still, and that of b progresses
    input_series:
      - {series: 'meridian_segments_missing_bytes{instance="a", group="us/0"}', values: 5000x40}
      - {series: 'meridian_segments_missing_bytes{instance="b", group="us/0"}', values: 5000-100x40}
    alert_rule_test:
      - {alertname: MeridianSegmentRepairStuck, eval_time: 29m, exp_alerts: []}
      - alertname: MeridianSegmentRepairStuck
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: The repair of group us/0 on a is not catching up.
              runbook_url: docs/runbooks.md#missing-segments

  - name: a segment file is damaged
    input_series:
      - {series: 'meridian_segments_damaged_ranges_total{instance="a", group="us/0"}', values: 0x5 1x5}
      - {series: 'meridian_segments_damaged_ranges_total{instance="b", group="us/0"}', values: 1x10}
    alert_rule_test:
      - {alertname: MeridianSegmentsDamaged, eval_time: 5m, exp_alerts: []}
      - alertname: MeridianSegmentsDamaged
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, group: us/0}
            exp_annotations:
              summary: A segment file of group us/0 on a was damaged; check its disk.
              runbook_url: docs/runbooks.md#missing-segments

  - name: segment writes stall, on b only briefly
    input_series:
      - {series: 'meridian_segments_stalled{instance="a"}', values: 0 1x5}
      - {series: 'meridian_segments_stalled{instance="b"}', values: 0 1 0x4}
    alert_rule_test:
      - {alertname: MeridianSegmentWritesStall, eval_time: 1m, exp_alerts: []}
      - alertname: MeridianSegmentWritesStall
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: A replica on a applies no entries, because it cannot write a segment.
              runbook_url: docs/runbooks.md#unwritable-segments

  - name: compaction fails repeatedly, on b only once
    input_series:
      - {series: 'meridian_compaction_failures_total{instance="a"}', values: 0+1x40}
      - {series: 'meridian_compaction_failures_total{instance="b"}', values: 0 1x40}
    alert_rule_test:
      - {alertname: MeridianCompactionFails, eval_time: 29m, exp_alerts: []}
      - alertname: MeridianCompactionFails
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: Log compaction keeps failing on a; see the node's log.
              runbook_url: docs/runbooks.md#failing-compaction

  - name: a database is near its disk quota
    input_series:
      - {series: 'meridian_node{instance="a", cluster="shop", region="us", node="a"}', values: 1x20}
      - {series: 'meridian_topics_full_databases{instance="a", group="us/0"}', values: 1x20}
      - {series: 'meridian_topics_full_databases{instance="a", group="us/1"}', values: 0x20}
    alert_rule_test:
      - {alertname: MeridianTopicDiskQuota, eval_time: 14m, exp_alerts: []}
      - alertname: MeridianTopicDiskQuota
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: shop, group: us/0}
            exp_annotations:
              summary: The topics of a database in group us/0 use 90 % of its disk quota.
              runbook_url: docs/runbooks.md#full-topics

  - name: Kafka requests time out, and on b fail through their client's fault
    input_series:
      - series: 'meridian_kafka_responses_total{instance="a", api="Produce", error="REQUEST_TIMED_OUT"}'
        values: 0+5x15
      - {series: 'meridian_kafka_responses_total{instance="b", api="Produce", error="INVALID_RECORD"}', values: 0+5x15}
    alert_rule_test:
      - {alertname: MeridianKafkaRequestsFail, eval_time: 9m, exp_alerts: []}
      - alertname: MeridianKafkaRequestsFail
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, api: Produce, error: REQUEST_TIMED_OUT}
            exp_annotations:
              summary: Produce requests to a keep failing with REQUEST_TIMED_OUT.
              runbook_url: docs/runbooks.md#kafka-errors
