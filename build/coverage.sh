#!/usr/bin/env bash
# Runs `verify` with JaCoCo, and prints the coverage of each module: coverage.sh [MAVEN-ARGUMENT…]
# A module is credited with all tests of the run, also with those of nodes in child JVMs. Coverage is no gate.
set -euo pipefail
shopt -s nullglob
cd "$(dirname "$0")/.."

OUT=$PWD/target/coverage
BIN=${JAVA_HOME:+$JAVA_HOME/bin/}
JACOCO=$OUT/org.jacoco.agent-runtime.jar
AGENT="-javaagent:$JACOCO=includes=io.sluice.*"
VERSION=$(sed -n 's:.*<jacoco.version>\(.*\)<.*:\1:p' parent/pom.xml)

rm -rf "$OUT" {*,*/*}/target/site/jacoco
./mvnw -B -q -N dependency:copy -Dartifact="org.jacoco:org.jacoco.agent:$VERSION:jar:runtime" \
  -DoutputDirectory="$OUT" -Dmdep.stripVersion
"${BIN}javac" -cp "$JACOCO" -d "$OUT" build/coverage/CoverageWriter.java
echo 'Premain-Class: CoverageWriter' >"$OUT/manifest"
"${BIN}jar" --create --file "$OUT/writer.jar" --manifest "$OUT/manifest" -C "$OUT" CoverageWriter.class

status=0
./mvnw -B verify --fail-at-end -Dtest.jvm.args="$AGENT,destfile=$OUT/tests.exec" \
  -Dsluice.node.options="$AGENT,output=none -javaagent:$OUT/writer.jar=$OUT" "$@" || status=$?
cat /dev/null "$OUT"/*.exec >"$OUT/all"
./mvnw -B -q -Pcoverage "org.jacoco:jacoco-maven-plugin:$VERSION:report" -Djacoco.dataFile="$OUT/all"

printf '\n%-28s %7s %9s %9s\n' module lines covered branches
for table in {*,*/*}/target/site/jacoco/jacoco.csv; do
  awk -F, -v module="${table%%/target/*}" '
    function percent(part, all) { return all ? 100 * part / all : 100 }
    $2 ~ /^io[.]sluice/ { branches += $6 + $7; taken += $7; lines += $8 + $9; run += $9 }
    END {
      if (lines) printf "%-28s %7d %7.0f %% %7.0f %%\n", module, lines, percent(run, lines), percent(taken, branches)
    }
  ' "$table"
done
echo "Each line is shown in MODULE/target/site/jacoco/index.html."
((status == 0)) || echo "The build failed, so these figures are too low." >&2
exit "$status"
