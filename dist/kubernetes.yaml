# Generated from the Helm chart by dist/manifests. Three nodes, at https://trivet:8080 in the same namespace. Set the image's name, and
# create the Secret trivet-secret, with tls.crt, tls.key, ca.crt and token: "Your own Secret" in docs/statefulset.md has the commands. Then:
#
#   kubectl apply -f kubernetes-backups.yaml -f kubernetes.yaml
#   kubectl wait pod/trivet-0 --for create --for jsonpath='{.status.phase}'=Running --timeout 10m
#   kubectl exec trivet-0 -- trivet init
#
# Do not apply this to a cluster that runs without TLS: see "Without Helm" on that page. To change the size, use the chart.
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
    auth:
      root_token_file: /run/trivet/auth/token
    cluster_id: kubernetes
    data_dir: /var/lib/trivet/data
    http:
      listen: 0.0.0.0:8080
      probe_listen: 0.0.0.0:8081
      tls:
        certificate: /run/trivet/tls/tls.crt
        key: /run/trivet/tls/tls.key
        optional: false
    raft:
      listen: 0.0.0.0:7001
      tls:
        allowed_names:
        - trivet-nodes
        ca: /run/trivet/tls/ca.crt
        certificate: /run/trivet/tls/tls.crt
        key: /run/trivet/tls/tls.key
        optional: false
    members:
      - {id: trivet-0, raft: "trivet-0.trivet-nodes:7001", http: "trivet-0.trivet-nodes:8080"}
      - {id: trivet-1, raft: "trivet-1.trivet-nodes:7001", http: "trivet-1.trivet-nodes:8080"}
      - {id: trivet-2, raft: "trivet-2.trivet-nodes:7001", http: "trivet-2.trivet-nodes:8080"}
  pods: "655f50c3e32f8050b9fba11fec0591aea879fa6c97f79543ea3fd8110eb04290"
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
    - A new cluster from "helm template", Argo CD or kubernetes.yaml, or after a failed install: $kubectl exec $name-0 -- trivet init
    - A quorum runs, but this pod is no member: $kubectl exec $name-0 -- trivet member sync --promote --config /etc/trivet/trivet.yaml
    - Most volumes are lost, but POD has its data: $kubectl exec -it POD -- trivet takeover && $kubectl exec POD -- trivet member sync --promote --config /etc/trivet/trivet.yaml
      Empty pods may run meanwhile. Clients and configuration need no change afterwards.
    - All are lost: restore a backup, or install again with the restore values. If those are set already: $kubectl delete configmap $name-formed && $kubectl delete pod -l app=$name
      "trivet init" would start an EMPTY cluster.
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
        checksum/config: b9f7a9c32c7bb89ea0b059c7875cc4f2cb5a4179c97287533ff786756b4d88c7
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
        - name: tls
          secret:
            secretName: "trivet-secret"
            optional: false
            items: [{key: ca.crt, path: ca.crt}] # the key would open the Raft port
        - name: auth
          secret:
            secretName: "trivet-secret"
            optional: false
            items: [{key: "token", path: token}]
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
          image: "trivet:0.11.0"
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
            - {name: TRIVET_CA, value: /run/trivet/tls/ca.crt}
            - {name: TRIVET_TOKEN_FILE, value: /run/trivet/auth/token}
          volumeMounts:
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
            - {name: auth, mountPath: /run/trivet/auth}
            - {name: tls, mountPath: /run/trivet/tls}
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
        checksum/settings: ff35fab4fda3cfd2186e45b231d1c8dc7db2acf374445223cb88d4290e31367a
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
        - name: tls
          secret:
            secretName: "trivet-secret"
            optional: false
        - name: auth
          secret:
            secretName: "trivet-secret"
            optional: false
            items: [{key: "token", path: token}]
      containers:
        - name: trivet
          command: [sh, -c]
          args:
            - |
              trap exit TERM
              until grep -qw "$NODE" /etc/trivet/trivet.yaml; do sleep 1; done # the startup probe says why
              cp /etc/trivet/trivet.yaml /tmp/started-with.yaml # for the startup probe
              exec trivet server --config /etc/trivet/trivet.yaml --set node_id=$NODE \
                --set cluster.rejoin=true --set cluster.form=auto
          image: "trivet:0.11.0"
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
            - {name: TRIVET_CA, value: /run/trivet/tls/ca.crt}
            - {name: TRIVET_TOKEN_FILE, value: /run/trivet/auth/token}
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
          volumeMounts:
            - {name: config, mountPath: /etc/trivet}
            - {name: tmp, mountPath: /tmp}
            - {name: auth, mountPath: /run/trivet/auth}
            - {name: tls, mountPath: /run/trivet/tls}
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
            - name: tls
              secret:
                secretName: "trivet-secret"
                optional: false
                items: [{key: ca.crt, path: ca.crt}] # the key would open the Raft port
            - name: auth
              secret:
                secretName: "trivet-secret"
                optional: false
                items: [{key: "token", path: token}]
            - name: backups
              persistentVolumeClaim: {claimName: trivet-backups}
          restartPolicy: Never
          containers:
            - name: backup
              image: "trivet:0.11.0"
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
                - {name: TRIVET_CA, value: /run/trivet/tls/ca.crt}
                - {name: TRIVET_TOKEN_FILE, value: /run/trivet/auth/token}
              volumeMounts:
                - {name: config, mountPath: /etc/trivet}
                - {name: tmp, mountPath: /tmp}
                - {name: auth, mountPath: /run/trivet/auth}
                - {name: tls, mountPath: /run/trivet/tls}
                - {name: backups, mountPath: /backups}
              args: [snapshot, save, /backups, --keep, "24", --config, /etc/trivet/trivet.yaml]
