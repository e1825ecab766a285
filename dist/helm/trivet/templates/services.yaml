{{- $name := include "trivet.name" . }}
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "trivet.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {app: {{ $name }}}
  ports:
    - {name: http, port: {{ .Values.service.port }}, targetPort: 8080}
---
# A name for each node. The nodes look for each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "trivet.metadata" (list . "-nodes") | nindent 2 }}
    app: {{ $name }}
  {{- with include "trivet.generated" . }}
  # The next upgrade reads here what the release uses of its generated Secret.
  annotations: {generated: {{ . }}}
  {{- end }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: {{ $name }}}
  ports:
    - {name: http, port: 8080}
    - {name: raft, port: 7001}
    - {name: probes, port: 8081}
