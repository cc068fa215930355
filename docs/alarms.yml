# Alerting rules for Prometheus. reference/alerts.md explains them, and operations/runbooks.md has the remedies.
# The job must be named sluice. If one Prometheus scrapes several clusters, the label cluster or namespace must differ.
groups:
  - name: sluice-nodes
    rules:
      # The nodes that were scraped within the last day: those that their cluster has removed, and the others.
      - record: sluice:removed_nodes
        expr: |
          last_over_time(sluice_node_identity[1d])
          and on (cluster, namespace, cluster_name) sluice_cluster_member_up
          unless on (cluster, namespace, cluster_name, member) sluice_cluster_member_up
      - record: sluice:known_nodes
        expr: last_over_time(sluice_node_identity[1d]) unless sluice:removed_nodes
      - record: sluice:targets
        expr: |
          up{job="sluice"} unless on (cluster, namespace, job, instance)
            (sluice:removed_nodes unless on (cluster, namespace, job, instance) sluice:known_nodes)
      - record: sluice:members
        expr: max by (cluster, namespace, cluster_name, member) (sluice_cluster_member_up)
      - alert: SluiceNodeDown
        expr: sluice:targets == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.instance }} is down, or refuses scrapes"
          runbook: operations/alert-runbooks.md#a-node-is-down-or-missing
      - alert: SluiceNodeMissing
        # It finds members that do not report to the others, and members without a target. Nodes before version 0.6.0
        # do not report their ids, so a member that was never scraped counts only while there are too few targets.
        expr: |
          (
            sluice:members == 0
            or (
              sluice:members and on (cluster, namespace, cluster_name, member) sluice:known_nodes
              or sluice:members and on (cluster, namespace)
                count by (cluster, namespace) (sluice:members) > count by (cluster, namespace) (sluice:targets)
            ) unless on (cluster, namespace, cluster_name, member)
              (sluice:known_nodes and on (cluster, namespace, job, instance) up)
          )
          unless on (cluster, namespace, cluster_name, member)
            (sluice:known_nodes and on (cluster, namespace, job, instance) up == 0)
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.member }} is a member of its cluster, but is down or not scraped"
          runbook: operations/alert-runbooks.md#a-node-is-down-or-missing
      - alert: SluiceClusterMissing
        # A target that is up without an identity is a node before version 0.6.0.
        expr: |
          group by (cluster, namespace, cluster_name) (sluice:known_nodes)
          unless group by (cluster, namespace, cluster_name)
            (sluice:known_nodes and on (cluster, namespace, job, instance) up == 1)
          unless on (cluster, namespace)
            (sluice:targets == 1 unless on (cluster, namespace, job, instance) sluice_node_identity)
          or on () absent(up{job="sluice"})
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "No node of the cluster can be scraped, so its other alerts cannot fire"
          runbook: operations/alert-runbooks.md#a-node-is-down-or-missing
      - alert: SluiceNodeUnhealthy
        expr: max_over_time(sluice_node_unhealthy[30s]) == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Node {{ $labels.instance }} is unhealthy: {{ $labels.reason }}"
          runbook: operations/runbooks.md#a-node-is-unhealthy
      - alert: SluiceShardWithoutLeader
        # The parts with sluice_log_leading are for nodes before version 0.6.0.
        expr: |
          max by (cluster, namespace, cluster_name, log) (sluice_cluster_leader_known) == 0
            unless on (cluster, namespace, log)
              (sluice_log_leading == 1 unless on (cluster, namespace, job, instance) sluice_node_identity)
          or on (cluster, namespace, log)
          sum by (cluster, namespace, log) (sluice_log_leading) == 0
            unless on (cluster, namespace, log) sluice_cluster_leader_known
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.log }} has no leader: its queues accept and deliver no messages"
          runbook: operations/runbooks.md#a-node-does-not-come-back
      - alert: SluiceCommandsFail
        expr: increase(sluice_shard_failed_commands_total[5m]) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.instance }} cannot write to its log"
          runbook: operations/runbooks.md#a-disk-fills-up
      - alert: SluiceDiskFull
        expr: node_filesystem_avail_bytes{mountpoint="/var/lib/sluice"} < 2 * 268435456
        for: 1m
        labels: {severity: page}
        annotations:
          summary:
            "{{ $labels.instance }} has {{ $value | humanize1024 }}B free, and rejects publishes below log.reserveBytes"
          runbook: operations/runbooks.md#a-disk-fills-up
      # Both backup alerts expect one backup a day.
      - alert: SluiceBackupOld
        expr: min without (instance, pod) (sluice_backup_age_seconds >= 0) > 26 * 3600
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The last backup is {{ $value | humanizeDuration }} old"
          runbook: operations/runbooks.md#backups-fail
      - alert: SluiceBackupMissing
        expr: max without (instance, pod) (sluice_backup_age_seconds) < 0
        for: 26h
        labels: {severity: ticket}
        annotations:
          summary: "The cluster has never completed a backup"
          runbook: operations/runbooks.md#backups-fail
      - alert: SluiceDiskFillsUp
        expr: predict_linear(node_filesystem_avail_bytes{mountpoint="/var/lib/sluice"}[2h], 24 * 3600) < 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within a day at this rate"
          runbook: operations/runbooks.md#a-disk-fills-up
      - alert: SluiceLogSlow
        expr: sluice_shard_append_seconds{quantile="0.99"} > 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Confirms of shard {{ $labels.shard }} take {{ $value | humanizeDuration }}"
          runbook: operations/runbooks.md#tenant-x-is-slow
      - alert: SluiceReplicaBehind
        expr: |
          max by (cluster, namespace, log) (sluice_log_last_index)
          - min by (cluster, namespace, log) (sluice_log_applied_index) > 100000
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A replica of {{ $labels.log }} is {{ $value }} entries behind"
          runbook: operations/runbooks.md#a-node-does-not-come-back
      - alert: SluiceMoveStalled
        expr: max by (cluster, namespace, shard) (sluice_shard_moves_groups) == 1
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "A queue group has been moving into or out of shard {{ $labels.shard }} for 30 minutes"
          runbook: operations/alert-runbooks.md#messages-wait-between-shards
      - alert: SluiceRatesPerNode
        expr: sluice_limits_grid_available == 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} does not reach Hazelcast, and grants tenants only its share of their rates"
          runbook: operations/runbooks.md#tenant-x-is-slow
      - alert: SluiceGridApart
        expr: sluice_grid_missing_nodes > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Hazelcast on {{ $labels.instance }} lacks {{ $value }} of the running nodes: check its ports"
          runbook: operations/runbooks.md#tenant-x-is-slow
      - alert: SluiceTimeProvisional
        expr: max by (cluster, namespace, cluster_name) (sluice_cluster_time_provisional) == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "No majority of the clocks agrees, so scheduled messages may be late"
          runbook: operations/alert-runbooks.md#a-clock-is-wrong
      - alert: SluiceClockWrong
        expr: min by (cluster, namespace, cluster_name, member) (abs(sluice_cluster_clock_offset_seconds)) > 60
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.member }} differs from the cluster's time by {{ $value }} s"
          runbook: operations/alert-runbooks.md#a-clock-is-wrong
      - alert: SluiceCertificateExpires
        expr: sluice_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.use }}.tls.cert of {{ $labels.instance }} expires within 14 days"
          runbook: operations/nodes.md#certificates-for-clients
      - alert: SluiceCertificateExpiresToday
        expr: sluice_certificate_expiry_timestamp_seconds - time() < 86400
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.use }}.tls.cert of {{ $labels.instance }} expires within a day, or has expired"
          runbook: operations/nodes.md#certificates-for-clients
      - alert: SluiceLoginsFail
        expr: rate(sluice_gateway_logins_failed_total[5m]) > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "A client keeps trying wrong API keys on {{ $labels.instance }}, or uses a revoked or expired one"
          runbook: operations/alert-runbooks.md#logins-are-refused

  # Each alert about a tenant has the form "X * owners or X": it gets the labels owner and contact if the tenant has
  # them, and fires without them too. A long X is recorded first. While a shard changes its leader, its series may be
  # missing for a moment; last_over_time() bridges that.
  - name: sluice-tenants
    rules:
      - record: sluice:owners
        expr: |
          topk by (cluster, namespace, tenant) (1, group by (cluster, namespace, tenant, owner, contact)
            (sluice_tenant_owner))
          or on (cluster, namespace, tenant)
          topk by (cluster, namespace, tenant) (1, group by (cluster, namespace, tenant, owner, contact)
            (last_over_time(sluice_tenant_owner[5m])))
      - record: sluice:queue_without_consumer
        # The second half exempts queues whose clients connect only occasionally.
        expr: |
          max by (cluster, namespace, tenant, queue, alias, subscription) (
            (last_over_time(sluice_queue_unattended[2m]) or last_over_time(sluice_subscription_unattended[2m])) == 1
            unless on (cluster, namespace, tenant, queue, subscription, partition) (
              changes(sluice_queue_consumed_total[5m]) > 0 or changes(sluice_subscription_consumed_total[5m]) > 0
            )
          )
      - alert: SluiceQueueWithoutConsumer
        expr: |
          sluice:queue_without_consumer * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_without_consumer
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }}{{ with $labels.subscription }}, subscription {{ . }},{{ end }}
            has waiting messages and no consumer
          runbook: operations/runbooks.md#queue-y-grows
      - record: sluice:queue_backlog_old
        expr: |
          max by (cluster, namespace, tenant, queue, alias, subscription) (
            last_over_time(sluice_queue_oldest_age_seconds[2m]) and last_over_time(sluice_queue_stuck[2m]) == 1
            or last_over_time(sluice_subscription_oldest_age_seconds[2m])
              and last_over_time(sluice_subscription_stuck[2m]) == 1
          ) > 15 * 60
      - alert: SluiceQueueBacklogOld
        expr: |
          sluice:queue_backlog_old * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_backlog_old
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }}{{ with $labels.subscription }}, subscription {{ . }},{{ end }}
            has a backlog whose oldest message is {{ $value | humanizeDuration }} old
          runbook: operations/runbooks.md#queue-y-grows
      - record: sluice:queue_dead_letters
        # The last two parts are for a tenant's own scrape, which has only the counter. That may start above 0.
        expr: |
          sum by (cluster, namespace, tenant, queue, alias, subscription)
            (max by (cluster, namespace, tenant, queue, alias, subscription, partition) (
            max_over_time(sluice_queue_new_dead_letters[10m])
            or max_over_time(sluice_subscription_new_dead_letters[10m])
          )) > 0
          or on (cluster, namespace, tenant, queue) max by (cluster, namespace, tenant, queue)
            (increase(sluice_queue_dead_lettered_total[10m])) > 0
            unless on (cluster, namespace, tenant, queue)
              (last_over_time(sluice_queue_new_dead_letters[10m]) or sluice_queue_only_delays == 1)
          or on (cluster, namespace, tenant, queue) max by (cluster, namespace, tenant, queue) (max_over_time((
            sluice_queue_dead_lettered_total and on (cluster, namespace, tenant, queue) sluice_queue_up
              unless on (cluster, namespace, tenant, queue) sluice_queue_only_delays == 1
              unless on (cluster, namespace, tenant, queue) sluice_queue_up offset 2m
              and on (job, instance) up offset 2m == 1
          )[10m:1m])) > 0
      - alert: SluiceQueueDeadLetters
        expr: |
          sluice:queue_dead_letters * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_dead_letters
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }}{{ with $labels.subscription }}, subscription {{ . }},{{ end }}
            has {{ $value | humanize }} new dead letters
          runbook: concepts/dead-letters.md
      - record: sluice:consumer_hung
        expr: |
          max by (cluster, namespace, tenant, queue, alias, subscription) (
            sluice_queue_hung_seconds or sluice_subscription_hung_seconds
          ) > 10 * 60
      - alert: SluiceConsumerHung
        expr: |
          sluice:consumer_hung * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_hung
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }}{{ with $labels.subscription }}, subscription {{ . }},{{ end }}
            has a consumer that has made no progress for {{ $value | humanizeDuration }}
          runbook: operations/alert-runbooks.md#a-consumer-hangs
      - record: sluice:queue_paused
        expr: |
          max by (cluster, namespace, tenant, queue, alias, subscription) (
            last_over_time(sluice_queue_paused[2m]) or last_over_time(sluice_subscription_paused[2m])
          ) == 1
      - alert: SluiceQueuePaused
        expr: |
          sluice:queue_paused * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_paused
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }}{{ with $labels.subscription }}, subscription {{ . }},{{ end }}
            is paused while messages wait
          runbook: operations/alert-runbooks.md#a-queue-is-paused
      - record: sluice:queue_full
        expr: |
          max by (cluster, namespace, tenant, queue, alias) (
            changes(sluice_queue_new_rejections[3m]) > 0 and sluice_queue_new_rejections > 0
          )
      - alert: SluiceQueueFull
        expr: |
          sluice:queue_full * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_full
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }} is full, and rejects publishes
          runbook: operations/alert-runbooks.md#publishes-are-rejected
      - record: sluice:queue_drops
        expr: |
          max by (cluster, namespace, tenant, queue, alias) (max_over_time(sluice_queue_new_drops[10m])) > 0
      - alert: SluiceQueueDropsMessages
        expr: |
          sluice:queue_drops * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:queue_drops
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}/{{ $labels.queue }} has dropped messages that expired or overflowed
          runbook: operations/runbooks.md#where-did-my-messages-go
      # The next three rules count within a time window. A series that began in the window counts whole, because
      # increase() misses its first value. A series that is as old as the scrapes of its node did not begin there.
      - record: sluice:rejected:3m
        expr: |
          sum by (cluster, namespace, tenant, reason) (
            sluice_rejected_total unless sluice_rejected_total offset 3m
              unless count_over_time(sluice_rejected_total[3m])
                >= ignoring (tenant, reason) group_left sum_over_time(up[3m])
            or increase(sluice_rejected_total[3m])
          )
      - record: sluice:rejected:15m
        expr: |
          sum by (cluster, namespace, tenant, reason) (
            sluice_rejected_total unless sluice_rejected_total offset 15m
              unless count_over_time(sluice_rejected_total[15m])
                >= ignoring (tenant, reason) group_left sum_over_time(up[15m])
            or increase(sluice_rejected_total[15m])
          )
      - record: sluice:logins_refused:3m
        expr: |
          sum by (cluster, namespace, tenant, reason) (
            sluice_logins_refused_total unless sluice_logins_refused_total offset 3m
              unless count_over_time(sluice_logins_refused_total[3m])
                >= ignoring (tenant, reason) group_left sum_over_time(up[3m])
            or increase(sluice_logins_refused_total[3m])
          )
      - record: sluice:publishes_rejected
        # Rejections that continue, or a burst that clients do not retry and that is a tenth of the traffic.
        expr: |
          sluice:rejected:3m > 0
          or sluice:rejected:15m{reason!~"throttled|unavailable|out_of_sequence|unknown_producer|conflict"} > 0
            unless sluice:rejected:15m
              < on (cluster, namespace, tenant) group_left 0.1 * sum by (cluster, namespace, tenant)
                (increase(sluice_confirmed_total[15m]))
      - alert: SluicePublishesRejected
        expr: |
          sluice:publishes_rejected * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:publishes_rejected
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Publishes of {{ $labels.tenant }} are rejected as {{ $labels.reason }}
          runbook: operations/alert-runbooks.md#publishes-are-rejected
      - record: sluice:logins_refused
        expr: |
          sluice:logins_refused:3m > 0
      - alert: SluiceLoginsRefused
        expr: |
          sluice:logins_refused * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:logins_refused
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Logins of {{ $labels.tenant }} are refused as {{ $labels.reason }}
          runbook: operations/alert-runbooks.md#logins-are-refused
      - record: sluice:messages_unrouted
        expr: |
          sum by (cluster, namespace, tenant) (increase(sluice_dropped_total{reason="unrouted"}[5m])) > 0
      - alert: SluiceMessagesUnrouted
        expr: |
          sluice:messages_unrouted * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:messages_unrouted
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }} keeps publishing messages that no subscription or binding matches
          runbook: operations/alert-runbooks.md#messages-have-no-route
      - record: sluice:redelivery_loop
        expr: |
          sum by (cluster, namespace, tenant) (increase(sluice_redelivered_total[5m])) > 5
          > 0.25 * sum by (cluster, namespace, tenant) (increase(sluice_acked_total[5m]))
      - alert: SluiceRedeliveryLoop
        expr: |
          sluice:redelivery_loop * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:redelivery_loop
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }} had {{ $value | humanize }} redeliveries in 5 minutes, and few acks
          runbook: operations/alert-runbooks.md#messages-are-redelivered-in-a-loop
      - record: sluice:quarantined
        expr: |
          sum by (cluster, namespace, tenant) (last_over_time(sluice_quarantined_groups[2m])) > 0
      - alert: SluiceGroupQuarantined
        expr: |
          sluice:quarantined * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:quarantined
        labels: {severity: page}
        annotations:
          summary: >-
            A queue group of {{ $labels.tenant }} is stopped after an error in Sluice
          runbook: operations/alert-runbooks.md#a-queue-group-is-quarantined
      - record: sluice:forwarding_stalled
        expr: |
          sum by (cluster, namespace, tenant) (increase(sluice_forwarding_stalls_total[3m])) > 0
      - alert: SluiceForwardingStalled
        expr: |
          sluice:forwarding_stalled * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:forwarding_stalled
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Confirmed messages of {{ $labels.tenant }} wait for a queue that does not accept them
          runbook: operations/alert-runbooks.md#messages-wait-between-shards
      # Only a tenant's own metrics have sluice_link_up, and the label reader for the links that read its offers.
      - record: sluice:link_stalled
        # A new leader of the target's shard needs up to a minute to find the stall again.
        expr: |
          max by (cluster, namespace, tenant, source, reader) (max_over_time(sluice_link_stalled_seconds[2m])) > 0
          or max by (cluster, namespace, tenant, source, reader) (sluice_link_up) == 0
      - alert: SluiceLinkStalled
        expr: |
          sluice:link_stalled * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:link_stalled
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The link from {{ $labels.source }} to {{ or $labels.reader $labels.tenant }} is stalled"
          runbook: operations/alert-runbooks.md#a-link-is-stalled
      - record: sluice:link_gap
        # A link stores the time of its last gap. So a gap before the first scrape counts, and a restart repeats none.
        expr: |
          max by (cluster, namespace, tenant, source, reader)
            (max_over_time(sluice_link_last_gap_timestamp_seconds[15m])) > 0 > time() - 900
      - alert: SluiceLinkGap
        expr: |
          sluice:link_gap * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:link_gap
        labels: {severity: ticket}
        annotations:
          summary: "The link from {{ $labels.source }} to {{ or $labels.reader $labels.tenant }} has missed messages"
          runbook: operations/alert-runbooks.md#a-link-has-missed-messages
      - alert: SluiceStuckQueuesLeftOut
        expr: |
          (sum by (cluster, namespace, tenant) (last_over_time(sluice_stuck_left_out[2m])) > 0)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant) (last_over_time(sluice_stuck_left_out[2m])) > 0)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} has {{ $value }} more stuck queues or subscriptions than alerts can name"
          runbook: operations/runbooks.md#alerts-about-queues
      - alert: SluiceNobodyConsumes
        expr: |
          (sum by (cluster, namespace, tenant) (sluice_backlog) > 0
            unless sum by (cluster, namespace, tenant) (rate(sluice_acked_total[10m])) > 0)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant) (sluice_backlog) > 0
            unless sum by (cluster, namespace, tenant) (rate(sluice_acked_total[10m])) > 0)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} has {{ $value }} messages waiting, and acks none"
          runbook: operations/runbooks.md#queue-y-grows
      - alert: SluiceBacklogGrows
        expr: |
          (sum by (cluster, namespace, tenant) (delta(sluice_backlog[30m])) > 10000)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant) (delta(sluice_backlog[30m])) > 10000)
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "The queues of {{ $labels.tenant }} grew by {{ $value | humanize }} messages in half an hour"
          runbook: operations/runbooks.md#queue-y-grows
      - record: sluice:consumer_group_stalled
        expr: |
          max by (cluster, namespace, tenant, queue, consumer_group) (sluice_consumer_group_lag) > 0
          and max by (cluster, namespace, tenant, queue, consumer_group)
            (changes(sluice_consumer_group_offset[5m])) == 0
      - alert: SluiceConsumerGroupStalled
        expr: |
          sluice:consumer_group_stalled * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_group_stalled
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.consumer_group }} of {{ $labels.tenant }} makes no progress in {{ $labels.queue }}"
          runbook: protocols/kafka.md#lag
      - record: sluice:consumer_group_lag
        # One series, whichever node leads the control shard.
        expr: max by (cluster, namespace, tenant, queue, consumer_group) (sluice_consumer_group_lag)
      - record: sluice:consumer_group_falls_behind
        # A group that does not advance at all has the alerts for a stalled or hung group.
        expr: |
          sluice:consumer_group_lag - min_over_time(sluice:consumer_group_lag[30m]) > 10000
          and deriv(sluice:consumer_group_lag[10m]) > 0
          unless sluice:consumer_group_stalled
      - alert: SluiceConsumerGroupFallsBehind
        expr: |
          sluice:consumer_group_falls_behind * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_group_falls_behind
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: >-
            The lag of {{ $labels.consumer_group }} of {{ $labels.tenant }} in {{ $labels.queue }} grew by
            {{ $value | humanize }} records in half an hour
          runbook: protocols/kafka.md#lag
      - record: sluice:consumer_group_hung
        expr: |
          max by (cluster, namespace, tenant, queue, consumer_group, partition)
            (sluice_consumer_group_stalled_seconds{queue!=""})
      - alert: SluiceConsumerGroupHung
        expr: |
          sluice:consumer_group_hung * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_group_hung
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.consumer_group }} of {{ $labels.tenant }} has members, but does not advance in partition
            {{ $labels.partition }} of {{ $labels.queue }}
          runbook: operations/alert-runbooks.md#a-kafka-consumer-group-does-not-advance
      - record: sluice:consumer_group_without_offsets
        expr: |
          max by (cluster, namespace, tenant, group, consumer_group) (sluice_consumer_group_stalled_seconds{queue=""})
      - alert: SluiceConsumerGroupWithoutOffsets
        expr: |
          sluice:consumer_group_without_offsets * on (cluster, namespace, tenant)
            group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_group_without_offsets
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.consumer_group }} of {{ $labels.tenant }} has members, but has committed no offset
          runbook: operations/alert-runbooks.md#a-kafka-consumer-group-does-not-advance
      - record: sluice:consumer_group_misses
        expr: |
          max by (cluster, namespace, tenant, queue, consumer_group) (
            sluice_consumer_group_missed - min_over_time(sluice_consumer_group_missed[15m])
          ) > 0
      - alert: SluiceConsumerGroupMissesRecords
        expr: |
          sluice:consumer_group_misses * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:consumer_group_misses
        labels: {severity: ticket}
        annotations:
          summary: >-
            Retention deleted records of {{ $labels.queue }} before {{ $labels.consumer_group }} of
            {{ $labels.tenant }} committed them
          runbook: operations/alert-runbooks.md#a-kafka-consumer-group-does-not-advance
      - record: sluice:transaction_old
        expr: max by (cluster, namespace, tenant, group, transactional_id) (sluice_transaction_age_seconds) > 300
      - alert: SluiceTransactionHoldsReaders
        expr: |
          sluice:transaction_old * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:transaction_old
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Transaction {{ $labels.transactional_id | printf "%q" }} of {{ $labels.tenant }} blocks readers in
            group {{ $labels.group }}
          runbook: operations/runbooks.md#a-transaction-holds-readers-back
      - alert: SluiceExpiryHeld
        expr: |
          (sum by (cluster, namespace, tenant) (max_over_time(sluice_expiry_holds[10m])) > 0)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant) (max_over_time(sluice_expiry_holds[10m])) > 0)
        for: 12h
        labels: {severity: ticket}
        annotations:
          summary: "Expiry has been held in queues of {{ $labels.tenant }} for 12 hours"
          runbook: operations/data.md#expired-messages
      - alert: SluiceTenantThrottled
        expr: |
          (sum by (cluster, namespace, tenant) (rate(sluice_throttled_ms_total[10m])) > 500)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant) (rate(sluice_throttled_ms_total[10m])) > 500)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} is throttled by a rate limit more than half of the time"
          runbook: operations/runbooks.md#tenant-x-is-slow
      - alert: SluiceQuotaReached
        expr: |
          (sum by (cluster, namespace, tenant, reason) (increase(sluice_refused_total[10m])) > 0)
            * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant)
          (sum by (cluster, namespace, tenant, reason) (increase(sluice_refused_total[10m])) > 0)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} is refused because of {{ $labels.reason }}"
          runbook: operations/runbooks.md#tenant-x-is-slow
      - alert: SluiceHeapFills
        # From 40 % on, the tenant that uses the most heap may get errors.
        expr: sum without (use) (sluice_heap_held_bytes) / sluice_heap_capacity_bytes > 0.35
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "Tenants use {{ $value | humanizePercentage }} of the heap account of {{ $labels.instance }}"
          runbook: operations/runbooks.md#the-heap-account-fills-up
      - alert: SluiceHeapNearlyFull
        # A quarter more use would cause errors for the largest tenant. It has no `for`, since that tenant may change.
        expr: sluice_heap_warning == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is running out of heap for {{ $labels.use }},
            and refuses {{ $labels.largest_tenant }} first"
          runbook: operations/runbooks.md#the-heap-account-fills-up
      - record: sluice:dead_letters
        # The second half counts series that were above 0 at their first scrape: increase() misses these.
        expr: |
          sum by (cluster, namespace, tenant) (increase(sluice_dead_lettered_total[15m])) > 0
          or sum by (cluster, namespace, tenant) (
            sluice_dead_lettered_total unless last_over_time(sluice_dead_lettered_total[1h] offset 15m)
          ) > 0
      - alert: SluiceDeadLetters
        expr: |
          sluice:dead_letters * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:dead_letters
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} has {{ $value | humanize }} new dead letters"
          runbook: concepts/dead-letters.md
      - record: sluice:messages_failing
        # The second part is for a tenant whose failing queues have no series.
        expr: |
          sum by (cluster, namespace, tenant, queue, alias) (sluice_queue_failing) > 0
          or on (cluster, namespace, tenant) sum by (cluster, namespace, tenant) (sluice_failing) > 0
      - alert: SluiceMessagesStuck
        expr: |
          sluice:messages_failing * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:messages_failing
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: >-
            {{ $labels.tenant }}{{ with $labels.queue }}/{{ . }}{{ end }} has {{ $value }} messages that keep failing,
            and no dead-letter queue takes them
          runbook: concepts/dead-letters.md
      - record: sluice:prepared_undecided
        # The value is the age of the oldest prepared message.
        expr: |
          max by (cluster, namespace, tenant, queue) (
            sluice_queue_oldest_prepared_age_seconds > 600
            or sluice_queue_oldest_prepared_age_seconds and sluice_queue_parked > 0
          )
      - alert: SluicePreparedUndecided
        expr: |
          sluice:prepared_undecided * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:prepared_undecided
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: >-
            A prepared message of {{ $labels.tenant }}/{{ $labels.queue }} has waited {{ $value | humanizeDuration }}
            for a commit or rollback
          runbook: operations/alert-runbooks.md#a-prepared-message-is-not-decided
      - record: sluice:retention_held
        # Each partition counts once, also while its old and its new leader both have a series.
        expr: |
          sum by (cluster, namespace, tenant, queue, subscription) (
            max by (cluster, namespace, tenant, queue, subscription, partition)
              (last_over_time(sluice_subscription_held_bytes[1m]))
          ) > 0
      - alert: SluiceRetentionHeld
        expr: |
          sluice:retention_held * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:retention_held
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: >-
            Subscription {{ $labels.subscription }} of {{ $labels.tenant }}/{{ $labels.queue }} retains
            {{ $value | humanize1024 }}B beyond the stream's retention
          runbook: operations/alert-runbooks.md#a-subscription-holds-retention-back
      - record: sluice:messages_dropped
        expr: |
          sum by (cluster, namespace, tenant, reason)
            (increase(sluice_dropped_total{reason=~"expired|overflow"}[15m])) > 0
          or sum by (cluster, namespace, tenant, reason) (
            sluice_dropped_total{reason=~"expired|overflow"} unless last_over_time(sluice_dropped_total[1h] offset 15m)
          ) > 0
      - alert: SluiceMessagesDropped
        expr: |
          sluice:messages_dropped * on (cluster, namespace, tenant) group_left (owner, contact) sluice:owners
          or on (cluster, namespace, tenant) sluice:messages_dropped
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.tenant }} lost {{ $value | humanize }} messages without an ack: {{ $labels.reason }}"
          runbook: operations/runbooks.md#where-did-my-messages-go
