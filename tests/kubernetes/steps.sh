# shellcheck shell=bash disable=SC2154  # the variables of run
# What the cases are made of.

chart=dist/helm/trivet
scheme=http credentials=()

say() { echo "pods: [$((SECONDS / 60)):$(printf %02d $((SECONDS % 60)))] $1"; }

# same WHAT EXPECTED ACTUAL
same() { [ "$2" = "$3" ] || fail "$1: expected '$2', but got '$3'"; }

# prints REGEX COMMAND…
prints() {
  local output
  output=$("${@:2}" 2>&1) && [[ $output =~ $1 ]] && return
  echo "expected '$1' of ${*:2}, but got: $output" >&2 && return 1
}

not() { ! "$@"; }

# eventually COMMAND…: repeats it until it succeeds, for three minutes at most.
eventually() {
  local deadline=$((SECONDS + 180)) output
  until output=$("$@" 2>&1); do
    [ $SECONDS -lt $deadline ] || fail "waited in vain for $*: $output"
    sleep 2
  done
}

# page HEADING [N]: runs the Nth block of commands in a section of the manual's page.
page() {
  local commands
  commands=$(awk -v heading="$1" -v n="${2:-1}" '
    /^```$/ {inside = 0}
    inside {print; next}
    sub(/^#+ /, "") {section = $0}
    /^```sh$/ && section == heading {inside = ++count == n}' "$root/docs/statefulset.md")
  [ -n "$commands" ] || fail "the page has no such commands: $*"
  say "the page: $*"
  eval "$commands"
}

# ---------------------------------------------------------------- the release

# Both lower the CPU requests, so that five nodes fit on two cores.
with_image() { sed -E "s,(image: \"?)trivet:,\1$REPOSITORY:,; s/cpu: 500m/cpu: 100m/"; }
helm() {
  case $1 in install | template) set -- "$@" --set resources.requests.cpu=100m ;; esac
  command helm "$@"
}

install_chart() { say "install $*" && helm install trivet $chart --set "image.repository=$REPOSITORY" --wait "$@" > /dev/null; }
install_open() { install_chart --set trustNetwork=true "$@"; }
upgrade() { say "upgrade $*" && helm upgrade trivet $chart --reuse-values --wait "$@" > /dev/null; }
render() { helm template trivet $chart --set "image.repository=$REPOSITORY" "$@"; }

# times_out COMMAND…: Helm applies a change, and waits in vain for the pods. Its timeout also limits the first hook, which
# a busy machine delays. So the command is repeated with a longer one until that hook has passed.
times_out() {
  local seconds output
  for seconds in 15 30 60 120; do
    output=$(not "$@" --timeout ${seconds}s 2>&1) || fail "it has succeeded: $*"
    [[ $output = *'Job in progress'* ]] || break
    say "the first hook took over $seconds s"
  done
  prints 'StatefulSet/[^ ]+ not ready' echo "$output"
}

# refused REGEX COMMAND…: an upgrade fails with this in Helm's error or in its first hook's log, and changes nothing.
refused() {
  local before output
  before=$(release_state)
  kubectl delete job trivet-prepare --ignore-not-found --cascade foreground > /dev/null
  output=$(not "${@:2}" 2>&1 > /dev/null) || fail "it was not refused: ${*:2}"
  prints "$1" echo "$output $(kubectl logs job/trivet-prepare 2>&1 || true)"
  same "the release after ${*:2}" "$before" "$(release_state)"
}

release_state() { pod_ids && kubectl get statefulset,configmap trivet -o json | jq -c '[.items[] | .spec // .data]' | sha256sum; }
generated() { kubectl get secret trivet-generated -o jsonpath='{.data}'; }

# The first pod waits for "trivet init", and no Job is about to run it.
unformed() {
  eventually prints 'trivet init' kubectl logs trivet-0
  if kubectl get job trivet-init &> /dev/null; then kubectl wait job/trivet-init --for condition=Complete --timeout 2m; fi
  prints '"state" *: *"new"' kubectl exec trivet-0 -- cat /var/lib/trivet/data/node.json
  ready 0
}

use_namespace() {
  kubectl create namespace "$1"
  kubectl label namespace "$1" "trivet-test=$id" pod-security.kubernetes.io/{enforce,warn}=restricted
  kubectl config set-context --current --namespace "$1"
  eventually kubectl get serviceaccount default
} > /dev/null

ready() { same "ready pods" "$1" "$(kubectl get pod -l app=trivet --no-headers | grep -c '1/1 *Running' || true)"; }
pod_ids() { kubectl get pod -l app=trivet -o jsonpath='{.items[*].metadata.uid}'; }
no_restarts() { same restarts 0 "$(kubectl get pod -o json | jq '[.items[].status.containerStatuses[]?.restartCount] | add')"; }

# voters N: there are N members, and all vote.
voters() {
  local members
  ready "$1"
  members=$(kubectl exec trivet-0 -- trivet member list)
  same "members and voters in $members" "$1 $1" "$(grep -c :8080 <<< "$members") $(grep -cE ' (leader|follower) ' <<< "$members")"
}

# lose POD…: all at the same time.
lose() {
  say "lose $*"
  kubectl delete pvc "${@/#/data-}" --wait=false
  delete_pods "$@"
}

# delete_pods ARGUMENT…: kubectl's own wait can mistake a pod's replacement for it, and then never ends.
delete_pods() {
  local old
  old=$(kubectl get pod "$@" -o custom-columns=:metadata.uid --no-headers | paste -sd '|')
  kubectl delete pod "$@" --wait=false
  eventually not prints "$old" pod_ids
}

back_up() {
  kubectl create job backup-now --from cronjob/trivet-backup
  kubectl wait job/backup-now --for condition=Complete --timeout 2m
  kubectl delete job backup-now
}

report() {
  local pod
  kubectl get pod,job,pvc,configmap
  kubectl get event --field-selector type=Warning
  for pod in $(kubectl get pod -o name); do kubectl logs "$pod" --all-containers --prefix --tail 40; done
}

# ---------------------------------------------------------------- clients and other servers

# They run in one pod of another namespace, from this machine's programs, so no further image is needed.
start_tools() {
  use_namespace "$id"
  kubectl run tools --image "$REPOSITORY:$TAG" --override-type strategic --overrides '{"spec": {"terminationGracePeriodSeconds": 1,
    "containers": [{"name": "tools", "command": ["sleep", "infinity"], "securityContext": {"runAsNonRoot": true,
    "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}}]}}'
  kubectl wait pod/tools --for condition=Ready --timeout 5m
  give "$(command -v etcdctl)" "$here/writer"
}

tools() { kubectl --namespace "$id" exec tools -- "$@"; }
tools_address() { kubectl --namespace "$id" get pod tools -o jsonpath='{.status.podIP}'; }
# shellcheck disable=SC2016  # for the shell in the pod
serve() { tools sh -c 'cd /tmp; "$@" > "$1.log" 2>&1 &' sh "$@"; }

# give FILE…: copies them to /tmp there.
give() {
  local file
  for file in "$@"; do kubectl --namespace "$id" cp "$(readlink -f "$file")" "tools:/tmp/${file##*/}"; done
}

endpoint() { echo "--endpoints=$scheme://trivet.$namespace.svc:8080"; }
client() { tools /tmp/etcdctl "$(endpoint)" "${credentials[@]}" "$@"; }
put() { eventually client put "$@"; }
has() { eventually prints "^$2\$" client get "$1" --print-value-only; }

# use_tls CA TOKEN: the files with which clients connect from here on.
use_tls() {
  cp "$1" "$namespace.crt"
  give "$namespace.crt"
  scheme=https credentials=(--cacert "/tmp/$namespace.crt" --user "root:$(< "$2")")
}

# In a directory of its own, as "issue" has another ca.crt.
use_generated() {
  mkdir -p generated
  (cd generated && page Install 2)
  use_tls generated/ca.crt generated/token
}

start_writer() {
  tools rm -f "/tmp/$namespace.stop"
  tools /tmp/writer "$namespace" "$(endpoint)" "${credentials[@]}" > "$namespace.acknowledged" &
  writer=$!
  eventually test -s "$namespace.acknowledged"
}

stop_writer() {
  tools touch "/tmp/$namespace.stop"
  wait "$writer" || fail "a write has failed"
  no_write_lost
}

# Asks each node.
no_write_lost() {
  local pod
  for pod in $(kubectl get pod -l app=trivet -o jsonpath='{.items[*].metadata.name}'); do
    eventually keys_of "$pod"
    same "writes that $pod lacks" "" "$(grep -vxFf keys "$namespace.acknowledged" || true)"
  done
}

keys_of() { tools /tmp/etcdctl --endpoints "$scheme://$1.trivet-nodes.$namespace.svc:8080" "${credentials[@]}" get w/ --prefix --keys-only > keys; }

# An S3 server with the bucket "backups". Its variables go to archive.env.
start_s3() {
  printf '%s\n' "AWS_ENDPOINT_URL=http://$(tools_address):8333" AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test-secret > archive.env
  mapfile -t aws < archive.env
  give "$(command -v weed)"
  serve env "${aws[@]}" ./weed server -dir=/tmp -ip=127.0.0.1 -ip.bind=0.0.0.0 -s3 -master.telemetry=false -master.peers=none \
    -master.volumeSizeLimitMB=64 -volume.max=100 -volume.minFreeSpace=0
  eventually prints ' 201 ' tools bash -c 'exec 3<> /dev/tcp/127.0.0.1/8888; printf "POST /buckets/backups/ HTTP/1.0\r\n\r\n" >&3; cat <&3'
  eventually tools bash -c ': < /dev/tcp/127.0.0.1/8333'
}

archive() { tools env "${aws[@]}" trivet archive "$@"; }

# issue SECRET EXTENSION…: creates or renews a certificate from ca.crt, and its Secret.
issue() {
  local extensions=("${@:2}" basicConstraints=CA:FALSE) new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90)
  [ -e ca.crt ] || "${new[@]}" -subj /CN=ca -keyout ca.key -out ca.crt
  "${new[@]}" -subj "/CN=$1" -CA ca.crt -CAkey ca.key -keyout "$1.key" -out "$1.crt" "${extensions[@]/#/-addext=}"
  secret "$1" --from-file "ca.crt,tls.crt=$1.crt,tls.key=$1.key"
}

# With the names that cert-manager would be asked for.
issue_member() {
  local names
  names=$(render --set trustNetwork=true,tls.certManager.issuerRef.name=ca --show-only templates/certificate.yaml | sed -n 's/"//g; s/^    - /DNS:/p' | paste -sd,)
  issue member "subjectAltName=$names" extendedKeyUsage=serverAuth,clientAuth
}

secret() { kubectl create secret generic "$@" --dry-run=client -o yaml | kubectl apply -f -; }
