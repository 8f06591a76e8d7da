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
qemu=("$(command -v qemu-aarch64)" -L /usr/aarch64-linux-gnu)
for reader in native sysinfo; do
  scripts/check-tracker.sh linux "${qemu[@]}" "$programs/resources-tracker" --collector $reader
done

# The inspector gets an empty machine whose only program reports a card.
root=$(mktemp -d)
trap 'rm -r "$root"' EXIT
printf '#!/bin/sh\necho 00000000:01:00.0, 40, 2048, 8192, 61, 120.50, T1000\n' >"$root/nvidia-smi"
chmod +x "$root/nvidia-smi"
lists=$(PATH=$root "${qemu[@]}" "$programs/resources-inspector" --once --host-root "$root")
if ! jq --exit-status --slurp 'map([.kind, .items[0].values[0]]) == [["gpu", 40]]' <<<"$lists" >/dev/null; then
  echo "$0: the inspector must report one card at 40 %, and printed: $lists" >&2
  exit 1
fi
echo "${qemu[*]} $programs/resources-inspector: ok"
