#!/usr/bin/env bash
# Installs the clients and the Spring starter outside the checkout, as the manual says, and runs a worker with each.
# Also builds and tests a copy of the Vert.x example, with the test kit that the build has left.
# Runs Quarkus 3, Vert.x 4 and Spring Boot 3 with the shaded artifacts. The plain client must refuse their libraries.
# Usage: [SHARE=TEXT] run.sh [FOLDER]
# With SHARE, it tries only one of those four applications, which the text chooses. It always runs the workers.
# The folder has the jars of a node. The default is the one that `./mvnw verify` leaves.
# Needs npm, curl, and Debian's python3-venv, python3-setuptools, python3-wheel and python3-websockets.
set -euo pipefail
cd "$(dirname "$0")/../.."

JARS=$(realpath -m "${1:-verification/nodes/target/lib}")
[ -d "$JARS" ] || { echo "there is no folder $JARS: run ./mvnw -B verify first" >&2 && exit 2; }
# Maven installs here, and only reads the user's own repository.
REPOSITORY=$PWD/target/installed-repository
KIT=$PWD/testkit/junit/target
WORK=$(mktemp -d)
SOURCE=$WORK/checkout
APPLICATIONS=$(build/share.sh vertx5 vertx4 quarkus webflux)
JAVA=(java -Xmx512m)
started=()

# These JVMs live for seconds, so the optimising compiler would take more CPU time than it saves.
export JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${JAVA_TOOL_OPTIONS:-}"
# Maven does not find these options outside the checkout.
MAVEN_OPTS="$(paste -sd' ' .mvn/jvm.config) ${MAVEN_OPTS:-}"
export MAVEN_OPTS

finish() {
  local status=$?
  kill -9 "${started[@]}" 2>/dev/null || true
  wait 2>/dev/null
  ((status == 0)) || tail -n 30 "$WORK"/*.log || true
  rm -rf "$WORK"
}
trap finish EXIT

# start NAME COMMAND… runs a command in the background, with its output in NAME.log.
start() {
  "${@:2}" >"$WORK/$1.log" 2>&1 &
  started+=($!)
}

# await NAME TEXT waits until that log has the text.
await() {
  local end=$((SECONDS + 120)) process
  until grep -qsF "$2" "$WORK/$1.log"; do
    for process in "${started[@]}"; do kill -0 "$process"; done
    ((SECONDS < end)) || { echo "$1 did not print: $2" >&2 && return 1; }
    sleep 0.2
  done
}

maven() {
  "$SOURCE/mvnw" -B -q "-Dmaven.repo.local=$REPOSITORY" "-Dmaven.repo.local.tail=$HOME/.m2/repository" "$@"
}

# element NAME FILE prints the text of the first XML element with that name.
element() { grep -m1 -oP "(?<=<$1>)[^<]+" "$SOURCE/$2"; }

# field NAME prints a string of the JSON on its input.
field() { grep -m1 -oP "\"$1\" *: *\"\\K[^\"]+"; }

install_clients() {
  rm -rf "$REPOSITORY/io/sluice"
  (cd "$SOURCE" && maven install -Dquick -Ppublish -pl shaded/spring -am)
  cp "$SOURCE"/build/installed/{pom.xml,*.java} "$SOURCE"/clients/*/examples/* .
  local kind
  for kind in java spring; do
    maven "-P$kind" "-Dmdep.outputFile=$kind.path" "-Dsluice.version=$(element version bom/pom.xml)" \
      "-Dspring-boot.version=$(element spring-boot.version parent/pom.xml)"
  done
  javac -proc:none -cp "$(<spring.path)" ./*.java

  echo '{"type": "module"}' >package.json
  npm install --loglevel=error --no-audit --no-fund --no-update-notifier "$SOURCE/clients/node"

  # Debian's packages stand in for those of PyPI.
  /usr/bin/python3 -m venv --system-site-packages venv
  venv/bin/pip install --quiet --no-index --no-build-isolation "$SOURCE/clients/python"
}

# Building the test kit again would compile the whole node.
install_test_kit() {
  local version kit
  version=$(element version bom/pom.xml)
  kit=$REPOSITORY/io/sluice/sluice-testkit/$version/sluice-testkit-$version
  mkdir -p "$(dirname "$kit")"
  cp "$KIT/sluice-testkit-$version.jar" "$kit.jar"
  cp "$SOURCE/testkit/junit/pom.xml" "$kit.pom"
}

# Whatever lies outside our packages could hide a class or a file of the application, or be hidden by it.
check_shaded_jar() {
  local version jar
  version=$(element version bom/pom.xml)
  jar=$REPOSITORY/io/sluice/sluice-client-shaded/$version/sluice-client-shaded-$version
  jar tf "$jar.jar" >shaded.txt
  local own='io/sluice/|META-INF/(maven/|services/io\.sluice\.|MANIFEST|NOTICE$|THIRD-PARTY|[^/]*LICENSE$)'
  if grep -vE "/$|^($own|META-INF/services/reactor\.blockhound\.)" shaded.txt || grep -E '\.(so|dll|dylib)$' shaded.txt
  then
    echo 'the shaded client must not have these files' >&2 && return 1
  fi
  grep -qx META-INF/LICENSE shaded.txt
  grep -qx META-INF/NOTICE shaded.txt
  jar tf "$jar-sources.jar" | grep -c io/sluice/client/SluiceClient.java >/dev/null
  jar tf "$jar-javadoc.jar" | grep -c io/sluice/client/SluiceClient.html >/dev/null
}

# build_shaded APPLICATION
build_shaded() {
  maven -f shaded/pom.xml -pl "$1" package "-Dsluice.version=$(element version bom/pom.xml)" \
    -Dquarkus.analytics.disabled >"$WORK/$1-build.log" 2>&1
}

# is_refused APPLICATION JARS TEXT runs the plain client behind those jars of the application, which it must refuse.
is_refused() {
  local old log=$WORK/refused.log
  old=$(tr : '\n' <"shaded/$1/target/class.path" | grep -E "$2" | paste -sd:)
  timeout 120 "${JAVA[@]}" -cp ".:$old:$(<java.path)" Worker orders/java >"$log" 2>&1 || true
  grep -q "needs $3, but .* io.sluice:sluice-client-shaded" "$log"
}

# post APPLICATION PATTERN ORDER posts the order to the port that follows the pattern in the application's log.
post() {
  local port
  await "$1" "$2"
  port=$(grep -m1 -oP "\Q$2\E\K\d+" "$WORK/$1.log")
  [ "$(curl -fsS -m 120 "http://127.0.0.1:$port/orders" -H 'Content-Type: application/json' -d "$3")" = stored ]
}

# A relocated class that meets a setting or a service of the application's own Vert.x only logs that.
check_log() { ! grep -F io.sluice.shaded "$WORK/$1.log" || return 1; }

try_vertx5() {
  cp -R "$SOURCE/testkit/vertx-example" .
  maven -f vertx-example/pom.xml verify >"$WORK/vertx.log" 2>&1
  grep -q '<completed>[1-9]' vertx-example/target/failsafe-reports/failsafe-summary.xml
}

# This application is a test, on the shaded test kit.
try_vertx4() {
  (cd "$SOURCE" && maven install -Dquick -Ppublish -pl shaded/testkit)
  build_shaded vertx4
  grep -q 'Tests run: [1-9]' shaded/vertx4/target/surefire-reports/*.txt
  is_refused vertx4 '/io/(vertx|netty)/' 'Vert.x 5'
}

try_quarkus() {
  build_shaded quarkus
  start quarkus "${JAVA[@]}" -jar shaded/quarkus/target/quarkus-app/quarkus-run.jar
  post quarkus 'Listening on: http://127.0.0.1:' '{"id":4712}'
  await quarkus 'handling {"id":4712}'
  check_log quarkus
}

try_webflux() {
  build_shaded webflux
  start webflux "${JAVA[@]}" -cp "shaded/webflux/target/classes:$(<shaded/webflux/target/class.path)" \
    com.example.WebFluxOrders
  post webflux 'Netty started on port ' '{"order_id":4713}'
  await webflux 'handling {"order_id":4713} as Order[orderId=4713]'
  await webflux 'own template writes {"bill-id":1}'
  check_log webflux
  is_refused webflux /io/netty/ 'Netty 4.2'
  is_refused webflux /netty-transport/ 'Netty 4.2'
}

start_node() {
  local ready http key
  start server "${JAVA[@]}" -cp "$JARS/*" io.sluice.app.Main up --data "$WORK/data" --{tcp,http,raft,bus,grid}-port=0
  await server 'ready {'
  ready=$(grep '^ready {' "$WORK/server.log")
  http=$(field http <<<"$ready")
  key=$(curl -fsS -X PUT "$http/v1/tenants/acme" -H "Authorization: Bearer $(<"$WORK/data/admin.token")" \
    -H 'Content-Type: application/json' -d '{"groups": [{"name": "orders", "queues":
      [{"name": "node"}, {"name": "python"}, {"name": "spring"}, {"name": "java"}, {"name": "quarkus"},
       {"name": "webflux"}]}],
      "keys": [{"name": "app", "permissions": ["publish:orders/*", "consume:orders/*"]}]}' | field key)
  SLUICE_URL="sluice://acme:$key@$(field tcp <<<"$ready")?http=${http##*:}"
  export SLUICE_URL
}

run_workers() {
  echo '{"id":4711}' >orders.txt
  timeout 120 node import.js orders/python orders.txt
  timeout 120 node import.js orders/spring orders.txt
  timeout 120 venv/bin/python import_lines.py orders/node orders.txt
  start node node worker.js orders/node
  start python venv/bin/python -u worker.py orders/python
  await node 'handling {"id":4711}'
  await python 'handling {"id":4711}'
  start java "${JAVA[@]}" -cp ".:$(<java.path)" Worker orders/java
  start spring "${JAVA[@]}" -cp ".:$(<spring.path)" SpringWorker
  await java 'handling {"order":4711}'
}

unset "${!SLUICE_@}"
mkdir "$SOURCE" "$WORK/application"
git ls-files -z --cached --others --exclude-standard | tar --null -T - --ignore-failed-read -c | tar -x -C "$SOURCE"
cd "$WORK/application"
install_clients
install_test_kit
check_shaded_jar
start_node
run_workers
cp -R "$SOURCE/build/installed/shaded" .
for application in $APPLICATIONS; do "try_$application"; done
echo "the installed clients for Java, Spring, Node.js and Python work, and these applications: $APPLICATIONS"
