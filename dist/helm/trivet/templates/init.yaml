{{- if include "trivet.forms" . }}
# No hook, as "helm install --wait" would run that only once the pods are ready. The next upgrade deletes it.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "trivet.metadata" (list . "-init") | nindent 2 }}
spec:
  activeDeadlineSeconds: 3600
  template:
    {{- include "trivet.pod" (dict "root" . "role" "init") | nindent 4 }}
      restartPolicy: Never
      containers:
        - name: init
          command:
            - sh
            - -c
            - |
              [ "$FORM" = false ] || exec trivet init --config /etc/trivet/trivet.yaml --wait 1h
              echo "no cluster is formed, as the ConfigMap {{ include "trivet.name" . }}-formed exists" # a rollback creates this Job again
          {{- include "trivet.container" (dict "root" . "resources" .Values.hookResources "env" (include "trivet.formEnv" .)) | nindent 10 }}
{{- end }}
