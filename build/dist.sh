#!/usr/bin/env bash
# Builds the release archives in target, for ./sluice dist: dist.sh NAME-OF-JAVA [ARCHIVE…], with JAVA_HOME set.
# Needs only a JDK, tar and gzip. Kept to what bash 3.2 understands.
set -euo pipefail
cd "$(dirname "$0")/.."

JAVA=$1
shift
VERSION=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' bom/pom.xml)
REPOSITORY=$PWD/target/dist-repository
PROJECTS=(connectors/spring-example testkit/example testkit/vertx-example)
# The manual, and all that it links to.
contents=(sluice README.md CHANGELOG.md CONTRIBUTING.md LICENSE docs examples clients
  connectors/example connectors/spring-example testkit/example testkit/vertx-example)

usage() {
  cat <<TEXT
usage: sluice dist [node | connect | libraries]…
Builds the named archives in the directory target, or all three:
  node        sluice-$VERSION.tar.gz: the node and the command line
  connect     sluice-connect-$VERSION.tar.gz: the connectors
  libraries   sluice-libraries-$VERSION.tar.gz: the clients for Maven, npm and pip
TEXT
}

# compress PARENT NAME FILE packs a directory. Its files belong to root, not to the user with the packer's number.
compress() {
  local options=(--uid 0 --gid 0)
  if tar --version | grep GNU >/dev/null; then options=(--owner=0 --group=0 --numeric-owner --sort=name); fi
  chmod -R u+rwX,go+rX,go-w "$1/$2"
  # Jars are compressed already, so a higher level would only take longer.
  tar -C "$1" "${options[@]}" -cf - "$2" | gzip -1 -n >"$3"
}

copy() { tar -cf - --exclude={target,node_modules,__pycache__} "$@" | tar -xpf - -C "$folder"; }

# add_repository PATH lets each example project find the libraries at that path, which starts at the archive's root.
# Without the update policy, Maven would remember for a day that the archive was not unpacked yet.
add_repository() {
  local project
  for project in "${PROJECTS[@]}"; do
    awk -v path="$1" '/^  <dependencyManagement>/ {
      print "  <!-- Sluice comes from the unpacked archive of its libraries. In a copy, name your own repository. -->"
      print "  <repositories>\n    <repository>\n      <id>sluice-libraries</id>"
      print "      <url>${project.baseUri}../../" path "</url>"
      print "      <releases>\n        <updatePolicy>always</updatePolicy>\n      </releases>"
      print "    </repository>\n  </repositories>\n"
    } { print }' "$project/pom.xml" >"$folder/$project/pom.xml"
  done
}

readme() { sed "s/VERSION/$VERSION/g" "build/release/$1.md"; }

# add_programs MODULE… adds the launcher with the jars of those modules, and the manual.
add_programs() {
  local module
  mkdir "$folder/lib"
  for module; do cp -p "$module"/target/dist/lib/*.jar "$folder/lib"; done
  copy "${contents[@]}"
  rm -rf "$folder"/clients/*/{test,tests}
  add_repository "../sluice-libraries-$VERSION/maven"
}

fill_node() {
  add_programs app cli
  copy deploy
  "$folder/sluice" completion >"$folder/deploy/completion.sh"
  {
    sed '/^<!-- The node.s archive replaces/,$d' README.md
    readme node
    sed '1,/^<!-- End of the replaced part/d' README.md
  } >"$folder/README.md"
}

fill_connect() {
  add_programs connectors/connect
  cp -Rp connectors/connect/licenses "$folder"
  readme connect >"$folder/README.md"
}

# A repository compares a package by its checksum, so the same sources must give the same bytes.
add_npm_package() {
  local package=$folder/npm/package
  mkdir -p "$package"
  cp LICENSE clients/node/{package.json,README.md,sluice.js,sluice.d.ts} "$package"
  TZ=UTC touch -t 202601010000 "$package"/* "$package"
  compress "$folder/npm" package "$folder/npm/sluice-client-$VERSION.tgz"
  rm -r "$package"
}

fill_libraries() {
  copy CHANGELOG.md LICENSE clients/*/examples "${PROJECTS[@]}"
  echo '{"private": true, "type": "module"}' >"$folder/clients/node/examples/package.json"
  add_repository maven
  cp build/release/examples.xml "$folder/pom.xml"
  mv "$REPOSITORY" "$folder/maven"
  add_npm_package
  "$JAVA_HOME/bin/java" build/release/Wheel.java clients/python LICENSE "$folder/python"
  cp build/release/publish "$folder"
  readme libraries >"$folder/README.md"
}

[ $# -gt 0 ] || set -- node connect libraries
modules='' repository=''
for archive; do
  case $archive in
    node) modules+=,app,cli ;;
    connect) modules+=,connectors/connect ;;
    libraries) modules+=,connectors/jet,shaded/spring,shaded/testkit repository=$REPOSITORY ;;
    -h | --help) usage && exit 0 ;;
    *) echo "sluice: there is no archive '$archive': name node, connect or libraries" >&2 && exit 2 ;;
  esac
done
build/package.sh "${modules#,}" "$JAVA" "$repository"

for archive in node connect libraries; do
  [[ " $* " == *" $archive "* ]] || continue
  name=sluice-$archive-$VERSION
  name=${name/-node-/-}
  folder=target/$name
  rm -rf "$folder" "$folder.tar.gz"
  mkdir "$folder"
  "fill_$archive"
  compress target "$name" "$folder.tar.gz"
  echo "$folder.tar.gz ($(du -h "$folder.tar.gz" | cut -f1))"
done
