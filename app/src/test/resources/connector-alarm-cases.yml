rule_files: [../../../../docs/connector-alarms.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'sluice_connect_state{connector="well",state="active",instance="a"}', values: 1x10}
      - {series: 'sluice_connect_state{connector="well",state="active",instance="b"}', values: 0x10}
      - {series: 'sluice_connect_dead_letters_total{connector="well"}', values: 0x10}
      - {series: 'sluice_connect_state{connector="ill",state="active"}', values: 0x10}
      - {series: 'sluice_connect_dead_letters_total{connector="ill"}', values: _x5 1x5}
      - {series: 'sluice_connect_lag_seconds{connector="ill"}', values: 0+60x10}
      - {series: 'sluice_connect_warnings{connector="ill"}', values: 1x10}
      - {series: 'sluice_connect_table_paused{connector="ill",table="public.links",reason="no key"}', values: 1x10}
      - {series: 'sluice_connect_stream_stopped{connector="ill",stream="shop/orders"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, connector) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SluiceConnectorStopped",connector="ill"}', value: 1}
          - {labels: '{alertname="SluiceConnectorLags",connector="ill"}', value: 1}
          - {labels: '{alertname="SluiceConnectorDeadLetters",connector="ill"}', value: 1}
          - {labels: '{alertname="SluiceConnectorTablePaused",connector="ill"}', value: 1}
          - {labels: '{alertname="SluiceConnectorStreamStopped",connector="ill"}', value: 1}
          - {labels: '{alertname="SluiceConnectorWarns",connector="ill"}', value: 1}
