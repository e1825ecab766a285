{{/*
What depends on the namespace's contents, as YAML:

  canLookUp  false in "helm template", Argo CD and --dry-run
  isFirst    this is an install, and no earlier release has left anything. Without a lookup, that is never known
  hasSecret  the Secret NAME-generated exists
  used       the parts of that Secret that the installed release uses: tls, auth

The namespace is read once, so that all templates see the same.
*/}}
{{- define "trivet.found" -}}
{{- if not (hasKey . "Found") }}
{{- $name := include "trivet.name" . }}
{{- $namespace := .Release.Namespace }}
{{- /* The lookup of a list has a result even without items, or without the namespace. */}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" $namespace "" }}
{{- $isFirst := and .Release.IsInstall $claims (not (lookup "v1" "ConfigMap" $namespace (print $name "-formed"))) }}
{{- range $claims.items }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name }}{{ $isFirst = false }}{{ end }}
{{- end }}
{{- $used := lookup "v1" "Service" $namespace (print $name "-nodes") | dig "metadata" "annotations" "generated" "" }}
{{- $_ := set . "Found" (dict
  "canLookUp" (not (empty $claims))
  "isFirst" (not (empty $isFirst))
  "hasSecret" (not (empty (lookup "v1" "Secret" $namespace (print $name "-generated"))))
  "used" (splitList " " $used | compact)) }}
{{- end }}
{{- toYaml .Found }}
{{- end }}

{{/* The parts of the Secret NAME-generated that the release is to use: "tls auth", one of them, or none. An upgrade adds none unasked. */}}
{{- define "trivet.generated" -}}
{{- $found := include "trivet.found" . | fromYaml }}
{{- $byDefault := and .Release.IsInstall (not .Values.trustNetwork) (or $found.isFirst $found.hasSecret) }}
{{- $parts := list }}
{{- with .Values.tls }}
{{- if and (not .existingSecret) (not .certManager.issuerRef) (or .generate (has "tls" $found.used) $byDefault) }}
{{- $parts = append $parts "tls" }}
{{- end }}
{{- end }}
{{- with .Values.auth }}
{{- if and (not .existingSecret) (or .generate (has "auth" $found.used) (and $byDefault (not $.Values.tls.clientSecret))) }}
{{- $parts = append $parts "auth" }}
{{- end }}
{{- end }}
{{- join " " $parts }}
{{- end }}

{{/* Not empty if the release runs "trivet init". Restored nodes need none. */}}
{{- define "trivet.forms" -}}
{{- $restore := .Values.restore | default dict }}
{{- if and (include "trivet.found" . | fromYaml).isFirst .Values.replicas (not $restore.revision) (not $restore.at) }}true{{ end }}
{{- end }}
