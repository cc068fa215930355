#!/usr/bin/env bash
# Runs every seeded test in rounds with fresh seeds: simulate.sh MINUTES [FIRST-SEED]
# The last round starts before the time is over. Stops at the first failure, and prints how to repeat it.
set -euo pipefail
cd "$(dirname "$0")/.."

# A test is seeded if it reads the property, itself or through a class Seeds.
SEEDED='"sluice\.test\.seed"|\bSeeds\.'
# More seeds than any test takes in a round.
STRIDE=100000
NUMBER='^(0|[1-9][0-9]{0,17})$'
LOG=target/simulate.log

minutes=${1:-}
first=${2:-$(((RANDOM << 30) + (RANDOM << 15) + RANDOM))}
if [[ $# -gt 2 || ! $minutes =~ $NUMBER || ! $first =~ $NUMBER ]]; then
  echo "usage: build/simulate.sh MINUTES [FIRST-SEED], both whole numbers; 0 minutes run one round" >&2
  exit 2
fi

search() {
  grep -rE --include='*FuzzIT.java' "$@" --exclude-dir=target "$SEEDED" . || true
}

# FoundBySimulationTest has fixed cases.
unseeded=$(search -L --include='*SimulationTest.java' --include='*FuzzTest.java' --exclude='FoundBy*')
if [[ -n $unseeded ]]; then
  echo "these tests must take their seeds from sluice.test.seed: $unseeded" >&2
  exit 1
fi
files=$(search -l --include='*Test.java')
tests=$(sed -E 's|.*/(.*)\.java|\1|' <<<"$files" | sort | paste -sd, -)
modules=$(sed -E 's|^\./(.*)/src/test/.*|\1|' <<<"$files" | sort -u | paste -sd, -)

maven() {
  ./mvnw -B -pl "$modules" -am "$@" >$LOG 2>&1 && return
  grep -m 20 '\[ERROR\]' $LOG >&2 || true
  echo "the whole output is in $LOG" >&2
  return 1
}

mkdir -p target
echo "building $modules"
maven test-compile
SECONDS=0
for ((round = 1; round == 1 || SECONDS < minutes * 60; round++, first += STRIDE)); do
  echo "round $round, after $SECONDS s: seeds from $first"
  if ! maven test -Dtest="$tests" -Dsurefire.failIfNoSpecifiedTests=false \
    -Dmaven.main.skip -Denforcer.skip -Dsluice.test.seed="$first"; then
    echo "round $round failed; repeat it with: build/simulate.sh 0 $first" >&2
    exit 1
  fi
done
echo "no failure in $((round - 1)) round(s)"
