#!/usr/bin/env bash
# Stands between cargo and rustc in test builds: compiles one of our crates with clippy's lints, and
# writes down how rustdoc can check it later. CONTRIBUTING.md says why.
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
    # Cargo writes into <profile>/build/<package>/<hash>/out.
    --out-dir) profile=$2/../../../.. && arguments+=("$1" "$profile/doc") && shift ;;
    --edition=* | *.rs) arguments+=("$1") ;;
  esac
  shift
done
[[ -z ${CARGO_BIN_NAME-} ]] || arguments+=(--document-private-items -A rustdoc::private_intra_doc_links)
mkdir -p "$profile/rustdoc"
{
  # The variables that sources read with `env!`.
  for variable in "${!CARGO_PKG_@}" CARGO_MANIFEST_DIR OUT_DIR RESOURCES_PAGE; do
    printf 'export %s=%q\n' "$variable" "${!variable-}"
  done
  printf '%q ' exec rustdoc "${arguments[@]}"
  echo '"$@"'
} >"$profile/rustdoc/$CARGO_PKG_NAME"
