# Checks that each alert fires when it should, and that none fires for a healthy cluster: promtool test rules alerts-test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster
    interval: 1m
    input_series:
      - { series: "credence_ready{instance=\"a\"}", values: "1x90" }
      - { series: "up{job=\"credence\", instance=\"a\"}", values: "1x90" }
      - { series: "credence_raft_is_leader{instance=\"a\"}", values: "0x90" }
      - { series: "credence_raft_is_leader{instance=\"b\"}", values: "1x90" }
      - { series: "credence_member_online{instance=\"a\", member=\"b\"}", values: "1x90" }
      - { series: "credence_raft_term{instance=\"a\"}", values: "7x90" }
      - { series: "credence_member_lag_entries{instance=\"a\", member=\"b\"}", values: "3x90" }
      - { series: "credence_member_clock_error_seconds{instance=\"a\", member=\"b\"}", values: "-0.01x90" }
      - { series: "credence_log_ahead_seconds{instance=\"a\"}", values: "0x90" }
      - { series: "credence_member_certificate_expiry_timestamp_seconds{instance=\"a\", member=\"b\"}", values: "31536000x90" }
      - { series: "credence_crl_next_update_timestamp_seconds{instance=\"a\", name=\"b\"}", values: "604800x90" }
      - { series: "credence_crl_fetch_failures{instance=\"a\", name=\"b\"}", values: "0x90" }
      - { series: "credence_issuer_fault_seconds{instance=\"a\", issuer=\"b\", fault=\"down\"}", values: "60x90" }
      - { series: "credence_fsync_seconds_bucket{instance=\"a\", le=\"0.008192\"}", values: "0+10x90" }
      - { series: "credence_fsync_seconds_bucket{instance=\"a\", le=\"+Inf\"}", values: "0+10x90" }
    alert_rule_test:
      - { eval_time: 80m, alertname: CredenceNotReady, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceUnreachable, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceNoLeader, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceMemberUnheard, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceLeadersChange, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceMemberBehind, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceClockWrong, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceLogAhead, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceMemberCertificateEnds, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceAuthorityRejectsClients, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceAuthorityExpires, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceListDue, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceListNotFetched, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceIssuerNotFetched, exp_alerts: [] }
      - { eval_time: 80m, alertname: CredenceDiskSlow, exp_alerts: [] }
  - name: CredenceNotReady
    interval: 1m
    input_series:
      - { series: "credence_ready{instance=\"a\"}", values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceNotReady
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a is not ready: it rejects all tokens, or its disk is full", alarm: a-member-rejects-all-tokens-member_stale }
  - name: CredenceUnreachable
    interval: 1m
    input_series:
      - { series: "up{job=\"credence\", instance=\"a\"}", values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, job: credence, instance: a }
            exp_annotations: { summary: "a is unreachable", alarm: a-member-is-silent }
  - name: CredenceNoLeader
    interval: 1m
    input_series:
      - { series: "credence_raft_is_leader{instance=\"a\"}", values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "The cluster has no leader, so writes fail", alarm: no-leader }
  - name: CredenceNoLeader tells clusters apart by each label, and ignores verifiers and the labels of single members
    interval: 1m
    input_series:
      - { series: 'credence_raft_is_leader{instance="a", zone="1"}', values: "1x20" }
      - { series: 'credence_raft_is_leader{instance="b", zone="2"}', values: "0x20" }
      - { series: 'credence_raft_is_leader{instance="a", job="prod"}', values: "0x20" }
      - { series: 'credence_raft_is_leader{instance="a", namespace="prod"}', values: "0x20" }
      - { series: 'credence_raft_is_leader{instance="a", service="prod"}', values: "0x20" }
      - { series: 'credence_raft_is_leader{instance="a", cluster="prod"}', values: "0x20" }
      - { series: 'credence_raft_is_leader{instance="verifier", namespace="shop"}', values: "0x20" }
      - { series: 'credence_raft_is_voter{instance="verifier", namespace="shop"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: prod }
            exp_annotations: { summary: "The cluster has no leader, so writes fail", alarm: no-leader }
          - exp_labels: { severity: critical, namespace: prod }
            exp_annotations: { summary: "The cluster has no leader, so writes fail", alarm: no-leader }
          - exp_labels: { severity: critical, service: prod }
            exp_annotations: { summary: "The cluster has no leader, so writes fail", alarm: no-leader }
          - exp_labels: { severity: critical, cluster: prod }
            exp_annotations: { summary: "The cluster has no leader, so writes fail", alarm: no-leader }
  - name: CredenceMemberUnheard
    interval: 1m
    input_series:
      - { series: "credence_member_online{instance=\"a\", member=\"b\"}", values: "0x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceMemberUnheard
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, member: b }
            exp_annotations: { summary: "a cannot reach b", alarm: members-do-not-reach-each-other }
  - name: CredenceLeadersChange
    interval: 1m
    input_series:
      - { series: "credence_raft_term{instance=\"a\"}", values: "1+1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceLeadersChange
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The leader changes frequently", alarm: members-do-not-reach-each-other }
  - name: CredenceMemberBehind
    interval: 1m
    input_series:
      - { series: "credence_member_lag_entries{instance=\"a\", member=\"b\"}", values: "1001x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceMemberBehind
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, member: b }
            exp_annotations: { summary: "b is 1001 log entries behind", alarm: a-member-is-behind }
  - name: CredenceClockWrong
    interval: 1m
    input_series:
      - { series: "credence_member_clock_error_seconds{instance=\"a\", member=\"b\"}", values: "-0.6x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, member: b }
            exp_annotations: { summary: "The clock of b is off by 0.6 s", alarm: a-clock-is-wrong }
  - name: CredenceLogAhead
    interval: 1m
    input_series:
      - { series: "credence_log_ahead_seconds{instance=\"a\"}", values: "61x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceLogAhead
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The latest log entry is timestamped 61 s in the future", alarm: the-log-is-dated-ahead }
  - name: CredenceMemberCertificateEnds
    interval: 1m
    input_series:
      - { series: "credence_member_certificate_expiry_timestamp_seconds{instance=\"a\", member=\"b\"}", values: "2500000x90" }
    alert_rule_test:
      - eval_time: 80m
        alertname: CredenceMemberCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, member: b }
            exp_annotations: { summary: "The member certificate of b expires within 30 days and has not been renewed", alarm: a-members-certificate }
  - name: CredenceAuthorityRejectsClients
    interval: 1m
    input_series:
      - { series: "credence_authority_accepts_clients{instance=\"a\", name=\"b\"}", values: "0x20" }
      - { series: "credence_authority_accepts_clients{instance=\"a\", name=\"c\"}", values: "1x20" }
      - { series: "credence_authority_accepts_clients{instance=\"a\", name=\"d\"}", values: "0x20" }
      - { series: "credence_authority_problem{instance=\"a\", name=\"d\", kind=\"revoked\"}", values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceAuthorityRejectsClients
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, name: b }
            exp_annotations: { summary: "The clients of the CA b are rejected", alarm: a-trusted-ca }
  - name: CredenceAuthorityExpires
    interval: 1m
    input_series:
      - { series: "credence_authority_problem{instance=\"a\", name=\"b\", kind=\"expiring\"}", values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceAuthorityExpires
        exp_alerts:
          - exp_labels: { severity: warning, kind: expiring, instance: a, name: b }
            exp_annotations: { summary: "The CA b, or a CA above it, expires soon", alarm: a-trusted-ca }
  - name: CredenceListDue follows the status
    interval: 1m
    input_series:
      - { series: "credence_authority_problem{instance=\"a\", name=\"b\", kind=\"crl_missing\"}", values: "1x20" }
      - { series: "credence_authority_accepts_clients{instance=\"a\", name=\"daily\"}", values: "1x20" }
      - { series: "credence_crl_next_update_timestamp_seconds{instance=\"a\", name=\"daily\"}", values: "80000x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceListDue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, name: b }
            exp_annotations: { summary: "The CRL of b is missing, incomplete, overdue or due soon", alarm: an-authoritys-crl }
  - name: CredenceListDue covers a delta CRL
    interval: 1m
    input_series:
      - { series: "credence_authority_problem{instance=\"a\", name=\"b\", kind=\"crl_delta_missing\"}", values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceListDue
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, name: b }
            exp_annotations: { summary: "The CRL of b is missing, incomplete, overdue or due soon", alarm: an-authoritys-crl }
  - name: CredenceListNotFetched follows the status
    interval: 1m
    input_series:
      - { series: "credence_authority_problem{instance=\"a\", name=\"b\", kind=\"crl_fetch_failed\"}", values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceListNotFetched
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, name: b }
            exp_annotations: { summary: "The CRL of b cannot be fetched", alarm: an-authoritys-crl }
  - name: CredenceIssuerNotFetched
    interval: 1m
    input_series:
      - { series: "credence_issuer_fault_seconds{instance=\"a\", issuer=\"b\", fault=\"down\"}", values: "3601x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceIssuerNotFetched
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, issuer: b, fault: down }
            exp_annotations: { summary: "The JWKS of issuer b cannot be fetched: down", alarm: an-issuers-keys }
  - name: CredenceListNotFetched
    interval: 1m
    input_series:
      - { series: "credence_crl_fetch_failures{instance=\"a\", name=\"b\"}", values: "4x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceListNotFetched
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, name: b }
            exp_annotations: { summary: "The CRL of b cannot be fetched", alarm: an-authoritys-crl }
  - name: CredenceBackupMissed
    interval: 1m
    input_series:
      - { series: "kube_cronjob_status_last_schedule_time{namespace=\"a\", cronjob=\"good-credence-backup\"}", values: "0+60x120" }
      - { series: "kube_cronjob_status_last_successful_time{namespace=\"a\", cronjob=\"good-credence-backup\"}", values: "10+60x120" }
      - { series: "kube_cronjob_next_schedule_time{namespace=\"a\", cronjob=\"good-credence-backup\"}", values: "60+60x120" }
      - { series: "kube_cronjob_spec_suspend{namespace=\"a\", cronjob=\"good-credence-backup\"}", values: "0x120" }
      - { series: "kube_cronjob_status_last_schedule_time{namespace=\"a\", cronjob=\"failed-credence-backup\"}", values: "60x120" }
      - { series: "kube_cronjob_status_last_successful_time{namespace=\"a\", cronjob=\"failed-credence-backup\"}", values: "10x120" }
      - { series: "kube_cronjob_status_last_schedule_time{namespace=\"a\", cronjob=\"never-credence-backup\"}", values: "0x120" }
      - { series: "kube_cronjob_next_schedule_time{namespace=\"a\", cronjob=\"late-credence-backup\"}", values: "60x120" }
      - { series: "kube_cronjob_spec_suspend{namespace=\"a\", cronjob=\"suspended-credence-backup\"}", values: "1x120" }
      - { series: "kube_cronjob_status_last_schedule_time{namespace=\"a\", cronjob=\"other-backup\"}", values: "0x120" }
    alert_rule_test:
      - { eval_time: 80m, alertname: CredenceBackupMissed, exp_alerts: [] }
      - eval_time: 100m
        alertname: CredenceBackupMissed
        exp_alerts:
          - exp_labels: { severity: warning, namespace: a, cronjob: failed-credence-backup }
            exp_annotations: { summary: "The job a/failed-credence-backup has missed a backup", alarm: a-backup-is-missing }
          - exp_labels: { severity: warning, namespace: a, cronjob: never-credence-backup }
            exp_annotations: { summary: "The job a/never-credence-backup has missed a backup", alarm: a-backup-is-missing }
          - exp_labels: { severity: warning, namespace: a, cronjob: late-credence-backup }
            exp_annotations: { summary: "The job a/late-credence-backup has missed a backup", alarm: a-backup-is-missing }
          - exp_labels: { severity: warning, namespace: a, cronjob: suspended-credence-backup }
            exp_annotations: { summary: "The job a/suspended-credence-backup has missed a backup", alarm: a-backup-is-missing }
  - name: CredenceBackupMissed names the Kubernetes cluster
    interval: 1m
    input_series:
      - { series: 'kube_cronjob_spec_suspend{cluster="prod", namespace="a", cronjob="credence-backup"}', values: "1x120" }
      - { series: 'kube_cronjob_spec_suspend{cluster="staging", namespace="a", cronjob="credence-backup"}', values: "0x120" }
    alert_rule_test:
      - eval_time: 100m
        alertname: CredenceBackupMissed
        exp_alerts:
          - exp_labels: { severity: warning, cluster: prod, namespace: a, cronjob: credence-backup }
            exp_annotations: { summary: "The job a/credence-backup has missed a backup", alarm: a-backup-is-missing }
  - name: CredenceDiskSlow
    interval: 1m
    input_series:
      - { series: "credence_fsync_seconds_bucket{instance=\"a\", le=\"0.524288\"}", values: "0x30" }
      - { series: "credence_fsync_seconds_bucket{instance=\"a\", le=\"1.048576\"}", values: "0+10x30" }
      - { series: "credence_fsync_seconds_bucket{instance=\"a\", le=\"+Inf\"}", values: "0+10x30" }
    alert_rule_test:
      - eval_time: 20m
        alertname: CredenceDiskSlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The p99 fsync latency on a is 1.04333312 s", alarm: a-disk-is-slow }
  - name: CredenceDiskNotWriting ignores a short stall
    interval: 1m
    input_series:
      - { series: 'credence_member_disk_trouble{instance="a", member="b"}', values: "1x10" }
      - { series: 'credence_member_disk_trouble{instance="a", member="c"}', values: "0 0 0 0 1 1 0" }
    alert_rule_test:
      - eval_time: 5m
        alertname: CredenceDiskNotWriting
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, member: b }
            exp_annotations: { summary: "The disk of b is stalled or full", alarm: a-disk-is-slow }
  - name: CredenceQuorumNotWriting fires when a second one of three voters cannot write
    interval: 1m
    input_series:
      - { series: 'credence_info{instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_info{instance="b", member="b"}', values: "1x20" }
      - { series: 'credence_info{instance="d", member="d"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{instance="a"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{instance="b"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{instance="c"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{instance="d"}', values: "0x20" }
      - { series: 'credence_member_disk_trouble{instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{instance="b", member="a"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{instance="b", member="b"}', values: "0x9 1x10" }
      - { series: 'credence_member_disk_trouble{instance="d", member="d"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 8m
        alertname: CredenceQuorumNotWriting
      - eval_time: 15m
        alertname: CredenceQuorumNotWriting
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "Too many voters have a full or stalled disk, so writes fail", alarm: the-disk-is-full }
  - name: CredenceQuorumNotWriting counts the voters of each cluster, also if their instances have the same names
    interval: 1m
    input_series:
      # Two of three voters cannot write.
      - { series: 'credence_info{cluster="prod", instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_info{cluster="prod", instance="b", member="b"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="prod", instance="a"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="prod", instance="b"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="prod", instance="c"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{cluster="prod", instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{cluster="prod", instance="b", member="b"}', values: "1x20" }
      # One of three voters and a replica cannot write.
      - { series: 'credence_info{cluster="staging", instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_info{cluster="staging", instance="b", member="b"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="staging", instance="a"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="staging", instance="b"}', values: "0x20" }
      - { series: 'credence_raft_is_voter{cluster="staging", instance="c"}', values: "1x20" }
      - { series: 'credence_raft_is_voter{cluster="staging", instance="d"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{cluster="staging", instance="a", member="a"}', values: "1x20" }
      - { series: 'credence_member_disk_trouble{cluster="staging", instance="b", member="b"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 15m
        alertname: CredenceQuorumNotWriting
        exp_alerts:
          - exp_labels: { severity: critical, cluster: prod }
            exp_annotations: { summary: "Too many voters have a full or stalled disk, so writes fail", alarm: the-disk-is-full }
  - name: CredenceDiskFilling fires 30 days before the disk is full
    interval: 1m
    input_series:
      - { series: 'credence_disk_full_in_seconds{instance="a"}', values: "2505600x90" }
      - { series: 'credence_disk_full_in_seconds{instance="b"}', values: "2678400x90" }
    alert_rule_test:
      - eval_time: 70m
        alertname: CredenceDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The audit log will fill the disk of a in 29d 0h 0m 0s", alarm: the-disk-will-be-full }
  - name: CredenceUndecided fires only for the affected member
    interval: 1m
    input_series:
      - { series: 'credence_tokens_undecided_total{instance="a"}', values: "0+5x90" }
      - { series: 'credence_tokens_undecided_total{instance="b"}', values: "0x90" }
      - { series: 'credence_tokens_accepted_total{instance="a"}', values: "0+95x90" }
      - { series: 'credence_tokens_accepted_total{instance="b"}', values: "0+95x90" }
      - { series: 'credence_tokens_refused_total{instance="a", reason="r"}', values: "0+5x90" }
      - { series: 'credence_tokens_refused_total{instance="b", reason="r"}', values: "0+5x90" }
    alert_rule_test:
      - eval_time: 80m
        alertname: CredenceUndecided
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a cannot decide on more than 1% of the tokens", alarm: a-member-rejects-all-tokens-member_stale }
  - name: CredenceServerCertificateExpiring fires only for the affected member
    interval: 1m
    input_series:
      - { series: 'credence_server_certificate_expiry_timestamp_seconds{instance="a"}', values: "864000x90" }
      - { series: 'credence_server_certificate_expiry_timestamp_seconds{instance="b"}', values: "864000x90" }
      - { series: 'credence_server_certificate_lifetime_seconds{instance="a"}', values: "7776000x90" }
      - { series: 'credence_server_certificate_lifetime_seconds{instance="b"}', values: "2592000x90" }
    alert_rule_test:
      - eval_time: 80m
        alertname: CredenceServerCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "The server certificate of a expires soon and has not been renewed", alarm: the-certificate-that-clients-see }
  - name: CredenceUnusableKey fires only for the affected member
    interval: 1m
    input_series:
      - { series: 'credence_unusable_keys{instance="a"}', values: "1x90" }
      - { series: 'credence_unusable_keys{instance="b"}', values: "0x90" }
    alert_rule_test:
      - eval_time: 80m
        alertname: CredenceUnusableKey
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: "a cannot load a key or certificate of the cluster", alarm: a-member-cannot-load-a-key }
  - name: CredenceMemoryLow compares each member with its own limit
    interval: 1m
    input_series:
      - { series: 'credence_memory_bytes{instance="a"}', values: "300x90" }
      - { series: 'credence_memory_limit_bytes{instance="a"}', values: "512x90" }
      - { series: 'credence_memory_bytes{instance="b"}', values: "300x90" }
      - { series: 'credence_memory_limit_bytes{instance="b"}', values: "1024x90" }
    alert_rule_test:
      - eval_time: 80m
        alertname: CredenceMemoryLow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: "a uses more than half of its memory limit", alarm: a-member-is-short-of-memory }
