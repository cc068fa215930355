{{- define "sluice.upgradeCheckPod" -}}
{{- /* The sidecar of a service mesh would keep the job from ending. */}}
{{- $annotations := dict "sidecar.istio.io/inject" "false" "linkerd.io/inject" "disabled" }}
{{- $metadata := dict "root" . "selector" (include "sluice.jobSelector" .) "annotations" $annotations -}}
metadata: {{- include "sluice.jobPodMetadata" $metadata | nindent 2 }}
spec:
  {{- include "sluice.podFields" . | nindent 2 }}
  automountServiceAccountToken: false
  {{- /* The account may have the pull secret. One that the chart creates may not exist yet. */}}
  {{- if not (.Values.serviceAccount).create }}
  {{- with include "sluice.serviceAccount" . }}
  serviceAccountName: {{ . }}
  {{- end }}
  {{- end }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "sluice.containerFields" . | nindent 6 }}
      command: {{- include "sluice.script" (dict "root" . "name" "check-upgrade.sh") | nindent 8 }}
      args:
        - {{ include "sluice.name" . }}
        - {{ include "sluice.name" . }}-nodes.{{ .Release.Namespace }}.svc:7615
        - {{ int .Values.replicas | quote }}
        - "60"
      resources:
        limits: {cpu: 100m, memory: 64Mi}
{{- end }}
{{- $name := include "sluice.name" . }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $checksum := include "sluice.nodePod" . | sha256sum }}
{{- $keepsPods := eq (dig "metadata" "annotations" "sluice/pod-checksum" "" $live) $checksum }}
{{- $isEnabled := ne (toString (.Values.upgradeCheck).enabled) "false" }}
{{- if and $isEnabled (gt (int .Values.replicas) 1) (not $keepsPods) }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- if .Values.networkPolicy.enabled }}
{{- $early := dict "helm.sh/hook-weight" "-1" }}
{{- $_ := set $early "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
# The check runs before the release's policy is updated, and the policy of an earlier chart does not admit its pod.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-check
  {{- include "sluice.metadata" (dict "root" . "annotations" (merge $early $hook)) | nindent 2 }}
{{ include "sluice.networkPolicy" . }}
---
{{- end }}
{{- $pod := include "sluice.upgradeCheckPod" . }}
{{- $_ := set $hook "helm.sh/hook-output-log-policy" "hook-failed" }}
# Kubernetes begins a rolling update at the last pod, whatever the state of the other pods.
apiVersion: batch/v1
kind: Job
metadata:
  # Without Helm, this is an ordinary job. Its pod cannot be changed, so another pod needs another name.
  name: {{ $name | trunc 45 | trimSuffix "-" }}-check-{{ sha256sum $pod | trunc 8 }}
  {{- include "sluice.metadata" (dict "root" . "annotations" $hook) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  ttlSecondsAfterFinished: 3600
  template: {{- $pod | nindent 4 }}
{{- end }}
