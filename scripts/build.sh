#!/usr/bin/env bash
# Builds the programs into target/release: `build.sh`. With another command of cargo, and its options:
# `build.sh zigbuild --target TARGET`.
#
# Most of a tracker's resident memory is its code, which link-time optimisation makes smaller and
# tracker.ld sorts. The inspector runs beside it, and gets the same; the checker gets only the optimisation.
# For the other programs that would take minutes and gain little. Cargo can only turn it on for all, so this
# script also stands between cargo and rustc.
set -euo pipefail

if [[ ${1-} == *rustc ]]; then
  if [[ ${CARGO_BIN_NAME-} == resources-@(tracker|inspector) ]]; then
    # Saves 0.15 MiB. For the library of the tracker, too, this level would cost 5 % more CPU.
    set -- "$@" -C lto=fat -C opt-level=z
    # The linkers of other systems, mold and gold read no such script.
    if [[ $OSTYPE == linux* && ! $* =~ (=|/|ld\.)(mold|gold)($|\ ) ]]; then
      set -- "$@" -C "link-arg=-Wl,-T,${BASH_SOURCE[0]%/*}/tracker.ld"
    fi
  elif [[ ${CARGO_BIN_NAME-} == resources-checker ]]; then
    # Its time goes into TLS and HTTP, which tracker.ld takes for code that hardly runs.
    set -- "$@" -C lto=fat
  fi
  exec "$@"
fi

export RUSTC_WORKSPACE_WRAPPER
RUSTC_WORKSPACE_WRAPPER=$(realpath "${BASH_SOURCE[0]}")
# The libraries are compiled once, for both ways of linking.
export RUSTFLAGS="${RUSTFLAGS-} -C embed-bitcode=yes"
exec cargo "${@:-build}" --release --locked --bins
