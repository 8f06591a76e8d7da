#!/usr/bin/env bash
# Builds the five programs into target/release: `build.sh`. For another target, into
# target/TARGET/release: `build.sh zigbuild TARGET GLIBC`.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

folder=${CARGO_TARGET_DIR:-target}${2:+/$2}
cargo=(cargo "${1:-build}" --locked --bins ${2:+--target "$2.$3"})

# The tracker has a profile of its own, which cargo applies to a whole build only.
"${cargo[@]}" --profile tracker -p resources-tracker
"${cargo[@]}" --release -p resources-cli -p resources-analyzer -p resources-observer -p resources-web
# Replaced, not written to: the old program may be running.
install "$folder/tracker/resources-tracker" "$folder/release/"
