{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}

{{- define "meridian.name" -}}
{{ .Values.nameOverride | default .Chart.Name }}
{{- end }}

{{- /* Never truncated, because other regions rely on it. Kubernetes creates no pods for a name over 52 characters. */ -}}
{{- define "meridian.fullname" -}}
{{- $name := include "meridian.name" . }}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) }}
{{- $full = .Values.fullnameOverride | default $full }}
{{- if gt (len $full) 52 }}
{{- fail (printf "the name %s has more than 52 characters: set fullnameOverride" $full) }}
{{- end }}
{{- $full }}
{{- end }}

{{- define "meridian.selectorLabels" -}}
app.kubernetes.io/name: {{ include "meridian.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- /* Omits the chart's version, so that a version bump alone restarts no node. */ -}}
{{- define "meridian.podLabels" -}}
{{ include "meridian.selectorLabels" . }}
meridian.io/cluster: {{ .Values.cluster | quote }}
meridian.io/region: {{ .Values.region | quote }}
{{- with .Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "meridian.labels" -}}
{{ include "meridian.podLabels" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- /* Takes "root" and, optionally, a "name" or a "suffix" for the default name, extra "labels" and "annotations". */ -}}
{{- define "meridian.metadata" -}}
metadata:
  name: {{ .name | default (print (include "meridian.fullname" .root) (.suffix | default "")) }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (.labels | default dict) (include "meridian.labels" .root | fromYaml) | toYaml | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "meridian.image" -}}
{{- with .Values.image -}}
image: "{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}"
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
{{- end }}

{{- define "meridian.serviceAccountName" -}}
{{ .Values.serviceAccount.name | default (ternary (include "meridian.fullname" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{- define "meridian.tlsSecret" -}}
{{ ternary (printf "%s-tls" (include "meridian.fullname" .)) .Values.tls.existingSecret .Values.tls.certManager.enabled }}
{{- end }}

{{- /* The ports for clients, each with the appProtocol of its Service. */ -}}
{{- define "meridian.clientPorts" -}}
resp: redis
rest: http
{{- if .Values.console.enabled }}
console: http
{{- end }}
{{- if .Values.kafka.enabled }}
kafka: kafka
{{- end }}
{{- end }}

{{- /* All regions, keyed by name, with defaults filled in. */ -}}
{{- define "meridian.regions" -}}
{{- $fullname := include "meridian.fullname" . }}
{{- $all := dict }}
{{- range .Values.regions | default (list (dict "name" .Values.region "statefulSet" $fullname)) }}
{{- if hasKey $all .name }}
{{- fail (printf "regions has %s twice" .name) }}
{{- end }}
{{- $set := .statefulSet | default (printf "meridian-%s" .name) }}
{{- $domain := .domain | default (printf "%s-peers.%s.svc.%s" $set $.Release.Namespace $.Values.clusterDomain) }}
{{- $voters := dig "initialVoters" $.Values.initialVoters . }}
{{- $_ := set $all .name (dict "statefulSet" $set "domain" $domain "initialVoters" $voters) }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{- /* This release's region. Fails if its pods would not match the nodes that other regions expect. */ -}}
{{- define "meridian.ownRegion" -}}
{{- $fullname := include "meridian.fullname" . }}
{{- $own := get (include "meridian.regions" . | fromYaml) .Values.region }}
{{- if not $own }}
{{- fail (printf "region is %s, which is not among regions" .Values.region) }}
{{- end }}
{{- if ne $own.statefulSet $fullname }}
{{- fail (printf "the pods of region %s are those of %s, not of %s: name the release so, or set fullnameOverride" .Values.region $own.statefulSet $fullname) }}
{{- end }}
{{- $pods := int .Values.replicaCount }}
{{- if and (gt $pods 0) (lt $pods (int $own.initialVoters)) }}
{{- fail (printf "replicaCount is %d, but initialVoters is %d" $pods (int $own.initialVoters)) }}
{{- end }}
{{- toYaml $own }}
{{- end }}

{{- /* Configuration shared by the nodes of all regions. Per-node values come from the environment. */ -}}
{{- define "meridian.nodeYaml" -}}
{{- $regions := dict }}
{{- range $name, $region := include "meridian.regions" . | fromYaml }}
{{- $nodes := dict }}
{{- $brokers := dict }}
{{- range until (int $region.initialVoters) }}
{{- $pod := printf "%s-%d" $region.statefulSet . }}
{{- $_ := set $nodes $pod (printf "%s.%s:7400" $pod $region.domain) }}
{{- $_ = set $brokers $pod (printf "%s.%s:9092" $pod $region.domain) }}
{{- end }}
{{- if $nodes }}
{{- $_ := set $regions $name (dict "nodes" $nodes) }}
{{- if and $.Values.kafka.enabled (not $.Values.kafka.externalAddress) }}
{{- $_ = set (get $regions $name) "kafka" $brokers }}
{{- end }}
{{- end }}
{{- end }}
{{- $config := dict "cluster" .Values.cluster "data" "/data" "regions" $regions }}
{{- $_ := set $config "listen" (dict "admin" "0.0.0.0:9400") }}
{{- if .Values.console.enabled }}
{{- $_ = set $config.listen "console" "0.0.0.0:8000" }}
{{- end }}
{{- if .Values.kafka.enabled }}
{{- $_ = set $config.listen "kafka" "0.0.0.0:9092" }}
{{- end }}
{{- $_ = set $config "timeouts" (dict "shutdown" "20s") }}
{{- $_ = set $config "logging" (dict "format" "json") }}
{{- if .Values.tls.enabled }}
{{- $in := "/run/meridian/certificates/" }}
{{- $_ = set $config "tls" (dict "certificate" (print $in "tls.crt") "key" (print $in "tls.key") "authorities" (print $in "ca.crt")) }}
{{- end }}
{{- if not .Values.config.databases }}
{{- $home := (first (.Values.regions | default (list (dict "name" .Values.region)))).name }}
{{- $users := dict "default" (dict "token-file" "/run/meridian/tokens/default") }}
{{- $_ = set $config "databases" (dict "default" (dict "id" 0 "home" $home "users" $users)) }}
{{- end }}
{{- mergeOverwrite $config (deepCopy .Values.config) | toYaml }}
{{- end }}
