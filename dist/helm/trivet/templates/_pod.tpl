{{/*
What all pods have. Takes (dict "root" $ "role" ROLE), and optionally "annotations". Ends with the volumes, so that more can follow.
Selectors cannot be changed, so they use the label "app", as kubernetes.yaml always has.
*/}}
{{- define "trivet.pod" -}}
{{- $values := .root.Values }}
{{- $name := include "trivet.name" .root }}
{{- $app := ternary $name (print $name "-" .role) (eq .role "node") }}
{{- /* This hook reports a missing Secret itself. Argo CD runs it also before the first install, when nothing exists. */}}
{{- $optional := eq .role "prepare" -}}
metadata:
  labels:
    {{- merge (dict "app" $app) (include "trivet.labels" .root | fromYaml) ($values.podLabels | default dict) | toYaml | nindent 4 }}
  {{- with merge (.annotations | default dict) ($values.podAnnotations | default dict) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- range $key, $value := pick $values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
  {{- if $value }}
  {{- dict $key $value | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  securityContext:
    {{- toYaml $values.podSecurityContext | nindent 4 }}
  volumes:
    - name: config
      configMap: {name: {{ $name }}, optional: {{ $optional }}}
    - name: tmp
      emptyDir: {}
    {{- with include "trivet.tlsSecret" .root }}
    - name: tls
      secret:
        secretName: {{ quote . }}
        optional: {{ $optional }}
        {{- if not (has $.role (list "node" "prepare")) }}
        items: [{key: ca.crt, path: ca.crt}] # the key would open the Raft port
        {{- end }}
    {{- end }}
    {{- with $values.tls.clientSecret }}
    - name: client
      secret: {secretName: {{ quote . }}, optional: {{ $optional }}}
    {{- end }}
    {{- $backupSecret := and (has .role (list "archive" "backup")) $values.auth.backupSecret }}
    {{- with include "trivet.authSecret" .root }}
    - name: auth
      secret:
        secretName: {{ $backupSecret | default . | quote }}
        optional: {{ $optional }}
        items: [{key: {{ and $backupSecret $values.auth.key | default (include "trivet.authKey" $.root) | quote }}, path: token}]
    {{- else }}
    {{- if $values.auth.backupSecret }}{{ fail "auth.backupSecret needs auth.existingSecret" }}{{ end }}
    {{- end }}
    {{- with $values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/*
What all containers have. Takes (dict "root" $ "resources" RESOURCES), and optionally "env". Ends with the mounts, so that more can follow.
With these variables, "trivet" needs no options for TLS and tokens, also in "kubectl exec".
*/}}
{{- define "trivet.container" -}}
{{- $values := .root.Values }}
{{- $tls := include "trivet.tlsSecret" .root }}
{{- $auth := include "trivet.authSecret" .root -}}
image: "{{ $values.image.repository }}:{{ include "trivet.text" ($values.image.tag | default .root.Chart.AppVersion) }}"
imagePullPolicy: {{ $values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
resources:
  {{- toYaml .resources | nindent 2 }}
securityContext:
  {{- toYaml $values.securityContext | nindent 2 }}
env:
  - {name: TMPDIR, value: /tmp}
  {{- if $tls }}
  - {name: TRIVET_CA, value: /run/trivet/tls/ca.crt}
  {{- end }}
  {{- if $values.tls.clientSecret }}
  - {name: TRIVET_CERT, value: /run/trivet/client/tls.crt}
  - {name: TRIVET_KEY, value: /run/trivet/client/tls.key}
  {{- end }}
  {{- if $auth }}
  - {name: TRIVET_TOKEN_FILE, value: /run/trivet/auth/token}
  {{- end }}
  {{- with .env }}
  {{- nindent 2 . }}
  {{- end }}
volumeMounts:
  - {name: config, mountPath: /etc/trivet}
  - {name: tmp, mountPath: /tmp}
  {{- range $volume, $secret := dict "tls" $tls "client" $values.tls.clientSecret "auth" $auth }}
  {{- if $secret }}
  - {name: {{ $volume }}, mountPath: /run/trivet/{{ $volume }}}
  {{- end }}
  {{- end }}
  {{- with $values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* FORM is "false" once the cluster has formed, and otherwise unset: see hooks.yaml. */}}
{{- define "trivet.formEnv" -}}
- name: FORM
  valueFrom:
    configMapKeyRef: {name: {{ include "trivet.name" . }}-formed, key: form, optional: true}
{{- end }}

{{- define "trivet.nodeEnv" -}}
- name: NODE
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
- name: NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Takes values with a size and a storageClass. */}}
{{- define "trivet.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .storageClass }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}
