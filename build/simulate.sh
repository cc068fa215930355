#!/usr/bin/env bash
# Runs every simulation in rounds with fresh seeds: simulate.sh MINUTES [FIRST-SEED]
# The last round starts before the time is over. Stops at the first failure, and prints how to repeat it.
set -euo pipefail
cd "$(dirname "$0")/.."

# The tests of the log demand a number of crashes, for which they need this many seeds.
SEEDS=50
# The machine and the cluster take longer, and run only the first of them.
SLOW_SEEDS=5
TESTS=RaftLogCrashTest,SegmentStoreCrashTest,SnapshotLinksTest,MachineSimulationTest,MachineFuzzTest
TESTS+=,ControlMachineSeedTest,ClusterSimulationTest,StateSimulationTest,PresenceSimulationTest,RoutingSimulationTest
NUMBER='^(0|[1-9][0-9]{0,17})$'
LOG=target/simulate.log

minutes=${1:-}
first=${2:-$(((RANDOM << 30) + (RANDOM << 15) + RANDOM))}
if [[ $# -gt 2 || ! $minutes =~ $NUMBER || ! $first =~ $NUMBER ]]; then
  echo "usage: build/simulate.sh MINUTES [FIRST-SEED], both whole numbers; 0 minutes run one round" >&2
  exit 2
fi

mkdir -p target
for ((round = 1; round == 1 || SECONDS < minutes * 60; round++, first += SEEDS)); do
  echo "round $round, after $SECONDS s: seeds from $first"
  if ! ./mvnw -B test -pl verification/simulation,tenant-manager -am \
    -Dtest="$TESTS" -Dsurefire.failIfNoSpecifiedTests=false \
    -Dsluice.test.seed="$first" -Dsluice.simulation.first="$first" \
    -Dsluice.test.seeds=$SEEDS -Dsluice.simulation.seeds=$SLOW_SEEDS -Dsluice.fuzz.seeds=$SLOW_SEEDS >$LOG 2>&1; then
    grep -m 20 '^\[ERROR\]' $LOG >&2 || true
    echo "round $round failed (all of it: $LOG); repeat it with: build/simulate.sh 0 $first" >&2
    exit 1
  fi
done
echo "no failure in $((round - 1)) round(s)"
