# Cases for `promtool test rules`: the alerts about links, on the operator's series and on a tenant's own.
rule_files: [../../../../docs/alarms.yml]
tests:
  - name: A stall fires after 5 minutes, through a change of the leader, and ends after the stall
    interval: 1m
    input_series:
      - {series: 'sluice_tenant_owner{tenant="a",owner="Team A",contact="a@example.org"}', values: 1x30}
      - {series: 'sluice_link_stalled_seconds{instance="n1",tenant="a",source="shop:g/s"}', values: 5 65 125 stale}
      - {series: 'sluice_link_stalled_seconds{instance="n2",tenant="a",source="shop:g/s"}', values: _x3 0 60+60x5 0x20}
      - {series: 'sluice_link_stalled_seconds{tenant="brief",source="shop:g/s"}', values: 5 65 0x30}
      - {series: 'sluice_link_stalled_seconds{tenant="healthy",source="shop:g/s"}', values: 0x30}
    alert_rule_test:
      - {alertname: SluiceLinkStalled, eval_time: 4m, exp_alerts: []}
      - alertname: SluiceLinkStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: a, source: "shop:g/s", owner: Team A, contact: a@example.org}
            exp_annotations:
              summary: The link from shop:g/s to a is stalled
              runbook: operations/alert-runbooks.md#a-link-is-stalled
      - {alertname: SluiceLinkStalled, eval_time: 12m, exp_alerts: []}

  - name: A tenant's own series also show the readers of its offers, and a link that no node runs
    interval: 1m
    input_series:
      - {series: 'sluice_link_up{tenant="shop",source="shop:g/s",reader="a"}', values: 1x10}
      - {series: 'sluice_link_stalled_seconds{tenant="shop",source="shop:g/s",reader="a"}', values: 5+60x10}
      - {series: 'sluice_link_up{tenant="shop",source="shop:g/s",reader="starting"}', values: 0 1x10}
      - {series: 'sluice_link_up{tenant="shop",source="bank:g/s"}', values: 0x10}
    alert_rule_test:
      - {alertname: SluiceLinkStalled, eval_time: 4m, exp_alerts: []}
      - alertname: SluiceLinkStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: shop, source: "shop:g/s", reader: a}
            exp_annotations:
              summary: The link from shop:g/s to a is stalled
              runbook: operations/alert-runbooks.md#a-link-is-stalled
          - exp_labels: {severity: ticket, tenant: shop, source: "bank:g/s"}
            exp_annotations:
              summary: The link from bank:g/s to shop is stalled
              runbook: operations/alert-runbooks.md#a-link-is-stalled

  - name: A gap fires at once and for 15 minutes, also in a new series, and an old gap does not fire again
    interval: 1m
    input_series:
      - {series: 'sluice_link_last_gap_timestamp_seconds{tenant="a",source="shop:g/s"}', values: 0 0 100x3 0 100x30}
      - {series: 'sluice_link_last_gap_timestamp_seconds{tenant="healthy",source="shop:g/s"}', values: 0x40}
      - {series: 'sluice_link_last_gap_timestamp_seconds{tenant="old",source="shop:g/s"}', values: _x20 0 100x20}
      - {series: 'sluice_link_last_gap_timestamp_seconds{tenant="new",source="shop:g/s"}', values: _x20 1190x20}
    alert_rule_test:
      - {alertname: SluiceLinkGap, eval_time: 1m, exp_alerts: []}
      - alertname: SluiceLinkGap
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, tenant: a, source: "shop:g/s"}
            exp_annotations:
              summary: The link from shop:g/s to a has missed messages
              runbook: operations/alert-runbooks.md#a-link-has-missed-messages
      - {alertname: SluiceLinkGap, eval_time: 17m, exp_alerts: []}
    promql_expr_test:
      - expr: count by (tenant) (ALERTS{alertstate="firing",alertname="SluiceLinkGap"})
        eval_time: 6m
        exp_samples: [{labels: '{tenant="a"}', value: 1}]
      - expr: count by (tenant) (ALERTS{alertstate="firing",alertname="SluiceLinkGap"})
        eval_time: 16m
        exp_samples: [{labels: '{tenant="a"}', value: 1}]
      - expr: count by (tenant) (ALERTS{alertstate="firing",alertname="SluiceLinkGap"})
        eval_time: 22m
        exp_samples: [{labels: '{tenant="new"}', value: 1}]
