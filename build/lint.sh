#!/usr/bin/env bash
# Checks JavaScript (ESLint, tsc), Python (Ruff, mypy) and shell files (ShellCheck): lint.sh [FILE…]
# Files are named from the repository's root. The default is every file that build/lint/exempt.txt does not list.
# Files in a folder named test or tests need no types.
set -euo pipefail
cd "$(dirname "$0")/.."

CONFIG=build/lint
NPM=$PWD/target/tools/lint/node_modules
PATH=$PWD/target/tools/conda/bin:$NPM/.bin:$PATH
shell=() python=() typed_python=() javascript=() typed_javascript=() failed=()

# Adds a file to the lists of its language. A script without an ending is known by its first line.
classify() {
  local kind=${1##*.} typed=1 first=''
  case /$1 in */test/* | */tests/*) typed='' ;; esac
  IFS= read -r -n 80 first <"$1" || true
  case $first in '#!'*python*) kind=py ;; '#!'*[/\ ]sh | '#!'*bash) kind='sh' ;; esac
  case $kind in
    sh | bash) shell+=("$1") ;;
    py) python+=("$1") && { [ -z "$typed" ] || typed_python+=("$1"); } ;;
    js | mjs | cjs) javascript+=("$1") && { [ -z "$typed" ] || typed_javascript+=("$1"); } ;;
  esac
}

# One file at a time: scripts in different folders may have the same name.
run_mypy() {
  local file status=0
  for file; do
    MYPYPATH=clients/python mypy --config-file "$CONFIG/mypy.ini" "$file" || status=1
  done
  return "$status"
}

# tsc also checks what a file imports, so this drops its findings in exempt files.
run_tsc() {
  local found project=target/tools/tsconfig.json
  # Only a configuration file can say where the linters' own packages are.
  node -e 'const [npm, ...files] = process.argv.slice(1);
    console.log(JSON.stringify({ compilerOptions: { paths: { "*": [npm + "/*"] } },
      files: files.map((file) => path.resolve(file)) }))' "$NPM" "$@" >"$project"
  found=$(tsc --project "$project" --noEmit --allowJs --checkJs --strict --skipLibCheck --pretty false \
    --target es2022 --module preserve --moduleDetection force --typeRoots "$NPM/@types" --types node 2>&1) && return
  awk -F'(' 'NR == FNR { exempt[$0]; next } /^[^ ]/ { hidden = $1 in exempt } !hidden { print; bad = 1 }
    END { exit bad }' "$CONFIG/exempt.txt" - <<<"$found"
}

run_eslint() { NODE_PATH=$NPM eslint --config "$CONFIG/eslint.config.cjs" --max-warnings 0 "$@"; }
run_ruff() { ruff check --quiet --config "$CONFIG/ruff.toml" "$@"; }
run_shellcheck() { shellcheck --external-sources "$@"; }

# check TOOL FILE…
check() {
  [ $# -gt 1 ] || return 0
  echo "$1: $(($# - 1)) file(s)"
  "run_$1" "${@:2}" || failed+=("$1")
}

build/tools.sh
if [ $# -gt 0 ]; then
  for file; do
    [ -f "$file" ] || { echo "build/lint.sh: no file $file: name it from the repository's root" >&2 && exit 2; }
    classify "$file"
  done
else
  files=$(git -c core.quotePath=false ls-files --cached --others --exclude-standard | grep -vxFf "$CONFIG/exempt.txt")
  while IFS= read -r file; do
    [ ! -f "$file" ] || classify "$file"
  done <<<"$files"
fi

check shellcheck "${shell[@]}"
check ruff "${python[@]}"
check mypy "${typed_python[@]}"
check eslint "${javascript[@]}"
check tsc "${typed_javascript[@]}"
[ ${#failed[@]} -eq 0 ] || { echo "refused by: ${failed[*]}" >&2 && exit 1; }
