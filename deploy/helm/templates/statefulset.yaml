{{- include "sluice.checkValues" . }}
{{- include "sluice.checkChange" . }}
{{- $name := include "sluice.name" . }}
{{- $pod := include "sluice.nodePod" . }}
{{- $annotations := dict "sluice/pod-checksum" (sha256sum $pod) }}
# Needs the secrets {{ include "sluice.clusterSecret" . }} (key cluster.secret) and {{ include "sluice.tokenSecret" . }}
# (key token). The chart creates each secret that the values do not name.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "sluice.metadata" (dict "root" . "annotations" $annotations) | nindent 2 }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-nodes
  # A new cluster becomes ready only after all its nodes have started.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "sluice.selector" . | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- with .Values.storage.labels }}
        labels: {{- include "sluice.texts" (list .) | nindent 10 }}
        {{- end }}
        {{- with .Values.storage.annotations }}
        annotations: {{- include "sluice.texts" (list .) | nindent 10 }}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "sluice.value" .Values.storage.size }}
