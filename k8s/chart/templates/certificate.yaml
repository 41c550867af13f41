{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if and .Values.tls.enabled .Values.tls.certManager.enabled }}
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
    {{- range ternary (list "resp" "rest" "console") (list "resp" "rest") .Values.console.enabled }}
    - {{ $fullname }}-{{ . }}
    - {{ $fullname }}-{{ . }}.{{ $.Release.Namespace }}.svc
    - {{ $fullname }}-{{ . }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
    {{- end }}
    {{- range .Values.tls.certManager.extraDnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
