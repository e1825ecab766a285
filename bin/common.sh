# shellcheck shell=bash disable=SC2154  # root and name
# What the programs in bin have in common. They source it when they have set root, the project's folder, and
# name, their own.

# Settings of a user's shell that would change what ours does.
unset CDPATH GREP_OPTIONS POSIXLY_CORRECT
set +o noclobber +o posix

# macOS has no flock: nothing is locked there.
command -v flock > /dev/null || flock() { :; }

fail() {
  echo "$name: $1" >&2
  exit "${failed:-1}"
}

# Sets java to the one to run. A package may have brought its own.
find_java() {
  local home=${JAVA_HOME:-} version='' line
  if [ -x "$root/runtime/bin/java" ]; then home=$root/runtime; fi
  java=$home/bin/java
  [[ -n $home && -x $java ]] || java=$(command -v "${home:+$home/bin/}java") ||
    fail "there is no java${home:+ in JAVA_HOME, which is $home}; install a JDK, 25 or newer"
  [[ $root != *:* ]] || fail "$root has a colon in its name, which ends a path for Java; rename the directory"
  # Most say their version in a file, which is quicker than to ask.
  [[ -n $home && -r $home/release ]] || home=$(readlink -f "$java")
  while read -r line; do
    if [[ $line =~ ^JAVA_VERSION=\"(.*)\" ]]; then version=${BASH_REMATCH[1]}; fi
  done 2> /dev/null < "${home%/bin/java}/release" || true
  [ -n "$version" ] || version=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p') || true
  if [[ $version =~ ^[0-9]+ ]] && [ "${BASH_REMATCH[0]}" -lt 25 ]; then
    fail "$java is Java $version; install a JDK, 25 or newer, and set JAVA_HOME to its directory"
  fi
}

# Prints the directory of that Java.
java_home() { dirname "$(dirname "$(readlink -f "$java")")"; }

# Prints the option for a collector, such as UseSerialGC, unless these options or the environment name one: a JVM that is
# told of two does not start.
collector() {
  local options="$2 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  [[ $options =~ -XX:\+Use[A-Za-z0-9]+GC([^A-Za-z]|$) ]] || echo "-XX:+$1"
}

# Waits until no other process builds, and keeps others from it until end_build: two builds at once would spoil each other.
begin_build() {
  local folder=$root/cli/target
  { mkdir -p "$folder" && exec 9> "$folder/.build-lock"; } 2> /dev/null ||
    fail "it has to be built, and $folder cannot be written; TRIVET_BUILD=never runs what is there"
  flock 9
}

end_build() { exec 9>&-; }

# build MODULES OPTION…: builds these modules of the project, with these options of Maven.
build() {
  command -v mvn > /dev/null || fail "there is no mvn to build with; install Maven, 3.10 or newer"
  command -v "${java}c" > /dev/null || fail "there is no compiler beside $java; install a JDK, 25 or newer"
  echo "$name: building, which takes a minute the first time" >&2
  # Even in batch mode Maven ends with escape codes that reset the colours.
  (cd "$root" && MAVEN_OPTS="-Djansi.noreset=true ${MAVEN_OPTS:-}" mvn --batch-mode --quiet -pl "$1" -am "${@:2}" package >&2) || fail "the build failed"
}
