{{- /*
A secret that the chart generates. Takes root, name, key, the name that the values give (given), and whether the secret
outlives the release (keep). Helm deletes what a release no longer renders. So a secret of this release stays in it
even after the values name it.
*/}}
{{- define "sluice.secret" -}}
{{- $release := .root.Release }}
{{- $old := lookup "v1" "Secret" $release.Namespace .name }}
{{- $isOurs := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) $release.Name }}
{{- /* A parent chart may render a secret of this name into the same release. */}}
{{- $chart := printf "^%s-[0-9]" .root.Chart.Name }}
{{- $isGenerated := and $isOurs (regexMatch $chart (dig "metadata" "labels" "helm.sh/chart" "" $old)) }}
{{- if or (not .given) (and (eq (toString .given) .name) $isGenerated) }}
{{- $annotations := ternary (dict "helm.sh/resource-policy" "keep") dict (or .keep (not (empty .given))) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .name }}
  {{- include "sluice.metadata" (dict "root" .root "annotations" $annotations) | nindent 2 }}
data:
  # An upgrade keeps the existing value.
  {{ .key }}: {{ if $old }}{{ index $old.data .key }}{{ else }}{{ randAlphaNum 43 | b64enc }}{{ end }}
{{- end }}
{{- end }}
{{- /* Without a cluster, as in `helm template`, a lookup is empty and each rendering would create new secrets. */}}
{{- if lookup "v1" "Secret" .Release.Namespace "" }}
{{- $name := include "sluice.name" . }}
{{- /* The data in the volumes is of little use without the cluster secret. */}}
{{- $cluster := dict "root" . "name" (print $name "-cluster") "key" "cluster.secret" "keep" true }}
{{- include "sluice.secret" (set $cluster "given" .Values.clusterSecretName) }}
{{- $admin := dict "root" . "name" (print $name "-admin") "key" "token" "keep" false }}
{{- include "sluice.secret" (set $admin "given" .Values.admin.tokenSecretName) }}
{{- end }}
