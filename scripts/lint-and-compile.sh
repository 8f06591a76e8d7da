#!/usr/bin/env bash
# Stands between cargo and rustc in test builds: compiles one of our crates with clippy's lints, and
# checks its documentation. `cargo clippy` and `cargo doc` would analyse every crate and all
# dependencies once more.
set -euo pipefail

# A newer clippy may have a new lint that is an error. test.py decides whether a warning fails.
clippy-driver "$@" --cap-lints warn

# The libraries and the program `resources` have documentation.
[[ -n ${CARGO_CRATE_NAME-} && " $* " != *" --test "* ]] || exit 0
[[ " $* " == *" --crate-type lib "* || ${CARGO_BIN_NAME-} == resources ]] || exit 0
arguments=()
while (($#)); do
  case $1 in
    --crate-name | --crate-type | --cfg | --check-cfg | --extern | -L) arguments+=("$1" "$2") && shift ;;
    --out-dir) arguments+=("$1" "$2/../doc") && shift ;;
    --edition=* | --error-format=* | *.rs) arguments+=("$1") ;;
  esac
  shift
done
[[ -z ${CARGO_BIN_NAME-} ]] || arguments+=(--document-private-items -A rustdoc::private_intra_doc_links)
exec rustdoc "${arguments[@]}"
