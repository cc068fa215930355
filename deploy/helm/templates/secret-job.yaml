{{- define "sluice.secretPod" -}}
serviceAccountName: {{ include "sluice.name" . }}-secrets
restartPolicy: OnFailure
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 7610
  seccompProfile:
    type: RuntimeDefault
containers:
  - name: secrets
    image: "{{ .Values.image.repository }}:{{ include "sluice.tag" . }}"
    imagePullPolicy: {{ .Values.image.pullPolicy }}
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
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop: [ALL]
{{- end }}
{{- /* `helm template` cannot see which secrets exist. So a job in the cluster creates those that are missing. */}}
{{- $given := and .Values.clusterSecretName .Values.admin.tokenSecretName }}
{{- if not (or $given (lookup "v1" "Secret" .Release.Namespace "")) }}
{{- $name := printf "%s-secrets" (include "sluice.name" .) }}
{{- $pod := include "sluice.secretPod" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "sluice.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "sluice.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "sluice.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job cannot be changed, so another pod needs another name.
  name: {{ $name | trunc 54 }}-{{ sha256sum $pod | trunc 8 }}
  labels: {{- include "sluice.labels" . | nindent 4 }}
spec:
  template:
    spec: {{- $pod | nindent 6 }}
{{- end }}
