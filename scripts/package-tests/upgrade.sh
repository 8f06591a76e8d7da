#!/usr/bin/env bash
# An upgrade from the packages in PREVIOUS_PACKAGES keeps machines, users, history, rules and alerts.
# web-01 has its tracker from the install command, and shop-01 from the package; both are upgraded, too.
# A new hub restores the backup of the previous version.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

[ -d "${PREVIOUS_PACKAGES-}" ] || fail 'name a folder with older packages in PREVIOUS_PACKAGES'
settings=$machines/hub/etc/resources
kept() { (cd "$settings" && sha256sum broker-url rules.toml observer.env tls/authority.pem); }

boot hub 192.0.2.1
boot web-01 192.0.2.2
boot shop-01 192.0.2.3
resolve $hub_name 192.0.2.1

step 'setting up the previous version'
install_hub "$PREVIOUS_PACKAGES"
wait_until_live hub
apt_install shop-01 "$(package shop-01 resources-tracker "$PREVIOUS_PACKAGES")"
paste_line web-01 add web-01 --address $hub_name
paste_line shop-01 add shop-01 --address $hub_name
quiet on hub resources user add anna --role admin <<<"$password"
make_token
# Memory is always in use, so this rule raises an alert.
cat >"$settings/rules.toml" <<'END'
[default.services]
hold = "1s"

[host.web-01.memory]
raise = 0.2
clear = 0.1
hold = "1s"
END
echo 'RESOURCES_RULES=/etc/resources/rules.toml' >"$settings/observer.env"
on hub systemctl restart resources-observer
memory_alert() { get '/api/v1/alerts?host=web-01&resource=memory' | jq -er '.alerts[0].id'; }
wait_for 60 memory_alert
alert=$(memory_alert)
wait_for_all_samples web-01 1
before=$(kept)
quiet on hub timeout 300 resources backup previous.backup

step 'upgrading the tracker while it has samples in its spool'
on hub systemctl stop $broker_unit
wait_for 60 on shop-01 sh -c 'find /var/lib/resources-tracker/ -type f -size +1 | grep .'
apt_install shop-01 "$(package shop-01 resources-tracker)"
on hub systemctl start $broker_unit
wait_for_all_samples shop-01 2

step 'upgrading the hub'
install_hub
[ "$before" = "$(kept)" ] || fail 'settings were changed'
for expected in 'rules.toml resources-rules 640' 'status.toml resources-settings-web 640' 'observer.env root 600'; do
  [ "$(on hub stat --format '%G %a' "/etc/resources/${expected%% *}")" = "${expected#* }" ] ||
    fail "the upgrade did not leave $expected"
done
! reaches web-01 4369 && ! reaches web-01 25672 || fail "Erlang's ports are open to other machines"
wait_for 120 has_queue classic
if [ "$BROKER" = rabbitmq ]; then
  quiet on hub openssl s_client -tls1_3 -connect localhost:5671 </dev/null
  ! on hub openssl s_client -tls1_2 -connect localhost:5671 </dev/null &>/dev/null || fail 'the broker still accepts TLS 1.2'
fi
wait_for_all_samples hub 2
wait_for_all_samples web-01 1
wait_for_all_samples shop-01 2
quiet signs_in hub $page
[ "$(memory_alert)" = "$alert" ] || fail 'the alert was raised again'
for machine in hub shop-01; do
  fail_unit $machine broken
  wait_for 60 alert_id $machine broken
done
wait_for 60 on hub resources doctor
printed 'the dashboard can change rules, checks, levels, hosts, status' || fail 'the page cannot change settings'

step 'upgrading a tracker with the command'
quiet reports 'resources host upgrade'
serve_upgrade
upgrade_fails shop-01 'comes from a package'
quiet upgrade web-01
wait_for_all_samples web-01 2
[ "$(on web-01 resources-tracker --version)" = "$(on hub resources-tracker --version)" ] || fail 'it is still old'
on hub systemctl stop upgrade

step "losing the broker's data"
lose_broker_data
wait_until_live hub web-01 shop-01
quiet signs_in hub $page
wait_for 60 memory_alert
[ "$(memory_alert)" = "$alert" ] || fail 'the alert was raised again'
wait_for 60 answers hosts/web-01/runs '.runs | length == 2 and all(.sequences[0][0] == 0)'

step 'restoring the backup of the previous version on a new hub'
mv "$machines/hub/root/previous.backup" "$machines/"
destroy hub
hub=new-hub
boot $hub 192.0.2.4
install_hub
mv "$machines/previous.backup" "$machines/$hub/root/"
quiet on $hub resources restore previous.backup
resolve $hub_name 192.0.2.4
wait_for 60 signs_in $hub $page
wait_until_live web-01 shop-01
[ "$(memory_alert)" = "$alert" ] || fail 'the alert was raised again'
wait_for 60 answers hosts/web-01/runs '.runs[-1].sequences[0][0] == 0 and (.runs | length) == 2'
