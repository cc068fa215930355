#!/usr/bin/env bash
# Builds an earlier release from the git history of this checkout, once, and prints its folder: old-release.sh FORMAT.
# The folder is ${SLUICE_RELEASES:-target/releases}/format-FORMAT. One that exists is left alone.
set -euo pipefail

# One line for each release: its format version and its commit.
RELEASES='
0 2b4fd87a226ffd3ceed525098af2175a79fd9071
1 5ef4200215dd4f269f6fa99eb6f4ef6f4040d7e0
2 e70756416472cad4d5cdaf0376b8644a563d7525
'
ROOT=$(cd "$(dirname "$0")/.." && pwd -P)

fail() {
  printf 'old-release.sh: %s\n' "$1" >&2
  exit 1
}

format=${1:-}
commit=$(awk -v format="$format" 'NF && $1 "" == format { print $2 }' <<<"$RELEASES")
[ -n "$commit" ] || fail "'$format' is no released format: give one of$(awk 'NF { printf " %s", $1 }' <<<"$RELEASES")"

parent=${SLUICE_RELEASES:-$ROOT/target/releases}
mkdir -p "$parent"
folder=$(cd "$parent" && pwd)/format-$format

if [ ! -e "$folder" ]; then
  git -C "$ROOT" cat-file -e "$commit^{commit}" 2>/dev/null \
    || fail "this checkout lacks commit $commit of format $format: in a shallow clone run 'git fetch --unshallow'; \
without git, set SLUICE_RELEASES to a folder that holds the built release as format-$format"
  # Built under another name, so that a build that fails or is interrupted leaves nothing that looks complete.
  work=$(mktemp -d "$folder.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/format-$format"
  git -C "$ROOT" archive "$commit" | tar -xmf - -C "$work/format-$format"
  echo "building the release of format $format (a few minutes); its log is $folder.log" >&2
  (cd "$work/format-$format" && ./mvnw -B -Dquick -DskipTests -pl app,cli -am package) >"$folder.log" 2>&1 \
    || fail "the build of format $format failed: see $folder.log"
  # Another call may have been faster.
  mv "$work/format-$format" "$parent" 2>/dev/null || [ -e "$folder" ] || fail "cannot create $folder"
fi
printf '%s\n' "$folder"
