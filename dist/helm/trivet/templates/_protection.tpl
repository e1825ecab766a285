{{/* Fails if the nodes would refuse to listen unprotected. What only the Secrets' contents show is left to the hook "prepare". */}}
{{- define "trivet.requireProtection" -}}
{{- $settings := include "trivet.settings" . | fromYaml }}
{{- $http := $settings.http.tls | default dict }}
{{- $raft := $settings.raft.tls | default dict }}
{{- $auth := $settings.auth | default dict }}
{{- $lacksTls := not (and $http.certificate $raft.certificate) }}
{{- $lacksToken := not (or $auth.root_token_file $auth.root_token $http.client_ca) }}
{{- if hasKey $settings "trust_network" }}
{{- fail "set trustNetwork in place of config.trust_network" }}
{{- else if .Values.trustNetwork }}
{{- else if or $lacksTls $lacksToken }}
{{- $lacks := compact (list (ternary "TLS" "" $lacksTls) (ternary "a root token" "" $lacksToken)) | join " and " }}
{{- $values := compact (list (ternary "tls.existingSecret" "" $lacksTls) (ternary "auth.existingSecret" "" $lacksToken)) | join " and " }}
{{- $trust := "set trustNetwork=true if a service mesh or a private network protects them" }}
{{- $name := include "trivet.name" . }}
{{- if not (include "trivet.found" . | fromYaml).canLookUp }}
{{- fail (printf "the nodes need %s. The chart generates no Secret where Helm cannot look it up, as in \"helm template\", Argo CD, or --dry-run without =server. Set %s (\"Your own Secret\" in docs/statefulset.md), or %s" $lacks $values $trust) }}
{{- else if .Release.IsInstall }}
{{- fail (printf "the nodes need %s. An earlier release has left volumes or the ConfigMap %s-formed, and a generated Secret would lock out its clients. Set %s, or %s. For a new Secret, set tls.generate=true,auth.generate=true" $lacks $name $values $trust) }}
{{- else }}
{{- fail (printf "the nodes would not start without %s, so nothing was changed. To keep them as they are, %s. To add %s without locking out clients, follow \"Secure a running cluster\" in docs/statefulset.md" $lacks $trust $values) }}
{{- end }}
{{- else if or $http.optional $raft.optional }}
{{- fail "optional TLS accepts plaintext, so the nodes would not start: set tls.optional=false, or trustNetwork=true until all clients use TLS" }}
{{- end }}
{{- end }}
