#!/usr/bin/env bash
# A hub of PREVIOUS_COMMIT keeps its hosts, users and samples over an upgrade, and when it is opened afterwards.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh

boot_hub
boot web-01 192.0.2.2
check_out "$PREVIOUS_COMMIT" "${PREVIOUS_PROGRAMS-}"
quiet anna "printf '%s\n' RABBITMQ_PASSWORD=$(openssl rand -hex 16) RESOURCES_HUB_ADDRESS=$hub_name >.env"
quiet anna 'docker compose up --build -d --wait'
quiet anna 'docker compose exec -T resources-web resources user add anna --role admin' <<<"$password"
make_token
anna 'docker compose exec -T rabbitmq resources host add web-01 --print' >"$machines/installer"
quiet on web-01 sh <"$machines/installer"
wait_until_live hub web-01
runs=1
if [ -e "$clone/open-hub.sh" ]; then
  # The new password restarts the hub's tracker.
  quiet anna "./open-hub.sh $hub_name"
  runs=2
  wait_for_all_samples hub $runs
  quiet on web-01 curl -fsS --insecure -o earlier.pem "https://$hub_name:8888/resources-ca.crt"
fi

step 'samples wait in the spool of the old tracker'
quiet anna 'docker compose stop rabbitmq'
spool=$(anna 'docker compose exec -T resources-tracker printenv RESOURCES_SPOOL_DIR')
wait_for 60 anna "docker compose exec -T resources-tracker find $spool -type f -size +1 | grep ."

step upgrading
check_out HEAD "${PROGRAMS-}"
quiet anna 'docker compose up --build -d --wait'
wait_for 120 anna "docker compose exec -T rabbitmq rabbitmqctl list_queues name type | grep 'measures.classic'"
wait_for_all_samples hub $((runs + 1))
wait_for_all_samples web-01 1
wait_for 120 anna "docker compose exec -T rabbitmq rabbitmqctl -q list_feature_flags state stability | awk '/disabled.stable/ { exit 1 }'"
fail_unit hub nightly-backup
wait_for 120 alert_id hub nightly-backup

before=$(grep RABBITMQ_PASSWORD "$clone/.env")
follow docs/compose.md ./open-hub.sh
fingerprint=$(printed_after 'SHA-256 ')
! printed_code || fail 'a hub with users prints a code'
grep -qxF "$before" "$clone/.env" || fail 'the password has changed'
anna 'docker compose exec -T rabbitmq cat /etc/resources/tls/authority.pem' >"$machines/web-01/root/authority.pem"
quiet signs_in web-01 "https://$hub_name:8888" --cacert authority.pem
wait_for_all_samples web-01 1

step 'the hub has changed to a CA for browsers whose key it does not have'
quiet anna 'docker compose exec -T rabbitmq test ! -e /etc/resources/tls/dashboard-authority-key.pem'
download_ca web-01 "https://$hub_name:8888" "$fingerprint"
if [ -e "$machines/web-01/root/earlier.pem" ]; then
  quiet signs_in web-01 "https://$hub_name:8888" --cacert earlier.pem
fi
if [ -e "$machines/web-01/root/earlier.pem" ] && ! cmp -s "$machines"/web-01/root/{earlier,downloaded}.pem; then
  quiet anna 'docker compose exec -T rabbitmq resources doctor || true'
  expect 'devices may trust a CA certificate from before the upgrade'
fi
wait_for 30 signs_in web-01 "https://$hub_name:8888" --cacert downloaded.pem
quiet signs_in web-01 "https://$hub_name:8888" --cacert authority.pem
wait_for_all_samples web-01 1
