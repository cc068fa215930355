# Cases for `promtool test rules`. Each series has one value a minute.
rule_files: [../../../../docs/alarms.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="sluice"}', values: 1x40}
      - {series: 'sluice_dead_lettered_total{tenant="quiet"}', values: 0x40}
      - {series: 'sluice_dead_lettered_total{tenant="from-zero"}', values: 0x4 1x40}
      - {series: 'sluice_dead_lettered_total{tenant="new"}', values: _x5 1x40}
      - {series: 'sluice_dropped_total{tenant="new",reason="expired"}', values: _x5 1x40}
      - {series: 'sluice_dropped_total{tenant="new",reason="purged"}', values: _x5 1x40}
      - {series: 'sluice_grid_missing_nodes{instance="n1"}', values: 2x10 0x30}
      - {series: 'sluice_cluster_time_provisional{member="n1"}', values: 1x10 0x30}
      - {series: 'sluice_cluster_clock_offset_seconds{member="n1"}', values: -3600x10 0x30}
      - {series: 'sluice_cluster_clock_offset_seconds{member="n2"}', values: 2x40}
      - {series: 'sluice_certificate_expiry_timestamp_seconds{use="gateway"}', values: 87600x40}
      - {series: 'sluice_certificate_expiry_timestamp_seconds{use="cluster"}', values: 9000000x40}
      - {series: 'sluice_heap_capacity_bytes{instance="n1"}', values: 100x40}
      - {series: 'sluice_heap_held_bytes{instance="n1",use="queues"}', values: 20x40}
      - {series: 'sluice_heap_held_bytes{instance="n1",use="backlog"}', values: 20x10 5x30}
      - {series: 'sluice_heap_warning{instance="n1",largest_tenant="big",use="backlog"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, tenant, use) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="SluiceDeadLetters",tenant="from-zero"}', value: 1}
          - {labels: '{alertname="SluiceDeadLetters",tenant="new"}', value: 1}
          - {labels: '{alertname="SluiceMessagesDropped",tenant="new"}', value: 1}
          - {labels: '{alertname="SluiceHeapFills"}', value: 1}
          - {labels: '{alertname="SluiceHeapNearlyFull",use="backlog"}', value: 1}
          - {labels: '{alertname="SluiceGridApart"}', value: 1}
          - {labels: '{alertname="SluiceTimeProvisional"}', value: 1}
          - {labels: '{alertname="SluiceClockWrong"}', value: 1}
          - {labels: '{alertname="SluiceCertificateExpires",use="gateway"}', value: 1}
      - expr: count by (alertname, tenant, use) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="SluiceCertificateExpires",use="gateway"}', value: 1}
          - {labels: '{alertname="SluiceCertificateExpiresToday",use="gateway"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_consumer_group_lag{consumer_group="stuck"}', values: 5x60}
      - {series: 'sluice_consumer_group_offset{consumer_group="stuck"}', values: 7x60}
      - {series: 'sluice_consumer_group_lag{consumer_group="busy"}', values: 5x60}
      - {series: 'sluice_consumer_group_offset{consumer_group="busy"}', values: 7+1x60}
      - {series: 'sluice_consumer_group_lag{consumer_group="idle"}', values: 0x60}
      - {series: 'sluice_consumer_group_offset{consumer_group="idle"}', values: 7x60}
    promql_expr_test:
      - expr: count by (alertname, consumer_group) (ALERTS{alertstate="firing",consumer_group!=""})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="SluiceConsumerGroupStalled",consumer_group="stuck"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_transaction_age_seconds{tenant="a",group="g",transactional_id="x\ny"}', values: 180+60x9}
      - {series: 'sluice_transaction_age_seconds{tenant="a",group="g",transactional_id="slow"}', values: 240x9}
    alert_rule_test:
      - alertname: SluiceTransactionHoldsReaders
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: a, group: g, transactional_id: "x\ny"}
            exp_annotations:
              summary: 'Transaction "x\ny" of a blocks readers in group g'
              runbook: operations/runbooks.md#a-transaction-holds-readers-back
  # The shard of g/stuck changes its leader after 6 minutes, and g/parts has partitions on two nodes.
  - interval: 1m
    input_series:
      - series: 'sluice_tenant_owner{tenant="a",owner="{{ 1 }} \"Pay\"",contact="#p",instance="n1"}'
        values: 1x5 stale
      - {series: 'sluice_tenant_owner{tenant="a",owner="{{ 1 }} \"Pay\"",contact="#p",instance="n2"}', values: 1x40}
      - {series: 'sluice_queue_unattended{tenant="a",queue="g/stuck",instance="n1"}', values: 1x5 stale}
      - {series: 'sluice_queue_unattended{tenant="a",queue="g/stuck",instance="n2"}', values: _x7 1x30}
      - {series: 'sluice_queue_unattended{tenant="b",queue="g/parts",partition="0",instance="n1"}', values: 1x40}
      - {series: 'sluice_queue_unattended{tenant="b",queue="g/parts",partition="1",instance="n2"}', values: 1x40}
      - {series: 'sluice_queue_consumed_total{tenant="b",queue="g/parts",partition="2"}', values: 0+1x40}
      - {series: 'sluice_queue_unattended{tenant="b",queue="g/polled"}', values: 1x40}
      - {series: 'sluice_queue_consumed_total{tenant="b",queue="g/polled"}', values: 0x7 5x7 9x7 12x7}
      - {series: 'sluice_subscription_unattended{tenant="b",queue="g/t",subscription="s"}', values: 1x40}
      - {series: 'sluice_queue_consumed_total{tenant="b",queue="g/t"}', values: 0+1x40}
      - {series: 'up{job="sluice"}', values: 1x40}
      - {series: 'sluice_stuck_left_out{tenant="b"}', values: 9950x40}
    alert_rule_test:
      - alertname: SluiceQueueWithoutConsumer
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: a, queue: g/stuck, owner: '{{ 1 }} "Pay"', contact: "#p"}
            exp_annotations:
              summary: a/g/stuck has waiting messages and no consumer
              runbook: operations/runbooks.md#queue-y-grows
          - exp_labels: {severity: ticket, tenant: b, queue: g/parts}
            exp_annotations:
              summary: b/g/parts has waiting messages and no consumer
              runbook: operations/runbooks.md#queue-y-grows
          - exp_labels: {severity: ticket, tenant: b, queue: g/t, subscription: s}
            exp_annotations:
              summary: b/g/t, subscription s, has waiting messages and no consumer
              runbook: operations/runbooks.md#queue-y-grows
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing",queue="g/polled"}[30m])
        eval_time: 30m
        exp_samples: []
      - expr: count by (alertname, tenant) (ALERTS{alertstate="firing",queue=""})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="SluiceStuckQueuesLeftOut",tenant="b"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_tenant_owner{tenant="a",owner="Old"}', values: 1x17 stale}
      - {series: 'sluice_tenant_owner{tenant="a",owner="Pay"}', values: _x18 1x30}
      - {series: 'sluice_queue_oldest_age_seconds{tenant="a",queue="g/old"}', values: 0+60x40}
      - {series: 'sluice_queue_stuck{tenant="a",queue="g/old"}', values: 1x40}
      - {series: 'sluice_queue_oldest_age_seconds{tenant="a",queue="g/paused"}', values: 0+60x40}
      - {series: 'sluice_queue_stuck{tenant="a",queue="g/paused"}', values: 0x40}
      - {series: 'sluice_subscription_oldest_age_seconds{tenant="b",queue="g/t",subscription="s"}', values: 0+60x40}
      - {series: 'sluice_subscription_stuck{tenant="b",queue="g/t",subscription="s"}', values: 1x40}
      - series: 'sluice_subscription_new_dead_letters{tenant="b",queue="g/t",subscription="s"}'
        values: _x20 1x4 stale
      - {series: 'sluice_queue_dead_lettered_total{tenant="b",queue="g/t"}', values: 0x20 1x20}
      - {series: 'sluice_queue_dead_lettered_total{tenant="b",queue="g/own"}', values: 0x20 1x20}
      - {series: 'sluice_queue_dead_lettered_total{tenant="b",queue="g/busy-again"}', values: _x20 7x20}
      - {series: 'sluice_queue_dead_lettered_total{tenant="b",queue="g/delay"}', values: 0+9x22 stale}
      - {series: 'sluice_queue_new_dead_letters{tenant="b",queue="g/delay"}', values: 0x22 stale}
      - {series: 'up{job="sluice"}', values: 1x40}
      - {series: 'up{job="own"}', values: _x19 1x20}
      - {series: 'sluice_queue_up{job="own",tenant="c",queue="g/delay"}', values: _x23 1x20}
      - {series: 'sluice_queue_only_delays{job="own",tenant="c",queue="g/delay"}', values: _x23 1x20}
      - {series: 'sluice_queue_dead_lettered_total{job="own",tenant="c",queue="g/delay"}', values: _x23 1+9x20}
      - {series: 'sluice_queue_up{job="own",tenant="c",queue="g/born"}', values: _x23 1x20}
      - {series: 'sluice_queue_dead_lettered_total{job="own",tenant="c",queue="g/born"}', values: _x23 1x20}
      - {series: 'sluice_queue_up{job="own",tenant="c",queue="g/before"}', values: _x19 1x20}
      - {series: 'sluice_queue_dead_lettered_total{job="own",tenant="c",queue="g/before"}', values: _x19 7x20}
      - {series: 'sluice_dead_lettered_total{tenant="a"}', values: 0x20 1x20}
    promql_expr_test:
      - expr: count by (alertname, tenant, queue, subscription, owner) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SluiceQueueBacklogOld",tenant="a",queue="g/old",owner="Pay"}', value: 1}
          - {labels: '{alertname="SluiceQueueBacklogOld",tenant="b",queue="g/t",subscription="s"}', value: 1}
          - {labels: '{alertname="SluiceQueueDeadLetters",tenant="b",queue="g/t",subscription="s"}', value: 1}
          - {labels: '{alertname="SluiceQueueDeadLetters",tenant="b",queue="g/own"}', value: 1}
          - {labels: '{alertname="SluiceQueueDeadLetters",tenant="c",queue="g/born"}', value: 1}
          - {labels: '{alertname="SluiceDeadLetters",tenant="a",owner="Pay"}', value: 1}
