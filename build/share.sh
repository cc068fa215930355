#!/usr/bin/env bash
# Prints the case that the variable SHARE chooses, and names the other cases on the standard error.
# Prints all cases if SHARE is empty. CI sets it to the commit id, for scripts that repeat one scenario.
# Usage: share.sh CASE…
set -euo pipefail

[ -n "${SHARE:-}" ] || { echo "$@" && exit; }
cases=("$@")
read -r checksum _ < <(cksum <<<"$SHARE $*")
index=$((checksum % $#))
echo "${cases[index]}"
unset 'cases[index]'
echo "not in the share of this commit: ${cases[*]}" >&2
