{{- define "sluice.secretPod" -}}
serviceAccountName: {{ include "sluice.name" . }}-secrets
restartPolicy: OnFailure
{{ include "sluice.podFields" . }}
containers:
  - name: secrets
    {{- include "sluice.containerFields" . | nindent 4 }}
    command: [bash, /opt/sluice/deploy/make-secrets.sh, /var/run/secrets/kubernetes.io/serviceaccount]
    args:
      {{- if not .Values.clusterSecretName }}
      - {{ include "sluice.clusterSecret" . }}=cluster.secret
      {{- end }}
      {{- if not .Values.admin.tokenSecretName }}
      - {{ include "sluice.tokenSecret" . }}=token
      {{- end }}
    resources:
      limits: {cpu: 100m, memory: 64Mi}
{{- end }}
{{- /* `helm template` cannot see which secrets exist. So a job in the cluster creates those that are missing. */}}
{{- $given := and .Values.clusterSecretName .Values.admin.tokenSecretName }}
{{- if not (or $given (lookup "v1" "Secret" .Release.Namespace "")) }}
{{- $name := printf "%s-secrets" (include "sluice.name" .) }}
{{- $metadata := include "sluice.jobPodMetadata" (dict "root" . "selector" (include "sluice.jobSelector" .)) }}
{{- $pod := include "sluice.secretPod" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job cannot be changed, so another pod needs another name.
  name: {{ $name | trunc 54 }}-{{ print $metadata $pod | sha256sum | trunc 8 }}
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
spec:
  template:
    metadata: {{- $metadata | nindent 6 }}
    spec: {{- $pod | nindent 6 }}
{{- end }}
