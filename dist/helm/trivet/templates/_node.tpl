{{/* Changes whenever Kubernetes would restart the nodes one by one; empty if it restarts none. */}}
{{- define "trivet.rollout" -}}
{{- if ne (toString .Values.updateStrategy) "OnDelete" }}{{ include "trivet.node" . | sha256sum }}{{ end }}
{{- end }}

{{/* The pod of a node. */}}
{{- define "trivet.node" -}}
{{- $name := include "trivet.name" . }}
{{- $annotations := dict "checksum/settings" (include "trivet.settings" . | sha256sum) "kubectl.kubernetes.io/default-container" "trivet" }}
{{- $env := include "trivet.nodeEnv" . }}
{{- include "trivet.pod" (dict "root" . "role" "node" "annotations" $annotations) }}
  {{- with .Values.restore }}
  {{- if or .revision .at }}
  {{- if and .revision .at }}{{ fail "set only one of restore.revision and restore.at" }}{{ end }}
  {{- if and $.Release.IsInstall (gt (int $.Values.replicas) 1) (regexMatch "(?i)\\sago\\s*$" (toString .at)) }}
  {{- fail "restore.at counts back from now, so each pod would restore another point: give a time such as \"2026-12-31 14:00 UTC\"" }}
  {{- end }}
  {{- $secret := .existingSecret | default $.Values.archive.existingSecret }}
    # Both Secrets are optional, as pods must still start when they are gone.
    - name: identity
      secret: {secretName: {{ required "a restore needs restore.identitySecret" .identitySecret | quote }}, optional: true}
  initContainers:
    - name: restore
      command:
        - sh
        - -c
        - |
          [ "$FORM" != false ] || exec echo "nothing is restored, as the ConfigMap {{ $name }}-formed exists"
          {{- if not .tokens }}
          echo "If the restore asks for --tokens, upgrade with restore.tokens=keep or drop, and run: kubectl -n $NAMESPACE delete pod -l app={{ $name }}"
          {{- end }}
          exec trivet archive restore "$@"
        - restore
      args:
        - {{ .url | default $.Values.archive.url | default (and $secret "$(URL)") | required "a restore needs restore.url" | quote }}
        - --if-empty
        - --config=/etc/trivet/trivet.yaml
        - --set=node_id=$(NODE)
        - --tmp=/tmp
        - --identity=/run/trivet/identity/key.txt
        - {{ if .at }}--at={{ .at }}{{ else }}--revision={{ include "trivet.text" .revision }}{{ end }}
        {{- with .timeline }}
        - --timeline={{ include "trivet.text" . }}
        {{- end }}
        {{- with .tokens }}
        - --tokens={{ . }}
        {{- end }}
        {{- range .extraArgs }}
        - {{ quote . }}
        {{- end }}
      {{- with $secret }}
      envFrom:
        - secretRef: {name: {{ quote . }}, optional: true}
      {{- end }}
      {{- include "trivet.container" (dict "root" $ "resources" $.Values.resources "env" (print $env "\n" (include "trivet.formEnv" $))) | nindent 6 }}
        - {name: data, mountPath: /var/lib/trivet}
        - {name: identity, mountPath: /run/trivet/identity}
  {{- else if or .identitySecret .url .timeline }}
  {{- fail "a restore needs restore.revision or restore.at; for no restore, clear restore.identitySecret, restore.url and restore.timeline" }}
  {{- end }}
  {{- end }}
  containers:
    - name: trivet
      command: [sh, -c]
      args:
        - |
          trap exit TERM
          until grep -qw "$NODE" /etc/trivet/trivet.yaml; do sleep 1; done # the startup probe says why
          cp /etc/trivet/trivet.yaml /tmp/started-with.yaml # for the startup probe
          exec trivet server --config /etc/trivet/trivet.yaml --set node_id=$NODE \
            {{ include "trivet.overrides" . }}
      {{- include "trivet.container" (dict "root" . "resources" .Values.resources "env" $env) | nindent 6 }}
        - {name: data, mountPath: /var/lib/trivet}
      ports:
        - {name: http, containerPort: 8080}
        - {name: raft, containerPort: 7001}
        - {name: probes, containerPort: 8081}
      # A restart would not help a node that waits for a quorum or copies the store.
      startupProbe:
        exec: {command: [bash, /etc/trivet/started.sh]}
        periodSeconds: 2
        timeoutSeconds: 90
        failureThreshold: 1000000
      readinessProbe:
        httpGet: {path: /readyz, port: probes}
        periodSeconds: 2
        timeoutSeconds: 2
      livenessProbe:
        httpGet: {path: /livez, port: probes}
        initialDelaySeconds: 300
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      # Services go on sending requests for a moment when a pod is to stop.
      lifecycle:
        preStop:
          exec: {command: [sleep, "5"]}
  # That pause, and more than the ten seconds that a node takes.
  terminationGracePeriodSeconds: 35
  affinity:
    {{- with .Values.affinity }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {app: {{ $name }}}
    {{- end }}
  topologySpreadConstraints:
    {{- with .Values.topologySpreadConstraints }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {app: {{ $name }}}
    {{- end }}
{{- end }}
