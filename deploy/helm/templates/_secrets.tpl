{{/*
The secrets that the chart generates, by their role: each with its name, key, Base64 value, and whether it outlives the
release. Without a cluster, as in `helm template`, there are none, since each rendering would create other values.
Helm deletes what a release no longer renders. So a secret of this release stays in it even after the values name it.
*/}}
{{- define "sluice.generatedSecrets" -}}
{{- /* All templates must see the same random values, so the first call stores them. */}}
{{- if not (hasKey .Release "SluiceSecrets") }}
{{- $secrets := dict }}
{{- $cluster := dict "key" "cluster.secret" "given" .Values.clusterSecretName }}
{{- $roles := dict "cluster" $cluster "admin" (dict "key" "token" "given" .Values.admin.tokenSecretName) }}
{{- range $role, $secret := ternary $roles dict (not (empty (lookup "v1" "Secret" .Release.Namespace ""))) }}
{{- $name := printf "%s-%s" (include "sluice.name" $) $role }}
{{- $old := lookup "v1" "Secret" $.Release.Namespace $name }}
{{- $isOurs := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) $.Release.Name }}
{{- /* A parent chart may render a secret of this name into the same release. */}}
{{- $isOfChart := regexMatch (printf "^%s-[0-9]" $.Chart.Name) (dig "metadata" "labels" "helm.sh/chart" "" $old) }}
{{- if or (not $secret.given) (and (eq (toString $secret.given) $name) $isOurs $isOfChart) }}
{{- $value := dig "data" $secret.key (randAlphaNum 43 | b64enc) $old }}
{{- /* The data in the volumes is of little use without the cluster secret. */}}
{{- $keep := or (eq $role "cluster") (not (empty $secret.given)) }}
{{- $_ := set $secrets $role (dict "name" $name "key" $secret.key "value" $value "keep" $keep) }}
{{- end }}
{{- end }}
{{- $_ := set .Release "SluiceSecrets" $secrets }}
{{- end }}
{{- toYaml .Release.SluiceSecrets }}
{{- end }}
