{{- define "sluice.labels" -}}
{{ include "sluice.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end }}

{{- define "sluice.selector" -}}
app.kubernetes.io/name: sluice
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "sluice.name" -}}
{{- if eq .Release.Name "sluice" }}sluice
{{- else }}{{ printf "%s-sluice" .Release.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "sluice.tokenSecret" -}}
{{- .Values.admin.tokenSecretName | default (printf "%s-admin" (include "sluice.name" .)) }}
{{- end }}

{{- define "sluice.clusterSecret" -}}
{{- .Values.clusterSecretName | default (printf "%s-cluster" (include "sluice.name" .)) }}
{{- end }}

{{/* All nodes as each of them is told them: id=address:port. */}}
{{- define "sluice.nodes" -}}
{{- $name := include "sluice.name" . }}
{{- $nodes := list }}
{{- range $i := until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d=%s-%d.%s-nodes.%s.svc:7612" $name $i $name $i $name $.Release.Namespace) }}
{{- end }}
{{- join "," $nodes }}
{{- end }}
