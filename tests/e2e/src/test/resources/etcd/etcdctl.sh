# What people do with etcdctl. The cluster is in ETCDCTL_ENDPOINTS; etcdctl.txt has the output.
set -euo pipefail
# A busy machine needs longer than the 2 s that etcdctl gives a login, and the 5 s that it gives a command.
etcdctl() { timeout --kill-after=5 60 etcdctl --dial-timeout=50s --command-timeout=50s "$@"; }
export -f etcdctl
# until_prints TEXT COMMAND…: repeats a command until its output contains the text
until_prints() { until "${@:2}" | grep -qF -- "$1"; do sleep 0.1; done; }
folder=$(mktemp -d)
trap 'pkill -P "$(jobs -p | paste -sd,)" || true; rm -r "$folder"' EXIT

echo "# keys"
etcdctl put shop/a one
etcdctl put shop/b two
printf 'three\nlines\n\n' | etcdctl put shop/c
etcdctl get shop/a
etcdctl get shop/c --print-value-only
etcdctl get --prefix shop/ --keys-only
etcdctl get --prefix shop/ --sort-by=MODIFY --order=DESCEND --limit=2 --print-value-only
etcdctl get shop/b --from-key --keys-only
etcdctl get shop/a shop/c
etcdctl get missing
revision=$(etcdctl get shop/a -w json | grep -o '"revision":[0-9]*' | cut -d: -f2)
etcdctl put shop/a 1 --prev-kv
etcdctl get shop/a --rev="$revision"
etcdctl del shop/c --prev-kv
etcdctl del --prefix nothing/

echo "# transactions"
etcdctl txn << 'END'
value("shop/a") = "1"
version("shop/z") = "0"

put shop/z new
get shop/a

get shop/b

END
etcdctl txn << 'END'
create("shop/z") = "0"

put shop/z again

get shop/z
del shop/z

END

echo "# watches"
etcdctl watch --prefix shop/ --rev=$((revision + 1)) --prev-kv > "$folder/watch" &
etcdctl watch shop/b -- sh -c 'echo "$ETCD_WATCH_KEY is $ETCD_WATCH_VALUE"' > "$folder/run" &
until_prints new cat "$folder/watch"
until grep -qs is "$folder/run"; do etcdctl put shop/b 2 > /dev/null; sleep 0.1; done
grep -m1 is "$folder/run"
head -13 "$folder/watch"

echo "# leases"
lease=$(etcdctl lease grant 10 | cut -d' ' -f2)
etcdctl put session here --lease="$lease"
etcdctl lease keep-alive "$lease" > "$folder/alive" &
keeper=$!
until [ "$(wc -l < "$folder/alive")" -ge 2 ]; do sleep 0.1; done
etcdctl get session --print-value-only
etcdctl lease timetolive "$lease" --keys | sed 's/.*attached/attached/'
pkill -P $keeper; wait $keeper || true
until [ -z "$(etcdctl get session)" ]; do sleep 0.1; done
etcdctl lease timetolive "$lease" | sed 's/.*already/already/'
lease=$(etcdctl lease grant 600 | cut -d' ' -f2)
etcdctl put session there --lease="$lease"
etcdctl lease keep-alive --once "$lease" | sed 's/.*keepalived/keepalived/; s/(59.)/(600)/'
etcdctl lease list | grep -c "$lease"
etcdctl lease revoke "$lease" | sed 's/.*revoked/revoked/'
etcdctl get session

echo "# locks"
etcdctl put counter 0
for _ in 1 2 3 4 5; do
  etcdctl lock printer -- bash -c 'n=$(etcdctl get counter --print-value-only); etcdctl put counter $((n + 1))' &
  lockers+=($!)
done
wait "${lockers[@]}"
etcdctl get counter --print-value-only
etcdctl get --prefix printer/ --keys-only

echo "# elections"
etcdctl elect boss ann > "$folder/ann" &
ann=$!
until_prints ann cat "$folder/ann"
etcdctl elect boss ben > "$folder/ben" &
until [ "$(etcdctl get --prefix boss/ --print-value-only | wc -l)" = 2 ]; do sleep 0.1; done
etcdctl elect --listen boss > "$folder/listener" &
until_prints ann cat "$folder/listener"
pkill -INT -P $ann; wait $ann || true
until_prints ben cat "$folder/ben"
until_prints ben cat "$folder/listener"
grep -v / "$folder/listener"

echo "# the cluster"
etcdctl compaction $((revision + 1)) | sed 's/[0-9]*$/N/'
etcdctl get shop/a --rev="$revision" 2>&1 | grep -m1 -o 'mvcc: [a-z ]*' || true
etcdctl endpoint health 2>&1 | grep -c 'is healthy'
etcdctl endpoint status | grep -c ', true,'
etcdctl member list | grep -c started
etcdctl alarm list
etcdctl defrag | grep -c Finished
