{{- include "trivet.requireProtection" . }}
{{- $name := include "trivet.name" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "trivet.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # The first start needs all nodes at the same time.
  podManagementPolicy: Parallel
  {{- if include "trivet.rollout" . }}
  # Without a partition, a deleted pod may come back with the old template.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  {{- else }}
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  {{- end }}
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    {{- include "trivet.node" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "trivet.claim" .Values.persistence | nindent 8 }}
