{{/* The pod of a node. */}}

{{- define "sluice.nodePod" -}}
{{- $hasClusterTls := not (empty .Values.clusterTls.secretName) }}
{{- $annotations := dict }}
{{- if or $hasClusterTls .Values.sidecars }}
{{- $_ := set $annotations "kubectl.kubernetes.io/default-container" "sluice" }}
{{- end }}
{{- $annotations = include "sluice.texts" (list $annotations .Values.podAnnotations) | fromYaml -}}
metadata:
  {{- $metadata := dict "root" . "isNode" true "labels" .Values.podLabels "annotations" $annotations }}
  {{- include "sluice.metadata" $metadata | nindent 2 }}
spec:
  {{- include "sluice.podFields" . | nindent 2 }}
  automountServiceAccountToken: false
  {{- with include "sluice.serviceAccount" . }}
  serviceAccountName: {{ . }}
  {{- end }}
  {{- $graceSeconds := ternary 604800 90 (not (empty (include "sluice.guardsStop" .))) }}
  terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default $graceSeconds | int }}
  {{- include "sluice.placement" . | nindent 2 }}
  {{- if or $hasClusterTls .Values.initContainers }}
  initContainers:
    {{- if $hasClusterTls }}
    - name: first-certificate
      {{- include "sluice.certificateCopier" (dict "root" . "pause" "") | nindent 6 }}
    {{- end }}
    {{- with .Values.initContainers }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- end }}
  containers:
    - name: sluice
      {{- include "sluice.nodeContainer" . | nindent 6 }}
    {{- if $hasClusterTls }}
    - name: next-certificates
      {{- include "sluice.certificateCopier" (dict "root" . "pause" "5") | nindent 6 }}
    {{- end }}
    {{- with .Values.sidecars }}{{ toYaml . | nindent 4 }}{{ end }}
  volumes: {{- include "sluice.nodeVolumes" . | nindent 4 }}
{{- end }}

{{- define "sluice.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict }}
{{- $account.name | default (ternary (include "sluice.name" .) "" (not (not $account.create))) }}
{{- end }}

{{/* Not empty if a pod delays its stop while another node is down. */}}
{{- define "sluice.guardsStop" -}}
{{- $runsNodes := and (gt (int .Values.replicas) 1) (not (.Values.diagnosticMode).enabled) }}
{{- if and $runsNodes (not (include "sluice.isEarlierImage" .)) }}yes{{ end }}
{{- end }}

{{- define "sluice.placement" -}}
{{- $nodes := dict "matchLabels" (include "sluice.selector" . | fromYaml) }}
{{- $spread := list }}
{{- range list (include "sluice.zoneLabel" .) "kubernetes.io/hostname" | compact | uniq }}
{{- $spread = append $spread (dict "maxSkew" 1 "topologyKey" . "whenUnsatisfiable" "ScheduleAnyway") }}
{{- end -}}
topologySpreadConstraints:
  {{- range .Values.topologySpreadConstraints | default $spread }}
  - {{ include "sluice.merged" (list (dict "labelSelector" $nodes) .) | indent 4 | trim }}
  {{- end }}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- if eq (toString .Values.podAntiAffinityPreset) "hard" }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $term := dict "labelSelector" $nodes "topologyKey" "kubernetes.io/hostname" }}
{{- $_ := set $affinity "podAntiAffinity" (set $anti $required (append (get $anti $required | default list) $term)) }}
{{- end }}
{{- with $affinity }}
affinity: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "sluice.nodeContainer" -}}
{{- $variables := dict "own" (include "sluice.nodeVariables" .) "settings" .Values.settings "extra" .Values.extraEnv }}
{{- include "sluice.containerFields" . }}
env: {{- include "sluice.variables" $variables | nindent 2 }}
{{- with .Values.extraEnvFrom }}
envFrom: {{- toYaml . | nindent 2 }}
{{- end }}
ports:
  - {name: tcp, containerPort: 7610}
  - {name: http, containerPort: 7611}
  {{- range $scheme, $port := include "sluice.adapterPorts" . | fromYaml }}
  - {name: {{ $scheme }}, containerPort: {{ $port }}}
  {{- end }}
  - {name: raft, containerPort: 7612}
  - {name: bus, containerPort: 7613}
  - {name: grid, containerPort: 7614}
  - {name: admin, containerPort: 7615}
  {{- if .Values.clientTls.secretName }}
  - {name: admin-tls, containerPort: 7616}
  {{- end }}
{{ include "sluice.probes" . }}
{{- if (.Values.diagnosticMode).enabled }}
command: [bash, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
{{- else if .Values.extraArgs }}
args: {{- prepend .Values.extraArgs "up" | toYaml | nindent 2 }}
{{- end }}
{{- if include "sluice.guardsStop" . }}
lifecycle:
  preStop:
    exec:
      command:
        {{- include "sluice.script" (dict "root" . "name" "delay-stop.sh") | nindent 8 }}
        - {{ include "sluice.name" . }}-ready.{{ .Release.Namespace }}.svc
        - {{ int .Values.replicas | quote }}
{{- end }}
resources: {{- toYaml .Values.resources | nindent 2 }}
volumeMounts:
  - {name: data, mountPath: /var/lib/sluice}
  - {name: tmp, mountPath: /tmp}
  - {name: cluster-secret, mountPath: /etc/sluice/secret, readOnly: true}
  - {name: admin-token, mountPath: /etc/sluice/admin, readOnly: true}
  {{- if (.Values.signOn).caSecretName }}
  - {name: provider-ca, mountPath: /etc/sluice/providers, readOnly: true}
  {{- end }}
  {{- if .Values.clientTls.secretName }}
  - {name: client-tls, mountPath: /etc/sluice/clients, readOnly: true}
  {{- end }}
  {{- if .Values.clusterTls.secretName }}
  # A node can read only its own private key from the secret.
  - {name: own-certificate, mountPath: /etc/sluice/cluster, readOnly: true}
  {{- end }}
  {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/*
A node responds once it has found a majority of the nodes, however long that takes. Probes use the operators' port,
which never requires TLS or a PROXY protocol header. A node that fails a probe does not get the pod's long grace period.
*/}}
{{- define "sluice.probes" -}}
{{- $alive := dict "httpGet" (dict "path" "/healthz" "port" "admin") "terminationGracePeriodSeconds" 90 }}
{{- $ready := dict "httpGet" (dict "path" "/readyz" "port" "admin") }}
{{- $startup := dict "periodSeconds" 5 "timeoutSeconds" 5 "failureThreshold" 720 }}
{{- $liveness := dict "periodSeconds" 10 "timeoutSeconds" 5 "failureThreshold" 6 }}
{{- $readiness := dict "periodSeconds" 5 "timeoutSeconds" 5 -}}
readinessProbe: {{- include "sluice.merged" (list $ready $readiness .Values.readinessProbe) | nindent 2 }}
{{- if not (.Values.diagnosticMode).enabled }}
startupProbe: {{- include "sluice.merged" (list $alive $startup .Values.startupProbe) | nindent 2 }}
livenessProbe: {{- include "sluice.merged" (list $alive $liveness .Values.livenessProbe) | nindent 2 }}
{{- end }}
{{- end }}

{{- define "sluice.nodeVolumes" -}}
- name: tmp
  emptyDir: {}
- name: cluster-secret
  # A node rejects a secret file that everybody may read.
  secret: {secretName: {{ include "sluice.clusterSecret" . }}, defaultMode: 0440}
- name: admin-token
  secret:
    secretName: {{ include "sluice.tokenSecret" . }}
    defaultMode: 0440
    items: [{key: token, path: token}]
{{- with (.Values.signOn).caSecretName }}
- name: provider-ca
  secret: {secretName: {{ . }}, items: [{key: ca.crt, path: ca.crt}]}
{{- end }}
{{- with .Values.clientTls.secretName }}
- name: client-tls
  secret: {secretName: {{ . }}}
{{- end }}
{{- with .Values.clusterTls.secretName }}
- name: cluster-tls
  secret: {secretName: {{ . }}}
- name: own-certificate
  emptyDir: {medium: Memory, sizeLimit: 8Mi}
{{- end }}
{{- with .Values.extraVolumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}

{{/* A container that copies a node's own files out of the secret of all nodes: once, or at an interval. */}}
{{- define "sluice.certificateCopier" -}}
{{ include "sluice.containerFields" .root }}
command: {{- include "sluice.script" (dict "root" .root "name" "copy-certificate.sh") | nindent 2 }}
args: [/etc/sluice/all-nodes, /etc/sluice/cluster, $(POD_NAME), {{ .pause | quote }}]
env:
  - name: POD_NAME
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
resources:
  requests: {cpu: 50m, memory: 32Mi}
  limits: {cpu: 50m, memory: 32Mi}
volumeMounts:
  - {name: cluster-tls, mountPath: /etc/sluice/all-nodes, readOnly: true}
  - {name: own-certificate, mountPath: /etc/sluice/cluster}
{{- end }}
