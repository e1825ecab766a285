{{- $annotations := dict "helm.sh/hook" "test" }}
{{- $pod := include "trivet.pod" (dict "root" . "role" "test" "annotations" $annotations) }}
# Finds the leader through the Service.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "trivet.name" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  {{- trimPrefix "metadata:" $pod }}
  restartPolicy: Never
  containers:
    - name: test
      args: [status, --endpoint, {{ include "trivet.url" . | quote }}]
      {{- include "trivet.container" (dict "root" . "resources" .Values.hookResources) | nindent 6 }}
