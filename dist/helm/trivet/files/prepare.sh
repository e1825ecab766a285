#!/bin/bash
# prepare.sh ARGUMENT…: the hook before an upgrade. It fails if the upgrade would leave a node down or cost the quorum, and runs trivet with
# these arguments if the cluster can be prepared. It asks the probes' port, as TLS and tokens may be what the upgrade changes.
#
# NAME and REPLICAS are those of the upgrade, PODS is its "trivet.rollout", and OVERRIDES its "trivet.overrides". FORM is "false" once the
# cluster has formed. CERT_MANAGER is set if that issues the certificate.
set -u
goal=/run/trivet/goal/trivet.yaml

# cert-manager is asked for the first certificate only after this hook.
awaits_certificate() { [ -n "${CERT_MANAGER:-}" ] && [ ! -e /run/trivet/tls/tls.crt ]; }

# The new image's verdict on the new configuration and Secrets.
check() {
  local options stand_in=/tmp/certs/$NAME-0
  read -ra options <<< "$OVERRIDES"
  if awaits_certificate; then
    trivet certs /tmp/certs --config $goal > /dev/null
    options+=(--set={http,raft}.tls.{"certificate=$stand_in.crt","key=$stand_in.key"} --set=raft.tls.{ca=/tmp/certs/ca.crt,"allowed_names=$NAME-0"})
  fi
  trivet server --check --config $goal --set "node_id=$NAME-0" "${options[@]}"
}

# raft_tls FILE: prints none, optional or required.
raft_tls() {
  case $(sed -n '/^raft:/,/^[a-z]/p' "$1") in
    *' optional: true'*) echo optional ;;
    *' tls:'*) echo required ;;
    *) echo none ;;
  esac
}

# Whether TLS keeps a node with the new configuration from connecting to those that run.
is_cut_off() {
  case $(raft_tls /etc/trivet/trivet.yaml)-$(raft_tls $goal) in
    none-required | required-none) true ;;
    none-* | *-none | optional-optional) false ;;
    *) awaits_certificate || [[ $(trivet status --config $goal 2>&1) = *'CA that is not known'* ]] ;;
  esac
}

# state ORDINAL: prints ready, down or unknown.
state() {
  # shellcheck disable=SC2016  # for the inner shell
  response=$(timeout 3 bash -c 'exec 3<> "/dev/tcp/$0/8081" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && cat <&3' \
    "$NAME-$1.$NAME-nodes" 2> /dev/null)
  if [ $? -eq 124 ]; then echo unknown; elif [[ $response == HTTP/1.?\ 200* ]]; then echo ready; else echo down; fi
}

# Prints a pod that is down, if the quorum is lost while Kubernetes restarts another. It restarts them from the highest ordinal down, and
# waits only for those above. Fewer than three voters lose their quorum in any restart.
obstacle() {
  local voters=$((REPLICAS < pods ? REPLICAS : pods)) down=() i
  # The last pods may be observers that have never started.
  while ((voters > 0)) && [ "${states[voters - 1]}" != ready ]; do ((voters--)); done
  for ((i = 0; i < voters && voters > 2; i++)); do
    if [ "${states[i]}" != ready ]; then
      down+=("$NAME-$i")
    elif ((voters - 1 - ${#down[@]} <= voters / 2)); then
      echo "${down[*]}" && return
    fi
  done
}

[ -e /etc/trivet/trivet.yaml ] || exec trivet "$@"
if ! check; then
  echo "The nodes would not start, so the upgrade has changed none. Check its values, image and Secrets (docs/statefulset.md)."
  exit 3
fi
pods=$(grep -c -- '- {id: ' /etc/trivet/trivet.yaml)
[ "$(cat /etc/trivet/pods 2> /dev/null)" != "$PODS" ] || PODS= # no pod restarts
[ -n "$PODS" ] || [ "$REPLICAS" -ne "$pods" ] || exec trivet "$@"

# The last pod restarts first. If it is down, the ConfigMap may be that of a failed upgrade, which this one undoes.
if ((pods > 1 || REPLICAS > 1)) && [ "$(state $((pods - 1)))" != down ] && is_cut_off; then
  cat << END
A restarted node could not reach the others, as TLS or its CA changes while members require it. So the upgrade has changed none.
Go through an upgrade with a certificate and tls.optional=true,trustNetwork=true: see "Secure a running cluster" in docs/statefulset.md.
END
  exit 3
fi

served_at=0
while :; do
  states=()
  for ((i = 0; i < pods; i++)); do states+=("$(state $i)"); done
  if [[ ${states[*]} != *ready* ]]; then
    ((SECONDS - served_at < 10)) || break # no election takes that long
  else
    served_at=$SECONDS
    missing=${PODS:+$(obstacle)}
    [ -n "$missing" ] || exec trivet "$@"
    [ -n "${is_told:-}" ] || cat << END
Not ready: $missing. The upgrade waits, as Kubernetes would restart other pods first, and the cluster would lose its quorum.
If this upgrade is what mends them, they must restart first (docs/statefulset.md):
1. Repeat the upgrade with --set updateStrategy=OnDelete
2. kubectl delete pod $missing
3. When all pods are ready, upgrade with --set updateStrategy=RollingUpdate
END
    is_told=yes
    [ $SECONDS -lt 60 ] || exit 3 # a pod that only restarts is back by now
  fi
  sleep 1
done

if [[ ${states[*]} = *unknown* ]]; then
  echo "Not all pods respond at port 8081, so it is not known whether the cluster serves."
  exec trivet "$@"
elif [ "$REPLICAS" -lt "$pods" ] && [ "${FORM:-}" = false ]; then
  echo "No pod is ready, and a cluster cannot shrink without its quorum. First bring that back: upgrade with replicas=$pods."
  exit 3
fi
echo "No pod is ready, so there is no cluster to prepare."
