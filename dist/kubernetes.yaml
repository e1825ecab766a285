# Three nodes in a Kubernetes cluster: kubectl apply -f kubernetes.yaml. Clients use http://trivet:8080 in the same namespace.
# Put the image where the cluster finds it. Nothing but these pods may reach port 7001: a NetworkPolicy keeps others away.
apiVersion: v1
kind: ConfigMap
metadata:
  name: trivet
data:
  trivet.yaml: |
    data_dir: /var/lib/trivet/data
    cluster_id: kubernetes
    http: {listen: "0.0.0.0:8080"}
    raft: {listen: "0.0.0.0:7001"}
    members:
      - {id: trivet-0, raft: "trivet-0.trivet-nodes:7001", http: "trivet-0.trivet-nodes:8080"}
      - {id: trivet-1, raft: "trivet-1.trivet-nodes:7001", http: "trivet-1.trivet-nodes:8080"}
      - {id: trivet-2, raft: "trivet-2.trivet-nodes:7001", http: "trivet-2.trivet-nodes:8080"}
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: trivet
spec:
  selector: {app: trivet}
  ports:
    - {name: http, port: 8080}
---
# A name for each node. The nodes look for each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: trivet-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: trivet}
  ports:
    - {name: http, port: 8080}
    - {name: raft, port: 7001}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: trivet
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: trivet}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: trivet
spec:
  podSelector:
    matchLabels: {app: trivet}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}]
    - from:
        - podSelector:
            matchLabels: {app: trivet}
      ports: [{port: 7001}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: trivet
spec:
  serviceName: trivet-nodes
  replicas: 3
  # The first start needs all nodes at the same time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: trivet}
  template:
    metadata:
      labels: {app: trivet}
    spec:
      # The pause before a node is told to stop, and more than the ten seconds that it takes.
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: trivet}
      containers:
        - name: trivet
          image: trivet:0.8.0
          imagePullPolicy: IfNotPresent
          args: [server, --config, /etc/trivet/trivet.yaml, --set, node_id=$(NODE)]
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: http, containerPort: 8080}
            - {name: raft, containerPort: 7001}
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
          # A node listens before it replays its log, repairs itself or finds the others. This allows ten minutes for a busy machine.
          startupProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            periodSeconds: 10
            failureThreshold: 6
          # Services go on sending requests for a moment when a pod is to end.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/trivet}
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: trivet}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
# Continuous backup. Its pod waits until you create the Secret trivet-archive, with URL, RECIPIENT and the bucket's AWS_ variables.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: trivet-archive
spec:
  replicas: 1
  selector:
    matchLabels: {app: trivet-archive}
  template:
    metadata:
      labels: {app: trivet-archive}
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: archive
          image: trivet:0.8.0
          imagePullPolicy: IfNotPresent
          args: [archive, run, $(URL), --recipient, $(RECIPIENT), --config, /etc/trivet/trivet.yaml, --tmp, /tmp]
          envFrom:
            - secretRef: {name: trivet-archive}
          resources:
            # Twice the store, which may take a third of a node's volume, and 2 GiB that stay free.
            requests: {cpu: 200m, memory: 256Mi, ephemeral-storage: 9Gi}
            limits: {memory: 384Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: trivet}
        - name: tmp
          emptyDir: {}
---
# A backup every hour, the newest 24 of them.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: trivet-backup
spec:
  schedule: "17 * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 1800
  jobTemplate:
    spec:
      # A job that hangs, or never gets its volume, would keep all later ones from starting.
      activeDeadlineSeconds: 3000
      backoffLimit: 2
      template:
        metadata:
          labels: {app: trivet-backup}
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: trivet:0.8.0
              imagePullPolicy: IfNotPresent
              args: [snapshot, save, /backups, --keep, "24", --config, /etc/trivet/trivet.yaml]
              resources:
                requests: {cpu: 100m, memory: 256Mi}
                limits: {memory: 512Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: config, mountPath: /etc/trivet}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: trivet-backups}
            - name: config
              configMap: {name: trivet}
            - name: tmp
              emptyDir: {}
---
# Room for the backups that are kept, and two more. A store may take a third of a node's volume.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: trivet-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 90Gi}
