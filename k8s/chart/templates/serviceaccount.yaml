{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- with .Values.serviceAccount }}
{{- if and .create (not ($.Values.edge).standalone) }}
apiVersion: v1
kind: ServiceAccount
{{ include "meridian.metadata" (dict "root" $ "name" .name "annotations" .annotations) }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
