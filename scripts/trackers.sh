#!/usr/bin/env bash
# Builds the static tracker, inspector and checker for Linux into target/trackers, one directory for each
# processor: `trackers.sh [amd64|arm64|armv6]…`, by default all.
#
# Needs the standard library of each target (`rustup target add TARGET`), or the component rust-src, from
# which it is then compiled.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/release-tools.sh

[ $# != 0 ] || set -- amd64 arm64 armv6
for arch; do
  case $arch in
    amd64) target=x86_64-unknown-linux-musl ;;
    arm64) target=aarch64-unknown-linux-musl ;;
    armv6) target=arm-unknown-linux-musleabihf ;;
    *) echo "$0: no tracker for '$arch', only for amd64, arm64 and armv6" >&2; exit 2 ;;
  esac
  (
    sysroot=$(rustc --print sysroot)
    if [ ! -d "$sysroot/lib/rustlib/$target" ]; then
      [ -d "$sysroot/lib/rustlib/src" ] || { echo "$0: run: rustup target add $target" >&2; exit 1; }
      export RUSTC_BOOTSTRAP=1 CARGO_UNSTABLE_BUILD_STD=std,panic_unwind
    fi
    # Zig compiles musl for exactly this processor. A C library for a newer ARM crashes on ARMv6.
    RUSTFLAGS="${RUSTFLAGS-} -C link-self-contained=no" \
      cross_build $target -p resources-tracker -p resources-inspector -p resources-checker
  )
  folder=$target_dir/trackers/resources-tracker-$VERSION-linux-$arch
  rm -rf "$folder"
  put 755 "$target_dir/$target"/release/resources-{tracker,inspector,checker} "$folder"
  put 644 deploy/resources-{tracker,checker}.{service,sysusers} deploy/resources-inspector.service \
    deploy/packages/checks.toml LICENSE* "$folder"
done
