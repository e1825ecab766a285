# Copied from conf/alerts.yaml by dist/manifests.
groups:
  - name: trivet
    rules:
      - alert: TrivetHasNoLeader
        expr: (sum by (job, namespace, cluster_id) ((trivet_raft_leading > 0) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) or max by (job, namespace, cluster_id) ((trivet_raft_leader_known) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info))) != 1
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader, or a node that is cut off does not know yet that it no longer leads"
          runbook: docs/troubleshooting.md#there-is-no-leader
      - alert: TrivetNodeKnowsNoLeader
        expr: trivet_raft_leader_known == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach the leader, or the majority is down"
          runbook: docs/troubleshooting.md#a-node-knows-no-leader
      - alert: TrivetNodeDown
        expr: (up and on (job, instance) (up{job="trivet"} or last_over_time(trivet_build_info[1w]))) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/troubleshooting.md#a-node-is-unreachable
      - alert: TrivetLeaderChanges
        expr: changes(max by (job, namespace, cluster_id) ((trivet_raft_term) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info))[15m:10s]) > 3
        labels: {severity: warning}
        annotations:
          summary: "The cluster has elected more than three leaders within 15 minutes"
          runbook: docs/troubleshooting.md#the-leader-changes-again-and-again
      - alert: TrivetMemberLags
        expr: max by (job, namespace, cluster_id, member) ((trivet_raft_lag) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) > 100000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} does not keep up with the leader"
          runbook: docs/troubleshooting.md#a-node-lags
      - alert: TrivetMemberBehind
        expr: count by (job, namespace, cluster_id, member) ((trivet_raft_behind_seconds unless trivet_raft_behind_seconds <= 10) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info))
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} may lack more than 10 seconds of writes"
          runbook: docs/troubleshooting.md#a-member-is-behind
      - alert: TrivetClientsRefused
        expr: sum without (method, route, status) (rate(trivet_http_request_seconds_count{route!~"/livez|/readyz|/health|/metrics|/ui/.*|/v1/cluster.*|/v1/load|/v1/usage",route!~"none",status="503"}[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused requests because it could not serve them"
          runbook: docs/troubleshooting.md#clients-get-503
      - alert: TrivetClientsThrottled
        expr: sum without (method, route, status) (rate(trivet_http_request_seconds_count{route!~"/livez|/readyz|/health|/metrics|/ui/.*|/v1/cluster.*|/v1/load|/v1/usage",status="429"}[3m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused requests because of a limit"
          runbook: docs/troubleshooting.md#clients-get-429
      - alert: TrivetClientsDenied
        expr: sum without (method, route, status) (rate(trivet_http_request_seconds_count{route!~"/livez|/readyz|/health|/metrics|/ui/.*|/v1/cluster.*|/v1/load|/v1/usage",status=~"401|403"}[3m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused requests whose token is missing, invalid or does not allow them"
          runbook: docs/troubleshooting.md#clients-get-401-or-403
      - alert: TrivetWritesUnknown
        expr: rate(trivet_writes_unknown_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} have got 504 for writes in the last five minutes"
          runbook: docs/troubleshooting.md#clients-get-504
      - alert: TrivetDiskSlow
        expr: histogram_quantile(0.99, rate(trivet_log_append_seconds_bucket[5m])) > 0.1
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} syncs slowly, and writes wait for it"
          runbook: docs/troubleshooting.md#everything-is-slow
      - alert: TrivetHeapFull
        expr: increase(trivet_heap_full_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has refused large requests and closed connections, as its heap was nearly full"
          runbook: docs/troubleshooting.md#the-heap-is-nearly-full
      - alert: TrivetSnapshotFails
        expr: increase(trivet_snapshot_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot save Raft snapshots, so its log grows"
          runbook: docs/troubleshooting.md#snapshots-fail
      - alert: TrivetDataDamaged
        expr: trivet_data_damaged == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found damage in its data, and has not repaired it yet"
          runbook: docs/troubleshooting.md#a-node-is-damaged
      - alert: TrivetReplicasDiffer
        expr: trivet_check_differs == 1
        labels: {severity: critical}
        annotations:
          summary: "The data of {{ $labels.instance }} differs from that of another member, and nothing proves which is right"
          runbook: docs/troubleshooting.md#replicas-differ
      - alert: TrivetNodeRepaired
        expr: time() - trivet_repair_last_timestamp_seconds < 259200
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damage ({{ $labels.damage }}), and repaired it {{ $value | humanizeDuration }} ago"
          runbook: docs/troubleshooting.md#a-node-has-repaired-itself
      - alert: TrivetBackupMissing
        expr: time() - max by (job, namespace, cluster_id) ((max_over_time(trivet_backup_last_timestamp_seconds[1d])) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) > 4500 unless time() - max by (job, namespace, cluster_id) ((trivet_archive_complete_timestamp_seconds > 0) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) < 4500
        for: 75m
        labels: {severity: warning}
        annotations:
          summary: "No node knows of a backup from the last hour, although one is due every hour"
          runbook: docs/troubleshooting.md#there-is-no-new-backup
      - alert: TrivetArchiveBehind
        expr: time() - max by (job, namespace, cluster_id) (((trivet_archive_complete_timestamp_seconds > 0 or trivet_archive_first_report_timestamp_seconds > 0) < time() + 60) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The archive may lack the writes of the last {{ $value | humanizeDuration }}"
          runbook: docs/archive.md#the-archive-is-behind
      - alert: TrivetAuditFails
        expr: trivet_audit_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log"
          runbook: docs/troubleshooting.md#the-audit-log-fails
      - alert: TrivetAuditIncomplete
        expr: increase(trivet_audit_lines_total{result="dropped"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The audit log of {{ $labels.instance }} lacks lines"
          runbook: docs/troubleshooting.md#the-audit-log-fails
      - alert: TrivetOutOfSpace
        expr: trivet_space_short == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no space for more data, and clients get 507 for writes; trivet usage shows what fills the store"
          runbook: docs/troubleshooting.md#space-is-short
      - alert: TrivetDiskNearlyFull
        expr: trivet_disk_free_bytes < 2000000000
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its data"
          runbook: docs/troubleshooting.md#space-is-short
      - alert: TrivetRetentionCutShort
        expr: increase(trivet_retention_cuts_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has compacted history early, as a member needed the space"
          runbook: docs/troubleshooting.md#space-is-short
      - alert: TrivetQuotaNearlyFull
        expr: max by (job, namespace, cluster_id) ((trivet_quota_fullest_ratio) * on (job, namespace, instance) group_left (cluster_id) topk by (job, namespace, instance) (1, trivet_build_info)) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A prefix uses over 90% of its quota; trivet quota list shows which"
          runbook: docs/troubleshooting.md#a-quota-is-nearly-full
      - alert: TrivetStoreStopsWrites
        expr: trivet_store_writes_stopped == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "RocksDB on {{ $labels.instance }} cannot flush or compact as fast as clients write"
          runbook: docs/troubleshooting.md#everything-is-slow
      - alert: TrivetCertificateExpires
        expr: trivet_tls_certificate_expiry_timestamp_seconds - time() < 864000
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.listener }} certificate chain of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook: docs/troubleshooting.md#a-certificate-expires
      - alert: TrivetCertificateExpired
        expr: trivet_tls_certificate_expiry_timestamp_seconds - time() < 0
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.listener }} certificate chain of {{ $labels.instance }} has expired, so new connections fail"
          runbook: docs/troubleshooting.md#a-certificate-expires
      - alert: TrivetTokenExpires
        expr: trivet_token_expiry_timestamp_seconds - time() < 864000
        labels: {severity: warning}
        annotations:
          summary: "A token that clients of {{ $labels.instance }} use expires in {{ $value | humanizeDuration }}; the node's log names it"
          runbook: docs/troubleshooting.md#a-token-expires
      - alert: TrivetTokenExpired
        expr: increase(trivet_tokens_expired_in_use_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "A token that clients of {{ $labels.instance }} used has expired; the node's log names it"
          runbook: docs/troubleshooting.md#a-token-expires
