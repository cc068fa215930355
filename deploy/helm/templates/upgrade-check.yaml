{{- /* Takes root, and the change to check: upgrade or rollback. */}}
{{- define "sluice.checkPod" -}}
{{- $change := .change }}
{{- with .root }}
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
        - {{ $change }}
      {{- if eq $change "rollback" }}
      env:
        - {name: RELEASE, value: {{ .Release.Name | quote }}}
        - {name: NAMESPACE, value: {{ .Release.Namespace | quote }}}
        # A rollback would write this revision's values into the generated secrets.
        {{- range $role, $secret := include "sluice.generatedSecrets" . | fromYaml }}
        - {name: {{ upper $role }}_CHECKSUM, value: {{ b64dec $secret.value | sha256sum | quote }}}
        - name: {{ upper $role }}_SECRET
          valueFrom:
            secretKeyRef: {name: {{ $secret.name }}, key: {{ $secret.key }}, optional: true}
        {{- end }}
      {{- end }}
      resources:
        limits: {cpu: 100m, memory: 64Mi}
{{- end }}
{{- end }}
{{- $name := include "sluice.name" . }}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $checksum := include "sluice.nodePod" . | sha256sum }}
{{- $changes := list }}
{{- if and (gt (int .Values.replicas) 1) (ne (dig "metadata" "annotations" "sluice/pod-checksum" "" $live) $checksum) }}
{{- $changes = append $changes "upgrade" }}
{{- end }}
{{- /* Only Helm rolls back, and it runs the hook of the revision to which it returns. */}}
{{- if lookup "v1" "Secret" .Release.Namespace "" }}
{{- $changes = append $changes "rollback" }}
{{- end }}
{{- if and (ne (toString (.Values.upgradeCheck).enabled) "false") (int .Values.replicas) }}
{{- if and .Values.networkPolicy.enabled (has "upgrade" $changes) }}
{{- $hook := dict "helm.sh/hook" "pre-upgrade" "helm.sh/hook-weight" "-1" }}
{{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
# The check runs before the release's policy is updated, and the policy of an earlier chart does not admit its pod.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-check
  {{- include "sluice.metadata" (dict "root" . "annotations" $hook) | nindent 2 }}
{{ include "sluice.networkPolicy" . }}
{{- end }}
{{- range $change := $changes }}
{{- $pod := include "sluice.checkPod" (dict "root" $ "change" $change) }}
{{- $hook := dict "helm.sh/hook" (print "pre-" $change) "helm.sh/hook-output-log-policy" "hook-failed" }}
{{- $_ := set $hook "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
---
# Kubernetes begins a rolling update at the last pod, whatever the state of the other pods.
apiVersion: batch/v1
kind: Job
metadata:
  # Without Helm, this is an ordinary job. Its pod cannot be changed, so another pod needs another name.
  name: {{ $name | trunc 45 | trimSuffix "-" }}-check-{{ sha256sum $pod | trunc 8 }}
  {{- include "sluice.metadata" (dict "root" $ "annotations" $hook) | nindent 2 }}
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 900
  ttlSecondsAfterFinished: 3600
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
