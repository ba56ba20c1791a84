# Prometheus alert rules. They assume one scrape job per cluster; adjust the thresholds to your workload.
groups:
  - name: rotamq-delivery
    rules:
      # Fires until `rotamq status --dismiss-losses`, or for an hour after the last loss.
      - alert: RotaMQMessagesLost
        expr: sum by (job, reason, group, cause, fix) (rotamq_recently_lost_messages) > 0
        labels:
          # Any subscriber with a clean session can leave with messages in flight.
          severity: '{{ if eq $labels.reason "session_ended" }}warning{{ else }}critical{{ end }}'
        annotations:
          summary: 'Acknowledged messages lost{{ with $labels.group }} in group {{ . }}{{ end }}: {{ $value | printf "%.0f" }}.'
          description: '{{ $labels.cause }} {{ $labels.fix }} `rotamq status` names the groups and clients.'
      - alert: RotaMQMessagesDropped
        expr: sum by (job, reason) (increase(rotamq_messages_dropped_total{reason!="offline",reason!="purged"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Messages are being dropped with reason {{ $labels.reason }}.
      - alert: RotaMQGroupWithoutWorkers
        expr: >-
          sum by (job, share, filter) (rotamq_share_group_backlog_messages) > 0
          and sum by (job, share, filter) (rotamq_share_group_connected_members) == 0
          unless max by (job, share, filter) (rotamq_share_group_paused) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Group $share/{{ $labels.share }}/{{ $labels.filter }} has a backlog and no connected worker.
      - alert: RotaMQGroupBackpressure
        expr: max by (job, share, filter) (avg_over_time(rotamq_share_group_backpressure[5m])) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Group $share/{{ $labels.share }}/{{ $labels.filter }} slows its publishers. Add workers.
      - alert: RotaMQDeliverySlow
        expr: histogram_quantile(0.99, sum by (job, le) (rate(rotamq_delivery_latency_seconds_bucket[5m]))) > 4
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The p99 of delivery latency is {{ $value | humanizeDuration }}.
      - alert: RotaMQSubscriptionLagging
        expr: >-
          max by (job, share, filter) (rotamq_share_group_oldest_waiting_job_seconds) > 300
          and on (job, share, filter) rotamq_share_group_info{stream!=""}
          unless max by (job, share, filter) (rotamq_share_group_paused) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Durable group $share/{{ $labels.share }}/{{ $labels.filter }} is {{ $value | humanizeDuration }} behind.
      - alert: RotaMQJobsFailing
        expr: max by (job, share, filter) (rotamq_share_group_oldest_failure_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: A job of $share/{{ $labels.share }}/{{ $labels.filter }} has been failing for {{ $value | humanizeDuration }}.
          description: '`rotamq groups jobs {{ $labels.share }} --state failing` lists the failing jobs with their errors.'
      - alert: RotaMQDeadLetters
        expr: sum by (job, share, filter) (increase(rotamq_stream_subscription_dead_lettered_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Durable group $share/{{ $labels.share }}/{{ $labels.filter }} has new dead letters.
      - alert: RotaMQKeysStopped
        expr: sum by (job, stream) (rotamq_stream_gate_stopped_keys) > 0
        labels: {severity: warning}
        annotations:
          summary: Stream {{ $labels.stream }} has stopped {{ $value }} keys at a gap. See rotamq streams gaps.
      - alert: RotaMQGroupLagging
        expr: >-
          max by (job, share, filter) (rotamq_share_group_oldest_waiting_job_seconds) > 300
          and on (job, share, filter) rotamq_share_group_info{stream=""}
          unless max by (job, share, filter) (rotamq_share_group_paused) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Plain group $share/{{ $labels.share }}/{{ $labels.filter }} is {{ $value | humanizeDuration }} behind.
      - alert: RotaMQJobStuck
        expr: >-
          max by (job, share, filter) (rotamq_share_group_longest_silent_job_seconds) > 600
          unless max by (job, share, filter) (rotamq_share_group_longest_silent_job_seconds)
          < 10 * max by (job, share, filter) (rotamq_share_group_job_time_seconds)
        labels: {severity: warning}
        annotations:
          summary: A worker of $share/{{ $labels.share }}/{{ $labels.filter }} has had a job for {{ $value | humanizeDuration }} without a sign of progress.
      - alert: RotaMQDeadLettersWaiting
        expr: sum by (job, share, filter) (rotamq_share_group_dead_letters) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Group $share/{{ $labels.share }}/{{ $labels.filter }} has {{ $value }} dead letters to redrive or discard.
      - alert: RotaMQGroupDiskHigh
        expr: max by (job, share, filter) (rotamq_share_group_backlog_bytes / (rotamq_share_group_disk_quota_bytes > 0)) > 0.8
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The backlog of $share/{{ $labels.share }}/{{ $labels.filter }} uses {{ $value | humanizePercentage }} of its disk quota.
  - name: rotamq-node
    rules:
      # The jobs that scrape RotaMQ. A job stays one while it has targets, however long they are down.
      - record: job:rotamq:scraped
        expr: >-
          group by (job) (rotamq_sessions or up{job=~"(?i).*rotamq.*"})
          or (group by (job) (last_over_time(job:rotamq:scraped[1d])) and on (job) up)
      - alert: RotaMQDown
        expr: up == 0 and on (job) job:rotamq:scraped
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} does not answer scrapes.
      - alert: RotaMQNoTargets
        expr: group by (job) (last_over_time(job:rotamq:scraped[7d])) unless on (job) up
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Service discovery finds no node for job {{ $labels.job }}.
      - alert: RotaMQStorageNotAccepting
        expr: rotamq_storage_state{state!="accepting"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The store of {{ $labels.instance }} is {{ $labels.state }}.
      - alert: RotaMQUnhealthy
        expr: rotamq_health{state!="ready"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is {{ $labels.state }}. `rotamq status` says why.
      # A fleet that reconnects is back sooner than this.
      - alert: RotaMQClientsWaiting
        expr: max_over_time(rotamq_admission_delayed[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Clients wait to connect to {{ $labels.instance }}, at the stage {{ $labels.stage }}. `rotamq status` says what to do.
      - alert: RotaMQDiskLow
        expr: rotamq_disk_free_bytes / rotamq_disk_size_bytes < 0.15
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} free.
      # The metric stays for a minute, so a slow moment raises no alert.
      - alert: RotaMQDiskSlow
        expr: rotamq_disk_sync_seconds and rotamq_disk_slow == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is slow. A sync takes {{ $value | humanizeDuration }}.
      # Silent until the first backup.
      - alert: RotaMQBackupOld
        expr: time() - max by (job) (rotamq_storage_last_backup_timestamp_seconds > 0) > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: The last backup is {{ $value | humanizeDuration }} old.
      - alert: RotaMQStorageDamaged
        expr: rotamq_storage_damaged_logs > 0
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} found a damaged write-ahead log.
      - alert: RotaMQQueueMemoryHigh
        expr: rotamq_waiting_bytes / rotamq_waiting_limit_bytes > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Queues on {{ $labels.instance }} use {{ $value | humanizePercentage }} of limits.memory.
      - alert: RotaMQQueueDiskHigh
        expr: rotamq_queue_disk_bytes / (rotamq_queue_disk_limit_bytes > 0) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Queues on {{ $labels.instance }} use {{ $value | humanizePercentage }} of storage.queues.max-bytes.
      - alert: RotaMQHeapHigh
        expr: jvm_memory_used_bytes{area="heap"} / jvm_memory_max_bytes > 0.9 and on (job, instance) rotamq_sessions
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The heap of {{ $labels.instance }} stays above 90%.
      - alert: RotaMQBridgeDown
        expr: sum by (job, bridge) (rotamq_bridge_up + rotamq_bridge_paused) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Bridge {{ $labels.bridge }} is down or has a problem. `rotamq bridges show` says why.
      - alert: RotaMQBridgeLagging
        expr: max by (job, bridge) (rotamq_bridge_oldest_queued_seconds) > 3600
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The queue of bridge {{ $labels.bridge }} is {{ $value | humanizeDuration }} behind.
  - name: rotamq-cluster
    rules:
      - alert: RotaMQEtcdUnavailable
        expr: rotamq_cluster_etcd_serving == 0 or rotamq_cluster_etcd_refusing_writes == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Node {{ $labels.instance }} cannot write to etcd.
      - alert: RotaMQEtcdMemberDown
        expr: rotamq_cluster_etcd_members_serving < rotamq_cluster_etcd_members
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} sees a peer whose etcd does not serve.
      - alert: RotaMQCertificateExpiring
        expr: rotamq_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days.
      - alert: RotaMQFileDiffers
        expr: max by (job, node, file) (rotamq_file_differs) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} has another {{ $labels.file }} file than its peers. `rotamq status` says more.
      - alert: RotaMQFileNotInForce
        expr: max by (job, node, file) (rotamq_file_not_in_force) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.node }} does not use what its {{ $labels.file }} file holds. `rotamq status` says why.
      - alert: RotaMQPeerUnreachable
        expr: rotamq_cluster_peers_reachable < rotamq_cluster_peers
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has no link to a registered peer.
      - alert: RotaMQMixedVersions
        expr: count by (job) (group by (job, version) (rotamq_build_info)) > 1
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: The nodes run {{ $value }} versions. Finish the upgrade.
      - alert: RotaMQUnderReplicated
        expr: max by (job) (rotamq_replication_groups_under_replicated) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Replicas are missing in {{ $value }} Raft groups.
      - alert: RotaMQReplicaDamaged
        expr: rotamq_replication_replicas_set_aside > 0
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} had to rebuild a replica. Check its disk, then empty replication/damaged.
      - alert: RotaMQNoLeader
        expr: max by (job) (rotamq_replication_groups_leaderless) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: There is no leader in {{ $value }} Raft groups.
