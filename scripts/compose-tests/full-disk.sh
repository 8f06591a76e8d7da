#!/usr/bin/env bash
# Compose and the one container come through a full disk by themselves, and lose no sample.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh
. scripts/full-disk.sh

# count_restarts COMMAND: counts them in the log that it prints.
count_restarts() { step "restarts of the broker: $(anna "$1 2>&1" | grep -c 'restarting the broker' || true)"; }

boot_hub
check_out HEAD "${PROGRAMS-}"
quiet anna 'docker compose up --build -d --wait'
wait_for 120 anna "docker compose exec -T rabbitmq rabbitmqctl list_queues name type | grep 'measures.classic'"
quiet on_hubs_screen read hub
survives_full_disks hub
wait_for 180 anna 'docker compose exec -T rabbitmq resources doctor'
count_restarts 'docker compose logs rabbitmq'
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
count_restarts 'docker logs resources'
