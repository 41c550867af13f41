{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- with .Values.networkPolicy }}
{{- if and .enabled (not ($.Values.edge).standalone) }}
{{- $nodes := dict "podSelector" (dict "matchLabels" (dict "meridian.io/cluster" $.Values.cluster)) }}
{{- $peers := prepend (.peers | default list) $nodes }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "meridian.metadata" (dict "root" $) }}
spec:
  podSelector:
    matchLabels:
      {{- include "meridian.selectorLabels" $ | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        {{- prepend (.clients | default list) (dict "podSelector" dict) | toYaml | nindent 8 }}
      ports:
        - port: resp
        - port: rest
        {{- if $.Values.console.enabled }}
        - port: console
        {{- end }}
        {{- if $.Values.kafka.enabled }}
        - port: kafka
        {{- end }}
    {{- if and $.Values.kafka.enabled .kafkaClients }}
    - from:
        {{- toYaml .kafkaClients | nindent 8 }}
      ports:
        - port: kafka
    {{- end }}
    - from:
        {{- toYaml $peers | nindent 8 }}
      ports:
        - port: peer
    {{- /* A rule without sources would allow all traffic. */}}
    {{- with .monitoring }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: admin
    {{- end }}
  egress:
    - to:
        {{- toYaml $peers | nindent 8 }}
      ports:
        - port: 7400
    {{- /* DNS to any address, because a node-local DNS cache does not match a pod selector. */}}
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    {{- with .extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
{{- end }}
