{{- define "sluice.tenantsPod" -}}
{{- $tenants := .Values.tenants }}
{{- $metadata := dict "root" . "selector" (include "sluice.jobSelector" .) -}}
metadata: {{- include "sluice.jobPodMetadata" $metadata | nindent 2 }}
spec:
  {{- include "sluice.podFields" . | nindent 2 }}
  automountServiceAccountToken: false
  {{- with include "sluice.serviceAccount" . }}
  serviceAccountName: {{ . }}
  {{- end }}
  restartPolicy: Never
  containers:
    - name: apply
      {{- include "sluice.containerFields" . | nindent 6 }}
      command: {{- include "sluice.script" (dict "root" . "name" "apply-tenants.sh") | nindent 8 }}
      args:
        {{- if $tenants.definitions }}
        - --file=/etc/sluice/tenants
        {{- end }}
        {{- if $tenants.configMapName }}
        - --file=/etc/sluice/more-tenants
        {{- end }}
        {{- if $tenants.prune }}
        - --prune
        - --confine
        {{- end }}
        {{- range $tenants.allow }}
        - {{ printf "--allow=%s" . | quote }}
        {{- end }}
      env: {{- include "sluice.adminVariables" . | nindent 8 }}
      {{- with $tenants.secretName }}
      envFrom:
        - secretRef: {name: {{ . | quote }}}
      {{- end }}
      {{- $resources := dict "limits" (dict "memory" "384Mi") "requests" (dict "cpu" "100m" "memory" "384Mi") }}
      resources: {{- $tenants.resources | default $resources | toYaml | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $tenants.definitions }}
        - {name: tenants, mountPath: /etc/sluice/tenants, readOnly: true}
        {{- end }}
        {{- if $tenants.configMapName }}
        - {name: more-tenants, mountPath: /etc/sluice/more-tenants, readOnly: true}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    {{- if $tenants.definitions }}
    - name: tenants
      configMap: {name: {{ include "sluice.name" . }}-definitions}
    {{- end }}
    {{- with $tenants.configMapName }}
    - name: more-tenants
      configMap: {name: {{ . | quote }}}
    {{- end }}
{{- end }}
{{- $name := include "sluice.name" . }}
{{- $tenants := .Values.tenants | default dict }}
{{- with $tenants.definitions }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-definitions
  {{- include "sluice.metadata" (dict "root" $) | nindent 2 }}
data:
  tenants.yaml: {{ ternary . (toPrettyJson .) (kindIs "string" .) | quote }}
---
{{- end }}
{{- $runsNodes := and (int .Values.replicas) (not (.Values.diagnosticMode).enabled) }}
{{- if and (or $tenants.definitions $tenants.configMapName) $runsNodes }}
{{- if include "sluice.isEarlierImage" . }}
{{- fail "tenants: the job needs an image of 0.6.0 or later; upgrade the image first" }}
{{- end }}
{{- $pod := include "sluice.tenantsPod" . }}
{{- $hook := dict "helm.sh/hook" "post-install,post-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation" }}
{{- $_ := set $hook "helm.sh/hook-output-log-policy" "hook-succeeded,hook-failed" }}
apiVersion: batch/v1
kind: Job
metadata:
  # Without Helm, this is an ordinary job, which runs again only under another name, or after it was deleted.
  name: {{ $name | trunc 45 | trimSuffix "-" }}-tenants-{{ print $pod $tenants.definitions | sha256sum | trunc 8 }}
  {{- include "sluice.metadata" (dict "root" . "annotations" $hook) | nindent 2 }}
spec:
  # A node may restart in the middle of a run, which can be repeated.
  backoffLimit: 1
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 600
  template: {{- $pod | nindent 4 }}
{{- end }}
