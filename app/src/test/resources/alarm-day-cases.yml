# Cases for `promtool test rules` that last many hours. Rarer evaluations keep them quick.
rule_files: [../../../../docs/alarms.yml]
evaluation_interval: 5m
tests:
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
