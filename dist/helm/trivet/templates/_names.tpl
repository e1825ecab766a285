{{- define "trivet.name" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-trivet") (contains "trivet" .Release.Name)) }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,29}$" $name) }}
{{- fail (printf "%s cannot name members: set fullnameOverride to a letter and up to 29 of a-z 0-9 -" $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* The domain of the pods' names. */}}
{{- define "trivet.domain" -}}
{{ include "trivet.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "trivet.url" -}}
http{{ if include "trivet.tlsSecret" . }}s{{ end }}://{{ include "trivet.name" . }}.{{ .Release.Namespace }}.svc:{{ .Values.service.port }}
{{- end }}

{{/* Empty without TLS. */}}
{{- define "trivet.tlsSecret" -}}
{{- with .Values.tls }}
{{- if and .existingSecret .certManager.issuerRef }}{{ fail "set only one of tls.existingSecret and tls.certManager.issuerRef" }}
{{- else if .existingSecret }}{{ .existingSecret }}
{{- else if .certManager.issuerRef }}{{ include "trivet.name" $ }}-tls
{{- else if contains "tls" (include "trivet.generated" $) }}{{ include "trivet.name" $ }}-generated
{{- else if .clientSecret }}{{ fail "tls.clientSecret needs tls.existingSecret or tls.certManager.issuerRef" }}
{{- end }}
{{- end }}
{{- end }}

{{/* Empty without a root token. */}}
{{- define "trivet.authSecret" -}}
{{- if contains "auth" (include "trivet.generated" .) }}{{ include "trivet.name" . }}-generated
{{- else if .Values.auth.existingSecret }}{{ .Values.auth.existingSecret }}
{{- end }}
{{- end }}

{{/* The root token's key in its Secret. */}}
{{- define "trivet.authKey" -}}
{{ if .Values.auth.existingSecret }}{{ .Values.auth.key }}{{ else }}token{{ end }}
{{- end }}

{{/* The names in the nodes' certificate. */}}
{{- define "trivet.dnsNames" -}}
{{- $name := include "trivet.name" . }}
{{- $domain := include "trivet.domain" . }}
{{- $clusterDomain := .Values.tls.certManager.clusterDomain -}}
- {{ $name }}
- {{ $name }}.{{ .Release.Namespace }}
- {{ $name }}.{{ .Release.Namespace }}.svc
- {{ $name }}.{{ .Release.Namespace }}.svc.{{ $clusterDomain }}
- {{ $domain }}
- "*.{{ $name }}-nodes"
- "*.{{ $domain }}"
- "*.{{ $domain }}.{{ $clusterDomain }}"
{{- range .Values.tls.certManager.extraDnsNames }}
- {{ quote . }}
{{- end }}
{{- end }}

{{/* Without a version, so that a new chart alone restarts no pod. */}}
{{- define "trivet.labels" -}}
app.kubernetes.io/name: trivet
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Takes (list $ SUFFIX). Ends with the labels, so that more can follow. */}}
{{- define "trivet.metadata" -}}
{{- $suffix := last . }}
{{- with first . -}}
name: {{ include "trivet.name" . }}{{ $suffix }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "trivet.labels" . | nindent 2 }}
{{- end }}
{{- end }}

{{/* A word or a number. Helm would print 1000000 as 1e+06. */}}
{{- define "trivet.text" -}}
{{ toJson . | trimAll "\"" }}
{{- end }}
