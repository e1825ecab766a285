{{/* The nodes' configuration without the members. Only a change of this restarts them. */}}
{{- define "trivet.settings" -}}
{{ mergeOverwrite (include "trivet.defaults" . | fromYaml) (.Values.config | default dict) | toYaml }}
{{- end }}

{{- define "trivet.defaults" -}}
{{- $id := print (include "trivet.name" .) "." .Release.Namespace }}
{{- if gt (len $id) 64 }}{{ $id = print (trunc 55 $id) "-" (sha256sum $id | trunc 8) }}{{ end -}}
cluster_id: {{ .Values.clusterId | default $id | quote }}
data_dir: /var/lib/trivet/data
http:
  listen: 0.0.0.0:8080
  probe_listen: 0.0.0.0:8081
  {{- if include "trivet.tlsSecret" . }}
  tls:
    certificate: /run/trivet/tls/tls.crt
    key: /run/trivet/tls/tls.key
    optional: {{ .Values.tls.optional }}
    {{- if .Values.tls.clientSecret }}
    client_ca: /run/trivet/client/ca.crt
    {{- end }}
  {{- end }}
raft:
  listen: 0.0.0.0:7001
  {{- if include "trivet.tlsSecret" . }}
  tls:
    certificate: /run/trivet/tls/tls.crt
    key: /run/trivet/tls/tls.key
    ca: /run/trivet/tls/ca.crt
    allowed_names: [{{ include "trivet.domain" . }}]
    optional: {{ .Values.tls.optional }}
  {{- end }}
{{- if include "trivet.authSecret" . }}
auth:
  root_token_file: /run/trivet/auth/token
{{- end }}
{{- end }}

{{/*
The settings on the nodes' command line, which changes together with the image. A pod of 0.9.0 that restarts during an upgrade reads the new
ConfigMap, and would refuse them there. They also make the hook "prepare" refuse such an image, whose empty nodes would form a cluster.
*/}}
{{- define "trivet.overrides" -}}
--set cluster.rejoin={{ .Values.rejoin }} --set cluster.form=auto{{ if .Values.trustNetwork }} --set trust_network=true{{ end }}
{{- end }}

{{/* A Raft address is stored on the volumes, and must never change. Clients in other namespaces discover the HTTP addresses. */}}
{{- define "trivet.config" -}}
{{- $name := include "trivet.name" . -}}
{{ include "trivet.settings" . }}
members:
  {{- range until (int .Values.replicas) }}
  {{- $pod := printf "%s-%d" $name . }}
  - {id: {{ $pod }}, raft: "{{ $pod }}.{{ $name }}-nodes:7001", http: "{{ $pod }}.{{ include "trivet.domain" $ }}:8080"}
  {{- end }}
{{- end }}
