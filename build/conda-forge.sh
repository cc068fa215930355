# shellcheck shell=bash
# Functions that install pinned tools into target/tools. Source this file from the repository's root.

TOOLS=$PWD/target/tools

need() {
  command -v "$1" >/dev/null && return
  echo "$0: $1 is not on the PATH: install $2, and run this again" >&2
  exit 1
}

# from_conda_forge NAME PACKAGE… installs them in an environment of their own.
from_conda_forge() {
  local into=$TOOLS/$1
  shift
  [ "$(cat "$into/installed" 2>/dev/null)" != "$*" ] || return 0
  need micromamba "it (it fetches $* from conda-forge)"
  echo "installing $*"
  rm -rf "$into"
  micromamba create --quiet --yes --prefix "$into" --override-channels --channel conda-forge "$@"
  echo "$*" >"$into/installed"
}
