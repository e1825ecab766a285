{{- /* Ends in the container, so that its command can follow. */}}
{{- define "trivet.backupPod" -}}
{{ include "trivet.pod" (dict "root" . "role" "backup") }}
    - name: backups
      persistentVolumeClaim: {claimName: {{ .Values.backups.existingClaim | default (print (include "trivet.name" .) "-backups") }}}
  restartPolicy: Never
  containers:
    - name: backup
      {{- include "trivet.container" (dict "root" . "resources" .Values.backups.resources) | nindent 6 }}
        - {name: backups, mountPath: /backups}
{{- end }}

{{- with .Values.backups }}
{{- if .enabled }}
{{- $pod := include "trivet.backupPod" $ }}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "trivet.metadata" (list $ "-backup") | nindent 2 }}
spec:
  schedule: {{ quote .schedule }}
  {{- if not $.Values.replicas }}
  suspend: true
  {{- end }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 1800
  jobTemplate:
    spec:
      # A job that hangs, or never gets its volume, would keep all later ones from starting.
      activeDeadlineSeconds: 3000
      backoffLimit: 2
      template:
        {{- $pod | nindent 8 }}
              args: [snapshot, save, /backups, --keep, {{ quote .keep }}, --config, /etc/trivet/trivet.yaml]
{{- if not .existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "trivet.metadata" (list $ "-backups") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  {{- include "trivet.claim" . | nindent 2 }}
{{- if $.Values.replicas }}
---
# Most claims stay Pending until a pod uses them, which would block "helm --wait". A Job cannot be changed, so its name has a digest.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "trivet.metadata" (list $ (print "-bind-" (sha256sum $pod | trunc 8))) | nindent 2 }}
spec:
  template:
    {{- $pod | nindent 4 }}
          command: [test, -w, /backups]
{{- end }}
{{- end }}
{{- end }}
{{- end }}
