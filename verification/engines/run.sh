#!/usr/bin/env bash
# Runs Kafka Connect, Kafka Streams, Flink and MirrorMaker 2 against Sluice: docs/operations/move-from-kafka.md
set -euo pipefail
cd "$(dirname "$0")/../.."

HERE=verification/engines
OUT=$PWD/target/engines
BIN=${JAVA_HOME:+$JAVA_HOME/bin/}
USAGE="usage: $HERE/run.sh [connect] [streams] [flink] [mirror] [connect-once] [streams-once] [flink-once]
Runs the named engines, or all, against nodes on 127.0.0.1. LAUNCHER is the path of another ./sluice to try.
Exit status: 0 passed, 1 failed, 2 usage."

# prepare NAME SOURCES fetches the jars of NAME.xml, and compiles the sources against them.
prepare() {
  local into=$OUT/$1
  if ! cmp -s "$HERE/$1.xml" "$into/installed"; then
    echo "fetching the jars of $HERE/$1.xml"
    rm -rf "$into"
    ./mvnw -B -q -f "$HERE/$1.xml"
    cp "$HERE/$1.xml" "$into/installed"
  fi
  "${BIN}javac" -J-XX:TieredStopAtLevel=1 -proc:none -Xlint:all,-path,-classfile -Werror -cp "$into/lib/*" \
    -d "$into/classes" "$2"/*.java
}

[ $# -gt 0 ] || set -- connect streams flink mirror connect-once streams-once flink-once
for name; do
  case $name in
    connect | streams | flink | mirror | connect-once | streams-once | flink-once) ;;
    -h | --help) echo "$USAGE" && exit 0 ;;
    *) printf "there is no engine '%s'\n%s\n" "$name" "$USAGE" >&2 && exit 2 ;;
  esac
done

# The user's settings must not open the nodes to the network, or join them to a cluster.
unset "${!SLUICE_@}"
if [ -z "${LAUNCHER:-}" ]; then
  LAUNCHER=$PWD/sluice
  # This builds what is outdated, before any timeout runs.
  "$LAUNCHER" config print >/dev/null
fi
prepare kafka "$HERE/src/main/java/io/sluice/engines"
[[ " $* " != *' flink'* ]] || prepare flink "$HERE/src/main/java/io/sluice/engines/flink"

mkdir -p "$OUT/runs"
RUN=$(mktemp -d "$OUT/runs/$(date +%Y%m%d-%H%M%S)-XXX")
exec "${BIN}java" -Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "-Dorg.slf4j.simpleLogger.logFile=$RUN/checks.log" \
  -cp "$OUT/kafka/classes:$OUT/kafka/lib/*" io.sluice.engines.Engines "$LAUNCHER" "$RUN" "$@"
