# For `promtool test rules`; AlertRulesIT runs it.
rule_files: [../../../../../deploy/monitoring/alerts.yaml]
evaluation_interval: 2m
tests:
  - name: a pod that fails at a new address is down
    interval: 1m
    input_series:
      - {series: 'up{job="mqtt", instance="old"}', values: 1x10 stale}
      - {series: 'rotamq_sessions{job="mqtt", instance="old"}', values: 5x10 stale}
      - {series: 'up{job="mqtt", instance="new"}', values: _x12 0x20}
      - {series: 'up{job="database", instance="other"}', values: 0x30}
    alert_rule_test:
      - {eval_time: 10m, alertname: RotaMQDown}
      - eval_time: 20m
        alertname: RotaMQDown
        exp_alerts:
          - exp_labels: {job: mqtt, instance: new, severity: critical}
            exp_annotations: {summary: Node new does not answer scrapes.}
  - name: a node that has never answered is recognised by its job
    interval: 1m
    input_series:
      - {series: 'up{job="rotamq-nodes", instance="a"}', values: 0x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: RotaMQDown
        exp_alerts:
          - exp_labels: {job: rotamq-nodes, instance: a, severity: critical}
            exp_annotations: {summary: Node a does not answer scrapes.}
  - name: all pods vanish from service discovery
    interval: 1m
    input_series:
      - {series: 'up{job="mqtt", instance="a"}', values: 1x10 stale}
      - {series: 'rotamq_sessions{job="mqtt", instance="a"}', values: 5x10 stale}
    alert_rule_test:
      - {eval_time: 10m, alertname: RotaMQNoTargets}
      - eval_time: 20m
        alertname: RotaMQNoTargets
        exp_alerts:
          - exp_labels: {job: mqtt, severity: critical}
            exp_annotations: {summary: Service discovery finds no node for job mqtt.}
  - name: a replica was set aside
    interval: 1m
    input_series:
      - {series: 'rotamq_replication_replicas_set_aside{job="mqtt", instance="a"}', values: 0x4 1x4}
    alert_rule_test:
      - {eval_time: 4m, alertname: RotaMQReplicaDamaged}
      - eval_time: 8m
        alertname: RotaMQReplicaDamaged
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, severity: warning}
            exp_annotations:
              summary: Node a had to rebuild a replica. Check its disk, then empty replication/damaged.
  - name: a plain group falls behind and fills its disk quota, while a durable one has its own alert
    interval: 1m
    input_series:
      - {series: 'rotamq_share_group_info{job="mqtt", share="p", filter="t"}', values: 1x10}
      - {series: 'rotamq_share_group_info{job="mqtt", share="d", filter="t", stream="s"}', values: 1x10}
      - {series: 'rotamq_share_group_oldest_waiting_job_seconds{job="mqtt", share="p", filter="t"}', values: 360x10}
      - {series: 'rotamq_share_group_oldest_waiting_job_seconds{job="mqtt", share="d", filter="t"}', values: 360x10}
      - {series: 'rotamq_share_group_backlog_bytes{job="mqtt", share="p", filter="t"}', values: 90x10}
      - {series: 'rotamq_share_group_disk_quota_bytes{job="mqtt", share="p", filter="t"}', values: 100x10}
      - {series: 'rotamq_share_group_backlog_bytes{job="mqtt", share="d", filter="t"}', values: 1x10}
      - {series: 'rotamq_share_group_disk_quota_bytes{job="mqtt", share="d", filter="t"}', values: 0x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: RotaMQGroupLagging
        exp_alerts:
          - exp_labels: {job: mqtt, share: p, filter: t, severity: warning}
            exp_annotations: {summary: Plain group $share/p/t is 6m 0s behind.}
      - eval_time: 8m
        alertname: RotaMQSubscriptionLagging
        exp_alerts:
          - exp_labels: {job: mqtt, share: d, filter: t, severity: warning}
            exp_annotations: {summary: Durable group $share/d/t is 6m 0s behind.}
      - eval_time: 8m
        alertname: RotaMQGroupDiskHigh
        exp_alerts:
          - exp_labels: {job: mqtt, share: p, filter: t, severity: critical}
            exp_annotations: {summary: The backlog of $share/p/t uses 90% of its disk quota.}
  - name: a long job is stuck only if its worker is silent far beyond the usual time, and makes no group lag
    interval: 1m
    input_series:
      - {series: 'rotamq_share_group_info{job="mqtt", share="reports", filter="t", stream="s"}', values: 1x10}
      - {series: 'rotamq_share_group_longest_running_job_seconds{job="mqtt", share="reports", filter="t"}', values: 3600x10}
      - {series: 'rotamq_stream_subscription_oldest_unacknowledged_seconds{job="mqtt", share="reports", filter="t"}', values: 3600x10}
      - {series: 'rotamq_share_group_oldest_waiting_job_seconds{job="mqtt", share="reports", filter="t"}', values: 0x10}
      - {series: 'rotamq_share_group_longest_silent_job_seconds{job="mqtt", share="reports", filter="t"}', values: 0x10}
      - {series: 'rotamq_share_group_longest_silent_job_seconds{job="mqtt", share="usual", filter="t"}', values: 900x10}
      - {series: 'rotamq_share_group_job_time_seconds{job="mqtt", share="usual", filter="t"}', values: 1200x10}
      - {series: 'rotamq_share_group_longest_silent_job_seconds{job="mqtt", share="hung", filter="t"}', values: 900x10}
      - {series: 'rotamq_share_group_job_time_seconds{job="mqtt", share="hung", filter="t"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN}
    alert_rule_test:
      - {eval_time: 8m, alertname: RotaMQSubscriptionLagging}
      - eval_time: 8m
        alertname: RotaMQJobStuck
        exp_alerts:
          - exp_labels: {job: mqtt, share: hung, filter: t, severity: warning}
            exp_annotations: {summary: A worker of $share/hung/t has had a job for 15m 0s without a sign of progress.}
  - name: a loss before the first scrape fires with its cause and fix, summed over nodes, until it is dismissed
    interval: 1m
    input_series:
      - {series: 'rotamq_recently_lost_messages{job="mqtt", instance="a", reason="group_ended", group="$share/g/t", cause="Why.", fix="How."}', values: 90x5 stale}
      - {series: 'rotamq_recently_lost_messages{job="mqtt", instance="b", reason="group_ended", group="$share/g/t", cause="Why.", fix="How."}', values: 3x5 stale}
      - {series: 'rotamq_recently_lost_messages{job="mqtt", instance="a", reason="session_ended", cause="Why.", fix="How."}', values: 2000000x5 0x5}
      - {series: 'rotamq_recently_lost_messages{job="mqtt", instance="a", reason="memory", cause="Why.", fix="How."}', values: 0x10}
    alert_rule_test:
      - eval_time: 0m
        alertname: RotaMQMessagesLost
        exp_alerts:
          - exp_labels: {job: mqtt, reason: group_ended, group: $share/g/t, cause: Why., fix: How., severity: critical}
            exp_annotations:
              summary: "Acknowledged messages lost in group $share/g/t: 93."
              description: Why. How. `rotamq status` names the groups and clients.
          - exp_labels: {job: mqtt, reason: session_ended, cause: Why., fix: How., severity: warning}
            exp_annotations:
              summary: "Acknowledged messages lost: 2000000."
              description: Why. How. `rotamq status` names the groups and clients.
      - {eval_time: 8m, alertname: RotaMQMessagesLost}
  - name: a bridge is down only if no node has it up or paused
    interval: 1m
    input_series:
      - {series: 'rotamq_bridge_up{job="mqtt", instance="a", bridge="down"}', values: 0x10}
      - {series: 'rotamq_bridge_paused{job="mqtt", instance="a", bridge="down"}', values: 0x10}
      - {series: 'rotamq_bridge_up{job="mqtt", instance="a", bridge="elsewhere"}', values: 0x10}
      - {series: 'rotamq_bridge_paused{job="mqtt", instance="a", bridge="elsewhere"}', values: 0x10}
      - {series: 'rotamq_bridge_up{job="mqtt", instance="b", bridge="elsewhere"}', values: 1x10}
      - {series: 'rotamq_bridge_paused{job="mqtt", instance="b", bridge="elsewhere"}', values: 0x10}
      - {series: 'rotamq_bridge_up{job="mqtt", instance="a", bridge="paused"}', values: 0x10}
      - {series: 'rotamq_bridge_paused{job="mqtt", instance="a", bridge="paused"}', values: 1x10}
      - {series: 'rotamq_bridge_oldest_queued_seconds{job="mqtt", instance="a", bridge="paused"}', values: 7200x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: RotaMQBridgeDown
        exp_alerts:
          - exp_labels: {job: mqtt, bridge: down, severity: warning}
            exp_annotations: {summary: "Bridge down is down or has a problem. `rotamq bridges show` says why."}
      - eval_time: 8m
        alertname: RotaMQBridgeLagging
        exp_alerts:
          - exp_labels: {job: mqtt, bridge: paused, severity: critical}
            exp_annotations: {summary: The queue of bridge paused is 2h 0m 0s behind.}
  - name: a job that fails for five minutes on any node raises an alert, until it succeeds
    interval: 1m
    input_series:
      - {series: 'rotamq_share_group_oldest_failure_seconds{job="mqtt", instance="a", share="pool", filter="jobs/#"}', values: 0x14}
      - {series: 'rotamq_share_group_oldest_failure_seconds{job="mqtt", instance="b", share="pool", filter="jobs/#"}', values: 0+60x9 0x4}
      - {series: 'rotamq_share_group_oldest_failure_seconds{job="mqtt", instance="a", share="flaky", filter="other/#"}', values: 20x14}
    alert_rule_test:
      - {eval_time: 4m, alertname: RotaMQJobsFailing}
      - eval_time: 8m
        alertname: RotaMQJobsFailing
        exp_alerts:
          - exp_labels: {job: mqtt, share: pool, filter: "jobs/#", severity: warning}
            exp_annotations:
              summary: A job of $share/pool/jobs/# has been failing for 8m 0s.
              description: "`rotamq groups jobs pool --state failing` lists the failing jobs with their errors."
      - {eval_time: 12m, alertname: RotaMQJobsFailing}
  - name: a full disk, a degraded node, mixed versions and an old backup each raise an alert
    interval: 2m
    input_series:
      - {series: 'rotamq_disk_free_bytes{job="mqtt", instance="a"}', values: 10x200}
      - {series: 'rotamq_disk_size_bytes{job="mqtt", instance="a"}', values: 100x200}
      - {series: 'rotamq_disk_free_bytes{job="mqtt", instance="b"}', values: 50x200}
      - {series: 'rotamq_disk_size_bytes{job="mqtt", instance="b"}', values: 100x200}
      - {series: 'rotamq_health{job="mqtt", instance="a", state="degraded"}', values: 1x200}
      - {series: 'rotamq_health{job="mqtt", instance="b", state="degraded"}', values: 0x200}
      - {series: 'rotamq_health{job="mqtt", instance="b", state="ready"}', values: 1x200}
      - {series: 'rotamq_build_info{job="mqtt", instance="a", version="1"}', values: 1x200}
      - {series: 'rotamq_build_info{job="mqtt", instance="b", version="2"}', values: 1x200}
      - {series: 'rotamq_build_info{job="even", instance="a", version="2"}', values: 1x200}
      - {series: 'rotamq_build_info{job="even", instance="b", version="2"}', values: 1x200}
      - {series: 'rotamq_storage_last_backup_timestamp_seconds{job="mqtt", instance="a"}', values: 60x1500}
      - {series: 'rotamq_storage_last_backup_timestamp_seconds{job="mqtt", instance="b"}', values: 3600x1500}
      - {series: 'rotamq_storage_last_backup_timestamp_seconds{job="never", instance="a"}', values: 0x1500}
    alert_rule_test:
      - eval_time: 20m
        alertname: RotaMQDiskLow
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, severity: warning}
            exp_annotations: {summary: The disk of a has 10% free.}
      - eval_time: 20m
        alertname: RotaMQUnhealthy
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, state: degraded, severity: warning}
            exp_annotations: {summary: "Node a is degraded. `rotamq status` says why."}
      - {eval_time: 1h, alertname: RotaMQMixedVersions}
      - eval_time: 6h10m
        alertname: RotaMQMixedVersions
        exp_alerts:
          - exp_labels: {job: mqtt, severity: warning}
            exp_annotations: {summary: The nodes run 2 versions. Finish the upgrade.}
      - {eval_time: 48h30m, alertname: RotaMQBackupOld}
      - eval_time: 50h
        alertname: RotaMQBackupOld
        exp_alerts:
          - exp_labels: {job: mqtt, severity: warning}
            exp_annotations: {summary: The last backup is 2d 1h 0m 0s old.}
  - name: a disk that stays slow raises an alert, and a slow moment does not
    interval: 1m
    input_series:
      - {series: 'rotamq_disk_slow{job="mqtt", instance="a"}', values: 0 1x10}
      - {series: 'rotamq_disk_sync_seconds{job="mqtt", instance="a"}', values: 0.001 0.5x10}
      - {series: 'rotamq_disk_slow{job="mqtt", instance="b"}', values: 0 0 1 1 0x8}
      - {series: 'rotamq_disk_sync_seconds{job="mqtt", instance="b"}', values: 0.001 0.001 0.5 0.001x8}
    alert_rule_test:
      - eval_time: 4m
        alertname: RotaMQDiskSlow
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, severity: warning}
            exp_annotations: {summary: The disk of a is slow. A sync takes 500ms.}
  - name: clients that keep waiting raise an alert, and a fleet that is soon back does not
    interval: 1m
    input_series:
      - {series: 'rotamq_admission_delayed{job="mqtt", instance="a", stage="login_hook"}', values: 40 0 40 40 0 40 40 0 40 40 40}
      - {series: 'rotamq_admission_delayed{job="mqtt", instance="a", stage="session"}', values: 0x10}
      - {series: 'rotamq_admission_delayed{job="mqtt", instance="b", stage="handshake"}', values: 0x4 9000 9000 9000 0x3}
    alert_rule_test:
      - eval_time: 8m
        alertname: RotaMQClientsWaiting
        exp_alerts:
          - exp_labels: {job: mqtt, instance: a, stage: login_hook, severity: warning}
            exp_annotations: {summary: 'Clients wait to connect to a, at the stage login_hook. `rotamq status` says what to do.'}
  - name: a file that all nodes report raises one alert, and one that is soon copied raises none
    interval: 1m
    input_series:
      - {series: 'rotamq_file_differs{job="mqtt", instance="a", node="n3", file="tokens"}', values: 1x10}
      - {series: 'rotamq_file_differs{job="mqtt", instance="b", node="n3", file="tokens"}', values: 1x10}
      - {series: 'rotamq_file_differs{job="mqtt", instance="a", node="n2", file="users"}', values: 0x4 1 1 1 0x3}
      - {series: 'rotamq_file_not_in_force{job="mqtt", instance="a", node="n1", file="access-rules"}', values: 1x10}
    alert_rule_test:
      - eval_time: 7m
        alertname: RotaMQFileDiffers
        exp_alerts:
          - exp_labels: {job: mqtt, node: n3, file: tokens, severity: warning}
            exp_annotations: {summary: 'Node n3 has another tokens file than its peers. `rotamq status` says more.'}
      - eval_time: 7m
        alertname: RotaMQFileNotInForce
        exp_alerts:
          - exp_labels: {job: mqtt, node: n1, file: access-rules, severity: warning}
            exp_annotations: {summary: 'Node n1 does not use what its access-rules file holds. `rotamq status` says why.'}
