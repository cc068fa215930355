#!/usr/bin/env bash
# Builds earlier releases from the git history of this checkout, once for each user.
#
#   old-release.sh FORMAT             builds that release, and prints its folder
#   old-release.sh --sources FORMAT   only unpacks it, and prints that folder
#   old-release.sh --tested           builds the releases that tests run: format 0 and the newest
#   old-release.sh --newest           prints the format of the newest release
#
# The folders are named by commit, in $SLUICE_RELEASES or else in ~/.cache/sluice/releases. They may be deleted.
set -euo pipefail

# One line for each release, the newest last: its format version and its commit.
RELEASES='
0 2b4fd87a226ffd3ceed525098af2175a79fd9071
1 5ef4200215dd4f269f6fa99eb6f4ef6f4040d7e0
2 e70756416472cad4d5cdaf0376b8644a563d7525
3 ab5131977c63a8d62a6bede259a745383d8c28e1
4 1de27e81004870ae91e30ffb1d66b7488e233359
5 4899937805d499dfaa3e4e3a3ea039a758419fb8
6 980bd305c6338389f0a98654c31cb608e4d47b33
'
NEWEST=$(awk 'NF { format = $1 } END { print format }' <<<"$RELEASES")
ROOT=$(cd "$(dirname "$0")/.." && pwd -P)
CACHE=${SLUICE_RELEASES:-${XDG_CACHE_HOME:-${HOME:-$ROOT/target}/.cache}/sluice/releases}

fail() {
  printf 'old-release.sh: %s\n' "$1" >&2
  exit 1
}

# provide built|sources FORMAT
provide() (
  kind=$1
  format=$2
  commit=$(awk -v format="$format" 'NF && $1 "" == format { print $2 }' <<<"$RELEASES")
  [ -n "$commit" ] || fail "'$format' is no released format: give one from 0 to $NEWEST"
  mkdir -p "$CACHE" || fail "cannot create $CACHE: set SLUICE_RELEASES to another folder"
  name=$commit-$kind
  folder=$(cd "$CACHE" && pwd)/$name

  # Waits for another call that builds the same release. Without flock both build it, and the faster one counts.
  if [ ! -e "$folder" ] && command -v flock >/dev/null; then
    exec 9>"$folder.lock"
    flock 9
  fi
  if [ ! -e "$folder" ]; then
    git -C "$ROOT" cat-file -e "$commit^{commit}" 2>/dev/null \
      || fail "this checkout lacks commit $commit of format $format: in a shallow clone run 'git fetch --unshallow'; \
without git, provide the release as $folder"
    # Built under another name, so that a build that fails or is interrupted leaves nothing that looks complete.
    work=$(mktemp -d "$folder.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    mkdir "$work/$name"
    git -C "$ROOT" archive "$commit" | tar -xmf - -C "$work/$name"
    if [ "$kind" = built ]; then
      echo "building the release of format $format; its log is $folder.log" >&2
      # Today's options of Maven's JVM need less CPU time than those of early releases.
      cp "$ROOT/.mvn/jvm.config" "$work/$name/.mvn"
      (cd "$work/$name" && ./mvnw -B -Dquick -DskipTests -pl app,cli -am package) >"$folder.log" 2>&1 \
        || fail "the build of format $format failed: see $folder.log"
    fi
    mv "$work/$name" "$CACHE" 2>/dev/null || [ -e "$folder" ] || fail "cannot create $folder"
  fi
  printf '%s\n' "$folder"
)

case ${1:-} in
  --newest) echo "$NEWEST" ;;
  --sources) provide sources "${2:-}" ;;
  --tested)
    provide built 0
    provide built "$NEWEST"
    ;;
  *) provide built "${1:-}" ;;
esac
