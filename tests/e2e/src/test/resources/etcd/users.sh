# How users and roles are set up with etcdctl, right and wrong. ENDPOINTS has the cluster. A busy machine needs longer than the
# 2 s that etcdctl gives a login, and the 5 s that it gives a command.
export ETCDCTL_API=3
run() {
  echo "\$ $*"
  timeout --kill-after=5 60 etcdctl --dial-timeout=50s --command-timeout=50s --endpoints="$ENDPOINTS" "$@" 2>&1 | grep -av '^{"level":"warn"'
}

run auth enable
run user list
run user add root:rootpw
run user add root:rootpw
run user add alice --new-user-password=apw
run user add bob:bpw
run user add nopass --no-password
run role add readers
run role add readers
run role add writers
run role add ""
run role grant-permission readers read foo
run role grant-permission readers read --prefix dir/
run role grant-permission readers readwrite foo
run role grant-permission readers read --from-key z
run role grant-permission readers read a c
run role grant-permission writers write w
run role grant-permission writers readwrite --prefix all/
run role grant-permission writers readwrite --prefix ""
run role grant-permission none read foo
run role get readers
run role get writers
run role get none
run role revoke-permission readers nokey
run role revoke-permission readers a c
run role revoke-permission none a
run role revoke-permission writers --prefix ""
run role get readers
run user grant-role alice readers
run user grant-role alice readers
run user grant-role alice none
run user grant-role none readers
run user grant-role bob writers
run user get alice
run user get alice --detail
run user get none
run user revoke-role alice writers
run user revoke-role none writers
run role delete none
run user delete none
run --user alice:apw put foo before
run auth enable
run auth enable
run user list
run get foo
run put foo bar
run --user root:rootpw put foo bar
run --user root:wrong put foo bar
run --user none:wrong put foo bar
run --user nopass: get foo
run --user alice:apw get foo
run --user alice:apw put foo 2
run --user alice:apw put w 2
run --user alice:apw get --prefix dir/
run --user alice:apw get --prefix di
run --user alice:apw get --from-key zz
run --user alice:apw get --prefix ""
run --user alice:apw del foo
run --user bob:bpw get w
run --user bob:bpw put w 3
run --user bob:bpw put --prev-kv w 4
run --user bob:bpw del --prev-kv w
run --user bob:bpw del w
run --user bob:bpw put all/1 3
run --user bob:bpw get all/1
run --user bob:bpw user list
run --user bob:bpw user get bob
run --user bob:bpw user get alice
run --user bob:bpw role get writers
run --user bob:bpw role get readers
run --user bob:bpw user add eve:x
run --user bob:bpw auth disable
run --user root:rootpw user list
run --user root:rootpw role list
run --user root:rootpw user grant-role alice root
run --user alice:apw user list
run --user root:rootpw user revoke-role alice root
run --user alice:apw user list
run --user root:rootpw user delete root
run --user root:rootpw user revoke-role root root
run --user root:rootpw role delete root
run --user root:rootpw role delete writers
run --user root:rootpw user get bob
run --user bob:bpw put all/1 3
run --user root:rootpw user passwd bob --interactive=false <<< newpw
run --user bob:bpw put all/1 3
run --user bob:newpw get all/1
run --user root:rootpw role revoke-permission readers foo
run --user alice:apw put foo 2
run --user root:rootpw user delete alice
run --user alice:apw put foo 2
run --user root:rootpw auth enable
run --user root:rootpw auth disable
run put foo free
run user delete root
run role delete root
run auth enable
run auth disable
run user list
run role list
