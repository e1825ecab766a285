# Generated from the Helm chart by dist/manifests. Three nodes, at http://trivet:8080 in the same namespace. Set the image's name, then:
#
#   kubectl apply -f kubernetes-backups.yaml -f kubernetes.yaml
#   kubectl rollout status statefulset trivet
#   kubectl create configmap trivet-formed --from-literal form=false
#
# The last command keeps empty volumes from forming a new cluster. To change the size, use the chart.
# The archiver's pod waits until you create the Secret trivet-archive, with URL, RECIPIENT and the bucket's AWS_ variables.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: trivet
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
spec:
  podSelector:
    matchLabels: {app: trivet}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 8080}]
    - ports: [{port: 7001}]
      from:
        - podSelector:
            matchLabels: {app: trivet}
    - ports: [{port: 8081}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: trivet
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: trivet}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: trivet
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
data:
  trivet.yaml: |
    cluster_id: kubernetes
    data_dir: /var/lib/trivet/data
    http:
      listen: 0.0.0.0:8080
      probe_listen: 0.0.0.0:8081
    raft:
      listen: 0.0.0.0:7001
    members:
      - {id: trivet-0, raft: "trivet-0.trivet-nodes:7001", http: "trivet-0.trivet-nodes:8080"}
      - {id: trivet-1, raft: "trivet-1.trivet-nodes:7001", http: "trivet-1.trivet-nodes:8080"}
      - {id: trivet-2, raft: "trivet-2.trivet-nodes:7001", http: "trivet-2.trivet-nodes:8080"}
  pods: "cab51f6255c4b36580424fb87447854396f5e4d18cc402d6c64d1a8d808d797e"
  started.sh: |
    #!/bin/bash
    # The startup probe. It waits until the node is ready, so that a normal start causes no warning. What it prints otherwise appears in
    # "kubectl describe pod", which an httpGet probe's response would not.
    readyz() { printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && timeout 5 cat <&3; } 3<> /dev/tcp/127.0.0.1/8081
    is_new() { grep -qs '"state" *: *"new"' /var/lib/trivet/data/node.json; }
    while [ $SECONDS -lt 45 ]; do
      response=$(readyz 2> /dev/null)
      [[ $response != HTTP/1.?\ 200* ]] || exit 0
      # A node that is in no cluster yet may wait for members that an upgrade has dropped.
      if is_new && [ -e /tmp/started-with.yaml ] && [ "$(< /tmp/started-with.yaml)" != "$(< /etc/trivet/trivet.yaml)" ]; then
        echo "The node restarts, as its configuration has changed."
        rm /tmp/started-with.yaml && kill 1
        exit 1
      fi
      sleep 1
    done
    if ! grep -qw "$NODE" /etc/trivet/trivet.yaml; then
      echo "$NODE is not among the members. Set replicas with helm upgrade, not kubectl scale. Helm 4 then needs --force-conflicts."
      exit 1
    fi
    [ -n "$response" ] || exit 0 # a node that hangs is left to the liveness probe
    echo "${response#*$'\r\n\r\n'}"
    if is_new; then
      name=${NODE%-*} kubectl="kubectl -n $NAMESPACE"
      [ -e /tmp/advised ] || log=/proc/1/fd/1 # once also for "kubectl logs"
      tee /tmp/advised ${log:+"$log"} << END
    In Kubernetes (docs/statefulset.md), first get all pods running. If this one still waits:
    - A first install by "helm template", which needs --no-hooks: $kubectl delete configmap $name-formed && $kubectl delete pod -l app=$name
    - A quorum runs, but this pod is no member: $kubectl exec $name-0 -- trivet member sync --config /etc/trivet/trivet.yaml
    - Most volumes are lost, but POD has its data: $kubectl exec -it POD -- trivet takeover && $kubectl exec POD -- trivet member sync --config /etc/trivet/trivet.yaml
      Empty pods may run meanwhile. Clients and configuration need no change afterwards.
    - All are lost: restore a backup, or install again with the restore values. Only to start EMPTY, or if those values are set: $kubectl delete configmap $name-formed && $kubectl delete pod -l app=$name
    After deleting $name-formed, protect the new cluster when it is ready: $kubectl create configmap $name-formed --from-literal form=false
    END
    fi
    exit 1
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: trivet
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
spec:
  type: ClusterIP
  selector: {app: trivet}
  ports:
    - {name: http, port: 8080, targetPort: 8080}
---
# A name for each node. The nodes look for each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: trivet-nodes
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
    app: trivet
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: trivet}
  ports:
    - {name: http, port: 8080}
    - {name: raft, port: 7001}
    - {name: probes, port: 8081}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: trivet-archive
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
spec:
  replicas: 1
  selector:
    matchLabels: {app: trivet-archive}
  template:
    metadata:
      labels:
        app: trivet-archive
        app.kubernetes.io/instance: trivet
        app.kubernetes.io/name: trivet
      annotations:
        checksum/config: 8a83c4d35d90ee0cc5f66f44bbc35a0fb4b160cc209825b8ec72309bbc98b204
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: config
          configMap: {name: trivet, optional: false}
        - name: tmp
          emptyDir: {}
      containers:
        - name: archive
          args:
            - archive
            - run
            - "$(URL)"
            - --recipient=$(RECIPIENT)
            - --config=/etc/trivet/trivet.yaml
          envFrom:
            - secretRef: {name: "trivet-archive"}
          image: "trivet:0.10.0"
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              memory: 384Mi
            requests:
              cpu: 200m
              ephemeral-storage: 9Gi
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - {name: TMPDIR, value: /tmp}
          volumeMounts:
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: trivet
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
spec:
  serviceName: trivet-nodes
  replicas: 3
  # The first start needs all nodes at the same time.
  podManagementPolicy: Parallel
  # Without a partition, a deleted pod may come back with the old template.
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  selector:
    matchLabels: {app: trivet}
  template:
    metadata:
      labels:
        app: trivet
        app.kubernetes.io/instance: trivet
        app.kubernetes.io/name: trivet
      annotations:
        checksum/settings: 532a619a22623f0549e7baa64c9e40d219ad3532129529f930ae3c19d4fb4c1a
        kubectl.kubernetes.io/default-container: trivet
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: config
          configMap: {name: trivet, optional: false}
        - name: tmp
          emptyDir: {}
      containers:
        - name: trivet
          command: [sh, -c]
          args:
            - |
              trap exit TERM
              until grep -qw "$NODE" /etc/trivet/trivet.yaml; do sleep 1; done # the startup probe says why
              cp /etc/trivet/trivet.yaml /tmp/started-with.yaml # for the startup probe
              exec trivet server --config /etc/trivet/trivet.yaml --set node_id=$NODE \
                --set cluster.rejoin=true --set cluster.form=${FORM:-true}
          image: "trivet:0.10.0"
          imagePullPolicy: IfNotPresent
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - {name: TMPDIR, value: /tmp}
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: FORM
              valueFrom:
                configMapKeyRef: {name: trivet-formed, key: form, optional: true}
          volumeMounts:
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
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
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: trivet}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: trivet}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: trivet-backup
  labels:
    app.kubernetes.io/name: trivet
    app.kubernetes.io/instance: "trivet"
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
          labels:
            app: trivet-backup
            app.kubernetes.io/instance: trivet
            app.kubernetes.io/name: trivet
        spec:
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            runAsGroup: 10001
            runAsNonRoot: true
            runAsUser: 10001
            seccompProfile:
              type: RuntimeDefault
          volumes:
            - name: config
              configMap: {name: trivet, optional: false}
            - name: tmp
              emptyDir: {}
            - name: backups
              persistentVolumeClaim: {claimName: trivet-backups}
          restartPolicy: Never
          containers:
            - name: backup
              image: "trivet:0.10.0"
              imagePullPolicy: IfNotPresent
              terminationMessagePolicy: FallbackToLogsOnError
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 100m
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop:
                  - ALL
                readOnlyRootFilesystem: true
              env:
                - {name: TMPDIR, value: /tmp}
              volumeMounts:
                - {name: config, mountPath: /etc/trivet}
                - {name: tmp, mountPath: /tmp}
                - {name: backups, mountPath: /backups}
              args: [snapshot, save, /backups, --keep, "24", --config, /etc/trivet/trivet.yaml]
