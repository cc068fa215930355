#!/usr/bin/env bash
# Generates clients for Java and TypeScript from a node's openapi.yaml, with the default options of OpenAPI Generator,
# and manages a tenant of that node with each.
# Usage: [SHARE=TEXT] run.sh [FOLDER]
# With SHARE, it tries only one language, which the text chooses.
# The folder has the jars of a node. The default is the one that `./mvnw verify` leaves.
# Needs curl, Node.js, and the TypeScript compiler that build/tools.sh installs.
set -euo pipefail
cd "$(dirname "$0")/../.."

GENERATOR_VERSION=7.27.0
JARS=$(realpath -m "${1:-verification/nodes/target/lib}")
[ -d "$JARS" ] || { echo "there is no folder $JARS: run ./mvnw -B verify first" >&2 && exit 2; }
NPM=$PWD/target/tools/lint/node_modules
[ -x "$NPM/.bin/tsc" ] || { echo "there is no $NPM/.bin/tsc: run build/tools.sh first" >&2 && exit 2; }
ROOT=$PWD
WORK=$(mktemp -d)
LANGUAGES=$(build/share.sh java typescript)
QUICK=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote)
server=''

# Maven does not find these options outside the checkout.
MAVEN_OPTS="$(paste -sd' ' .mvn/jvm.config) ${MAVEN_OPTS:-}"
export MAVEN_OPTS

finish() {
  local status=$?
  [ -z "$server" ] || kill -9 "$server" 2>/dev/null || true
  wait 2>/dev/null
  ((status == 0)) || tail -n 30 "$WORK"/*.log || true
  rm -rf "$WORK"
}
trap finish EXIT

# dependency GOAL OPTION… runs that goal of Maven's plugin.
dependency() { "$ROOT/mvnw" -B -q "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:$1" "${@:2}"; }

start_node() {
  local end=$((SECONDS + 120))
  java "${QUICK[@]}" -cp "$JARS/*" io.sluice.app.Main up --data data --{tcp,http,raft,bus,grid}-port=0 \
    >server.log 2>&1 &
  server=$!
  until grep -qs '^ready {' server.log; do
    kill -0 "$server"
    ((SECONDS < end)) || { echo 'the node did not start' >&2 && return 1; }
    sleep 0.2
  done
  SLUICE_SERVER=$(grep '^ready {' server.log | grep -oP '"http" *: *"\K[^"]+')
  SLUICE_ADMIN_TOKEN=$(<data/admin.token)
  export SLUICE_SERVER SLUICE_ADMIN_TOKEN
}

# generate KIND writes that client into a folder of its name.
generate() {
  java "${QUICK[@]}" -jar "openapi-generator-cli-$GENERATOR_VERSION.jar" generate -i openapi.yaml -g "$1" -o "$1" \
    >"$1.log" 2>&1
  rm "$1.log"
}

try_java() {
  generate java
  dependency build-classpath -f java/pom.xml -DincludeScope=compile "-Dmdep.outputFile=$WORK/java.path"
  find java/src/main -name '*.java' >sources
  javac "${QUICK[@]/#/-J}" -nowarn -proc:none -parameters -encoding UTF-8 -d classes -cp "$(<java.path)" @sources \
    "$ROOT/build/generated/GeneratedOnboarding.java"
  timeout 120 java "${QUICK[@]}" -cp "classes:$(<java.path)" GeneratedOnboarding
}

try_typescript() {
  generate typescript-fetch
  cp "$ROOT/build/generated/onboarding.ts" .
  "$NPM/.bin/tsc" --strict --skipLibCheck --target es2022 --module nodenext --typeRoots "$NPM/@types" --types node \
    --outDir javascript onboarding.ts
  timeout 120 node javascript/onboarding.js
}

unset "${!SLUICE_@}"
cd "$WORK"
dependency copy "-Dartifact=org.openapitools:openapi-generator-cli:$GENERATOR_VERSION" "-DoutputDirectory=$WORK"
start_node
curl -fsS "$SLUICE_SERVER/v1/openapi.yaml" >openapi.yaml
for language in $LANGUAGES; do "try_$language"; done
echo "the generated clients work: $LANGUAGES"
