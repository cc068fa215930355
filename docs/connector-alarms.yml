# Alerting rules for Prometheus, for the metrics of `sluice connect --http`. Name the scrape job sluice-connect.
groups:
  - name: sluice-connectors
    rules:
      - alert: SluiceConnectorDown
        expr: up{job="sluice-connect"} == 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Connector process {{ $labels.instance }} does not respond"
          runbook: connectors/sink.md#watching-a-sink
      - alert: SluiceConnectorStopped
        expr: max by (job, connector) (sluice_connect_state{state="active"}) == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Connector {{ $labels.connector }} has no active instance"
          runbook: connectors/sink.md#watching-a-sink
      - alert: SluiceConnectorLags
        expr: sluice_connect_lag_seconds > 300
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "Connector {{ $labels.connector }} is {{ $value | humanizeDuration }} behind"
          runbook: connectors/sink.md#watching-a-sink
      - alert: SluiceConnectorDeadLetters
        expr: |
          increase(sluice_connect_dead_letters_total[15m]) > 0
          or (sluice_connect_dead_letters_total > 0 unless sluice_connect_dead_letters_total offset 15m)
        labels: {severity: ticket}
        annotations:
          summary: "Connector {{ $labels.connector }} has new dead letters"
          runbook: connectors/sink.md#watching-a-sink
      - alert: SluiceConnectorTablePaused
        expr: max by (job, connector, table, reason) (sluice_connect_table_paused) > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "Connector {{ $labels.connector }} does not capture {{ $labels.table }}: {{ $labels.reason }}"
          runbook: connectors/capture.md#paused-tables
      - alert: SluiceConnectorStreamStopped
        expr: max by (job, connector, stream) (sluice_connect_stream_stopped) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Connector {{ $labels.connector }} does not mirror {{ $labels.stream }}"
          runbook: connectors/mirror.md#when-a-stream-stops
      - alert: SluiceConnectorWarns
        expr: sluice_connect_warnings > 0
        labels: {severity: ticket}
        annotations:
          summary: "Connector {{ $labels.connector }} says that its copy may differ"
          runbook: connectors/sink.md#watching-a-sink
