{{/* The environment variables of the containers. */}}

{{/*
A container's variables, each name once. Takes the chart's own variables as YAML (own), a map of values (settings), and
a list of variables (extra). The last two replace variables of the chart.
*/}}
{{- define "sluice.variables" -}}
{{- $given := list }}
{{- range .extra }}
{{- $text := ternary (dict "value" (include "sluice.value" .value)) dict (hasKey . "value") }}
{{- $given = append $given (merge $text .) }}
{{- end }}
{{- range $name, $value := .settings }}
{{- $given = append $given (dict "name" $name "value" (include "sluice.value" $value)) }}
{{- end }}
{{- $names := dict }}
{{- range $given }}
{{- if hasKey $names .name }}
{{- fail (printf "settings and extraEnv give the variable %s twice: remove one of them" .name) }}
{{- end }}
{{- $_ := set $names .name true }}
{{- end }}
{{- $kept := list }}
{{- range fromYamlArray .own }}
{{- if not (hasKey $names .name) }}{{ $kept = append $kept . }}{{ end }}
{{- end }}
{{- /* A variable can refer only to earlier ones, and those of the chart refer to POD_NAME. */}}
{{- $first := list }}
{{- $rest := list }}
{{- range concat $kept $given }}
{{- if eq .name "POD_NAME" }}{{ $first = append $first . }}{{ else }}{{ $rest = append $rest . }}{{ end }}
{{- end }}
{{- toYaml (concat $first $rest) }}
{{- end }}

{{/* What a job needs to call the admin API. */}}
{{- define "sluice.adminVariables" -}}
- {name: SLUICE_SERVER, value: {{ include "sluice.adminUrl" . | quote }}}
- name: SLUICE_ADMIN_TOKEN
  valueFrom:
    secretKeyRef: {name: {{ include "sluice.tokenSecret" . | quote }}, key: token}
{{- end }}

{{- define "sluice.nodeVariables" -}}
{{- $name := include "sluice.name" . }}
{{- $signOn := .Values.signOn | default dict -}}
- name: POD_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- {name: SLUICE_HEAP, value: {{ include "sluice.value" .Values.heap | quote }}}
- {name: SLUICE_NODE_ID, value: $(POD_NAME)}
{{- with include "sluice.zoneLabel" . }}
- name: SLUICE_NODE_ZONE
  valueFrom:
    fieldRef: {fieldPath: "metadata.labels['{{ . }}']"}
{{- end }}
- {name: SLUICE_GATEWAY_ADVERTISED_HOST, value: "$(POD_NAME).{{ $name }}-nodes.{{ .Release.Namespace }}.svc"}
- {name: SLUICE_ADMIN_HOST, value: 0.0.0.0}
{{- range $scheme, $port := include "sluice.adapterPorts" . | fromYaml }}
- {name: SLUICE_{{ regexReplaceAll "s$" $scheme "_tls" | upper }}_PORT, value: {{ $port | quote }}}
{{- end }}
{{- if and .Values.kafka .Values.kafkaAddress }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
- name: SLUICE_KAFKA{{ if .Values.clientTls.secretName }}_TLS{{ end }}_ADVERTISED_ADDRESS
  value: {{ ternary $service .Values.kafkaAddress (eq .Values.kafkaAddress "service") | quote }}
{{- end }}
{{- if and .Values.rocketmq .Values.rocketmqAddress }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
- name: SLUICE_ROCKETMQ{{ if .Values.clientTls.secretName }}_TLS{{ end }}_ADVERTISED_ADDRESS
  value: {{ ternary $service .Values.rocketmqAddress (eq .Values.rocketmqAddress "service") | quote }}
{{- end }}
# For commands that are run in the container.
- {name: SLUICE_SERVER, value: "http://127.0.0.1:7615"}
- name: SLUICE_ADMIN_TOKEN
  valueFrom:
    secretKeyRef: {name: {{ include "sluice.tokenSecret" . | quote }}, key: token}
{{- if include "sluice.followsToken" . }}
# The node and commands prefer the file, which follows the secret. The variable is for scripts.
- {name: SLUICE_ADMIN_TOKEN_FILE, value: /etc/sluice/admin/token}
{{- end }}
- {name: SLUICE_CLUSTER_SECRET_KEY, value: /etc/sluice/secret/cluster.secret}
{{- if gt (int .Values.replicas) 1 }}
{{ include "sluice.clusterVariables" . }}
{{- end }}
{{- if .Values.clientTls.secretName }}
- {name: SLUICE_GATEWAY_TLS_CERT, value: /etc/sluice/clients/tls.crt}
- {name: SLUICE_GATEWAY_TLS_KEY, value: /etc/sluice/clients/tls.key}
- {name: SLUICE_ADMIN_TLS_PORT, value: "7616"}
{{- end }}
{{- if $signOn.atClientPort }}
- {name: SLUICE_ADMIN_SIGN_ON_AT_GATEWAY, value: "true"}
{{- end }}
{{- with $signOn.clientSecretName }}
- name: SLUICE_ADMIN_CLIENT_SECRET
  valueFrom:
    secretKeyRef: {name: {{ . | quote }}, key: clientSecret}
{{- end }}
{{- if $signOn.caSecretName }}
- {name: SLUICE_ADMIN_PROVIDER_CA, value: /etc/sluice/providers/ca.crt}
{{- end }}
- {name: SLUICE_NODE_EVENT_LOOPS, value: {{ include "sluice.eventLoops" . | quote }}}
{{- end }}

{{- define "sluice.clusterVariables" -}}
- name: SLUICE_CLUSTER_HOST
  valueFrom:
    fieldRef: {fieldPath: status.podIP}
- {name: SLUICE_CLUSTER_NODES, value: {{ include "sluice.nodes" . | quote }}}
{{- if and (include "sluice.isRedundant" .) (not (include "sluice.isEarlierImage" .)) }}
# A pod's volume is empty only if it is new or was lost.
- {name: SLUICE_NODE_REPLACE_IF_EMPTY, value: "true"}
{{- end }}
{{- if .Values.clusterTls.secretName }}
- {name: SLUICE_CLUSTER_TLS_CA, value: /etc/sluice/cluster/ca.pem}
- {name: SLUICE_CLUSTER_TLS_CERT, value: /etc/sluice/cluster/node.pem}
- {name: SLUICE_CLUSTER_TLS_KEY, value: /etc/sluice/cluster/node.key}
{{- else }}
- {name: SLUICE_CLUSTER_INSECURE, value: "true"}
{{- end }}
{{- end }}

{{/* The variables that settings and extraEnv give, as a map. A variable with valueFrom is empty in it. */}}
{{- define "sluice.givenVariables" -}}
{{- $extra := dict }}
{{- range .Values.extraEnv }}{{ $_ := set $extra .name .value }}{{ end }}
{{- include "sluice.texts" (list .Values.settings $extra) }}
{{- end }}

{{/* Not empty if the nodes reread the token's secret. A setting overrides it, and 0.5.0 rejects admin.tokenFile. */}}
{{- define "sluice.followsToken" -}}
{{- $given := include "sluice.givenVariables" . | fromYaml }}
{{- if not (or (include "sluice.isEarlierImage" .) (hasKey $given "SLUICE_ADMIN_TOKEN")) }}yes{{ end }}
{{- end }}

{{/* Not empty if the other nodes can restore the data of a node. */}}
{{- define "sluice.isRedundant" -}}
{{- $copies := (include "sluice.givenVariables" . | fromYaml).SLUICE_LOG_REPLICAS | default "3" }}
{{- if and (gt (int .Values.replicas) 1) (ge (int $copies) 3) }}yes{{ end }}
{{- end }}

{{- define "sluice.zoneLabel" -}}
{{- if gt (int .Values.replicas) 1 }}{{ .Values.zoneLabel | default "" }}{{ end }}
{{- end }}

{{/* The list of all nodes, as each node receives it: id=address:port. */}}
{{- define "sluice.nodes" -}}
{{- $name := include "sluice.name" . }}
{{- $nodes := list }}
{{- range $i := until (int .Values.replicas) }}
{{- $nodes = append $nodes (printf "%s-%d=%s-%d.%s-nodes.%s.svc:7612" $name $i $name $i $name $.Release.Namespace) }}
{{- end }}
{{- join "," $nodes }}
{{- end }}

{{/* Half of the pod's CPUs, at least 1; 0 lets the node decide. Without a limit Java counts the machine's CPUs. */}}
{{- define "sluice.eventLoops" -}}
{{- $resources := .Values.resources | default dict }}
{{- $cpu := toString (dig "limits" "cpu" "" $resources | default (dig "requests" "cpu" "" $resources)) }}
{{- $millis := ternary (float64 (trimSuffix "m" $cpu)) (mulf $cpu 1000) (hasSuffix "m" $cpu) }}
{{- if $millis }}{{ max 1 (div (int64 $millis) 2000) }}{{ else }}0{{ end }}
{{- end }}
