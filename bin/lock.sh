# shellcheck shell=bash disable=SC2154  # name
# How bin/trivet ends the command of lock or exec when their JVM is killed.

# Ends what has this in its environment, and is of this session. There is nothing when the JVM has come to its end.
end_job() {
  local signal processes
  set +o noglob
  for signal in TERM KILL; do
    processes=$(processes_with "$1")
    [ -n "$processes" ] || return 0
    [ $signal = KILL ] || echo "$name: its JVM was killed, so the command is terminated" >&2
    # shellcheck disable=SC2086  # several
    kill -s $signal $processes 2> /dev/null || true
    sleep 1
  done
}

processes_with() {
  local process session
  session=$(session_of $$)
  { grep -lsF -- "$1" /proc/[0-9]*/environ || true; } | while IFS=/ read -r _ _ process _; do
    if [ "$(session_of "$process")" = "$session" ]; then echo "$process"; fi
  done
}

session_of() {
  local stat
  { stat=$(< "/proc/$1/stat"); } 2> /dev/null || return 0
  # shellcheck disable=SC2086  # behind the name: state, parent, group, session
  set -- ${stat##*) }
  echo "$4"
}
