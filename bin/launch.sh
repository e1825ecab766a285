# shellcheck shell=bash disable=SC2154  # root, name and module
# How the programs that drive a cluster from outside are run. They source it when they have set root, the project's folder,
# name, their own, and module, the directory of their code.
# shellcheck source=bin/common.sh
. "$root/bin/common.sh"
failed=2
built=$root/$module/target/.built

# launch CLASS COLLECTOR "JVM OPTIONS" ARGUMENT…: builds first where that is needed.
launch() {
  local main_class=$1 collector=$2 options=$3
  shift 3
  find_java
  if [ -e "$built" ] && [[ " $* " = *" --help " ]]; then TRIVET_BUILD=never; fi # not worth a minute's wait
  if [ "${TRIVET_BUILD:-}" != never ] && needs_build; then
    begin_build
    if needs_build; then
      build "$module,cli" -Pfull -DskipTests # bench micro and the sabotages use test classes
      touch "$built"
    fi
    end_build
  fi
  [ -d "$root/$module/target/lib" ] || fail "nothing is built: there is no $root/$module/target/lib"
  collector=$(collector "$collector" "$options")

  set -o noglob # an option may have a star
  # shellcheck disable=SC2086  # the options are words
  exec "$java" \
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
    -Dtrivet.root="$root" $collector $options -cp "$root/$module/target/classes:$root/$module/target/lib/*" "$main_class" "$@"
}

needs_build() {
  local archive=$root/cli/target/lib/trivet-server.jsa
  [ ! -e "$built" ] || [ ! -e "$archive" ] || [ "$root/cli/target/lib/trivet.jar" -nt "$archive" ] ||
    [ -n "$(find "$root/pom.xml" "$root"/{,tests/}*/{pom.xml,src/main} "$root"/server/src/test -newer "$built" -print -quit)" ]
}
