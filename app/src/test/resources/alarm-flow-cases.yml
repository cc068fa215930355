# Cases for `promtool test rules`: each alert about stopped messages is silent just before its delay, and fires then.
rule_files: [../../../../docs/alarms.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'sluice_queue_hung_seconds{tenant="a",queue="g/q"}', values: 0+60x40}
      - {series: 'sluice_queue_hung_seconds{tenant="jobs",queue="g/q"}', values: 540x40}
      - {series: 'sluice_subscription_paused{tenant="a",queue="g/t",subscription="s"}', values: 1x40}
      - {series: 'sluice_queue_new_rejections{tenant="a",queue="g/q"}', values: 1+1x40}
      - {series: 'sluice_queue_new_rejections{tenant="once",queue="g/q"}', values: 0 1x5 stale}
      - {series: 'sluice_queue_new_drops{tenant="a",queue="g/q"}', values: 0 1x40}
      - {series: 'sluice_queue_failing{tenant="a",queue="g/q"}', values: 1x40}
      - {series: 'sluice_failing{tenant="a"}', values: 1x40}
      - {series: 'sluice_logins_refused_total{tenant="a",reason="unauthenticated"}', values: 1+1x40}
      - {series: 'sluice_logins_refused_total{tenant="once",reason="unauthenticated"}', values: _ 1x40}
      - {series: 'sluice_dropped_total{tenant="a",reason="unrouted"}', values: 0+1x40}
      - {series: 'sluice_redelivered_total{tenant="a"}', values: 0+60x40}
      - {series: 'sluice_acked_total{tenant="a"}', values: 0x40}
      - {series: 'sluice_redelivered_total{tenant="busy"}', values: 0+60x40}
      - {series: 'sluice_acked_total{tenant="busy"}', values: 0+6000x40}
      - {series: 'sluice_quarantined_groups{tenant="a"}', values: 0 1x40}
      - {series: 'sluice_forwarding_stalls_total{tenant="a"}', values: 1+1x40}
      - {series: 'sluice_shard_moves_groups{shard="0"}', values: 1x40}
      - series: 'sluice_consumer_group_stalled_seconds{tenant="a",queue="k/t",consumer_group="c",partition="1"}'
        values: _ 60+60x40
      - {series: 'sluice_consumer_group_stalled_seconds{tenant="a",group="k",consumer_group="d"}', values: _ 60+60x40}
      - {series: 'sluice_consumer_group_missed{tenant="a",queue="k/t",consumer_group="c"}', values: 0+1x40}
      - {series: 'sluice_consumer_group_missed{tenant="earlier",queue="k/t",consumer_group="c"}', values: 7x40}
    promql_expr_test:
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerHung"})
        eval_time: 11m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerHung"})
        eval_time: 12m
        exp_samples:
          - {labels: '{tenant="a",queue="g/q"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueuePaused"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueuePaused"})
        eval_time: 30m
        exp_samples:
          - {labels: '{tenant="a",queue="g/t"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueueFull"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueueFull"})
        eval_time: 6m
        exp_samples:
          - {labels: '{tenant="a",queue="g/q"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueueDropsMessages"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceQueueDropsMessages"})
        eval_time: 1m
        exp_samples:
          - {labels: '{tenant="a",queue="g/q"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMessagesStuck"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMessagesStuck"})
        eval_time: 5m
        exp_samples:
          - {labels: '{tenant="a",queue="g/q"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceLoginsRefused"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceLoginsRefused"})
        eval_time: 5m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMessagesUnrouted"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMessagesUnrouted"})
        eval_time: 11m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceRedeliveryLoop"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceRedeliveryLoop"})
        eval_time: 11m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceGroupQuarantined"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceGroupQuarantined"})
        eval_time: 1m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceForwardingStalled"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceForwardingStalled"})
        eval_time: 6m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMoveStalled"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceMoveStalled"})
        eval_time: 30m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupHung"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupHung"})
        eval_time: 11m
        exp_samples:
          - {labels: '{tenant="a",queue="k/t"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupWithoutOffsets"})
        eval_time: 30m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupWithoutOffsets"})
        eval_time: 31m
        exp_samples:
          - {labels: '{tenant="a"}', value: 1}
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupMissesRecords"})
        eval_time: 0m
        exp_samples: []
      - expr: count by (tenant, queue) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupMissesRecords"})
        eval_time: 1m
        exp_samples:
          - {labels: '{tenant="a",queue="k/t"}', value: 1}
      - expr: count by (tenant) (ALERTS{alertstate="firing",tenant!~"a|"})
        eval_time: 35m
        exp_samples: []
  # Rejections: a burst in a new series, one among many confirms, a count from before the scrapes, and lasting ones.
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice",instance="n1"}', values: 1x40}
      - series: 'sluice_rejected_total{job="sluice",instance="n1",tenant="burst",reason="too_large"}'
        values: _x5 9x40
      - series: 'sluice_rejected_total{job="sluice",instance="n1",tenant="retried",reason="throttled"}'
        values: _x5 9x40
      - {series: 'sluice_rejected_total{job="sluice",instance="n1",tenant="rare",reason="too_large"}', values: _x5 1x40}
      - {series: 'sluice_confirmed_total{job="sluice",instance="n1",tenant="rare"}', values: 0+100x40}
      - {series: 'sluice_rejected_total{job="sluice",instance="n1",tenant="old",reason="too_large"}', values: 9x40}
      - series: 'sluice_rejected_total{job="sluice",instance="n1",tenant="lasting",reason="throttled"}'
        values: _x5 1+1x40
      - {series: 'sluice_confirmed_total{job="sluice",instance="n1",tenant="lasting"}', values: 0+100x40}
    promql_expr_test:
      - expr: count by (tenant) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (tenant) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{tenant="burst"}', value: 1}
          - {labels: '{tenant="lasting"}', value: 1}
      - expr: count by (tenant) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{tenant="lasting"}', value: 1}
  # Clusters whose nodes have the same names. After 5 minutes, n2 is removed, leaves discovery, or is down unlisted.
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice",namespace="removed",instance="a"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="removed",instance="b"}', values: 1x4 0x15}
      - {series: 'sluice_node_identity{job="sluice",namespace="removed",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="removed",instance="b",member="n2"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="removed",instance="a",member="n1"}', values: 1x20}
      - series: 'sluice_cluster_member_up{job="sluice",namespace="removed",instance="a",member="n2"}'
        values: 1x4 stale
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="removed",instance="a",log="control"}'
        values: 1x20
      - {series: 'up{job="sluice",namespace="unlisted",instance="a"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="unlisted",instance="b"}', values: 1x4 stale}
      - {series: 'sluice_node_identity{job="sluice",namespace="unlisted",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="unlisted",instance="b",member="n2"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="unlisted",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="unlisted",instance="a",member="n2"}', values: 1x20}
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="unlisted",instance="a",log="control"}'
        values: 1x20
      - {series: 'up{job="sluice",namespace="lost",instance="a"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="lost",instance="b"}', values: 1x4 stale}
      - {series: 'sluice_node_identity{job="sluice",namespace="lost",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="lost",instance="b",member="n2"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="lost",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="lost",instance="a",member="n2"}', values: 1x4 0x15}
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="lost",instance="a",log="control"}'
        values: 1x4 0x15
      - {series: 'up{job="sluice",namespace="down",instance="a"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="down",instance="b"}', values: 1x4 0x15}
      - {series: 'sluice_node_identity{job="sluice",namespace="down",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="down",instance="b",member="n2"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="down",instance="a",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="down",instance="a",member="n2"}', values: 1x4 0x15}
      - {series: 'sluice_cluster_leader_known{job="sluice",namespace="down",instance="a",log="control"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="gone",instance="a"}', values: 1x4 stale}
      - {series: 'up{job="sluice",namespace="gone",instance="b"}', values: 1x4 stale}
      - {series: 'sluice_node_identity{job="sluice",namespace="gone",instance="a",member="n1"}', values: 1x4 stale}
      - {series: 'sluice_node_identity{job="sluice",namespace="gone",instance="b",member="n2"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="gone",instance="a",member="n1"}', values: 1x4 stale}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="gone",instance="a",member="n2"}', values: 1x4 stale}
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="gone",instance="a",log="control"}'
        values: 1x4 stale
    promql_expr_test:
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="SluiceNodeDown",namespace="down"}', value: 1}
          - {labels: '{alertname="SluiceShardWithoutLeader",namespace="lost"}', value: 1}
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="SluiceNodeDown",namespace="down"}', value: 1}
          - {labels: '{alertname="SluiceShardWithoutLeader",namespace="lost"}', value: 1}
          - {labels: '{alertname="SluiceNodeMissing",namespace="unlisted",member="n2"}', value: 1}
          - {labels: '{alertname="SluiceNodeMissing",namespace="lost",member="n2"}', value: 1}
          - {labels: '{alertname="SluiceClusterMissing",namespace="gone"}', value: 1}
  # The live member n2 was never scraped. In the other cluster, it is scraped, but has version 0.5.0.
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice",namespace="unscraped",instance="1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="unscraped",instance="1",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="unscraped",instance="1",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="unscraped",instance="1",member="n2"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="mixed",instance="1"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="mixed",instance="1",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="mixed",instance="1",member="n1"}', values: 1x20}
      - {series: 'sluice_cluster_member_up{job="sluice",namespace="mixed",instance="1",member="n2"}', values: 1x20}
      - {series: 'up{job="sluice",namespace="mixed",instance="2"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="SluiceNodeMissing",namespace="unscraped",member="n2"}', value: 1}
  # Targets have labels of their own. Only n2 has lost sight of n1, and of the leader.
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice",namespace="zones",instance="1",zone="a"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="zones",instance="1",zone="a",member="n1"}', values: 1x20}
      - series: 'sluice_cluster_member_up{job="sluice",namespace="zones",instance="1",zone="a",member="n1"}'
        values: 1x20
      - series: 'sluice_cluster_member_up{job="sluice",namespace="zones",instance="1",zone="a",member="n2"}'
        values: 1x20
      - {series: 'up{job="sluice",namespace="zones",instance="2",zone="b"}', values: 1x20}
      - {series: 'sluice_node_identity{job="sluice",namespace="zones",instance="2",zone="b",member="n2"}', values: 1x20}
      - series: 'sluice_cluster_member_up{job="sluice",namespace="zones",instance="2",zone="b",member="n1"}'
        values: 0x20
      - series: 'sluice_cluster_member_up{job="sluice",namespace="zones",instance="2",zone="b",member="n2"}'
        values: 1x20
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="zones",instance="1",zone="a",log="control"}'
        values: 1x20
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="zones",instance="2",zone="b",log="control"}'
        values: 0x20
    promql_expr_test:
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
  # The only upgraded node knows no leader at first, and is then down. A node of version 0.5.0 leads meanwhile.
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice",namespace="upgrade",instance="1"}', values: 1x4 0x15}
      - {series: 'sluice_node_identity{job="sluice",namespace="upgrade",instance="1",member="n1"}', values: 1x4 stale}
      - series: 'sluice_cluster_member_up{job="sluice",namespace="upgrade",instance="1",member="n1"}'
        values: 1x4 stale
      - series: 'sluice_cluster_member_up{job="sluice",namespace="upgrade",instance="1",member="n2"}'
        values: 1x4 stale
      - series: 'sluice_cluster_leader_known{job="sluice",namespace="upgrade",instance="1",log="control"}'
        values: 0x4 stale
      - {series: 'up{job="sluice",namespace="upgrade",instance="2"}', values: 1x20}
      - {series: 'sluice_log_leading{job="sluice",namespace="upgrade",instance="2",log="control"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, namespace, member) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SluiceNodeDown",namespace="upgrade"}', value: 1}
  # Prometheus has never found a node.
  - interval: 1m
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="SluiceClusterMissing"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_consumer_group_lag{tenant="a",queue="k/t",consumer_group="slow"}', values: 0+20000x40}
      - {series: 'sluice_consumer_group_offset{tenant="a",queue="k/t",consumer_group="slow"}', values: 0+10x40}
      - {series: 'sluice_consumer_group_lag{tenant="a",queue="k/t",consumer_group="steady"}', values: 900000x40}
      - {series: 'sluice_consumer_group_offset{tenant="a",queue="k/t",consumer_group="steady"}', values: 0+10x40}
      - {series: 'sluice_consumer_group_lag{tenant="a",queue="k/t",consumer_group="burst"}', values: 0 900000-9000x39}
      - {series: 'sluice_consumer_group_offset{tenant="a",queue="k/t",consumer_group="burst"}', values: 0+9000x40}
      - {series: 'sluice_consumer_group_lag{tenant="a",queue="k/t",consumer_group="stopped"}', values: 0+20000x40}
      - {series: 'sluice_consumer_group_offset{tenant="a",queue="k/t",consumer_group="stopped"}', values: 0x40}
    promql_expr_test:
      - expr: count by (consumer_group) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupFallsBehind"})
        eval_time: 15m
        exp_samples: []
      - expr: count by (consumer_group) (ALERTS{alertstate="firing",alertname="SluiceConsumerGroupFallsBehind"})
        eval_time: 17m
        exp_samples:
          - {labels: '{consumer_group="slow"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_queue_oldest_prepared_age_seconds{tenant="a",queue="g/old"}', values: 0+60x20}
      - {series: 'sluice_queue_parked{tenant="a",queue="g/old"}', values: 0x20}
      - {series: 'sluice_queue_oldest_prepared_age_seconds{tenant="a",queue="g/parked"}', values: 0+60x20}
      - {series: 'sluice_queue_parked{tenant="a",queue="g/parked"}', values: 0x7 1x12}
      - {series: 'sluice_queue_oldest_prepared_age_seconds{tenant="a",queue="g/busy"}', values: 5x20}
      - {series: 'sluice_queue_parked{tenant="a",queue="g/busy"}', values: 0x20}
    promql_expr_test:
      - expr: count by (queue) (ALERTS{alertstate="firing",alertname="SluicePreparedUndecided"})
        eval_time: 8m
        exp_samples: []
      - expr: count by (queue) (ALERTS{alertstate="firing",alertname="SluicePreparedUndecided"})
        eval_time: 11m
        exp_samples:
          - {labels: '{queue="g/parked"}', value: 1}
      - expr: count by (queue) (ALERTS{alertstate="firing",alertname="SluicePreparedUndecided"})
        eval_time: 12m
        exp_samples:
          - {labels: '{queue="g/old"}', value: 1}
          - {labels: '{queue="g/parked"}', value: 1}
  - interval: 1m
    input_series:
      - series: 'sluice_subscription_held_bytes{tenant="a",queue="g/s",subscription="slow",partition="0",instance="1"}'
        values: 0 1024x9
      - series: 'sluice_subscription_held_bytes{tenant="a",queue="g/s",subscription="slow",partition="0",instance="2"}'
        values: 0 1024x9
      - series: 'sluice_subscription_held_bytes{tenant="a",queue="g/s",subscription="slow",partition="1",instance="2"}'
        values: 0 2048x9
      - series: 'sluice_subscription_held_bytes{tenant="a",queue="g/s",subscription="burst",partition="0",instance="1"}'
        values: 0 1024 0x8
    promql_expr_test:
      - expr: count by (subscription) (ALERTS{alertstate="firing",alertname="SluiceRetentionHeld"})
        eval_time: 2m
        exp_samples: []
    alert_rule_test:
      - alertname: SluiceRetentionHeld
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: a, queue: g/s, subscription: slow}
            exp_annotations:
              summary: Subscription slow of a/g/s retains 3kiB beyond the stream's retention
              runbook: operations/alert-runbooks.md#a-subscription-holds-retention-back
