#!/usr/bin/env bash
# Makes target/sluice-VERSION.tar.gz, which runs with a Java runtime alone, of what package.sh has built.
# With the argument "connect" it makes target/sluice-connect-VERSION.tar.gz, which has only the connectors.
set -euo pipefail
cd "$(dirname "$0")/.."

modules=(app cli)
[ "${1:-}" != connect ] || modules=(connectors/connect)
name=$(basename "${modules[0]}/target/dist/lib/sluice-${modules[0]##*/}-"*.jar .jar)
name=${name/-app-/-}
folder=target/$name
archive=$folder.tar.gz

rm -rf "$folder" "$archive"
mkdir -p "$folder/lib"
for module in "${modules[@]}"; do cp -p "$module"/target/dist/lib/*.jar "$folder/lib"; done
contents=(sluice README.md CHANGELOG.md CONTRIBUTING.md LICENSE docs examples clients
  connectors/example connectors/spring-example testkit/example testkit/vertx-example)
tar -cf - --exclude={target,node_modules,__pycache__} "${contents[@]}" | tar -xpf - -C "$folder"
rm -rf "$folder"/clients/*/{test,tests}
if [ "${1:-}" = connect ]; then
  cp -Rp connectors/connect/licenses "$folder"
else
  cp -Rp deploy "$folder"
  "$folder/sluice" completion >"$folder/deploy/completion.sh"
fi
chmod -R u+rwX,go+rX,go-w "$folder"

# Owned by root wherever it is unpacked, not by the user whose number is that of the packer.
owner=(--uid 0 --gid 0)
if tar --version | grep -q GNU; then owner=(--owner=0 --group=0 --numeric-owner --sort=name); fi
tar -C target "${owner[@]}" -czf "$archive" "$name"
echo "$archive ($(du -h "$archive" | cut -f1))"
