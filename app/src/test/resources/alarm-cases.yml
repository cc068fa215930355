# Cases for `promtool test rules`. Each series has one value a minute.
rule_files: [../../../../docs/alarms.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'sluice_dead_lettered_total{tenant="quiet"}', values: 0x40}
      - {series: 'sluice_dead_lettered_total{tenant="from-zero"}', values: 0x4 1x40}
      - {series: 'sluice_dead_lettered_total{tenant="new"}', values: _x5 1x40}
      - {series: 'sluice_dropped_total{tenant="new",reason="expired"}', values: _x5 1x40}
      - {series: 'sluice_dropped_total{tenant="new",reason="purged"}', values: _x5 1x40}
      - {series: 'sluice_grid_missing_nodes{instance="n1"}', values: 2x10 0x30}
      - {series: 'sluice_certificate_expiry_timestamp_seconds{use="gateway"}', values: 87600x40}
      - {series: 'sluice_certificate_expiry_timestamp_seconds{use="cluster"}', values: 9000000x40}
      - {series: 'sluice_heap_capacity_bytes{instance="n1"}', values: 100x40}
      - {series: 'sluice_heap_held_bytes{instance="n1",use="queues"}', values: 20x40}
      - {series: 'sluice_heap_held_bytes{instance="n1",use="backlog"}', values: 20x10 5x30}
    promql_expr_test:
      - expr: count by (alertname, tenant, use) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="SluiceDeadLetters",tenant="from-zero"}', value: 1}
          - {labels: '{alertname="SluiceDeadLetters",tenant="new"}', value: 1}
          - {labels: '{alertname="SluiceMessagesDropped",tenant="new"}', value: 1}
          - {labels: '{alertname="SluiceHeapFills"}', value: 1}
          - {labels: '{alertname="SluiceGridApart"}', value: 1}
          - {labels: '{alertname="SluiceCertificateExpires",use="gateway"}', value: 1}
      - expr: count by (alertname, tenant, use) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="SluiceCertificateExpires",use="gateway"}', value: 1}
          - {labels: '{alertname="SluiceCertificateExpiresToday",use="gateway"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_backup_age_seconds{site="late",instance="n1"}', values: 0+60x1600}
      - {series: 'sluice_backup_age_seconds{site="daily",instance="n1"}', values: 0+60x1440 0+60x160}
      - {series: 'sluice_backup_age_seconds{site="never",instance="n1"}', values: -1x1600}
    promql_expr_test:
      - expr: count by (alertname, site) (ALERTS{alertstate="firing",site!=""})
        eval_time: 25h
        exp_samples: []
      - expr: count by (alertname, site) (ALERTS{alertstate="firing",site!=""})
        eval_time: 26h10m
        exp_samples:
          - {labels: '{alertname="SluiceBackupOld",site="late"}', value: 1}
          - {labels: '{alertname="SluiceBackupMissing",site="never"}', value: 1}
  - interval: 1m
    input_series:
      - {series: 'sluice_expiry_holds{tenant="forgotten"}', values: 1x400 0x2 1x400}
      - {series: 'sluice_expiry_holds{tenant="released"}', values: 1x400 0x400}
      - {series: 'sluice_ready{tenant="history"}', values: 0+1000x800}
      - {series: 'sluice_backlog{tenant="history"}', values: 0x800}
      - {series: 'sluice_backlog{tenant="waiting"}', values: 5x800}
    promql_expr_test:
      - expr: count by (alertname, tenant) (ALERTS{alertstate="firing",tenant!=""})
        eval_time: 13h
        exp_samples:
          - {labels: '{alertname="SluiceExpiryHeld",tenant="forgotten"}', value: 1}
          - {labels: '{alertname="SluiceNobodyConsumes",tenant="waiting"}', value: 1}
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
