{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if and .Values.tls.enabled .Values.tls.certManager.enabled (not (.Values.edge).standalone) }}
{{- $fullname := include "meridian.fullname" . }}
{{- $_ := required "tls.certManager.issuerRef needs a name" .Values.tls.certManager.issuerRef.name }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "meridian.metadata" (dict "root" .) }}
spec:
  secretName: {{ include "meridian.tlsSecret" . }}
  issuerRef:
    {{- toYaml .Values.tls.certManager.issuerRef | nindent 4 }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - "*.{{ (include "meridian.ownRegion" . | fromYaml).domain }}"
    {{- range include "meridian.clientPorts" . | fromYaml | keys | sortAlpha }}
    - {{ $fullname }}-{{ . }}
    - {{ $fullname }}-{{ . }}.{{ $.Release.Namespace }}.svc
    - {{ $fullname }}-{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
    {{- end }}
    {{- range .Values.tls.certManager.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
  {{- if and .Values.kafka.enabled .Values.kafka.externalAddress }}
  {{- $host := .Values.kafka.externalAddress | splitList ":" | first }}
  {{- if regexMatch "^[0-9.]+$" $host }}
  ipAddresses: [{{ quote $host }}]
  {{- else }}
    - {{ quote $host }}
  {{- end }}
  {{- end }}
{{- end }}
