#!/usr/bin/env bash
# Checks that the all-in-one image starts, offers a first admin, adds a host and stops: `check-all-in-one.sh IMAGE`.
set -euo pipefail

hub=$(docker run --detach --env RESOURCES_HUB_URL=https://localhost:8888 "${1:?name the image}")
trap 'docker logs "$hub"; docker rm --force --volumes "$hub"' EXIT

for _ in $(seq 90); do
  log=$(docker logs "$hub" 2>&1)
  [[ $log != *'The hub is '* ]] || break
  sleep 1
done
[[ $log == *'The hub is ready.'*'Create the first admin with the code '[0-9a-f]* ]]
docker exec "$hub" resources hub health
installer=$(docker exec "$hub" resources host add web-01 --print)
[[ $installer == *'tls://tracker-web-01:'*'?via=https://localhost:8888'* ]]
docker stop "$hub"
[ "$(docker inspect --format '{{.State.ExitCode}}' "$hub")" = 0 ]
