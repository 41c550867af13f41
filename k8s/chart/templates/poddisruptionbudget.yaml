{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if and .Values.podDisruptionBudget.enabled (not (.Values.edge).standalone) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "meridian.metadata" (dict "root" .) }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  {{- /* An unready node must not block the drain that would reschedule it. */}}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "meridian.selectorLabels" . | nindent 6 }}
{{- end }}
