#!/usr/bin/env bash
# Runs the Maven profile `checks` (Spotless, Checkstyle, Error Prone, NullAway, the rules for libraries) on a copy of
# the checkout, and takes only CPU time that no other process wants. So it can run beside `./mvnw verify '-P!checks'`.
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
# It only reads the user's repository, which the other build fills. A thread may wait long for a core with a lock.
MAVEN_OPTS="${MAVEN_OPTS:-} -XX:-UsePerfData" "${lowest[@]}" sh ./mvnw -B package -Pchecks -DskipTests --fail-at-end \
  "-Dmaven.repo.local=$WORK/repository" "-Dmaven.repo.local.tail=$HOME/.m2/repository" \
  -Daether.syncContext.named.time=3600 "$@" >"$WORK/log" 2>&1 &
maven=$!
status=0
wait "$maven" || status=$?
maven=''
if ((status != 0)); then
  grep -av '^\[INFO] *\(---.*\|Download.*\)\?$' "$WORK/log" | tail -n 300
  echo 'the checks of the Java code failed' >&2
  exit "$status"
fi
echo "the checks of the Java code passed after $SECONDS s"
