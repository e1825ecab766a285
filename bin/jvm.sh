# shellcheck shell=bash disable=SC2154  # root, name and failed
# How bin/trivet runs its JVM, so that scripts can trust standard output and the exit code. Launcher.java is the other side.
#
# A JVM prints logs, thread dumps and crash reports to descriptor 1. So that becomes standard error, and data gets another one.
# A JVM that fails exits with 1, which is an answer of the key commands. So their JVM runs beside this shell, which corrects the code.

is_open() { { true 9>&"$1"; } 2> /dev/null; }

# The JVM would take the first file that it opens for a stream that is closed. Input and output stay unusable.
true 9>&2 || exec 2> /dev/null
is_open 0 || exec 0> /dev/null
is_open 1 || exec 1< /dev/null

# Sets free to an unused descriptor. An argument such as /dev/fd/3 may name one of the caller's.
find_free() {
  free=3
  while is_open "$free"; do free=$((free + 1)); done
}

# exec_jvm JAVA ARGUMENT…: replaces this shell.
exec_jvm() {
  local free
  find_free
  eval "exec $free>&1 1>&2"
  set -- "$1" "-Dtrivet.output=$free" "${@:2}"
  exec "$@"
}

# check_jvm JAVA ARGUMENT…: fails, with the JVM's reason, if it cannot start.
check_jvm() {
  local said
  said=$("$1" --dry-run "${@:2}" 2>&1 < /dev/null) && return
  echo "$said" >&2
  jvm_failed
}

jvm_failed() { fail "the JVM failed; check TRIVET_JAVA_OPTS, the memory limit and the working directory"; }

# run_beside JAVA ARGUMENT…: runs a JVM, passes on the signals that come, and sets code to its exit code, or to nothing if
# the JVM itself has failed with 1.
run_beside() {
  local free jvm signal quit=''
  interrupted=
  find_free
  # A command reads this line before it exits with 1. The second way needs a temporary file before bash 5.1.
  if [ -e /dev/fd/0 ]; then eval "exec $free< <(echo)"; else eval "exec $free<<< ''"; fi
  # Without job control, what runs in the background ignores Ctrl-C and Ctrl-\ unless it has had a trap for them (bash 4.4).
  (
    trap : INT QUIT
    exec_jvm "$1" "-Dtrivet.receipt=$free" "${@:2}"
  ) <&0 &
  jvm=$!
  # shellcheck disable=SC2064  # this signal and this process
  {
    for signal in HUP QUIT TERM USR1 USR2 ALRM; do
      trap "kill -s $signal $jvm || true" "$signal"
    done
    if is wrapper; then # a JVM keeps SIGQUIT for itself
      trap "quit=yes; kill -s VTALRM $jvm || true" QUIT
      trap "interrupted=yes; kill -s INT $jvm || true" INT
      # Bash may lose the JVM's code if a trap comes just as it exits. So only a lock's command gets the frequent SIGWINCH.
      trap "kill -s WINCH $jvm || true" WINCH
    else # for any bash
      trap "interrupted=yes; kill -s TERM $jvm || true" INT
    fi
  }
  { # A trap ends wait too, with a code above 128.
    wait_for "$jvm"
    while [ "$code" -gt 128 ] && kill -0 "$jvm"; do wait_for "$jvm"; done
    trap '' HUP INT QUIT TERM USR1 USR2 ALRM WINCH
    [ "$code" -le 128 ] || wait_for "$jvm"
  } 2> /dev/null
  if ! is wrapper && [ "$code$interrupted" = 143yes ]; then code=130; fi
  [ "$code$quit" != $((128 + 26))yes ] || code=$((128 + 3)) # SIGVTALRM has ended it in place of SIGQUIT
  if [ "$code" -eq 1 ] && read -r -u "$free"; then code=''; fi
}

wait_for() { wait "$1" && code=0 || code=$?; }

# Exits with the code of run_beside. After Ctrl-C the caller's shell goes on with its script, unless the signal kills this one.
exit_as_jvm() {
  trap - EXIT INT
  [ "$code$interrupted" != 130yes ] || kill -s INT $$
  exit "$code"
}
