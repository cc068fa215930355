{{- define "sluice.adminPorts" -}}
- {name: admin, port: 7615, targetPort: admin}
{{- if .Values.clientTls.secretName }}
- {name: admin-tls, port: 7616, targetPort: admin-tls}
{{- end }}
{{- end }}
{{- $name := include "sluice.name" . }}
{{- $service := .Values.service | default dict }}
{{- $type := $service.type | default "ClusterIP" }}
{{- $ports := merge (dict "tcp" 7610 "http" 7611) (include "sluice.adapterPorts" . | fromYaml) }}
{{- range $scheme, $_ := $service.nodePorts }}
{{- if or (eq $type "ClusterIP") (not (hasKey $ports $scheme)) }}
{{- $open := keys $ports | sortAlpha | join ", " }}
{{- fail (printf "service.nodePorts.%s needs the type NodePort or LoadBalancer, and one of %s" $scheme $open) }}
{{- end }}
{{- end }}
# For clients: any node that is ready. The operators' ports are included unless the service is exposed.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "sluice.metadata" (merge (dict "root" .) (pick $service "labels" "annotations")) | nindent 2 }}
spec:
  {{- if ne $type "ClusterIP" }}
  type: {{ $type }}
  {{- end }}
  {{- range $field := list "loadBalancerIP" "loadBalancerClass" "loadBalancerSourceRanges" "externalTrafficPolicy" }}
  {{- with get $service $field }}{{ dict $field . | toYaml | nindent 2 }}{{ end }}
  {{- end }}
  selector: {{- include "sluice.selector" . | nindent 4 }}
  ports:
    {{- range $scheme := concat (list "tcp" "http") (keys $ports | sortAlpha) | uniq }}
    - {name: {{ $scheme }}, port: {{ get $ports $scheme }}, targetPort: {{ $scheme }}
      {{- with get ($service.nodePorts | default dict) $scheme }}, nodePort: {{ int . }}{{ end }}}
    {{- end }}
    {{- if eq $type "ClusterIP" }}{{ include "sluice.adminPorts" . | nindent 4 }}{{ end }}
---
# For operators and jobs. Its name resolves to the nodes that are ready and not terminating.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-ready
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- include "sluice.selector" . | nindent 4 }}
  ports: {{- include "sluice.adminPorts" . | nindent 4 }}
---
# Gives each node a name even before it is ready, because nodes must find each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  {{- include "sluice.metadata" (dict "root" .) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "sluice.selector" . | nindent 4 }}
  ports:
    - {name: tcp, port: 7610, targetPort: tcp}
    - {name: http, port: 7611, targetPort: http}
    {{- range $scheme, $port := include "sluice.adapterPorts" . | fromYaml }}
    - {name: {{ $scheme }}, port: {{ $port }}, targetPort: {{ $scheme }}}
    {{- end }}
