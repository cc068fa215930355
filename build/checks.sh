#!/usr/bin/env bash
# Runs the Maven profile `checks` (Spotless, Checkstyle, Error Prone, NullAway, the rules for libraries) on a copy of
# the checkout, and takes only CPU time that no other process wants. So it can run beside the tests.
# Usage: checks.sh [MAVEN OPTION…]
set -euo pipefail
cd "$(dirname "$0")/.."

# In memory: a process that waits for a core amid a write holds up the file system's journal, and so each fsync.
free_mb=$(df --output=avail -m /dev/shm 2>/dev/null | tail -n 1) || free_mb=0
((free_mb < 2048)) || export TMPDIR=/dev/shm
WORK=$(mktemp -d)
maven=''

finish() {
  [ -z "$maven" ] || kill -9 "$maven" 2>/dev/null || true
  wait 2>/dev/null
  rm -rf "$WORK"
}
trap finish EXIT

mkdir "$WORK/checkout"
git ls-files -z --cached --others --exclude-standard | tar --null -T - --ignore-failed-read -c \
  | tar -x -C "$WORK/checkout"
cd "$WORK/checkout"

lowest=(nice -n 19)
! chrt --idle 0 true 2>/dev/null || lowest=(chrt --idle 0)
export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:-UsePerfData"

# It only reads the user's repository, which the other build fills. A thread may wait long for a core with a lock.
run_maven() {
  local status=0
  "${lowest[@]}" sh ./mvnw -B "-Dmaven.repo.local=$WORK/repository" "-Dmaven.repo.local.tail=$HOME/.m2/repository" \
    -Daether.syncContext.named.time=3600 "$@" >"$WORK/log" 2>&1 &
  maven=$!
  wait "$maven" || status=$?
  maven=''
  if ((status != 0)); then
    grep -av '^\[INFO] *\(---.*\|Download.*\)\?$' "$WORK/log" | tail -n 300
    echo 'the checks of the Java code failed' >&2
    exit "$status"
  fi
}

# javac loads its plugins again for each compilation, unless they are on the class path of its JVM.
run_maven --show-version -f build/error-prone dependency:build-classpath -DincludeScope=runtime \
  "-Dmdep.outputFile=$WORK/plugins"
launcher=("$(sed -n 's/^Maven home: //p' "$WORK/log")"/boot/plexus-classworlds-*.jar)
plugins=$(<"$WORK/plugins")
# Only this variable overrides the class path that Maven's script gives.
export _JAVA_OPTIONS="${_JAVA_OPTIONS:-} \"-Djava.class.path=${launcher[0]}:$plugins\""
run_maven test-compile -Pchecks --fail-at-end "$@"
echo "the checks of the Java code passed after $SECONDS s"
