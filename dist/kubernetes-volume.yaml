# A pod that mounts one volume of the release "trivet" at /var/lib/trivet, and runs no node. Replace CLAIM by the volume's claim.
# The manual's page "Run in Kubernetes" uses it to fetch a backup, and to restore.
apiVersion: v1
kind: Pod
metadata:
  name: trivet-volume
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: trivet
      image: trivet:0.11.0
      imagePullPolicy: IfNotPresent
      command: [sleep, infinity]
      resources:
        requests: {cpu: 100m, memory: 256Mi}
        limits: {memory: 1Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: volume, mountPath: /var/lib/trivet}
        - {name: config, mountPath: /etc/trivet}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: volume
      persistentVolumeClaim: {claimName: CLAIM}
    - name: config
      configMap: {name: trivet}
    - name: tmp
      emptyDir: {}
