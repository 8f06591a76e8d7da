#!/usr/bin/env bash
# Installs the package of target/packages beside nats-server on a clean Debian machine, and checks files,
# rights, the page, adding and removing a machine, a renewed certificate and the removal:
# `test-packages-nats.sh [RELEASE]`, by default trixie. As root on Debian; needs its package mirror.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/machines.sh
in_namespaces "$@"
. scripts/hub.sh

# Runs the broker as its unit says.
start_nats() {
  local unit=resources-nats.service user
  user=$(setting hub $unit User)
  on hub install -d -o "$user" -m 700 "/var/lib/$(setting hub $unit StateDirectory)"
  # shellcheck disable=SC2046
  on hub setpriv --reuid "$user" --regid "$(setting hub $unit Group)" --clear-groups \
    $(setting hub $unit ExecStart) >>"$machines/hub-nats.log" 2>&1 &
  wait_for 30 reaches web-01 4223
}
stop_nats() {
  quiet on hub nats-server --signal quit
  wait_for 30 is_closed
}
is_closed() { ! reaches web-01 4223; }

step "making clean machines with Debian ${1:-trixie}"
debian "${1:-trixie}"
boot hub 192.0.2.1
boot web-01 192.0.2.2
install -d "$machines/web-01/run/systemd/system"

step 'installing the package resources with nats-server'
hub=$(package resources)
quiet online hub apt-get install -y --no-install-recommends nats-server procps "$hub"
[ ! -e "$machines/hub/usr/sbin/rabbitmqctl" ] || fail 'RabbitMQ was installed'
quiet on hub systemd-analyze verify /usr/lib/systemd/system/resources-nats.service
[ -L "$machines/hub/etc/systemd/system/multi-user.target.wants/resources-nats.service" ] ||
  fail 'the broker is not enabled'

step 'starting the broker and the services'
read -ra login < <(setting hub resources-broker-login.service ExecStart)
quiet on hub "${login[@]}"
for file in broker-url nats/system-url tls/authority-key.pem; do
  [ "$(stat -Lc '%U %a' "$machines/hub/etc/resources/$file")" = 'root 600' ] ||
    fail "others can read $file"
done
[ -z "$(on hub dpkg --verify nats-server)" ] || fail 'files of nats-server were changed'
start_nats
for service in $services; do start hub "$service"; done
wait_for 60 shows hub

step 'adding a machine'
paste web-01 add web-01
wait_for 60 shows web-01
on hub resources host list | grep '^web-01 *192.0.2.2$' >/dev/null || fail 'web-01 is not listed'
quiet on hub resources host add db-01 --print
reports 'db-01 has a login, but is not on the page' || fail 'doctor misses a machine that never sent'

step 'renewing the certificate'
reloads=$(grep -c 'Reloaded server configuration' "$machines/hub-nats.log")
read -ra renewal < <(setting hub resources-certificates.service ExecStart)
quiet on hub "${renewal[@]}"
[ "$(grep -c 'Reloaded server configuration' "$machines/hub-nats.log")" -gt "$reloads" ] ||
  fail 'the broker did not read its certificate again'

step 'installing it again'
before=$(cat "$machines/hub/etc/resources/broker-url")
# shellcheck disable=SC2086
stop hub $services
stop_nats
quiet on hub apt-get remove -y resources
quiet on hub apt-get install -y --no-install-recommends "$hub"
quiet on hub "${login[@]}"
[ "$before" = "$(cat "$machines/hub/etc/resources/broker-url")" ] || fail 'the login changed'
start_nats
for service in $services; do start hub "$service"; done
stop web-01 tracker
start web-01 tracker
wait_for 60 has_all_samples hub 2
wait_for 60 has_all_samples web-01 2

step 'removing the machine and the package'
quiet on hub resources host remove web-01
wait_for 60 lacks web-01
stop web-01 tracker
# shellcheck disable=SC2086
stop hub $services
stop_nats
quiet on hub apt-get purge -y resources
[ -z "$(files)" ] || fail "still there: $(files)"
step ok
