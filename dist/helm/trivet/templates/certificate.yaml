{{- with .Values.tls.certManager }}
{{- if .issuerRef }}
{{- $name := include "trivet.name" $ }}
{{- $domain := include "trivet.domain" $ }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "trivet.metadata" (list $ "") | nindent 2 }}
spec:
  secretName: {{ include "trivet.tlsSecret" $ }}
  issuerRef:
    {{- toYaml .issuerRef | nindent 4 }}
  commonName: {{ $name }}
  privateKey: {algorithm: ECDSA, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - {{ $name }}
    - {{ $name }}.{{ $.Release.Namespace }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
    - {{ $name }}.{{ $.Release.Namespace }}.svc.{{ .clusterDomain }}
    - {{ $domain }}
    - "*.{{ $name }}-nodes"
    - "*.{{ $domain }}"
    - "*.{{ $domain }}.{{ .clusterDomain }}"
    {{- range .extraDnsNames }}
    - {{ quote . }}
    {{- end }}
{{- end }}
{{- end }}
