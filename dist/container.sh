# shellcheck shell=bash disable=SC2154  # debian and work
# Boots the Debian in $debian with its own systemd, in a new control group and without a network. Changes no service of this machine.

nspawn=
init=
group=trivet-check-$$
cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || true

# The tree's own systemd-nspawn, with the tree's libraries: this machine need not have it.
boot() {
  local libraries
  libraries=$(echo "$debian"/usr/lib/*-linux-gnu)
  mkdir -p "$cgroups/$group"
  (
    echo "$BASHPID" > "$cgroups/$group/cgroup.procs"
    SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 SYSTEMD_NSPAWN_LOCK=0 exec "$libraries"/ld-linux-*.so.? --library-path "$libraries:$libraries/systemd" \
      "$debian/usr/bin/systemd-nspawn" --directory "$debian" --machine "$group" --boot --private-network --register=no --keep-unit \
      --console=pipe
  ) > "$work/nspawn.log" 2>&1 < /dev/null &
  nspawn=$!
  eventually "systemd does not boot" has_booted
}

has_booted() {
  cat "$work/nspawn.log"
  init=$(pgrep --parent "$nspawn" --exact systemd) && [[ $(inside systemctl is-system-running) =~ running|degraded ]]
}

# inside COMMAND…: as root in the container, without a terminal or this shell's environment.
inside() {
  nsenter --target "$init" --all env --ignore-environment PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 "$@" < /dev/null
}

# halt SIGNAL: RTMIN+4 shuts down in order.
halt() {
  [ -n "$nspawn" ] || return 0
  kill -s "$1" "${init:-$nspawn}" 2> /dev/null || true
  wait "$nspawn" || true
  nspawn='' init=''
  # With version 1 of control groups, systemd-nspawn makes a twin of the group.
  find "$cgroups/$group" "/sys/fs/cgroup/systemd/$group" -depth -type d -delete 2> /dev/null || true
}

# eventually MESSAGE COMMAND…: repeats a command until it succeeds, for two minutes at most.
eventually() {
  local deadline=$((SECONDS + 120))
  until "${@:2}" > "$work/last" 2>&1; do
    [ $SECONDS -lt $deadline ] || fail "$1: $(cat "$work/last")"
    sleep 0.2
  done
}
