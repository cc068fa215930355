{{- /* Resources of the Prometheus Operator. */}}
{{- $name := include "sluice.name" . }}
{{- $metrics := .Values.metrics | default dict }}
{{- $metadata := include "sluice.metadata" (dict "root" . "labels" $metrics.labels) }}
{{- if ($metrics.podMonitor).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- $metadata | nindent 2 }}
spec:
  # The alert rules expect the job name sluice, which is the value of this label.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "sluice.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      interval: {{ $metrics.podMonitor.interval | default "15s" | quote }}
      authorization:
        credentials:
          name: {{ $metrics.podMonitor.tokenSecretName | default (include "sluice.tokenSecret" .) | quote }}
          key: token
      # A pod's address changes at each restart, so its name identifies the node.
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
---
{{- end }}
{{- with $metrics.rules }}
{{- $rules := fromYaml . }}
{{- if not $rules.groups }}
{{- fail "metrics.rules: give the text of a rule file, as with --set-file metrics.rules=docs/alarms.yml" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- $metadata | nindent 2 }}
spec:
  groups: {{- toYaml $rules.groups | nindent 4 }}
{{- end }}
