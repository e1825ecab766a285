#!/bin/bash
# prepare.sh ARGUMENT…: the hook before an upgrade. It fails if the upgrade would cost the quorum, and runs trivet with these arguments
# if the cluster can be prepared. It asks the probes' port, as TLS and tokens may be what the upgrade changes.
#
# NAME and REPLICAS are those of the upgrade, and PODS is its "trivet.rollout". FORM is as in the nodes.
set -u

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
pods=$(grep -c -- '- {id: ' /etc/trivet/trivet.yaml)
[ "$(cat /etc/trivet/pods 2> /dev/null)" != "$PODS" ] || PODS= # no pod restarts
[ -n "$PODS" ] || [ "$REPLICAS" -ne "$pods" ] || exec trivet "$@"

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
1. kubectl patch statefulset $NAME --type merge --patch '{"spec": {"updateStrategy": {"rollingUpdate": null}}}'
2. Repeat the upgrade with --set updateStrategy=OnDelete
3. kubectl delete pod $missing
4. When all pods are ready, upgrade with --set updateStrategy=RollingUpdate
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
exec trivet "${@/--previous=*/--previous=/run/trivet/goal/trivet.yaml}" # still checks the configuration
