#!/usr/bin/env bash
# Runs the Maven profile `checks` (Spotless, Checkstyle, Error Prone, NullAway, the rules for libraries) on a copy of
# the checkout, and takes only CPU time that no other process wants. So it can run beside the tests.
# Usage: checks.sh [--all] [MAVEN OPTION…]
#
# Spotless and Checkstyle judge each file by itself, so they skip the files that are unchanged since the commit PASSED.
# They read all files with --all, or if their rules or versions have changed since that commit.
set -euo pipefail
cd "$(dirname "$0")/.."
ROOT=$PWD

# Set this to a newer commit only after all files of that commit have passed.
PASSED=4f292b614
all=''
if [ "${1:-}" = --all ]; then
  all=true
  shift
fi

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

# copy_files reads the names of files of the checkout.
copy_files() { tar -C "$ROOT" --null -T - --ignore-failed-read -c | tar -x -C "$WORK/checkout"; }
files() { git -C "$ROOT" ls-files -z --exclude-standard "$@"; }

# Prints the versions and the configuration of both plugins.
plugins_of_pom() {
  sed -En '/<(spotless|palantir|checkstyle).*version>/p; /<artifactId>(spotless-maven|maven-checkstyle)-/,/<\/plugin>/p'
}

has_same_rules() {
  git diff --quiet "$PASSED" -- build/checkstyle.xml 2>/dev/null \
    && git diff --quiet -G'[sS]potless|[pP]alantir|[cC]heckstyle' "$PASSED" -- '*pom.xml' \
    && [ "$(git show "$PASSED:parent/pom.xml" | plugins_of_pom)" = "$(plugins_of_pom <parent/pom.xml)" ]
}

mkdir "$WORK/checkout"
if [ -z "$all" ] && has_same_rules; then
  echo "Spotless and Checkstyle leave out the files that are unchanged since $PASSED"
  {
    files --cached ':!*.java'
    files --cached '*/package-info.java'
    files --others
    git diff -z --name-only --diff-filter=d "$PASSED" -- '*.java'
  } | copy_files
else
  files --cached --others | copy_files
fi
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
    grep -avE '^\[INFO] *((---|Download|Building|from|Skipping|Index file|You have 0|Spotless.* - 0 needs).*)?$' \
      "$WORK/log" | tail -n 300
    echo 'the checks of the Java code failed' >&2
    exit "$status"
  fi
}

run_maven validate -Pchecks -Denforcer.skip --fail-at-end "$@"
echo "Spotless and Checkstyle passed"
files --cached --others | copy_files

# javac loads its plugins again for each compilation, unless they are on the class path of its JVM.
run_maven --show-version -f build/error-prone dependency:build-classpath -DincludeScope=runtime \
  "-Dmdep.outputFile=$WORK/plugins"
launcher=("$(sed -n 's/^Maven home: //p' "$WORK/log")"/boot/plexus-classworlds-*.jar)
plugins=$(<"$WORK/plugins")
# Only this variable overrides the class path that Maven's script gives.
export _JAVA_OPTIONS="${_JAVA_OPTIONS:-} \"-Djava.class.path=${launcher[0]}:$plugins\""
run_maven test-compile -Pchecks -Dspotless.check.skip -Dcheckstyle.skip --fail-at-end "$@"
echo "the checks of the Java code passed after $SECONDS s"
