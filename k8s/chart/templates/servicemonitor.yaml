{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- with .Values.metrics.serviceMonitor }}
{{- if and .enabled (not ($.Values.edge).standalone) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "meridian.metadata" (dict "root" $ "labels" .labels) }}
spec:
  selector:
    matchLabels:
      {{- include "meridian.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: peers
  {{- /* One job for all regions of a cluster. */}}
  jobLabel: meridian.io/cluster
  endpoints:
    - port: admin
      path: /metrics
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
      {{- /* The alerts use the cluster, region and node labels of meridian_node. */}}
      honorLabels: true
      {{- /* A pod's name is stable, but its address is not. */}}
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
