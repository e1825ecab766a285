# Values that reach the optional parts of the chart's templates. They are rendered and validated, not installed.
replicas: 5
image: {tag: 20270101}
imagePullSecrets: [{name: registry}]
config: {retention: {revisions: 5000000}, http: {slow_request: 2s}}
extraEnv: [{name: TRIVET_JAVA_OPTS, value: -Xmx400m}]
persistence: {storageClass: fast}
service: {type: NodePort, port: 2379, annotations: {team: shop}}
tls:
  certManager: {issuerRef: {name: ca}, extraDnsNames: [trivet.example.com]}
  clientSecret: client
auth: {existingSecret: root, backupSecret: backup}
archive: {enabled: true, url: /archive, recipient: age1example, existingSecret: bucket, extraArgs: [--keep, 30d]}
restore: {revision: 12000000, timeline: abc, tokens: keep, identitySecret: key, extraArgs: [--s3-path-style]}
networkPolicy: {clients: [{namespaceSelector: {matchLabels: {team: shop}}}]}
serviceMonitor: {enabled: true, labels: {release: prometheus}}
prometheusRule: {enabled: true, labels: {release: prometheus}}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack, labelSelector: {matchLabels: {app: trivet}}}]
topologySpreadConstraints: [{topologyKey: room, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: trivet}}}]
nodeSelector: {disk: ssd}
tolerations: [{key: store, operator: Exists}]
priorityClassName: system-cluster-critical
serviceAccountName: default
podLabels: {team: shop}
podAnnotations: {team: shop}
extraVolumes: [{name: archive, persistentVolumeClaim: {claimName: archive}}]
extraVolumeMounts: [{name: archive, mountPath: /archive}]
podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}
