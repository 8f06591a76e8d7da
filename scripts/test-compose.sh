#!/usr/bin/env bash
# Follows the README and the guides for Docker in a fresh clone of the last commit: `test-compose.sh [TEST…]`.
# The tests are in scripts/compose-tests; by default all run. The hub is a booted Debian 12 with a Docker of
# its own, so this host's containers and volumes stay as they are. Needs root, and Docker with Compose.
#
#   PROGRAMS            a directory with built programs, such as target/release; by default the hub builds them
#   TRACKERS            the same for the static trackers, such as target/trackers
#   PREVIOUS_COMMIT     an older commit, for the test `upgrade`; PREVIOUS_PROGRAMS may have its programs
#   ON_FAILURE          a command that runs before the machines vanish, such as `on hub bash`
set -euo pipefail
for name in PROGRAMS TRACKERS PREVIOUS_PROGRAMS; do
  [ -z "${!name-}" ] || export "$name=$(realpath -e "${!name}")"
done
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/machines.sh

if [ $# = 0 ]; then
  set -- quick-start first-hour from-make-run proxy one-container full-disk ${PREVIOUS_COMMIT:+upgrade}
  [ -n "${PREVIOUS_COMMIT-}" ] || step 'skipping the upgrade, as PREVIOUS_COMMIT names no commit'
fi
for test; do
  [ -x "scripts/compose-tests/$test.sh" ] || fail "scripts/compose-tests has no test $test"
done
check_tools
command -v slirp4netns >/dev/null || fail 'slirp4netns is missing; run: apt install slirp4netns'

directory=$(realpath -m "${CARGO_TARGET_DIR:-target}")/machines
mkdir -p "$directory"
# A build needs more room than a hub.
disk_size=24G
make_image "$directory/docker-bookworm.ext4" bookworm docker.io git nginx-light

# Debian 12 lacks Compose 2, and a registry would limit repeated downloads. So both come from this host.
DOCKER_PLUGINS=$(docker info --format '{{json .ClientInfo.Plugins}}' |
  jq -r '.[] | select(.Name == "compose" or .Name == "buildx") | .Path')
BASE_IMAGES=$directory/base-images.tar
# An older Dockerfile names some of its images in arguments.
dockerfiles=$(git show HEAD:Dockerfile ${PREVIOUS_COMMIT:+"$PREVIOUS_COMMIT:Dockerfile"} | sed -E 's/^ARG \w+_IMAGE=/FROM /')
mapfile -t images < <(sed -nE 's/^FROM ([a-z]+:[^ ]+).*/\1/p' <<<"$dockerfiles" | sort -u)
if [[ ${PROGRAMS-} && ${TRACKERS-} && (-z ${PREVIOUS_COMMIT-} || ${PREVIOUS_PROGRAMS-}) ]]; then
  mapfile -t images < <(printf '%s\n' "${images[@]}" | grep -vE '^(node|rust):')
fi
for image in "${images[@]}"; do
  docker image inspect "$image" >/dev/null 2>&1 || docker pull --quiet "$image"
done
docker save --output "$BASE_IMAGES" "${images[@]}"

# Through these, the hub reaches the registries of packages.
exec {network}</proc/self/ns/net {mounts}</proc/self/ns/mnt
export DOCKER_PLUGINS BASE_IMAGES OUTER_NETWORK=/proc/self/fd/$network OUTER_MOUNTS=/proc/self/fd/$mounts
for test; do
  step "$test"
  with_machines "$directory/docker-bookworm.ext4" "scripts/compose-tests/$test.sh"
done
