# shellcheck shell=bash
# The version, the directories and the compiler of a release, for scripts that source this at the root of a
# checkout.

VERSION=$(sed -n '/^\[workspace.package\]/,/^$/s/^version = "\(.*\)"$/\1/p' Cargo.toml)
export VERSION
target_dir=$(realpath -m "${CARGO_TARGET_DIR:-target}")

# put MODE SOURCE… FOLDER: copies files into a folder, which is made if necessary.
put() {
  local mode=$1 folder=${*: -1}
  install -d "$folder"
  install -m "$mode" "${@:2:$#-2}" "$folder"
}

# cross_build TARGET [OPTION…]: builds into $target_dir/TARGET/release, with Zig as the C compiler and linker.
cross_build() {
  local tools=$target_dir/package-tools
  [ -x "$tools/bin/pip" ] || python3 -m venv "$tools"
  "$tools/bin/pip" install --quiet --disable-pip-version-check --requirement deploy/packages/tools.txt
  # Without the paths of this machine.
  RUSTFLAGS="${RUSTFLAGS-} --remap-path-prefix=${CARGO_HOME:-$HOME/.cargo}=/cargo --remap-path-prefix=$PWD=/resources" \
    PATH=$tools/bin:$PATH scripts/build.sh zigbuild --target "$@"
}
