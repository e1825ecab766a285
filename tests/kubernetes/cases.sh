# shellcheck shell=bash disable=SC2034,SC2154  # the variables of run, and those for the page's commands
# Each case has a namespace of its own, with the restricted pod policy.

cases=(templates install empty upgrade scale mistakes unfit down manifests secure tls authority volumes backup archive adopt migrate argo)

# documents CONDITION: those of the input for which awk finds it true.
documents() { awk -v RS='---\n' -v ORS='---\n' "$1"; }

case_templates() {
  render --values "$here/everything.yaml" > all.yaml
  render --values "$here/everything.yaml" --is-upgrade | cmp - all.yaml
  documents '!/apiVersion: (cert-manager|monitoring)/' < all.yaml | kubectl create --dry-run=server --warnings-as-errors -f -
  documents '/kind: PrometheusRule/' < all.yaml | sed '1,/^spec:/d; /^---/d' > rules.yaml
  prints "SUCCESS: $(grep -c 'alert:' "$root/conf/alerts.yaml") rules" promtool check rules rules.yaml
  not grep -P "\b(trivet_\w++|up(?=\{))(?!\{namespace=\"$namespace\")" rules.yaml
  prints replicaCount not render --set replicaCount=3
  prints replicas not render --set replicas=10
  prints replicas not render --set replicas=null # Kubernetes would take that for 1
  prints form not render --set config.cluster.form=false
  render --set trustNetwork=true,config=null,podLabels=null,podAnnotations=null > /dev/null
  prints restore.revision not render --set trustNetwork=true,restore.identitySecret=key
  prints 'another point' not render --set trustNetwork=true,restore.identitySecret=key,restore.url=s3://b --set 'restore.at=20s Ago'
  render --set trustNetwork=true,restore.identitySecret=key,restore.url=s3://b --set 'restore.at=2026-12-31 14:00 America/Chicago' > /dev/null
  prints archive.url not render --set trustNetwork=true,archive.enabled=true
  grep -e --tokens=keep all.yaml

  say "without a lookup, nothing is open unasked, generated or formed"
  prints 'tls.existingSecret and auth.existingSecret.*trustNetwork=true' not render
  prints trustNetwork=true not install_chart --dry-run=client
  prints 'need a root token' not render --set tls.existingSecret=own
  prints 'need TLS\.' not render --set auth.existingSecret=own
  prints 'cannot look up' not render --set={tls,auth}.generate=true
  prints tls.optional=false not render --set={tls,auth}.existingSecret=own --set tls.optional=true
  prints tls.optional=false not render --set={tls,auth}.existingSecret=own --set config.raft.tls.optional=true
  prints 'set trustNetwork' not render --set config.trust_network=true
  same "Secrets and inits" "" "$(render --set={tls,auth}.existingSecret=own | grep -E 'kind: Secret|name: trivet-init' || true)"

  say "a first install generates what is not named"
  same "by default" "tls auth" "$(parts)"
  same "with a certificate" auth "$(parts --set tls.existingSecret=own)"
  same "with a token" tls "$(parts --set auth.existingSecret=own)"
  same "with client certificates" tls "$(parts --set tls.clientSecret=own)"
  same "with both" "" "$(parts --set={tls,auth}.existingSecret=own)"
  same "in a trusted network" "" "$(parts --set trustNetwork=true)"
  prints 'kind: Secret.*name: trivet-init|name: trivet-init.*kind: Secret' render --dry-run=server --namespace "$namespace-missing"
}

# parts OPTION…: what an install would use of the generated Secret.
parts() {
  render --dry-run=server "$@" 2>&1 | sed -n 's/^  annotations: {generated: \(.*\)}/\1/p; /^Error/p'
}

case_install() {
  local pods secret
  page Install
  secret=$(generated)
  not client get key
  use_generated
  prints 'user name is empty' tools sh -c '! "$@"' sh /tmp/etcdctl "$(endpoint)" "${credentials[@]:0:2}" get key
  kubectl exec trivet-0 -- trivet status
  voters 3
  no_restarts
  same warnings "" "$(kubectl get event --field-selector type=Warning -o jsonpath='{.items[*].message}')"
  eventually prints '(\.svc:8080 is healthy.*){3}' client endpoint health --cluster
  start_writer
  back_up

  pods=$(pod_ids)
  helm upgrade trivet "$chart" --set "image.repository=$REPOSITORY,resources.requests.cpu=100m" --wait > /dev/null
  same "pods after an upgrade without a change" "$pods" "$(pod_ids)"
  evict trivet-0
  prints 'disruption budget' not evict trivet-1
  eventually ready 3
  stop_writer

  upgrade --set replicas=0
  kubectl wait pod -l app=trivet --for delete --timeout 2m
  upgrade --set replicas=3
  helm uninstall trivet --wait --cascade foreground
  same "claims that are kept" 4 "$(kubectl get pvc | grep -c Bound)"
  kubectl get configmap trivet-formed
  install_chart
  not kubectl get job trivet-init
  same "the Secret" "$secret" "$(generated)"
  no_write_lost
}

# Nothing but a first install forms a cluster, or generates a Secret.
case_empty() {
  local secret
  install_chart --set replicas=1
  secret=$(generated)
  kubectl delete secret trivet-generated
  refused 'trivet-generated is missing' upgrade
  mkdir lost && (cd lost && page 'The Secret is lost')
  upgrade --set trustNetwork=true
  same "the Secret" "$secret" "$(generated)"
  use_generated
  put colour blue

  lose trivet-0
  times_out upgrade
  unformed
  times_out helm rollback trivet 1 --wait
  unformed
  prints 'no cluster is formed' kubectl logs job/trivet-init

  helm uninstall trivet --wait --cascade foreground
  kubectl delete job --all
  kubectl delete pvc data-trivet-0
  not install_chart --set replicas=1 --timeout 15s
  unformed
  page 'All volumes are lost'
  has colour ''

  say "volumes without the Secret"
  helm uninstall trivet --wait --cascade foreground
  kubectl delete secret/trivet-generated configmap/trivet-formed
  prints 'An earlier release has left' not install_chart --set replicas=1
  install_chart --set replicas=1 --set={tls,auth}.generate=true
  not kubectl get job trivet-init
}

# install_old OPTION…: the last release, with its chart.
install_old() {
  git -C "$root" archive --prefix old/ "$old_commit:dist/helm/trivet" | tar --extract
  chart=old install_chart "$@"
}

case_upgrade() {
  local config
  install_old --set trustNetwork=true,config.raft.hold_level=true
  start_writer
  issue_member
  issue stranger extendedKeyUsage=serverAuth,clientAuth
  secret root --from-literal token=the-root-token-of-this-test
  secret short --from-literal token=too-short

  refused trustNetwork=true helm upgrade trivet "$chart" --set "image.repository=$REPOSITORY" --wait
  refused trustNetwork=true upgrade --set "image.tag=$TAG,trustNetwork=false"
  refused '16 characters' upgrade --set auth.existingSecret=short
  refused 'root token in /run/trivet/auth/token' upgrade --set auth.existingSecret=missing
  refused allowed_names upgrade --set tls.optional=true,tls.existingSecret=stranger
  refused tls.optional=true upgrade --set tls.existingSecret=member,auth.existingSecret=root
  refused tls.optional=true upgrade --set={tls,auth}.generate=true

  config=$(kubectl get configmap trivet -o jsonpath='{.data.trivet\.yaml}')
  page Upgrade
  same "what an old pod would restart with" "$config" "$(kubectl get configmap trivet -o jsonpath='{.data.trivet\.yaml}')"
  prints "$TAG" kubectl exec trivet-0 -- trivet --version
  say "roll back"
  helm rollback trivet 1 --wait
  prints "$old_tag" kubectl exec trivet-0 -- trivet --version
  voters 3
  stop_writer
  no_restarts
}

evict() {
  kubectl create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" -f - \
    <<< "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}

case_scale() {
  local first
  install_open
  first=$(pod_ids | cut -d ' ' -f 1)
  start_writer
  page Scale
  voters 5
  upgrade --set replicas=1
  voters 1

  # Interrupted between the hooks, as no pod can be created. The old volumes are still there.
  kubectl create quota none --hard limits.memory=1500Mi
  eventually prints Gi kubectl get quota none -o jsonpath='{.status.used}'
  times_out upgrade --set replicas=3
  prints '(unreachable.*){2}' kubectl exec trivet-0 -- trivet member list
  kubectl delete quota none
  upgrade --set replicas=3
  voters 3

  say "roll back to 5, and to 3"
  helm rollback trivet 2 --wait
  voters 5
  helm rollback trivet 1 --wait
  voters 3
  stop_writer
  no_restarts
  same "the first pod" "$first" "$(pod_ids | cut -d ' ' -f 1)"
}

case_mistakes() {
  say "nodes that cannot start, so an upgrade without a cluster"
  not install_open --set 'extraEnv[0].name=TRIVET_JAVA_OPTS,extraEnv[0].value=-Xmx1k' --timeout 10s
  not kubectl get configmap trivet-formed
  times_out upgrade --set-json 'extraEnv=[]'
  delete_pods -l app=trivet
  unformed
  kubectl exec trivet-0 -- trivet init
  upgrade
  kubectl get configmap trivet-formed
  start_writer

  say "a setting that stops a node"
  not upgrade --set config.auth.root_token_file=/missing --no-hooks --timeout 20s
  eventually prints 'cannot read the root token' kubectl describe pod trivet-2
  helm rollback trivet --wait
  refused 'cannot read the root token' upgrade --set config.auth.root_token_file=/missing

  say "a pod that is no member"
  kubectl scale statefulset trivet --replicas 4
  eventually prints 'not kubectl scale' kubectl describe pod trivet-3
  upgrade --set replicas=4 --no-hooks --timeout 1s || true # as when the first hook has no cluster to ask
  kubectl annotate pod -l app=trivet changed=yes # or the kubelet takes a minute
  eventually prints trivet-3 kubectl exec trivet-0 -- cat /etc/trivet/trivet.yaml
  page Scale 2
  eventually voters 4
  stop_writer
}

# Only one pod fits on the machine.
case_unfit() {
  not install_chart --timeout 20s --set-json 'affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution=
    [{"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "trivet"}}}]'
  times_out upgrade --set replicas=1
  eventually kubectl exec trivet-0 -- trivet init --wait 10s
  upgrade --set replicas=1
  voters 1
  kubectl get configmap trivet-formed
}

case_down() {
  local pods
  secret options --from-literal TRIVET_JAVA_OPTS=
  install_old --set-json \
    'extraEnv=[{"name": "TRIVET_JAVA_OPTS", "valueFrom": {"secretKeyRef": {"name": "options", "key": "TRIVET_JAVA_OPTS"}}}]'
  start_writer
  kubectl delete secret options # so no container can be created
  delete_pods trivet-0
  pods=$(pod_ids)

  CHANGES=(--set "image.tag=$TAG,trustNetwork=true" --set-json 'extraEnv=[]')
  not upgrade "${CHANGES[@]}"
  prints 'kubectl delete pod trivet-0' kubectl logs job/trivet-prepare
  same "pods after a refused upgrade" "$pods" "$(pod_ids)"
  page 'Upgrade while a pod is down'
  voters 3
  stop_writer

  say "no quorum, so no smaller cluster"
  kubectl scale statefulset trivet --replicas 1
  eventually ready 0
  not upgrade --set replicas=2
  prints 'upgrade with replicas=3' kubectl logs job/trivet-prepare
}

case_manifests() {
  NAMESPACE=$namespace PROTECTION=tls.existingSecret=trivet-secret,auth.existingSecret=trivet-secret
  page 'Your own Secret'
  page 'Without Helm' 1
  eventually voters 3
  not client get key
  use_tls tls.crt token
  put colour blue
  back_up
  page 'Without Helm' 3
  has colour blue
}

# With mutual TLS, a root token and an arbitrary user.
case_secure() {
  local pods
  issue_member
  issue client extendedKeyUsage=clientAuth
  secret root --from-literal token=the-first-root-token-of-this-test
  give ca.crt client.{crt,key}
  install_chart --set tls.existingSecret=member,tls.clientSecret=client,auth.existingSecret=root \
    --set=podSecurityContext.{runAsUser,runAsGroup,fsGroup}=1000680000
  helm test trivet
  scheme=https credentials=(--cacert /tmp/ca.crt --cert /tmp/client.crt --key /tmp/client.key)
  prints 'user name is empty' not client get key
  credentials+=(--user root:the-first-root-token-of-this-test)
  start_writer
  back_up

  pods=$(pod_ids)
  upgrade --set config.limits.max_value=2MiB,replicas=4
  not prints "${pods// /|}" pod_ids 2> /dev/null
  lose trivet-1
  eventually voters 4
  stop_writer

  say "a new certificate and token"
  issue_member
  secret root --from-literal token=the-second-root-token-of-this-test
  kubectl annotate pod -l app=trivet renewed=yes # or the kubelet takes a minute
  credentials+=(--user root:the-second-root-token-of-this-test)
  eventually prints 'raft.tls has new files' kubectl logs trivet-0
  no_write_lost
  no_restarts
}

# On a running cluster.
case_tls() {
  install_open
  start_writer
  page 'Secure a running cluster' 1
  stop_writer
  use_generated
  start_writer
  page 'Secure a running cluster' 2
  stop_writer
  scheme=http credentials=()
  not client get key
  no_restarts
}

# From the generated Secret to one of another CA.
case_authority() {
  install_chart
  issue_member
  use_generated
  cat generated/ca.crt ca.crt > both.crt
  use_tls both.crt generated/token
  start_writer
  refused tls.optional=true upgrade --set tls.existingSecret=member
  upgrade --set tls.optional=true,trustNetwork=true
  upgrade --set tls.existingSecret=member
  upgrade --set tls.optional=false,trustNetwork=false
  stop_writer
}

case_volumes() {
  install_open
  start_writer
  page 'One volume is lost'
  eventually voters 3
  say "it votes again"
  stop_writer

  lose trivet-1 trivet-2
  eventually prints 'exec -it POD -- trivet takeover' kubectl describe pod trivet-1
  ready 0
  page 'Two volumes are lost' <<< $'trivet-1,trivet-2\nyes'
  eventually voters 3
  no_write_lost
  no_restarts
}

case_backup() {
  install_chart
  use_generated
  put colour blue
  back_up
  lose trivet-{0,1,2}
  eventually prints 'delete configmap trivet-formed' kubectl describe pod trivet-0
  ready 0
  no_restarts

  page 'From a backup' 1
  BACKUP=$(kubectl exec trivet-volume -- ls /var/lib/trivet | grep '\.trivet$' | tail -1)
  page 'From a backup' 2
  page 'From a backup' 3
  has colour blue
  upgrade --set replicas=1

  lose trivet-0
  eventually prints 'trivet init' kubectl logs trivet-0
  page 'All volumes are lost'
  has colour ''
}

case_archive() {
  local last
  start_s3
  age-keygen -o key.txt
  give key.txt
  URL=s3://backups/trivet PUBLIC=$(age-keygen -y key.txt)
  install_chart
  use_generated
  page 'Back up'
  eventually archive verify $URL --identity /tmp/key.txt
  eventually client user add ann:password
  put colour blue
  REVISION=$(revision)
  put colour red
  last=$(revision)
  eventually archive extract $URL /tmp/last.trivet --revision "$last" --identity /tmp/key.txt
  TIMELINE=$(archive list $URL | grep -oP 'timeline \K[^\s:,]+')

  page 'From the archive' 1
  kubectl create secret generic trivet-key --from-file key.txt
  not install_chart --values values.yaml --timeout 10s \
    --set "restore.identitySecret=trivet-key,restore.timeline=$TIMELINE,restore.revision=$REVISION"
  eventually prints 'restore.tokens=keep.*ann' kubectl logs trivet-0 -c restore
  page 'From the archive' 1
  kubectl delete secret trivet-key
  sed -i 's/^restore:$/&\n  tokens: keep/' values.yaml
  page 'From the archive' 2
  prints ann client user list
  has colour blue
  [ "$(revision)" -gt "$last" ] || fail "revisions are used again"
  no_restarts

  # The restore values are still set.
  put colour green
  lose trivet-0
  eventually voters 3
  prints 'nothing is restored' kubectl logs trivet-0 -c restore
  has colour green
}

revision() { client get colour -w json | jq .header.revision; }

# From the last release's manifests.
case_adopt() {
  git -C "$root" show "$old_commit":dist/kubernetes{-backups,}.yaml | with_image | kubectl apply -f -
  eventually ready 3
  start_writer
  back_up
  page 'Without Helm' 2
  stop_writer
  PROTECTION=trustNetwork=true page 'Without Helm' 3
  prints Bound kubectl get pvc trivet-backups
  prints '(\.svc:8080.*){3}' client member list
  upgrade --set replicas=4
  lose trivet-1
  eventually voters 4
  no_write_lost
}

case_migrate() {
  local copy
  OLD=http://$(tools_address):2379
  give "$(command -v etcd)"
  serve ./etcd --listen-client-urls "$OLD" --advertise-client-urls "$OLD"
  eventually tools /tmp/etcdctl --endpoints "$OLD" put colour blue
  install_chart
  use_generated
  page 'Move from an etcd chart' 1 > copy.log 2>&1 &
  copy=$!
  eventually prints 'all records are copied' cat copy.log
  page 'Move from an etcd chart' 2
  wait $copy
  page Upgrade
  has colour blue
  put colour red
}

case_argo() {
  argo_sync --set replicas=1
  unformed
  eventually prints 'helm template.*trivet init' kubectl logs trivet-0
  kubectl exec trivet-0 -- trivet init
  argo_post_sync
  argo_sync --set replicas=3
  argo_post_sync
  voters 3
  kubectl get configmap trivet-formed
  render --set trustNetwork=true --no-hooks | kubectl diff -f -

  say "a certificate that cert-manager has yet to issue"
  render --set trustNetwork=true,tls.optional=true,tls.certManager.issuerRef.name=ca | documents '/hook: .*pre-upgrade/' | run_hook

  lose trivet-{0,1,2}
  argo_sync --set replicas=3
  unformed
}

# Argo CD only renders the chart, and cannot tell an install from an upgrade. So each sync runs the hooks of both.
argo_sync() {
  render --set trustNetwork=true "$@" > all.yaml
  documents '/hook: .*pre-(install|upgrade)/' < all.yaml | run_hook
  documents '!/helm.sh\/hook/' < all.yaml | kubectl apply -f -
}

argo_post_sync() {
  kubectl rollout status statefulset trivet --timeout 3m
  documents '/hook: .*post-/ && !/hook-weight/' < all.yaml | run_hook
  documents '/hook-weight/' < all.yaml | kubectl replace --force -f -
}

run_hook() {
  local job
  job=$(kubectl create -f - -o name)
  kubectl wait "$job" --for condition=Complete --timeout 3m
  kubectl delete "$job"
}
