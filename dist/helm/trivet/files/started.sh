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
