#!/usr/bin/env bash
# With the flash storage setting the broker's messages are in memory. When they vanish, the hub comes
# back by itself with its hosts, credentials, alerts and silences.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

memory=/run/resources/broker

has_streams() { on hub find "$1" -name '*resources_analyses*' | grep -q .; }

check_hub() {
  wait_until_live hub web-01
  [ "$(alert_id web-01 first)" = "$alert" ] || fail 'the alert was lost or raised again'
  quiet answers silences '.silences | length == 1'
  [ "$BROKER" != rabbitmq ] || quiet on hub rabbitmqctl authenticate_user script secret
  wait_for 120 reports '^ok +topology'
}

step 'setting up a hub with a host, an alert and a silence'
boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1
install_hub "$PACKAGES"
quiet on hub resources setup --address $hub_name --admin anna --certificate proxy <<<"$password"
make_token
printf '[default.services]\nhold = "1s"\n' >"$machines/hub/etc/resources/rules.toml"
[ "$BROKER" != rabbitmq ] || quiet on hub rabbitmqctl add_user script secret
paste_line web-01 add web-01
quiet on web-01 systemctl show --property Environment resources-tracker
printed RESOURCES_SEND_EVERY=auto || fail 'the install command does not set --send-every auto'
fail_unit web-01 first
wait_for 120 alert_id web-01 first
alert=$(alert_id web-01 first)
quiet on hub curl -fsS --oauth2-bearer "$(on hub resources user token silences --role operator 2>/dev/null)" \
  --json '{"host": "db", "for_ms": 3600000}' "$page/api/v1/silences"

step 'turning the setting on'
wait_for 120 has_queue classic
quiet on hub resources setup --flash-storage </dev/null
check_hub
has_streams $memory || fail 'the streams are not in memory'
! has_streams "$broker_data" || fail 'the streams are still on disk'
wait_for 120 has_queue quorum

step 'killing the broker'
first=$(sequence web-01)
quiet on hub systemctl kill --signal KILL "$broker_unit"
wait_for_all_samples web-01 1 "$first"

step 'rebooting'
reboot hub
check_hub
wait_for_all_samples web-01 1 "$first"
has_streams $memory || fail 'the streams are not in memory after a reboot'
fail_unit web-01 second
wait_for 120 alert_id web-01 second

step 'turning the setting off'
quiet on hub resources setup --no-flash-storage </dev/null
check_hub
has_streams "$broker_data" || fail 'the streams are not on disk'
wait_for 120 has_queue classic
! on hub mountpoint --quiet $memory || fail 'the tmpfs is still mounted'
