{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if not (.Values.edge).standalone }}
{{- /* Gives each node a stable DNS name, even before it is ready. Used for peer discovery and scraping. */ -}}
{{- $labels := dict "app.kubernetes.io/component" "peers" }}
apiVersion: v1
kind: Service
{{ include "meridian.metadata" (dict "root" . "suffix" "-peers" "labels" $labels "annotations" .Values.service.peers.annotations) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "meridian.selectorLabels" . | nindent 4 }}
  ports:
    - {name: peer, port: 7400, targetPort: peer}
    - {name: admin, port: 9400, targetPort: admin}
{{- /* For the clients of this region. Any node serves any key. */}}
{{- range $port, $protocol := include "meridian.clientPorts" . | fromYaml }}
{{- $service := get $.Values.service $port }}
---
apiVersion: v1
kind: Service
{{ include "meridian.metadata" (dict "root" $ "suffix" (print "-" $port) "annotations" $service.annotations) }}
spec:
  type: {{ $service.type }}
  selector:
    {{- include "meridian.selectorLabels" $ | nindent 4 }}
  ports:
    - {name: {{ $port }}, port: {{ $service.port }}, targetPort: {{ $port }}, appProtocol: {{ $protocol }}}
{{- end }}
{{- end }}
