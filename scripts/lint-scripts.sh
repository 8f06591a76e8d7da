#!/usr/bin/env bash
# Runs shellcheck, ruff and mypy on all scripts except those in unlinted-scripts.txt.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

tools=${CARGO_TARGET_DIR:-target}/lint-tools
if ! cmp -s scripts/lint-tools.txt "$tools/installed.txt"; then
  python3 -m venv "$tools"
  "$tools/bin/pip" install --quiet --disable-pip-version-check --no-compile --requirement scripts/lint-tools.txt
  cp scripts/lint-tools.txt "$tools/installed.txt"
fi

# list_scripts EXTENSION INTERPRETER: the files that have either.
list_scripts() {
  local search=(grep -rlI '--exclude-dir='{.git,dist,node_modules,target})
  {
    "${search[@]}" --include="*.$1" ''
    "${search[@]}" -Pz "\A#!.*\b$2\b"
  } | sort -u | grep -vxFf scripts/unlinted-scripts.txt
}

# The parts of the installer are checked as it is assembled, by shellcheck_tests.rs beside them. The
# launcher is a whole script, which the installer only writes to a file.
list_scripts sh '(ba)?sh' | grep -vP '/hub/installer/(?!launcher\.sh)' | xargs -d '\n' shellcheck --external-sources
mapfile -t python < <(list_scripts py 'python3?')
"$tools/bin/ruff" check --no-cache "${python[@]}"
"$tools/bin/ruff" format --no-cache --diff "${python[@]}"
"$tools/bin/mypy" --strict --scripts-are-modules --cache-dir "$tools/cache" "${python[@]}"
