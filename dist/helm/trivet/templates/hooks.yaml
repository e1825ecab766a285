{{- /*
Before the pods change, "prepare" demotes surplus voters, and adds new members as observers. Afterwards, "sync" waits for a leader,
promotes and removes. Both carry their goal in an annotation, as the ConfigMap is still the old one during the first.
*/}}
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
          args:
            - member
            - sync
            - --config=/run/trivet/goal/trivet.yaml
            - --wait={{ $.Values.hookTimeoutSeconds }}s
            {{- if eq $role "prepare" }}
            - --prepare
            - --previous=/etc/trivet/trivet.yaml
            {{- end }}
          {{- include "trivet.container" (dict "root" $ "resources" $.Values.hookResources) | nindent 10 }}
            - {name: goal, mountPath: /run/trivet/goal}
---
{{- end }}
# Empty volumes cannot know that there was a cluster. While this exists, they form no new one. Like them, it outlives the release.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "trivet.metadata" (list . "-formed") | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $after }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
data:
  form: "false"
{{- end }}
