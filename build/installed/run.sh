#!/usr/bin/env bash
# Builds the release archives, unpacks them outside the checkout, and uses them as their READMEs and the manual say.
# Maven starts without any artifact of Sluice. It builds and tests the example projects from the archive's repository,
# and the workers from a repository on loopback to which the archive's script has published.
# Runs Quarkus 3, Vert.x 4 and Spring Boot 3 with the shaded artifacts. The plain client must refuse their libraries.
# Usage: [SHARE=TEXT] run.sh
# With SHARE, it tries only one of these three applications or the README's tools for operators, as the text chooses.
# Needs the classes of `./mvnw verify`, npm, curl, and Debian's python3-venv and python3-websockets.
set -Eeuo pipefail
cd "$(dirname "$0")/../.."

[ -d app/target/classes ] || { echo 'there are no compiled classes: run ./mvnw -B verify first' >&2 && exit 2; }
CHECKOUT=$PWD
VERSION=$(grep -m1 -oP '(?<=<version>)[^<]+' bom/pom.xml)
# Maven downloads to this directory, and only reads the user's own repository.
REPOSITORY=$PWD/target/installed-repository
WORK=$(mktemp -d)
NODE=$WORK/sluice-$VERSION
CONNECT=$WORK/sluice-connect-$VERSION
LIBRARIES=$WORK/sluice-libraries-$VERSION
CASES=$(build/share.sh operator vertx4 quarkus webflux)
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
trap 'echo "failed in line $LINENO: $BASH_COMMAND" >&2' ERR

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

# stop ends the command that was started last.
stop() {
  kill -9 "${started[-1]}"
  wait "${started[-1]}" 2>/dev/null || true
  unset 'started[-1]'
}

step() {
  echo "$SECONDS s: $1"
  "$1"
}

maven() { mvn -q -s "$WORK/settings.xml" "-Dsluice.version=$VERSION" "$@"; }

# property NAME prints a property of the parent POM.
property() { grep -m1 -oP "(?<=<$1>)[^<]+" "$CHECKOUT/parent/pom.xml"; }

# field NAME prints a string of the JSON on its input.
field() { grep -m1 -oP "\"$1\" *: *\"\\K[^\"]+"; }

# block PAGE LANGUAGE NUMBER prints a fenced block of a page, and fails if there is none.
block() {
  awk -v fence="\`\`\`$2" -v wanted="$3" '/^```/ { inside = $0 == fence && ++count == wanted; next }
    inside { print } END { exit count < wanted }' "$1"
}

# follow ARCHIVE NUMBER runs a block of the archive's README there, with the addresses and the API key of this run.
# It replaces the shell, so that a signal reaches the block's last command.
follow() {
  local commands
  commands=$(block "$1/README.md" sh "$2" | sed -e "s|http://127.0.0.1:7611|$HTTP|; s|@127.0.0.1\$|@$TCP|" \
    -e "s|slk_…|${KEY:-}|; s|https://repo.example.com/repository|$PUBLISHED|") || exit
  cd "$1" && exec bash -c "set -e; $commands"
}

# has_blocks ARCHIVE COUNT fails if the README has a block that this script does not know.
has_blocks() { [ "$(grep -c '^```sh' "$1/README.md")" = "$2" ] || { echo "follow all of $1/README.md" && false; }; }

# The copy takes the classes of the checkout, since compiling them again would take longer than all the rest.
unpack_archives() {
  local source=$WORK/checkout classes archive
  mkdir "$source"
  git ls-files -z --cached --others --exclude-standard | tar --null -T - --ignore-failed-read -c | tar -x -C "$source"
  for classes in {*,*/*}/target/classes; do
    mkdir -p "$source/${classes%/*}/quick"
    cp -R "$classes" "$source/${classes%/*}/quick"
  done
  (cd "$source" && MAVEN_ARGS=-Dmaven.main.skip ./sluice dist >"$WORK/dist.log" 2>&1) \
    || { cp "$source/target/dist-build.log" "$WORK" && false; }
  for archive in "$NODE" "$CONNECT" "$LIBRARIES"; do tar -xzf "$source/target/${archive##*/}.tar.gz" -C "$WORK"; done
  rm -rf "$source"
  has_blocks "$NODE" 3
  has_blocks "$CONNECT" 3
  has_blocks "$LIBRARIES" 4
  ! grep -E 'mvnw|sluice dist|\.ci/run' "$WORK"/sluice-*/README.md || return 1
}

# Provides the command mvn, which sees the user's own repository without its artifacts of Sluice.
prepare_maven() {
  mkdir -p "$WORK"/{bin,tail/io}
  find "$HOME/.m2/repository" -mindepth 1 -maxdepth 1 ! -name io -exec ln -st "$WORK/tail" {} +
  find "$HOME/.m2/repository/io" -mindepth 1 -maxdepth 1 ! -name sluice -exec ln -st "$WORK/tail/io" {} +
  # The stage "integration" runs ListenersIT, which tests the starter and not the archive.
  printf '#!/bin/sh\nexec "%s/mvnw" -B "-Dmaven.repo.local=%s" "-Dmaven.repo.local.tail=%s" %s "$@"\n' "$CHECKOUT" \
    "$REPOSITORY" "$WORK/tail" "'-Dit.test=*IT,!ListenersIT'" >"$WORK/bin/mvn"
  chmod +x "$WORK/bin/mvn"
  PATH=$WORK/bin:$PATH
}

forget_sluice() { rm -rf "$REPOSITORY/io/sluice"; }

# The archive has what the BOM names, and nothing of the node. Only the two artifacts without classes have no sources.
check_repository() {
  local artifacts artifact kind
  cd "$LIBRARIES/maven/io/sluice"
  artifacts=$(grep -oP '(?<=<artifactId>)sluice-[^<]+' sluice-bom/*/*.pom)
  diff <(printf '%s\n' sluice-parent "$artifacts" | sort) <(printf '%s\n' * | sort)
  for artifact in $artifacts; do
    case $artifact in sluice-bom | sluice-testkit-shaded | sluice-spring-boot-starter-shaded) continue ;; esac
    for kind in sources javadoc; do ls "$artifact/$VERSION/$artifact-$VERSION-$kind.jar" >/dev/null; done
  done
  cd "$OLDPWD"
}

# Whatever lies outside our packages could hide a class or a file of the application, or be hidden by it.
check_shaded_jar() {
  local jar=$LIBRARIES/maven/io/sluice/sluice-client-shaded/$VERSION/sluice-client-shaded-$VERSION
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

test_example_projects() {
  local project
  forget_sluice
  # The node's copy must fail only until the libraries are unpacked beside it.
  mv "$LIBRARIES" "$WORK/absent"
  mvn -f "$NODE/testkit/vertx-example" validate >"$WORK/examples.log" 2>&1 || true
  grep -q 'Non-resolvable import POM' "$WORK/examples.log"
  mv "$WORK/absent" "$LIBRARIES"
  mvn -f "$NODE/testkit/vertx-example" validate >"$WORK/examples.log" 2>&1
  forget_sluice
  (follow "$LIBRARIES" 1) >"$WORK/examples.log" 2>&1
  for project in "$LIBRARIES"/{testkit,connectors}/*; do
    grep -q '<completed>[1-9]' "$project/target/failsafe-reports/failsafe-summary.xml"
  done
}

install_clients() {
  (HOME=$WORK/home follow "$LIBRARIES" 2)
  test -f "$WORK/home/.m2/repository/io/sluice/sluice-bom/$VERSION/sluice-bom-$VERSION.pom"
  ln -s /usr/bin/python3 "$WORK/bin"
  (follow "$LIBRARIES" 3) >"$WORK/install.log" 2>&1
}

# publish STATUS TEXT OPTION… runs the archive's script, which must end with that status and print that text.
publish() {
  local status=0
  "$LIBRARIES/publish" "${@:3}" >"$WORK/publish.log" 2>&1 || status=$?
  ((status == $1))
  grep -qF -- "$2" "$WORK/publish.log"
  ! grep -F "$REPOSITORY_PASSWORD" "$WORK/publish.log" || return 1
}

publish_libraries() {
  local stored=$WORK/published bom=io/sluice/sluice-bom repository
  export REPOSITORY_USER=deployer REPOSITORY_PASSWORD='a "pass\word": 100%'
  mkdir -p "$stored/maven-releases/$bom"
  echo '<versions><version>0.6.0</version><version>0.100.0</version></versions>' \
    >"$stored/maven-releases/$bom/maven-metadata.xml"
  start repositories /usr/bin/python3 -B "$CHECKOUT/build/installed/repositories.py" "$stored"
  await repositories 'listening on '
  PUBLISHED=$(grep -oP 'listening on \K.*' "$WORK/repositories.log")
  local all=("--maven=$PUBLISHED/maven-releases" "--npm=$PUBLISHED/npm-hosted" "--pypi=$PUBLISHED/pypi-hosted/")

  publish 2 'must not contain credentials' --maven "http://deployer:$REPOSITORY_PASSWORD@${PUBLISHED#*//}"
  for repository in "${all[@]}"; do
    REPOSITORY_PASSWORD=mistyped publish 1 'refused the credentials' "$repository"
  done
  (follow "$LIBRARIES" 4) >"$WORK/publish.log" 2>&1
  diff -r -x 'maven-metadata.*' "$LIBRARIES/maven" "$stored/maven-releases"
  diff -r -x sluice-client "$LIBRARIES/npm" "$stored/npm-hosted"
  diff -r "$LIBRARIES/python" "$stored/pypi-hosted"
  [ "$(grep -oP '<(release|version)>\K[^<]+' "$stored/maven-releases/$bom/maven-metadata.xml" | paste -sd' ')" \
    = "0.100.0 0.6.0 $VERSION 0.100.0" ]

  publish 0 'published 0 files' "${all[@]}"
  [ "$(grep -c 'already ha' "$WORK/publish.log")" = 3 ]
  mkdir -p "$stored/other/io/sluice/sluice-client/$VERSION"
  echo 'another build' >"$stored/other/io/sluice/sluice-client/$VERSION/sluice-client-$VERSION-javadoc.jar"
  publish 1 "differs from the archive's file" --maven "$PUBLISHED/other"
}

# From here on, Maven has only the published artifacts.
build_workers() {
  local kind page name
  forget_sluice
  sed "s|URL|$PUBLISHED/maven-releases|" "$CHECKOUT/build/installed/settings.xml" >"$WORK/settings.xml"
  cp -R "$CHECKOUT"/build/installed/{pom.xml,*.java,shaded} .
  for kind in java spring spring,manual; do
    maven "-P$kind" "-Dmdep.outputFile=${kind#*,}.path" "-Dspring-boot.version=$(property spring-boot.version)" \
      "-Dhazelcast.version=$(property hazelcast.version)" "-Djunit.version=$(property junit.version)"
  done
  javac -proc:none -cp "$(<spring.path)" ./*.java

  mkdir manual
  for page in start/2-client protocols/{clients,vertx,test-kit} connectors/{spring,jet}; do
    name=$(block "$NODE/docs/$page.md" java 1 | grep -oP '^(public )?(final )?class \K\w+')
    block "$NODE/docs/$page.md" java 1 >"manual/$name.java"
  done
  javac -proc:none -cp "$(<manual.path)" manual/*.java
}

# build_shaded APPLICATION
build_shaded() {
  maven -f shaded/pom.xml -pl "$1" package -Dquarkus.analytics.disabled >"$WORK/$1-build.log" 2>&1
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

# This application is a test, on the shaded test kit.
try_vertx4() {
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
  local ready
  start server "$NODE/sluice" up --data "$NODE/data" --{tcp,http,raft,bus,grid}-port=0
  await server 'ready {'
  ready=$(grep '^ready {' "$WORK/server.log")
  HTTP=$(field http <<<"$ready")
  TCP=$(field tcp <<<"$ready")
  export SLUICE_SERVER=$HTTP
}

# url TENANT prints the URL with the API key in KEY.
url() { echo "sluice://$1:$KEY@$TCP?http=${HTTP##*:}"; }

follow_quick_start() {
  KEY=$(follow "$NODE" 1 | field key)
  (SLUICE_TCP=$TCP follow "$NODE" 2) >"$WORK/quick-start.log" 2>&1
  grep -qx 'order 4711' "$WORK/quick-start.log"
}

# These programs take the Java and the Python client from the node's archive.
run_node_examples() (
  cd "$NODE"
  "${JAVA[@]}" -cp 'lib/*' examples/Binary.java "$TCP" acme "$KEY" 2>&1 | grep 'received order 4711'
  /usr/bin/python3 -B examples/json_websocket.py "${HTTP#*//}" acme "$KEY" | grep 'received order 4711'
  sh examples/http.sh "${HTTP#*//}" acme "$KEY" | grep 'received order 4711'
)

run_manual_samples() {
  local sample=$LIBRARIES/clients/node/examples/sample.mjs
  block "$NODE/docs/protocols/clients.md" js 1 >"$sample"
  SLUICE_URL=$(url acme) start sample node "$sample"
  await sample 'order 4713'
  stop
  block "$NODE/docs/protocols/clients.md" python 1 >sample.py
  SLUICE_URL=$(url acme) start sample "$LIBRARIES/venv/bin/python" -u sample.py
  await sample 'order 4714'
  stop
}

try_operator() { (unset SLUICE_URL && SLUICE_TCP=$TCP follow "$NODE" 3) >"$WORK/operator.log" 2>&1; }

run_connectors() {
  KEY=$(follow "$CONNECT" 1 2>&1 | grep -oP 'slk_[\w-]+' | tail -n 1)
  start connect follow "$CONNECT" 2
  await connect '2 messages copied, 1 dead letters'
  stop
  (SLUICE_URL=$(url shop) follow "$CONNECT" 3) >"$WORK/dead-letter.log" 2>&1
  grep -q 'consumed 1' "$WORK/dead-letter.log"
}

run_workers() {
  local node=$LIBRARIES/clients/node/examples python=$LIBRARIES/clients/python/examples
  KEY=$(curl -fsS -X PUT "$HTTP/v1/tenants/workers" -H "Authorization: Bearer $(<"$NODE/data/admin.token")" \
    -H 'Content-Type: application/json' -d '{"groups": [{"name": "orders", "queues":
      [{"name": "node"}, {"name": "python"}, {"name": "spring"}, {"name": "java"}, {"name": "quarkus"},
       {"name": "webflux"}, {"name": "primes"}]}],
      "keys": [{"name": "app", "permissions": ["publish:orders/*", "consume:orders/*"]}]}' | field key)
  SLUICE_URL=$(url workers)
  export SLUICE_URL
  echo '{"id":4711}' >orders.txt
  echo '{"seconds":0}' >primes.txt
  timeout 120 node "$node/import.js" orders/python orders.txt
  timeout 120 node "$node/import.js" orders/spring orders.txt
  timeout 120 node "$node/import.js" orders/primes primes.txt
  timeout 120 "$LIBRARIES/venv/bin/python" "$python/import_lines.py" orders/node orders.txt
  start node node "$node/worker.js" orders/node
  start compute node "$node/compute.js" orders/primes
  start python "$LIBRARIES/venv/bin/python" -u "$python/worker.py" orders/python
  await node 'handling {"id":4711}'
  await compute 'delivery 1 found'
  await python 'handling {"id":4711}'
  start java "${JAVA[@]}" -cp ".:$(<java.path)" Worker orders/java
  start spring "${JAVA[@]}" -cp ".:$(<spring.path)" SpringWorker
  await java 'handling {"order":4711}'
}

unset "${!SLUICE_@}" "${!REPOSITORY_@}"
# Debian's packages stand in for those of PyPI.
export PIP_NO_INDEX=1 PYTHONPATH=$WORK/python SLUICE_CONTEXTS=$WORK/contexts npm_config_audit=false
mkdir "$PYTHONPATH" "$WORK/application"
ln -s /usr/lib/python3/dist-packages/websockets* "$PYTHONPATH"
HTTP='' TCP='' PUBLISHED=''
step unpack_archives
cd "$WORK/application"
for action in prepare_maven check_repository check_shaded_jar test_example_projects install_clients \
  publish_libraries build_workers start_node follow_quick_start run_node_examples run_manual_samples run_connectors \
  run_workers; do
  step "$action"
done
for name in $CASES; do step "try_$name"; done
echo "the archives work after $SECONDS s, and so do these cases: $CASES"
