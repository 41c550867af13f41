{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- with .Values.edge }}
{{- if and .standalone (not .enabled) }}
{{- fail "edge.standalone needs edge.enabled" }}
{{- end }}
{{- if .enabled }}
{{- $selector := dict "matchLabels" (include "meridian.edge.selectorLabels" $ | fromYaml) }}
apiVersion: v1
kind: ConfigMap
{{ include "meridian.edge.metadata" (dict "root" $) }}
data:
  edge.yaml: |
    {{- include "meridian.edge.yaml" $ | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
{{ include "meridian.edge.metadata" (dict "root" $) }}
spec:
  replicas: {{ .replicaCount }}
  {{- /* A new pod that reaches no origin never gets ready, and must not replace one that still has its cache. */}}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    {{- toYaml $selector | nindent 4 }}
  template:
    metadata:
      labels:
        {{- merge (include "meridian.edge.podLabels" $ | fromYaml) .podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/config: {{ include "meridian.edge.yaml" $ | sha256sum | quote }}
        {{- with .podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- /* An edge refuses unknown MERIDIAN_* variables, which a Service of that name would add. */}}
      enableServiceLinks: false
      {{- range $name, $value := merge (pick . "nodeSelector" "affinity" "tolerations" "priorityClassName") (pick $.Values "imagePullSecrets") }}
      {{- if $value }}
      {{- dict $name $value | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            {{- toYaml $selector | nindent 12 }}
      securityContext:
        {{- toYaml $.Values.podSecurityContext | nindent 8 }}
      containers:
        - name: edge
          {{- include "meridian.image" $ | nindent 10 }}
          args: [edge, --config, /etc/meridian/edge.yaml]
          {{- with .javaOptions }}
          env:
            - name: MERIDIAN_JAVA_OPTS
              value: {{ quote . }}
          {{- end }}
          ports:
            - {name: resp, containerPort: 6379}
            - {name: rest, containerPort: 8080}
            - {name: admin, containerPort: 9400}
          {{- range $probe, $path := dict "startupProbe" "/livez" "livenessProbe" "/livez" "readinessProbe" "/readyz" }}
          {{ $probe }}:
            httpGet: {path: {{ $path }}, port: admin}
            {{- with get $.Values $probe }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          lifecycle:
            preStop:
              {{- /* Waits until the Service routes no new clients here. */}}
              exec:
                command: [/bin/sh, -c, sleep 5]
          resources:
            {{- toYaml .resources | nindent 12 }}
          securityContext:
            {{- toYaml $.Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/meridian, readOnly: true}
            {{- if .originCaSecret }}
            - {name: origin-ca, mountPath: /run/meridian/origin-ca, readOnly: true}
            {{- end }}
            {{- if .tlsSecret }}
            - {name: certificates, mountPath: /run/meridian/certificates, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ include "meridian.fullname" $ }}-edge}
        {{- with .originCaSecret }}
        {{- /* Only that key, because the Secret may also hold the nodes' private key. */}}
        - name: origin-ca
          secret:
            secretName: {{ quote . }}
            items: [{key: ca.crt, path: ca.crt}]
        {{- end }}
        {{- with .tlsSecret }}
        {{- /* 288 is file mode 0440. */}}
        - name: certificates
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
---
apiVersion: v1
kind: Service
{{ include "meridian.edge.metadata" (dict "root" $ "annotations" .service.annotations) }}
spec:
  type: {{ .service.type }}
  {{- if ne .service.type "ClusterIP" }}
  {{- /* Keeps the clients' addresses, for allow-lists and the audit log. */}}
  externalTrafficPolicy: Local
  {{- end }}
  {{- /* A pool of connections reads its own writes at once only within one edge. */}}
  sessionAffinity: ClientIP
  selector:
    {{- toYaml $selector.matchLabels | nindent 4 }}
  ports:
    - {name: resp, port: {{ .service.respPort }}, targetPort: resp, appProtocol: redis}
    - {name: rest, port: {{ .service.restPort }}, targetPort: rest, appProtocol: http}
{{- if $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "meridian.edge.metadata" (dict "root" $) }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    {{- toYaml $selector | nindent 4 }}
{{- end }}
{{- with $.Values.networkPolicy }}
{{- if .enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "meridian.edge.metadata" (dict "root" $) }}
spec:
  podSelector:
    {{- toYaml $selector | nindent 4 }}
  {{- /* No egress rules, because a policy cannot name the origins' hosts. */}}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- concat (list (dict "podSelector" dict)) (.clients | default list) (.edgeClients | default list) | toYaml | nindent 8 }}
      ports:
        - port: resp
        - port: rest
    {{- with .monitoring }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: admin
    {{- end }}
{{- end }}
{{- end }}
{{- with $.Values.metrics.serviceMonitor }}
{{- if .enabled }}
{{- /* Not a ServiceMonitor, because the Service may be public and so has no admin port. */}}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "meridian.edge.metadata" (dict "root" $ "labels" .labels) }}
spec:
  selector:
    {{- toYaml $selector | nindent 4 }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
      {{- with .metricRelabelings }}
      metricRelabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
