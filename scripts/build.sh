#!/usr/bin/env bash
# Builds the programs into target/release: `build.sh`. With another command of cargo, and its options:
# `build.sh zigbuild --target TARGET`.
#
# Most of a tracker's resident memory is its code, which link-time optimisation makes smaller. For the
# other programs it would take minutes and gain little. Cargo can only turn it on for all, so this script
# also stands between cargo and rustc.
set -euo pipefail

if [[ ${1-} == *rustc ]]; then
  [ "${CARGO_BIN_NAME-}" != resources-tracker ] || set -- "$@" -C lto=fat
  exec "$@"
fi

export RUSTC_WORKSPACE_WRAPPER
RUSTC_WORKSPACE_WRAPPER=$(realpath "${BASH_SOURCE[0]}")
# The libraries are compiled once, for both ways of linking.
export RUSTFLAGS="${RUSTFLAGS-} -C embed-bitcode=yes"
cargo "${@:-build}" --release --locked --bin resources --bin=resources-{analyzer,observer,web}
# A hub needs resources-core quick, and a tracker needs it small.
cargo "${@:-build}" --release --locked --bin resources-tracker \
  --config 'profile.release.package.resources-core.opt-level="z"'
