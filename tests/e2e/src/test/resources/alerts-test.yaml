# What each alert of conf/alerts.yaml is told, and when it fires. AlertsIT runs this with promtool.
rule_files: [../../../../../conf/alerts.yaml]
# Prometheus scrapes and evaluates once a minute by default.
evaluation_interval: 1m
tests:
  - name: a quiet cluster that saves a backup each hour
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: up{job="trivet", instance="a"}
        values: 1x400
      - series: trivet_raft_leading{instance="a"}
        values: 1x400
      - series: trivet_raft_leading{instance="b"}
        values: 0x400
      - series: trivet_raft_leader_known{instance="a"}
        values: 1x400
      - series: trivet_raft_lag{instance="a", member="a"}
        values: 3x400
      - series: trivet_backup_last_timestamp_seconds{instance="a"}
        values: 0x70 4200x59 7800x59 11400x59 15000x59 18600x59 22200x59
      - series: trivet_backup_last_timestamp_seconds{instance="b"}
        values: 0x400
      - series: trivet_writes_unknown_total{instance="a"}
        values: 0x400
      - series: trivet_disk_free_bytes{instance="a"}
        values: 5000000000x400
      - series: trivet_tls_certificate_expiry_timestamp_seconds{instance="a", listener="http"}
        values: 71280000x400
      - series: trivet_archive_complete_timestamp_seconds{instance="a"}
        values: 0x400
      - series: trivet_archive_first_report_timestamp_seconds{instance="a"}
        values: 0x400
    alert_rule_test:
      - {eval_time: 6h, alertname: TrivetArchiveBehind}
      - {eval_time: 10m, alertname: TrivetHasNoLeader}
      - {eval_time: 10m, alertname: TrivetNodeKnowsNoLeader}
      - {eval_time: 10m, alertname: TrivetNodeDown}
      - {eval_time: 10m, alertname: TrivetMemberLags}
      - {eval_time: 10m, alertname: TrivetWritesUnknown}
      - {eval_time: 10m, alertname: TrivetDiskNearlyFull}
      - {eval_time: 5m, alertname: TrivetBackupMissing}
      - {eval_time: 70m, alertname: TrivetBackupMissing}
      - {eval_time: 6h, alertname: TrivetBackupMissing}
      - {eval_time: 6h, alertname: TrivetCertificateExpires}
      - {eval_time: 6h, alertname: TrivetCertificateExpired}

  - name: a certificate that has ended
    interval: 1m
    input_series:
      - series: trivet_tls_certificate_expiry_timestamp_seconds{instance="a", listener="http"}
        values: 90x5
    alert_rule_test:
      - {eval_time: 1m, alertname: TrivetCertificateExpired}
      - eval_time: 2m
        alertname: TrivetCertificateExpired
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, listener: http}
            exp_annotations:
              summary: The http certificate chain of a has expired, so new connections fail
              runbook: docs/troubleshooting.md#a-certificate-expires

  - name: no backup is saved any more
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - series: trivet_backup_last_timestamp_seconds{instance="a"}
        values: 0x9 600x390
    alert_rule_test:
      - {eval_time: 2h, alertname: TrivetBackupMissing}
      - eval_time: 3h
        alertname: TrivetBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No node knows of a backup from the last hour, although one is due every hour
              runbook: docs/troubleshooting.md#there-is-no-new-backup

  - name: a new cluster that never gets a backup
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - series: trivet_backup_last_timestamp_seconds{instance="a"}
        values: 0x400
    alert_rule_test:
      - {eval_time: 70m, alertname: TrivetBackupMissing}
      - eval_time: 160m
        alertname: TrivetBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No node knows of a backup from the last hour, although one is due every hour
              runbook: docs/troubleshooting.md#there-is-no-new-backup

  - name: an archiver reports to one node alone, and dies after four hours
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: trivet_backup_last_timestamp_seconds{instance="a"}
        values: 0x400
      - series: trivet_archive_complete_timestamp_seconds{instance="a"}
        values: 0+60x240 14400x160
      - series: trivet_archive_first_report_timestamp_seconds{instance="a"}
        values: 1x400
      - series: trivet_archive_complete_timestamp_seconds{instance="b"}
        values: 0 60x399
    alert_rule_test:
      - {eval_time: 4h, alertname: TrivetBackupMissing}
      - {eval_time: 245m, alertname: TrivetArchiveBehind}
      - eval_time: 247m
        alertname: TrivetArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The archive may lack the writes of the last 7m 0s
              runbook: docs/archive.md#the-archive-is-behind
      - eval_time: 395m
        alertname: TrivetBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No node knows of a backup from the last hour, although one is due every hour
              runbook: docs/troubleshooting.md#there-is-no-new-backup

  - name: an archive is never complete, a node restarts, and then both forget it
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: trivet_archive_complete_timestamp_seconds{instance="a"}
        values: 0x20
      - series: trivet_archive_first_report_timestamp_seconds{instance="a"}
        values: 0 60x9 0x9
      - series: trivet_archive_first_report_timestamp_seconds{instance="b"}
        values: 0 60x4 _ 60x3 0x9
    alert_rule_test:
      - {eval_time: 6m, alertname: TrivetArchiveBehind}
      - eval_time: 9m
        alertname: TrivetArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The archive may lack the writes of the last 8m 0s
              runbook: docs/archive.md#the-archive-is-behind
      - {eval_time: 12m, alertname: TrivetArchiveBehind}

  - name: an archive is lost after 20 minutes, b has missed reports, and the clock of c is ahead
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - {series: 'trivet_build_info{instance="c"}', values: 1x400}
      - series: trivet_archive_complete_timestamp_seconds{instance="a"}
        values: 0+60x20 0x10
      - series: trivet_archive_first_report_timestamp_seconds{instance="a"}
        values: 0+60x20 1200x10
      - series: trivet_archive_complete_timestamp_seconds{instance="b"}
        values: 0 60x30
      - series: trivet_archive_complete_timestamp_seconds{instance="c"}
        values: 2600000x31
    alert_rule_test:
      - {eval_time: 25m, alertname: TrivetArchiveBehind}
      - eval_time: 27m
        alertname: TrivetArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The archive may lack the writes of the last 7m 0s
              runbook: docs/archive.md#the-archive-is-behind

  - name: a keeps up, b is cut off, c has never answered, and d is behind for a moment
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: trivet_raft_behind_seconds{instance="a", member="a"}
        values: 0.02x5
      - series: trivet_raft_behind_seconds{instance="a", member="b"}
        values: 0+60x5
      - series: trivet_raft_behind_seconds{instance="b", member="b"}
        values: 0+60x5
      - series: trivet_raft_behind_seconds{instance="a", member="c"}
        values: NaN NaN NaN NaN NaN NaN
      - series: trivet_raft_behind_seconds{instance="a", member="d"}
        values: 0 0 0 0 30 0
    alert_rule_test:
      - {eval_time: 1m, alertname: TrivetMemberBehind}
      - eval_time: 4m
        alertname: TrivetMemberBehind
        exp_alerts:
          - exp_labels: {severity: warning, member: b}
            exp_annotations:
              summary: b may lack more than 10 seconds of writes
              runbook: docs/troubleshooting.md#a-member-is-behind
          - exp_labels: {severity: warning, member: c}
            exp_annotations:
              summary: c may lack more than 10 seconds of writes
              runbook: docs/troubleshooting.md#a-member-is-behind

  - name: a restart, four elections, and clients that are refused
    interval: 61s # real scrapes do not fall on both ends of a range
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: trivet_raft_term{instance="a"}
        values: 1x1 2x1 3x1 4x1 5x9
      - series: trivet_raft_term{instance="b"}
        values: 1 0 1 0
      - series: trivet_http_request_seconds_count{instance="a", route="/readyz", status="503"}
        values: 0+30x20
      - series: trivet_http_request_seconds_count{instance="a", route="/get", status="401"}
        values: 0x2 300x17
      - series: trivet_http_request_seconds_count{instance="a", route="/get", status="503"}
        values: 0x2 300x17
      - series: trivet_http_request_seconds_count{instance="b", route="/get", status="503"}
        values: 0+6x20
      - series: trivet_http_request_seconds_count{instance="b", route="none", status="429"}
        values: 0+6x20
      - series: trivet_http_request_seconds_count{instance="b", route="/get", status="403"}
        values: 0+12x20
    alert_rule_test:
      - {eval_time: 7m, alertname: TrivetLeaderChanges}
      - {eval_time: 4m, alertname: TrivetClientsRefused}
      - eval_time: 9m
        alertname: TrivetLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The cluster has elected more than three leaders within 15 minutes
              runbook: docs/troubleshooting.md#the-leader-changes-again-and-again
      - eval_time: 8m
        alertname: TrivetClientsRefused
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: b has refused requests because it could not serve them
              runbook: docs/troubleshooting.md#clients-get-503
      - eval_time: 8m
        alertname: TrivetClientsThrottled
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: b has refused requests because of a limit
              runbook: docs/troubleshooting.md#clients-get-429
      - eval_time: 8m
        alertname: TrivetClientsDenied
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: b has refused requests whose token is missing, invalid or does not allow them
              runbook: docs/troubleshooting.md#clients-get-401-or-403

  - name: a node is down in a job of another name, beside another program
    interval: 1m
    input_series:
      - series: up{job="pods", instance="a"}
        values: 1x4 0x400
      - series: trivet_build_info{job="pods", instance="a", version="1"}
        values: 1x4 stale
      - series: up{job="pods", instance="other"}
        values: 0x400
    alert_rule_test:
      - eval_time: 6h
        alertname: TrivetNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, job: pods}
            exp_annotations:
              summary: a does not answer
              runbook: docs/troubleshooting.md#a-node-is-unreachable

  - name: everything at once
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - {series: 'trivet_build_info{instance="c"}', values: 1x400}
      - series: up{job="trivet", instance="a"}
        values: 0x60
      - series: trivet_raft_leading{instance="b"}
        values: 0x60
      - series: trivet_raft_leader_known{instance="b"}
        values: 0x60
      - series: trivet_raft_lag{instance="b", member="c"}
        values: 200000x60
      - series: trivet_writes_unknown_total{instance="b"}
        values: 0+1x60
      - series: trivet_log_append_seconds_bucket{instance="b", le="0.05"}
        values: 0x60
      - series: trivet_log_append_seconds_bucket{instance="b", le="0.5"}
        values: 0+10x60
      - series: trivet_log_append_seconds_bucket{instance="b", le="+Inf"}
        values: 0+10x60
      - series: trivet_snapshot_failures_total{instance="b"}
        values: 0+1x60
      - series: trivet_heap_full_total{instance="b"}
        values: 0+1x60
      - series: trivet_audit_failing{instance="b"}
        values: 1x60
      - series: trivet_audit_lines_total{instance="b", result="dropped"}
        values: 0+1x60
      - series: trivet_space_short{instance="b"}
        values: 1x60
      - series: trivet_disk_free_bytes{instance="b"}
        values: 1073741824x60
      - series: trivet_store_writes_stopped{instance="b"}
        values: 1x60
      - series: trivet_tls_certificate_expiry_timestamp_seconds{instance="b", listener="raft"}
        values: 90000x60
      - series: trivet_token_expiry_timestamp_seconds{instance="b"}
        values: 90000x60
      - series: trivet_token_expiry_timestamp_seconds{instance="c"}
        values: _x58 NaN NaN NaN
      - series: trivet_tokens_expired_in_use_total{instance="b"}
        values: 0 1x59
    alert_rule_test:
      - eval_time: 10m
        alertname: TrivetHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The cluster has no leader, or a node that is cut off does not know yet that it no longer leads
              runbook: docs/troubleshooting.md#there-is-no-leader
      - eval_time: 10m
        alertname: TrivetNodeKnowsNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: b cannot reach the leader, or the majority is down
              runbook: docs/troubleshooting.md#a-node-knows-no-leader
      - eval_time: 10m
        alertname: TrivetNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, job: trivet}
            exp_annotations:
              summary: a does not answer
              runbook: docs/troubleshooting.md#a-node-is-unreachable
      - eval_time: 10m
        alertname: TrivetMemberLags
        exp_alerts:
          - exp_labels: {severity: warning, member: c}
            exp_annotations:
              summary: c does not keep up with the leader
              runbook: docs/troubleshooting.md#a-node-lags
      - eval_time: 10m
        alertname: TrivetWritesUnknown
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: Clients of b have got 504 for writes in the last five minutes
              runbook: docs/troubleshooting.md#clients-get-504
      - eval_time: 10m
        alertname: TrivetDiskSlow
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: The disk of b syncs slowly, and writes wait for it
              runbook: docs/troubleshooting.md#everything-is-slow
      - eval_time: 10m
        alertname: TrivetHeapFull
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: b has refused large requests and closed connections, as its heap was nearly full
              runbook: docs/troubleshooting.md#the-heap-is-nearly-full
      - eval_time: 10m
        alertname: TrivetSnapshotFails
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: b cannot save Raft snapshots, so its log grows
              runbook: docs/troubleshooting.md#snapshots-fail
      - eval_time: 10m
        alertname: TrivetAuditFails
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: b cannot write its audit log
              runbook: docs/troubleshooting.md#the-audit-log-fails
      - eval_time: 10m
        alertname: TrivetAuditIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, result: dropped}
            exp_annotations:
              summary: The audit log of b lacks lines
              runbook: docs/troubleshooting.md#the-audit-log-fails
      - eval_time: 10m
        alertname: TrivetOutOfSpace
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: b has no space for more data, and clients get 507 for writes; trivet usage shows what fills the store
              runbook: docs/troubleshooting.md#space-is-short
      - eval_time: 10m
        alertname: TrivetDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: b has 1GiB free for its data
              runbook: docs/troubleshooting.md#space-is-short
      - eval_time: 10m
        alertname: TrivetStoreStopsWrites
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: RocksDB on b cannot flush or compact as fast as clients write
              runbook: docs/troubleshooting.md#everything-is-slow
      - eval_time: 1h
        alertname: TrivetCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, listener: raft}
            exp_annotations:
              summary: The raft certificate chain of b expires in 1d 0h 0m 0s
              runbook: docs/troubleshooting.md#a-certificate-expires
      - eval_time: 1h
        alertname: TrivetTokenExpires
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: A token that clients of b use expires in 1d 0h 0m 0s; the node's log names it
              runbook: docs/troubleshooting.md#a-token-expires
      - eval_time: 10m
        alertname: TrivetTokenExpired
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: A token that clients of b used has expired; the node's log names it
              runbook: docs/troubleshooting.md#a-token-expires

  - name: a node that is damaged for ten minutes and has a repair of nearly three days ago, and one that differs
    interval: 1m
    input_series:
      - series: trivet_data_damaged{instance="a"}
        values: 1x9 0x10
      - series: trivet_repair_last_timestamp_seconds{instance="a", damage="store"}
        values: _x10 -258000x20
      - series: trivet_check_differs{instance="a"}
        values: 0x20
      - series: trivet_check_differs{instance="b"}
        values: 0x4 1x15
    alert_rule_test:
      - {eval_time: 0m, alertname: TrivetDataDamaged, exp_alerts: []}
      - eval_time: 5m
        alertname: TrivetDataDamaged
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: a has found damage in its data, and has not repaired it yet
              runbook: docs/troubleshooting.md#a-node-is-damaged
      - {eval_time: 11m, alertname: TrivetDataDamaged, exp_alerts: []}
      - {eval_time: 4m, alertname: TrivetReplicasDiffer, exp_alerts: []}
      - eval_time: 5m
        alertname: TrivetReplicasDiffer
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: The data of b differs from that of another member, and nothing proves which is right
              runbook: docs/troubleshooting.md#replicas-differ
      - eval_time: 10m
        alertname: TrivetNodeRepaired
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, damage: store}
            exp_annotations:
              summary: a found damage (store), and repaired it 2d 23h 50m 0s ago
              runbook: docs/troubleshooting.md#a-node-has-repaired-itself
      - {eval_time: 21m, alertname: TrivetNodeRepaired, exp_alerts: []}

  - name: a quota that is nearly full for ten minutes, as two nodes see it
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a"}', values: 1x400}
      - {series: 'trivet_build_info{instance="b"}', values: 1x400}
      - series: trivet_quota_fullest_ratio{instance="a"}
        values: 0.95x9 0.9x5
      - series: trivet_quota_fullest_ratio{instance="b"}
        values: 0.95x9 0.9x5
    alert_rule_test:
      - {eval_time: 4m, alertname: TrivetQuotaNearlyFull, exp_alerts: []}
      - eval_time: 6m
        alertname: TrivetQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A prefix uses over 90% of its quota; trivet quota list shows which
              runbook: docs/troubleshooting.md#a-quota-is-nearly-full
      - {eval_time: 11m, alertname: TrivetQuotaNearlyFull, exp_alerts: []}

  - name: a leader that has compacted early once
    interval: 1m
    input_series:
      - series: trivet_retention_cuts_total{instance="a"}
        values: 0x4 1x70
    alert_rule_test:
      - {eval_time: 4m, alertname: TrivetRetentionCutShort, exp_alerts: []}
      - eval_time: 6m
        alertname: TrivetRetentionCutShort
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: a has compacted history early, as a member needed the space
              runbook: docs/troubleshooting.md#space-is-short
      - {eval_time: 70m, alertname: TrivetRetentionCutShort, exp_alerts: []}

  - name: of two clusters in one job, with the same names of members, one has every problem of a whole cluster
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{job="trivet", instance="a", cluster_id="well"}', values: 1x80}
      - {series: 'trivet_raft_leading{job="trivet", instance="a"}', values: 1x80}
      - {series: 'trivet_raft_leader_known{job="trivet", instance="a"}', values: 1x80}
      - {series: 'trivet_raft_term{job="trivet", instance="a"}', values: 99x80}
      - {series: 'trivet_raft_lag{job="trivet", instance="a", member="node2"}', values: 0x80}
      - {series: 'trivet_raft_behind_seconds{job="trivet", instance="a", member="node2"}', values: 0x80}
      - {series: 'trivet_backup_last_timestamp_seconds{job="trivet", instance="a"}', values: 0+60x80}
      - {series: 'trivet_archive_complete_timestamp_seconds{job="trivet", instance="a"}', values: 0+60x80}
      - {series: 'trivet_quota_fullest_ratio{job="trivet", instance="a"}', values: 0.1x80}
      - {series: 'trivet_build_info{job="trivet", instance="b", cluster_id="ill"}', values: 1x80}
      - {series: 'trivet_raft_leading{job="trivet", instance="b"}', values: 0x80}
      - {series: 'trivet_raft_leader_known{job="trivet", instance="b"}', values: 0x80}
      - {series: 'trivet_raft_term{job="trivet", instance="b"}', values: 1+1x80}
      - {series: 'trivet_raft_lag{job="trivet", instance="b", member="node2"}', values: 200000x80}
      - {series: 'trivet_raft_behind_seconds{job="trivet", instance="b", member="node2"}', values: 60x80}
      - {series: 'trivet_backup_last_timestamp_seconds{job="trivet", instance="b"}', values: -9000x80}
      - {series: 'trivet_archive_first_report_timestamp_seconds{job="trivet", instance="b"}', values: 60x80}
      - {series: 'trivet_quota_fullest_ratio{job="trivet", instance="b"}', values: 1x80}
    alert_rule_test:
      - eval_time: 10m
        alertname: TrivetHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: trivet, cluster_id: ill}
            exp_annotations:
              summary: The cluster has no leader, or a node that is cut off does not know yet that it no longer leads
              runbook: docs/troubleshooting.md#there-is-no-leader
      - eval_time: 10m
        alertname: TrivetLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill}
            exp_annotations:
              summary: The cluster has elected more than three leaders within 15 minutes
              runbook: docs/troubleshooting.md#the-leader-changes-again-and-again
      - eval_time: 10m
        alertname: TrivetMemberLags
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill, member: node2}
            exp_annotations:
              summary: node2 does not keep up with the leader
              runbook: docs/troubleshooting.md#a-node-lags
      - eval_time: 10m
        alertname: TrivetMemberBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill, member: node2}
            exp_annotations:
              summary: node2 may lack more than 10 seconds of writes
              runbook: docs/troubleshooting.md#a-member-is-behind
      - eval_time: 10m
        alertname: TrivetArchiveBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill}
            exp_annotations:
              summary: The archive may lack the writes of the last 9m 0s
              runbook: docs/archive.md#the-archive-is-behind
      - eval_time: 10m
        alertname: TrivetQuotaNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill}
            exp_annotations:
              summary: A prefix uses over 90% of its quota; trivet quota list shows which
              runbook: docs/troubleshooting.md#a-quota-is-nearly-full
      - eval_time: 80m
        alertname: TrivetBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: trivet, cluster_id: ill}
            exp_annotations:
              summary: No node knows of a backup from the last hour, although one is due every hour
              runbook: docs/troubleshooting.md#there-is-no-new-backup

  - name: clusters with one ID differ in their job or namespace, and one has two leaders
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{job="one", instance="a", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="one", instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{job="other", instance="a", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="other", instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{job="pods", namespace="x", instance="a", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="pods", namespace="x", instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{job="pods", namespace="y", instance="a", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="pods", namespace="y", instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{job="split", instance="a", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="split", instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{job="split", instance="b", cluster_id="trivet"}', values: 1x9}
      - {series: 'trivet_raft_leading{job="split", instance="b"}', values: 1x9}
    alert_rule_test:
      - eval_time: 5m
        alertname: TrivetHasNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: split, cluster_id: trivet}
            exp_annotations:
              summary: The cluster has no leader, or a node that is cut off does not know yet that it no longer leads
              runbook: docs/troubleshooting.md#there-is-no-leader

  - name: in an upgrade, only the follower names its cluster, and its old series is not stale yet
    interval: 1m
    input_series:
      - {series: 'trivet_build_info{instance="a", version="old"}', values: 1x9}
      - {series: 'trivet_raft_leading{instance="a"}', values: 1x9}
      - {series: 'trivet_raft_leader_known{instance="a"}', values: 1x9}
      - {series: 'trivet_build_info{instance="b", version="old"}', values: 1}
      - {series: 'trivet_build_info{instance="b", version="new", cluster_id="c"}', values: _ 1x8}
      - {series: 'trivet_raft_leading{instance="b"}', values: 0x9}
      - {series: 'trivet_raft_leader_known{instance="b"}', values: 1x9}
    alert_rule_test:
      - {eval_time: 9m, alertname: TrivetHasNoLeader}
