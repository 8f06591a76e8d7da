#!/usr/bin/env bash
# Runs the test programs of the workspace several at a time, which cargo does not:
# `run-tests.sh AT_A_TIME ARGUMENTS OF CARGO TEST…`. Prints the output of each program when it ends.
set -euo pipefail

# Cargo calls this script in place of each program, which is noted with its folder and environment.
if [ -n "${TEST_JOBS-}" ]; then
  job=$TEST_JOBS/$CARGO_PKG_NAME-${1##*/}
  unset TEST_JOBS
  { export -p; printf 'cd %q && exec' "$PWD"; printf ' %q' "$@"; } >"$job"
  exit
fi

run_job() {
  local status=0 verdict=passed
  bash "$1" >"$1.out" 2>&1 || { status=1 verdict=FAILED; }
  echo "${1##*/} $verdict in $SECONDS s" >>"$1.out"
  cat "$1.out"
  return $status
}
export -f run_job

at_a_time=$1
shift
jobs=$(mktemp -d)
trap 'rm -rf "$jobs"' EXIT
runner="target.'cfg(all())'.runner = ['$(realpath "${BASH_SOURCE[0]}")']"
TEST_JOBS=$jobs cargo --config "$runner" test --quiet --workspace --locked "$@"
# In the order of their names, the crates with the longest tests are first.
printf '%s\0' "$jobs"/* | xargs -0 -n 1 -P "$at_a_time" bash -c 'run_job "$0"'
