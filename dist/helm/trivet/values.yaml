# The manual's page is docs/statefulset.md.

# The number of members: 3 tolerate one failure, and 5 two. With 1 or 2, each restart is an outage.
# 0 stops all pods and keeps the members.
replicas: 3

image:
  repository: trivet
  # By default the chart's appVersion. Quote a number. TAG@sha256:… pins a digest.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# NAME, the name of the Service and the prefix of all others. By default RELEASE-trivet, or RELEASE if that contains "trivet".
fullnameOverride: ""
# By default NAME.NAMESPACE. "kubernetes" adopts the volumes of kubernetes.yaml. It cannot be changed later.
clusterId: ""
# Whether a member with an empty volume rejoins by itself.
rejoin: true
# With OnDelete, an upgrade restarts no pod: you delete them in your own order. See "Upgrade while a pod is down" in the manual.
updateStrategy: RollingUpdate
# How long a hook waits for a leader, or for new members to catch up. Keep Helm's --timeout a minute longer.
hookTimeoutSeconds: 240

# Further settings of conf/reference.yaml, such as {limits: {max_value: 4MiB}}. A change restarts the nodes one at a time.
# The chart itself sets the IDs, members, addresses, data_dir, trust_network, cluster.form and cluster.rejoin.
config: {}
# Further variables of the nodes, such as [{name: TRIVET_JAVA_OPTS, value: -Xmx1g}].
extraEnv: []

resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# Each node's volume, of which the store may take a third. These cannot be changed later: resize the claims instead.
persistence:
  size: 10Gi
  storageClass: ""

service:
  type: ClusterIP
  port: 8080
  annotations: {}

# A first install generates the Secret NAME-generated, and uses its certificate and root token unless tls and auth name others.
# With true, it generates nothing, and the nodes may run without TLS and tokens: for a service mesh or a private network.
# A release that uses the generated Secret keeps it either way.
trustNetwork: false

# TLS for clients and between members. Set at most one of existingSecret and certManager.issuerRef. Nodes reload renewed certificates.
tls:
  # A Secret with tls.crt, tls.key and ca.crt. The certificate needs serverAuth, clientAuth, and the names
  # NAME.NAMESPACE.svc, NAME-nodes.NAMESPACE.svc and *.NAME-nodes.NAMESPACE.svc.
  existingSecret: ""
  certManager:
    # An issuer that fills in ca.crt, such as {kind: ClusterIssuer, name: internal-ca}. The Secret is NAME-tls.
    issuerRef: {}
    # These two also apply when the chart generates a certificate.
    clusterDomain: cluster.local
    extraDnsNames: []
  # Uses the generated certificate also where that is not the default, as in "Secure a running cluster" in the manual.
  generate: false
  # Requires client certificates, in place of a generated root token.
  # This Secret has the clients' CA in ca.crt, and tls.crt and tls.key for the chart's own commands.
  clientSecret: ""
  # Also accepts plaintext, while a running cluster changes to TLS. It needs trustNetwork.
  optional: false

auth:
  # A Secret with a root token of at least 16 characters. The hooks need a root token also after "etcdctl auth enable".
  existingSecret: ""
  # Uses the generated root token also where that is not the default.
  generate: false
  # A Secret with a token that has the permission "backup", for the archiver and the backups. By default they use the root token.
  backupSecret: ""
  # The token's key in both Secrets.
  key: token

# Unencrypted backups on the claim NAME-backups, which outlives the release.
backups:
  enabled: true
  schedule: "17 * * * *"
  keep: 24
  # Room for the backups that are kept, and two more.
  size: 90Gi
  storageClass: ""
  # Without one, the chart creates a claim, and the Job NAME-bind-* checks that it is writable.
  existingClaim: ""
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 512Mi}

# Continuous, encrypted backup: see docs/archive.md.
archive:
  enabled: false
  # s3://BUCKET/PREFIX, or a directory in extraVolumeMounts.
  url: ""
  # The public key, age1….
  recipient: ""
  # A Secret with the bucket's AWS_ variables. It may also have URL and RECIPIENT, in place of the two values above.
  existingSecret: ""
  # Such as [--keep, 30d].
  extraArgs: []
  resources:
    # Twice the store, and 2 GiB that stay free.
    requests: {cpu: 200m, memory: 256Mi, ephemeral-storage: 9Gi}
    limits: {memory: 384Mi}

# Fills the volumes of a new cluster from an archive. It does nothing once the ConfigMap NAME-formed exists.
restore:
  # Either of these enables the restore: a revision, or a time with its date, such as "2026-12-31 14:00 UTC".
  revision: ""
  at: ""
  # As "trivet archive list" shows it. Needed if the archive has several.
  timeline: ""
  # Needed if the archive has tokens or users: "keep" also revives those that were revoked since, and "drop" omits all.
  tokens: ""
  # A Secret with the private key in key.txt. You can delete it afterwards.
  identitySecret: ""
  # By default those of archive.
  url: ""
  existingSecret: ""
  # For "trivet archive restore", such as [--ignore-fork].
  extraArgs: []

podDisruptionBudget:
  enabled: true

# Opens the Raft port only to the nodes. Without TLS, nothing else protects it.
networkPolicy:
  enabled: true
  # The clients that may reach the client port, as in a NetworkPolicy's "from". By default all.
  clients: []

# For the Prometheus operator. The rules are those of conf/alerts.yaml, for the series of this ServiceMonitor.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

# By default the nodes prefer different machines and zones. Each of these replaces its default.
affinity: {}
topologySpreadConstraints: []

# The hooks, the Job NAME-init and "helm test".
hookResources:
  requests: {cpu: 50m, memory: 128Mi}
  limits: {memory: 384Mi}

# The rest applies to all pods of the chart.
nodeSelector: {}
tolerations: []
priorityClassName: ""
# An existing account, such as one with a web identity for S3. No pod uses Kubernetes' API.
serviceAccountName: ""
podLabels: {}
podAnnotations: {}
extraVolumes: []
extraVolumeMounts: []
# Where the platform assigns IDs, as OpenShift does, set these three IDs to null.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
