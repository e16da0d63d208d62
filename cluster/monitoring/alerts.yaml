# Prometheus alerting rules for Credence. Load them with `rule_files: [alerts.yaml]`.
# The `alarm` annotation of each alert is the anchor of its runbook in docs/operating/alarms.md.
# The labels job, namespace, service and cluster tell clusters apart. They must be the same on all voters of a cluster.
groups:
  - name: credence
    rules:
      - alert: CredenceNotReady
        expr: credence_ready == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not ready: it rejects all tokens, or its disk is full"
          alarm: a-member-rejects-all-tokens-member_stale
      - alert: CredenceUnreachable
        expr: up{job="credence"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is unreachable"
          alarm: a-member-is-silent
      # Only voters count, because a verifier can have the labels of its application.
      - alert: CredenceNoLeader
        expr: max by (job, namespace, service, cluster) (credence_raft_is_leader unless credence_raft_is_voter == 0) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster has no leader, so writes fail"
          alarm: no-leader
      - alert: CredenceMemberUnheard
        expr: credence_member_online == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.member }}"
          alarm: members-do-not-reach-each-other
      - alert: CredenceLeadersChange
        expr: changes(credence_raft_term[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "The leader changes frequently"
          alarm: members-do-not-reach-each-other
      - alert: CredenceMemberBehind
        expr: credence_member_lag_entries > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is {{ $value }} log entries behind"
          alarm: a-member-is-behind
      - alert: CredenceClockWrong
        expr: abs(credence_member_clock_error_seconds) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.member }} is off by {{ $value }} s"
          alarm: a-clock-is-wrong
      - alert: CredenceLogAhead
        expr: credence_log_ahead_seconds > 60
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The latest log entry is timestamped {{ $value }} s in the future"
          alarm: the-log-is-dated-ahead
      - alert: CredenceMemberCertificateEnds
        expr: credence_member_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The member certificate of {{ $labels.member }} expires within 30 days and has not been renewed"
          alarm: a-members-certificate
      - alert: CredenceAuthorityRejectsClients
        expr: credence_authority_accepts_clients == 0 unless ignoring (kind) credence_authority_problem{kind=~"revoked|defective"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The clients of the CA {{ $labels.name }} are rejected"
          alarm: a-trusted-ca
      - alert: CredenceAuthorityExpires
        expr: credence_authority_problem{kind="expiring"}
        labels: { severity: warning }
        annotations:
          summary: "The CA {{ $labels.name }}, or a CA above it, expires soon"
          alarm: a-trusted-ca
      - alert: CredenceListDue
        expr: max without (kind) (credence_authority_problem{kind=~"crl_(due|overdue|missing|delta_missing)"})
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The CRL of {{ $labels.name }} is missing, incomplete, overdue or due soon"
          alarm: an-authoritys-crl
      - alert: CredenceListNotFetched
        expr: max without (kind) (credence_authority_problem{kind="crl_fetch_failed"}) or credence_crl_fetch_failures > 3
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The CRL of {{ $labels.name }} cannot be fetched"
          alarm: an-authoritys-crl
      - alert: CredenceIssuerNotFetched
        expr: credence_issuer_fault_seconds > 3600
        labels: { severity: warning }
        annotations:
          summary: "The JWKS of issuer {{ $labels.issuer }} cannot be fetched: {{ $labels.fault }}"
          alarm: an-issuers-keys
      # For the backup job of the Helm chart. It needs kube-state-metrics, and works with any schedule.
      - alert: CredenceBackupMissed
        expr: |
          count by (cluster, namespace, cronjob) (
            (kube_cronjob_status_last_schedule_time{cronjob=~".*credence.*-backup"}
              unless kube_cronjob_status_last_successful_time >= kube_cronjob_status_last_schedule_time)
            or kube_cronjob_next_schedule_time{cronjob=~".*credence.*-backup"} < time()
            or kube_cronjob_spec_suspend{cronjob=~".*credence.*-backup"} == 1
          )
        for: 90m
        labels: { severity: warning }
        annotations:
          summary: "The job {{ $labels.namespace }}/{{ $labels.cronjob }} has missed a backup"
          alarm: a-backup-is-missing
      - alert: CredenceDiskSlow
        expr: histogram_quantile(0.99, rate(credence_fsync_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The p99 fsync latency on {{ $labels.instance }} is {{ $value }} s"
          alarm: a-disk-is-slow
      - alert: CredenceDiskNotWriting
        expr: credence_member_disk_trouble == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.member }} is stalled or full"
          alarm: a-disk-is-slow
      - alert: CredenceQuorumNotWriting
        expr: |
          2 * count by (job, namespace, service, cluster) (
            credence_member_disk_trouble == 1
            and on (job, namespace, service, cluster, instance, member) credence_info
            and on (job, namespace, service, cluster, instance) credence_raft_is_voter == 1
          ) >= count by (job, namespace, service, cluster) (credence_raft_is_voter == 1)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Too many voters have a full or stalled disk, so writes fail"
          alarm: the-disk-is-full
      - alert: CredenceDiskFilling
        expr: credence_disk_full_in_seconds < 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The audit log will fill the disk of {{ $labels.instance }} in {{ $value | humanizeDuration }}"
          alarm: the-disk-will-be-full
      - alert: CredenceUndecided
        expr: rate(credence_tokens_undecided_total[5m]) / (rate(credence_tokens_accepted_total[5m]) + sum without (reason) (rate(credence_tokens_refused_total[5m]))) > 0.01
        for: 6m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot decide on more than 1% of the tokens"
          alarm: a-member-rejects-all-tokens-member_stale
      - alert: CredenceServerCertificateExpiring
        expr: credence_server_certificate_expiry_timestamp_seconds - time() < clamp_max(credence_server_certificate_lifetime_seconds / 6, 30 * 86400)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The server certificate of {{ $labels.instance }} expires soon and has not been renewed"
          alarm: the-certificate-that-clients-see
      - alert: CredenceUnusableKey
        expr: credence_unusable_keys > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot load a key or certificate of the cluster"
          alarm: a-member-cannot-load-a-key
      - alert: CredenceMemoryLow
        expr: credence_memory_bytes > credence_memory_limit_bytes / 2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses more than half of its memory limit"
          alarm: a-member-is-short-of-memory
