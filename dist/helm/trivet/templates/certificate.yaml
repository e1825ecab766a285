{{- with .Values.tls.certManager }}
{{- if .issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "trivet.metadata" (list $ "") | nindent 2 }}
spec:
  secretName: {{ include "trivet.tlsSecret" $ }}
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  commonName: {{ include "trivet.name" $ }}
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    {{- include "trivet.dnsNames" $ | nindent 4 }}
{{- end }}
{{- end }}
