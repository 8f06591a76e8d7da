#!/usr/bin/env bash
# Uses the packages of target/packages on booted Debian machines, as an operator would:
# `test-packages.sh rabbitmq|nats [TEST…]`. The tests are in scripts/package-tests; by default all run.
# Needs root, and a mirror of Debian for the first run.
#
#   PREVIOUS_PACKAGES   a folder with older packages, for the test `upgrade`
#   DEBIAN_RELEASE      by default the oldest Debian whose broker is new enough
#   ON_FAILURE          a command that runs before the machines vanish, such as `on hub bash`
set -euo pipefail
[ -z "${PREVIOUS_PACKAGES-}" ] || PREVIOUS_PACKAGES=$(realpath -e "$PREVIOUS_PACKAGES")
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/machines.sh

case ${1-} in
  rabbitmq) release=${DEBIAN_RELEASE:-bookworm} ;;
  nats) release=${DEBIAN_RELEASE:-trixie} ;;
  *) echo "usage: $0 rabbitmq|nats [TEST…]" >&2; exit 2 ;;
esac
target_dir=$(realpath -m "${CARGO_TARGET_DIR:-target}")
export BROKER=$1 PACKAGES=$target_dir/packages PREVIOUS_PACKAGES
shift
if [ $# = 0 ]; then
  set -- glibc tracker inspector checker image hub dashboard-ca page first-hour recovery full-disk stream-restart flash processors inits ${PREVIOUS_PACKAGES:+upgrade}
  [ -n "${PREVIOUS_PACKAGES-}" ] || step 'skipping the upgrade, as PREVIOUS_PACKAGES names no folder'
fi
for test; do
  [ -x "scripts/package-tests/$test.sh" ] || fail "scripts/package-tests has no test $test"
done
[ -d "$PACKAGES" ] || fail "$PACKAGES is missing; run: make packages"
check_tools

mkdir -p "$target_dir/machines"
image=$target_dir/machines/$BROKER-$release.ext4
make_image "$image" "$release" "$BROKER-server" nginx-light tinyproxy rpm
for test; do
  step "$test, with $BROKER on Debian $release"
  with_machines "$image" "scripts/package-tests/$test.sh"
done
