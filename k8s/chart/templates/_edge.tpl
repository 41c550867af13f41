{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{- /* Another name than the nodes', so that no selector of the region matches an edge. */ -}}
{{- define "meridian.edge.selectorLabels" -}}
app.kubernetes.io/name: {{ printf "%s-edge" (include "meridian.name" .) | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- /* Without meridian.io/cluster, with which the network policy would admit an edge as a peer. */ -}}
{{- define "meridian.edge.podLabels" -}}
{{ include "meridian.edge.selectorLabels" . }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- /* Takes "root" and, optionally, extra "labels" and "annotations". */ -}}
{{- define "meridian.edge.metadata" -}}
{{- $labels := merge (dict) (.labels | default dict) (include "meridian.edge.podLabels" .root | fromYaml) }}
{{- $metadata := include "meridian.metadata" (dict "root" .root "suffix" "-edge" "labels" $labels "annotations" .annotations) | fromYaml }}
{{- $_ := set $metadata.metadata "labels" (omit $metadata.metadata.labels "meridian.io/cluster" "meridian.io/region") }}
{{- toYaml $metadata }}
{{- end }}

{{- define "meridian.edge.yaml" -}}
{{- with .Values.edge }}
{{- if not .origins }}
{{- fail "edge.origins needs the RESP address of at least one node, such as rediss://db.example.com:6379" }}
{{- end }}
{{- $config := dict "origins" (join "," .origins) "listen" (dict "admin" "0.0.0.0:9400") "logging" (dict "format" "json") }}
{{- if .originCaSecret }}
{{- $_ := set $config "origin-ca-file" "/run/meridian/origin-ca/ca.crt" }}
{{- end }}
{{- if .tlsSecret }}
{{- $in := "/run/meridian/certificates/" }}
{{- $_ := set $config "tls" (dict "certificate" (print $in "tls.crt") "key" (print $in "tls.key")) }}
{{- end }}
{{- mergeOverwrite $config (deepCopy .config) | toYaml }}
{{- end }}
{{- end }}
