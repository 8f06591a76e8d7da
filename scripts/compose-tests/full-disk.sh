#!/usr/bin/env bash
# Compose and the one container come through a full disk by themselves, and lose no sample.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh
. scripts/full-disk.sh

# Reads the log files themselves, as `docker logs` may omit what follows a full disk.
count_restarts() {
  local logs=("$machines"/hub/var/lib/docker/containers/*/*-json.log)
  step "restarts of the broker: $(cat "${logs[@]}" | grep -ac 'restarting the broker' || true)"
}

boot_hub
check_out HEAD "${PROGRAMS-}"
quiet anna 'docker compose up --build -d --wait'
wait_for 120 anna "docker compose exec -T rabbitmq rabbitmqctl list_queues name type | grep 'measures.classic'"
quiet on_hubs_screen read hub
survives_full_disks hub
wait_for 180 anna 'docker compose exec -T rabbitmq resources doctor'
count_restarts
quiet anna 'docker compose down'

follow docs/docker.md 'docker compose build'
follow docs/docker.md 'docker run'
wait_for 120 anna 'docker exec resources resources hub health'
quiet anna 'docker exec -i resources resources user add anna --role admin' <<<"$password"
token=$(anna 'docker exec resources resources user token tests' 2>/dev/null)
page=https://localhost:8888
echo insecure >"$machines/hub/root/.curlrc"
wait_for 60 answers hosts '.hosts[0]'
survives_full_disks "$(get /api/v1/hosts | jq -r '.hosts[0].host')"
wait_for 180 anna 'docker exec resources resources doctor'
count_restarts
