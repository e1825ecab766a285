{{- /* With 0 replicas the members are unknown. Without this ConfigMap, the next upgrade's first hook needs no cluster. */}}
{{- if .Values.replicas }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "trivet.metadata" (list . "") | nindent 2 }}
data:
  trivet.yaml: |
    {{- include "trivet.config" . | nindent 4 }}
  pods: {{ include "trivet.rollout" . | quote }}
  started.sh: |
    {{- .Files.Get "files/started.sh" | trim | nindent 4 }}
{{- end }}
