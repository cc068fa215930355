#!/usr/bin/env bash
# Builds what ./sluice runs, where it is missing or outdated: package.sh MODULE,MODULE NAME-OF-JAVA, with JAVA_HOME set.
# With a directory as third argument it always builds, and writes the libraries there as a Maven repository.
# Kept to what bash 3.2 understands.
set -euo pipefail

MODULES=$1
JAVA=$2
REPOSITORY=${3:-}
ROOT=$(cd "$(dirname "$0")/.." && pwd -P)
LOCK=$ROOT/target/.dist-build.lock
SOURCES=(
  "$ROOT/pom.xml"
  "$ROOT"/{,adapters/,connectors/,internal/,testkit/,verification/}*/pom.xml
  "$ROOT"/{,adapters/,connectors/,internal/,testkit/,verification/}*/src/main
)

fail() {
  printf 'sluice: %s\n' "$1" >&2
  exit 1
}

# The jar of a started module is made again by each build of the distribution, so its age is the distribution's.
is_built() {
  local module jar
  [ -z "$REPOSITORY" ] || return 1
  for module in ${MODULES//,/ }; do
    jar=$(ls "$ROOT/$module/target/dist/lib/sluice-${module##*/}-"*.jar 2>/dev/null) || return 1
    [ -z "$(find "${SOURCES[@]}" -newer "$jar" -print 2>/dev/null | head -n 1)" ] || return 1
  done
}

# Maven's output, as one line a module; downloads show as a count that grows.
progress() {
  awk -v tty="$1" '
    function line(text) { if (tty) printf "\r\033[K%s", text; else if (text != last) print text; last = text; fflush() }
    /^\[INFO\] Building Sluice .*\[[0-9]+\/[0-9]+\]/ {
      step = $NF; name = NF > 5 ? $4 : "parent"
      for (i = 5; i < NF - 1; i++) name = name " " $i
      if (!tty || !got) line("  " step " " name)
      else line("  " step " " name ", " got " files fetched")
    }
    /^Downloaded from / { got++; if (tty && got % 5 == 0) line("  " step " " name ", " got " files fetched") }
    END { if (tty) printf "\r\033[K"; else if (got) print "  " got " files fetched" }
  ' >&2
}

take_lock() {
  local waited=0 owner
  mkdir -p "$ROOT/target"
  until mkdir "$LOCK" 2>/dev/null; do
    owner=$(cat "$LOCK/pid" 2>/dev/null || true)
    if [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; then
      rm -rf "$LOCK"
      continue
    fi
    [ "$waited" -gt 0 ] || echo "waiting for another build (process ${owner:-unknown})" >&2
    waited=$((waited + 1))
    [ "$waited" -le 900 ] || fail "another build has held $LOCK for 15 minutes: remove it if none is running"
    sleep 1
  done
  echo $$ >"$LOCK/pid"
  trap 'rm -rf "$LOCK"' EXIT
}

build() {
  local log=$ROOT/target/dist-build.log tty='' reason goals=(package)
  take_lock
  if [ -n "$REPOSITORY" ]; then
    rm -rf "$REPOSITORY"
    # The phase "deploy" would also install into the user's local repository.
    goals+=(deploy:deploy -Ppublish "-DaltDeploymentRepository=dist::file:${REPOSITORY// /%20}")
  fi
  if ! is_built; then
    [ -t 2 ] && tty=1
    echo "building Sluice with $JAVA (the first time also fetches its libraries; a few minutes)" >&2
    # -q would leave nothing to show.
    if ! (cd "$ROOT" && ./mvnw -B -Dquick -DskipTests -pl "$MODULES" -am "${goals[@]}" 2>&1) \
      | tee "$log" | progress "$tty"; then
      reason=$(sed -n 's/^\(\[ERROR\] *\)\{1,\}//p; s/^\(Error: .*\)/\1/p' "$log" \
        | grep -v -e '^$' -e '^COMPILATION ERROR' | head -n 1)
      fail "the build failed: ${reason:-no reason given} (all of it: $log)"
    fi
  fi
  rm -rf "$LOCK"
  trap - EXIT
}

is_built || build
