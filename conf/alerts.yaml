# Alerts for Prometheus, which loads them with: rule_files: [alerts.yaml]
# docs/metrics.md says what to do about each. The names of jobs and their labels are yours: "up" needs job="trivet".
groups:
  - name: trivet
    rules:
      - alert: TrivetHasNoLeader
        expr: sum(trivet_raft_leading) != 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The cluster has no leader, or a node that is cut off does not know yet that it no longer leads
      - alert: TrivetNodeKnowsNoLeader
        expr: trivet_raft_leader_known == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leader, or the majority is down"
      - alert: TrivetNodeDown
        expr: up{job="trivet"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
      - alert: TrivetMemberLags
        expr: max by (member) (trivet_raft_lag) > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} does not keep up with the leader"
      # "unless" also keeps NaN, which means that it is unknown how far the member is behind.
      - alert: TrivetMemberBehind
        expr: count by (member) (trivet_raft_behind_seconds unless trivet_raft_behind_seconds <= 10)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} may lack more than 10 seconds of writes"
      - alert: TrivetWritesUnknown
        expr: rate(trivet_writes_unknown_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} get 504 for writes"
      - alert: TrivetDiskSlow
        expr: histogram_quantile(0.99, rate(trivet_log_append_seconds_bucket[5m])) > 0.1
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} syncs slowly, and writes wait for it"
      - alert: TrivetSnapshotFails
        expr: increase(trivet_snapshot_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot save Raft snapshots, so its log grows"
      # A node tells 0 until it has given its first backup, so a new cluster has the time of "for" to make one.
      - alert: TrivetBackupMissing
        expr: time() - max(max_over_time(trivet_backup_last_timestamp_seconds[1d])) > 4500
        for: 75m
        labels: {severity: warning}
        annotations:
          summary: No node has given a backup for more than two hours, although one is due every hour
      - alert: TrivetAuditFails
        expr: trivet_audit_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
      - alert: TrivetAuditIncomplete
        expr: increase(trivet_audit_lines_total{result="dropped"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The audit log of {{ $labels.instance }} lacks lines"
      - alert: TrivetOutOfSpace
        expr: trivet_space_short == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no space for more data, and clients get 507 for writes"
      - alert: TrivetDiskNearlyFull
        expr: trivet_disk_free_bytes < 2e9
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its data"
      - alert: TrivetStoreStopsWrites
        expr: trivet_store_writes_stopped == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "RocksDB on {{ $labels.instance }} cannot flush or compact as fast as clients write"
      - alert: TrivetCertificateExpires
        expr: trivet_tls_certificate_expiry_timestamp_seconds - time() < 10 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.listener }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
