{{- /* SPDX-License-Identifier: Apache-2.0 */ -}}
{{- if not (.Values.edge).standalone }}
apiVersion: v1
kind: ConfigMap
{{ include "meridian.metadata" (dict "root" . "suffix" "-config") }}
data:
  node.yaml: |
    {{- include "meridian.nodeYaml" . | nindent 4 }}
{{- end }}
