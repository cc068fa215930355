{{- range include "sluice.generatedSecrets" . | fromYaml }}
{{- $annotations := ternary (dict "helm.sh/resource-policy" "keep") dict .keep }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  {{- include "sluice.metadata" (dict "root" $ "annotations" $annotations) | nindent 2 }}
data:
  # An upgrade keeps the existing value.
  {{ .key }}: {{ .value | quote }}
{{- end }}
