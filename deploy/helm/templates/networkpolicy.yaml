{{- define "sluice.networkPolicy" -}}
spec:
  podSelector:
    matchLabels: {{- include "sluice.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # Ports between the nodes. Anyone else who reaches them can read and change everything.
    - from:
        - podSelector:
            matchLabels: {{- include "sluice.selector" . | nindent 14 }}
      ports:
        - {port: 7612}
        - {port: 7613}
        - {port: 7614}
    - ports:
        - {port: 7610}
        - {port: 7611}
        {{- range $scheme, $port := include "sluice.adapterPorts" . | fromYaml }}
        - {port: {{ $port }}}
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - {port: 7615}
      from:
        - podSelector:
            matchLabels: {{- include "sluice.jobSelector" . | nindent 14 }}
        {{- if (.Values.backup).schedule }}
        - podSelector:
            matchLabels: {{- include "sluice.backupSelector" . | nindent 14 }}
        {{- end }}
    {{- with .Values.networkPolicy.operators }}
    - ports:
        - {port: 7615}
        {{- if $.Values.clientTls.secretName }}
        - {port: 7616}
        {{- end }}
      from: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "sluice.name" . }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
{{ include "sluice.networkPolicy" . }}
{{- end }}
