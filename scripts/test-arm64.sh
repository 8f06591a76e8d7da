#!/usr/bin/env bash
# Builds the tracker and the inspector for Linux on arm64, and runs them under qemu-user:
# `test-arm64.sh [options of cargo]`. Needs `rustup target add aarch64-unknown-linux-gnu`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

for tool in aarch64-linux-gnu-gcc qemu-aarch64 jq; do
  command -v $tool >/dev/null || {
    echo "$0: $tool is missing; apt install gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user jq" >&2
    exit 1
  }
done

target=aarch64-unknown-linux-gnu
CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=aarch64-linux-gnu-gcc \
  cargo build --locked --target $target -p resources-tracker -p resources-inspector --bins "$@"

programs=${CARGO_TARGET_DIR:-target}/$target/debug
qemu=(qemu-aarch64 -L /usr/aarch64-linux-gnu)
for reader in native sysinfo; do
  scripts/check-tracker.sh linux "${qemu[@]}" "$programs/resources-tracker" --collector $reader
done
root=$(mktemp -d)
trap 'rm -r "$root"' EXIT
"${qemu[@]}" "$programs/resources-inspector" --once --host-root "$root" | jq --exit-status --slurp 'all(.kind)' >/dev/null
echo "$programs/resources-inspector: ok"
