{{/* What the pods of nodes and jobs have in common. */}}

{{/* The fields of every pod. */}}
{{- define "sluice.podFields" -}}
{{- $values := .Values }}
{{- $security := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- /* With another policy, each start would give the group access to the data directory. */}}
{{- $_ := set $security "fsGroupChangePolicy" "OnRootMismatch" }}
{{- $ids := ternary dict (dict "runAsUser" 7610 "runAsGroup" 7610 "fsGroup" 7610) (not (not $values.omitUserIds)) -}}
# The variables of service links, such as SLUICE_PORT, would look like settings.
enableServiceLinks: false
securityContext: {{- include "sluice.merged" (list $security $ids $values.podSecurityContext) | nindent 2 }}
{{- $fields := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "runtimeClassName" }}
{{- range $field := concat $fields (list "schedulerName" "hostAliases" "dnsPolicy" "dnsConfig") }}
{{- with get $values $field }}
{{- $value := . }}
{{- if eq $field "nodeSelector" }}{{ $value = include "sluice.texts" (list .) | fromYaml }}{{ end }}
{{ dict $field $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields of every container that runs Sluice's image. */}}
{{- define "sluice.containerFields" -}}
{{- $security := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true }}
{{- $_ := set $security "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ include "sluice.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- include "sluice.merged" (list $security .Values.containerSecurityContext) | nindent 2 }}
{{- end }}

{{/* A command that runs a script of the chart, which so works with an image of any release. Takes root and name. */}}
{{- define "sluice.script" -}}
- bash
- -c
- | {{- .root.Files.Get (printf "files/%s" .name) | trim | nindent 2 }}
- {{ .name }}
{{- end }}

{{/* The metadata of a job's pod. Takes root, selector, and optionally annotations. */}}
{{- define "sluice.jobPodMetadata" -}}
{{- $jobs := .root.Values.jobs | default dict -}}
labels: {{- include "sluice.texts" (list .root.Values.commonLabels $jobs.podLabels (fromYaml .selector)) | nindent 2 }}
{{- with include "sluice.texts" (list .annotations $jobs.podAnnotations) | fromYaml }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
