#!/usr/bin/env bash
# The data of `make run` moves into the package's hub, whose links and hosts then follow its address.
# shellcheck disable=SC2031
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh
. scripts/page.sh
. scripts/phone.sh

new_name=monitor.example.com

browser() { on hub curl --oauth2-bearer "$token" "$@"; }

# links_to_dashboard UNIT: the notification about a failed unit links to $page.
links_to_dashboard() {
  fail_unit hub "$1"
  wait_for 180 phone_has "$page/.*$1"
}

schedulers() { on hub rabbitmqctl eval 'erlang:system_info(schedulers).'; }

boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1
resolve $new_name 192.0.2.1
start_phone

step 'make run'
quiet on hub dpkg-deb --extract "$(package hub resources)" clone
program=clone/usr/bin/resources
on hub mkdir data
quiet on hub $program user add anna --role admin --users data/users.sqlite <<<"$password"
token=$(on hub $program user token tests --role admin --users data/users.sqlite 2>/dev/null)
quiet on hub systemd-run --unit trial --same-dir $program up --history data/history.sqlite
wait_until_live hub
change rules '["reaction", "phone"]' '{"type": "ntfy", "url": "http://127.0.0.1:8080/alerts"}'
change rules '["route"]' '[{"to": ["phone"], "group": "0s"}]'
quiet on hub systemctl stop trial
quiet on hub $program backup data/backup.tar.gz --history data/history.sqlite

step 'the move'
install_hub "$PACKAGES"
token='' wait_until_live hub
quiet on hub resources restore data/backup.tar.gz
wait_until_live hub
# The runs of `make run`, of the new hub, and of the restored one.
wait_for 120 answers hosts/hub/runs '.runs | length == 3'
quiet on hub resources setup --address $hub_name --certificate hub </dev/null
echo 'cacert = /etc/resources/tls/authority.pem' >"$machines/hub/root/.curlrc"
page=https://$hub_name:8888
quiet signs_in hub $page
links_to_dashboard after-the-move
change hosts '["host", "hub", "note"]' '"Moved"'
change rules '["default", "cpu"]' '{"raise": 99}'
paste_line web-01 add web-01

step 'a new address'
quiet on hub resources setup --address $new_name --port 8443 </dev/null
readdress=$(grep '^ *sudo find ' "$output")
resolve $hub_name 192.0.2.200
page=https://$new_name:8443
links_to_dashboard at-the-new-address
quiet on web-01 sh -c "$readdress"
wait_until_live web-01

if [ "$BROKER" = rabbitmq ] && (($(nproc) <= 4)); then
  step "RabbitMQ's threads"
  [ "$(schedulers)" = $((($(nproc) + 1) / 2)) ] || fail "RabbitMQ has $(schedulers) schedulers"
  echo "SERVER_ADDITIONAL_ERL_ARGS='+S 3:3'" >>"$machines/hub/etc/rabbitmq/rabbitmq-env.conf"
  quiet on hub resources hub prepare
  quiet on hub systemctl restart rabbitmq-server
  [ "$(schedulers)" = 3 ] || fail "the operator's flag is ignored"
  quiet on hub systemctl show --property Environment rabbitmq-server
  ! printed ERL_AFLAGS || fail "the hub's flags are still set"
fi
