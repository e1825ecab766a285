{{- /*
Before the pods change, "prepare" checks that they will start and the quorum will last, demotes surplus voters, and adds new members as observers.
Afterwards, "sync" waits for a leader, promotes and removes. Both carry their goal in an annotation, as the ConfigMap is
still the old one during the first.
*/}}
{{- define "trivet.hookEnv" -}}
- {name: NAME, value: {{ include "trivet.name" . | quote }}}
- {name: REPLICAS, value: {{ .Values.replicas | quote }}}
- {name: PODS, value: {{ include "trivet.rollout" . | quote }}}
- {name: OVERRIDES, value: {{ include "trivet.overrides" . | quote }}}
{{- if .Values.tls.certManager.issuerRef }}
- {name: CERT_MANAGER, value: "true"}
{{- end }}
{{ include "trivet.formEnv" . }}
{{- end }}
{{- if .Values.replicas }}
{{- $after := "post-install,post-upgrade,post-rollback" }}
{{- range $role, $events := dict "prepare" "pre-upgrade,pre-rollback" "sync" $after }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "trivet.metadata" (list $ (print "-" $role)) | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # Retries outlast a new token's way to the nodes. A late one could work against the next upgrade.
  backoffLimit: 3
  {{- if and (eq $role "prepare") (semverCompare ">=1.26.0-0" $.Capabilities.KubeVersion.Version) }}
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {operator: In, values: [3]}}
  {{- end }}
  activeDeadlineSeconds: {{ add $.Values.hookTimeoutSeconds 30 }}
  template:
    {{- include "trivet.pod" (dict "root" $ "role" $role "annotations" (dict "goal" (include "trivet.config" $))) | nindent 4 }}
        - name: goal
          downwardAPI:
            items:
              - path: trivet.yaml
                fieldRef: {fieldPath: "metadata.annotations['goal']"}
      restartPolicy: Never
      containers:
        - name: {{ $role }}
          {{- if eq $role "prepare" }}
          command:
            - bash
            - -c
            - |
              {{- $.Files.Get "files/prepare.sh" | trim | replace "$(" "$$(" | nindent 14 }}
            - prepare.sh
          {{- end }}
          args:
            - member
            - sync
            - --config=/run/trivet/goal/trivet.yaml
            - --wait={{ $.Values.hookTimeoutSeconds }}s
            {{- if eq $role "prepare" }}
            - --prepare
            - --previous=/etc/trivet/trivet.yaml
            {{- else }}
            - --promote
            {{- end }}
          {{- include "trivet.container" (dict "root" $ "resources" $.Values.hookResources "env" (include "trivet.hookEnv" $)) | nindent 10 }}
            - {name: goal, mountPath: /run/trivet/goal}
---
{{- end }}
# Empty volumes cannot know that there was a cluster. While this exists, the chart neither forms nor restores one. It outlives the release.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "trivet.metadata" (list . "-formed") | nindent 2 }}
  annotations:
    {{- /* After a timeout, the Job "init" may still form the cluster, but no hook follows. */}}
    helm.sh/hook: {{ $after }}{{ if include "trivet.forms" . }},pre-rollback,pre-delete{{ end }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
data:
  form: "false"
{{- end }}
