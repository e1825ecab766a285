# Generated from the Helm chart by dist/manifests. It is apart, so that "kubectl delete -f kubernetes.yaml" keeps the backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: trivet-backups
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 90Gi}
