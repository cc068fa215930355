{{/* Conversions of values. */}}

{{/* A value as a node reads it. Helm reads every number as a float, and would write a million as 1e+06. */}}
{{- define "sluice.value" -}}
{{- if kindIs "slice" . }}{{ join "," . }}
{{- else if kindIs "invalid" . }}
{{- else if and (kindIs "float64" .) (eq (floor .) (float64 .)) }}{{ int64 . }}
{{- else }}{{ . }}{{ end }}
{{- end }}

{{/* Merges a list of maps into one map of texts, as labels and annotations need. Later maps take precedence. */}}
{{- define "sluice.texts" -}}
{{- $texts := dict }}
{{- range $map := . }}
{{- range $key, $value := $map }}
{{- $_ := set $texts $key (include "sluice.value" $value) }}
{{- end }}
{{- end }}
{{- toYaml $texts }}
{{- end }}

{{/* Merges a list of maps by their first level. Later maps take precedence, also with false and 0. */}}
{{- define "sluice.merged" -}}
{{- $merged := dict }}
{{- range $map := . }}
{{- range $key, $value := $map }}
{{- $_ := set $merged $key $value }}
{{- end }}
{{- end }}
{{- toYaml $merged }}
{{- end }}

{{/* A quantity of Kubernetes, such as 2Gi or 1.5G, in bytes. */}}
{{- define "sluice.bytes" -}}
{{- $text := include "sluice.value" . }}
{{- $unit := regexFind "[a-zA-Z]*$" $text }}
{{- $decimal := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 }}
{{- $binary := dict "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- $factor := get (merge $decimal $binary) $unit }}
{{- if not $factor }}
{{- fail (printf "'%s' is not a size that Kubernetes accepts: write it like 512Mi or 20Gi" $text) }}
{{- end }}
{{- mulf (trimSuffix $unit $text) $factor | int64 }}
{{- end }}

{{- define "sluice.tag" -}}
{{- include "sluice.value" .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- define "sluice.image" -}}
{{- with .Values.image.registry }}{{ trimSuffix "/" . }}/{{ end }}
{{- .Values.image.repository }}:{{ include "sluice.tag" . }}
{{- with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/* Not empty for an image of 0.5.0 or earlier, which rejects the settings and commands of later releases. */}}
{{- define "sluice.isEarlierImage" -}}
{{- if regexMatch "^v?0\\.[0-5]($|[^0-9])" (include "sluice.tag" .) }}yes{{ end }}
{{- end }}
