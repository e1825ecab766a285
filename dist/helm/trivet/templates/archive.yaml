{{- with .Values.archive }}
{{- if .enabled }}
{{- /* The archiver reads the members only at its start. */}}
{{- $annotations := dict "checksum/config" (include "trivet.config" $ | sha256sum) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "trivet.metadata" (list $ "-archive") | nindent 2 }}
spec:
  replicas: {{ min 1 $.Values.replicas }}
  selector:
    matchLabels: {app: {{ include "trivet.name" $ }}-archive}
  template:
    {{- include "trivet.pod" (dict "root" $ "role" "archive" "annotations" $annotations) | nindent 4 }}
      containers:
        - name: archive
          args:
            - archive
            - run
            - {{ .url | default (and .existingSecret "$(URL)") | required "archive.enabled needs archive.url" | quote }}
            - --recipient={{ .recipient | default (and .existingSecret "$(RECIPIENT)") | required "archive.enabled needs archive.recipient" }}
            - --config=/etc/trivet/trivet.yaml
            {{- range .extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- with .existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          {{- include "trivet.container" (dict "root" $ "resources" .resources) | nindent 10 }}
{{- end }}
{{- end }}
