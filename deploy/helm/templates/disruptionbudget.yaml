{{- if and (gt (int .Values.replicas) 1) (ne (toString (.Values.podDisruptionBudget).enabled) "false") }}
# Only one node may be down at a time, so that a majority stays available.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "sluice.name" . }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "sluice.selector" . | nindent 6 }}
{{- end }}
