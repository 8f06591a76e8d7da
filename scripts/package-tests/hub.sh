#!/usr/bin/env bash
# The life of a hub's package: files, rights and ports, HTTPS, machines, `resources doctor`, renewed
# certificates, a reboot, a second install, the removal and the purge.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

settings=$machines/hub/etc/resources
authority=/etc/resources/tls/authority.pem

stored_serial() { on hub openssl x509 -noout -serial -in /etc/resources/tls/broker/certificate.pem; }

# Whether the broker gives new connections the stored certificate. A client of NATS reads a line first.
offers_stored_certificate() {
  if [ "$BROKER" = nats ]; then
    (($(nats_reloads) > reloads))
  else
    on hub openssl s_client -connect $hub_name:$broker_port -CAfile $authority -verify_return_error \
      </dev/null | openssl x509 -noout -serial | grep -x "$(stored_serial)"
  fi
}
nats_reloads() { on hub journalctl --unit resources-nats | grep -c 'Reloaded server configuration' || true; }

# broker_has PATTERN: whether the broker has such a login.
broker_has() {
  if [ "$BROKER" = nats ]; then
    grep -sq -- "$1" "$settings/nats/trackers.conf"
  else
    quiet on hub rabbitmqctl list_users --silent
    printed "$1"
  fi
}

has_virtual_host() {
  quiet on hub rabbitmqctl list_vhosts --silent
  printed '^resources$'
}

check_erlang_ports() {
  quiet on hub rabbitmqctl status
  ! reaches web-01 4369 && ! reaches web-01 25672 || fail "Erlang's ports are open to other machines"
}

boot hub 192.0.2.1
boot web-01 192.0.2.2
boot shop-01 192.0.2.3
resolve $hub_name 192.0.2.1

step 'installing the package'
install_hub
[ "$(grep -v inspector "$output" | grep -c '^resources: ')" = 1 ] ||
  fail "the package did not print one line: $(cat "$output")"
printed '^resources: .*resources setup' || fail 'the package does not name the setup'
for program in resources{,-tracker,-inspector,-checker,-analyzer,-observer,-web}; do
  quiet on hub "$program" --version
done
quiet on hub bash -c '. /usr/share/bash-completion/completions/resources && complete -p resources'
printed _resources || fail 'the package has no completions for bash'
for file in "$machines"/hub/usr/lib/systemd/system/resources-*.{service,timer}; do
  unit=${file##*/}
  # A hub with RabbitMQ lacks the program of this one.
  [ "$BROKER $unit" = 'rabbitmq resources-nats.service' ] || quiet on hub systemd-analyze verify "$unit"
  # The timer starts the first, and the second depends on the machine.
  [[ $unit == resources-@(certificates|inspector).service ]] ||
    [ "$(on hub systemctl is-enabled "$unit")" = enabled ] || fail "$unit is not enabled"
done
wait_until_live hub
quiet get /
printed '<script' || fail 'the page is missing'
quiet on hub systemctl show --property Environment resources-web
printed 'resources host add' || fail 'the page offers no way to add a machine'

step 'checking rights and ports'
secrets=(broker-url tls/authority-key.pem)
[ "$BROKER" != nats ] || secrets+=(nats/system-url)
for file in "${secrets[@]}"; do
  [ "$(stat -Lc '%u %a' "$settings/$file")" = '0 600' ] || fail "others can read $file"
done
reaches web-01 $broker_port || fail 'the broker is closed to other machines'
! reaches web-01 8888 || fail 'the page is open to other machines before the setup'
if [ "$BROKER" = nats ]; then
  [ ! -e "$machines/hub/usr/sbin/rabbitmqctl" ] || fail 'RabbitMQ was installed'
  [ -z "$(on hub dpkg --verify nats-server)" ] || fail 'files of nats-server were changed'
else
  grep -q '^amqp://resources-services:[^@]\{32,\}@localhost:5672/resources$' "$settings/broker-url" ||
    fail 'the URL of the broker is wrong'
  ! reaches web-01 5672 || fail 'the broker accepts plain text from other machines'
  check_erlang_ports
  limit=$(on hub rabbitmqctl eval 'rabbit_disk_monitor:get_disk_free_limit().')
  [ "$limit" -ge 1000000000 ] || fail 'the broker may fill its disk'
fi

step 'opening the page with a key in a closed folder'
quiet on hub openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=$hub_name \
  -addext subjectAltName=DNS:$hub_name -keyout /etc/ssl/private/page.key -out /etc/ssl/page.pem
quiet on hub resources setup --address $hub_name --admin anna --certificate files --port 443 \
  --tls-certificate /etc/ssl/page.pem --tls-key /etc/ssl/private/page.key <<<"$password"
cp "$machines/hub/etc/ssl/page.pem" "$machines/web-01/root/"
quiet signs_in web-01 https://$hub_name --cacert page.pem

step "opening it with a certificate of the hub's authority"
quiet on hub resources setup --certificate hub --port 8888 </dev/null
page=https://$hub_name:8888
printed "$page/" || fail 'the setup does not print the URL'
download_ca web-01 "$page" "$(printed_after 'SHA-256 ')"
quiet signs_in web-01 "$page" --cacert downloaded.pem
echo "cacert = $authority" >"$machines/hub/root/.curlrc"
! get /api/v1/hosts 2>/dev/null || fail 'the page needs no login'
make_token

step 'adding machines'
# One had a tracker in a container, the other one that was set up by hand.
printf '#!/bin/sh\necho "$*" >>/root/docker\n' | install /dev/stdin "$machines/web-01/usr/bin/docker"
install -d "$machines/shop-01/etc/resources"
echo 'RESOURCES_HOST=by-hand' >"$machines/shop-01/etc/resources/tracker.env"
paste_line web-01 add web-01
grep -q '^rm resources-tracker' "$machines/web-01/root/docker" ||
  fail 'the tracker in the container still runs'
# The stand-in for Docker also claims to have the inspector's container, which a service replaces.
quiet on web-01 systemctl is-active resources-inspector
paste_line shop-01 add shop-01 --no-inspector
printed 'inspector is declined' || fail 'the line does not confirm the refusal'
! on shop-01 systemctl --quiet is-enabled resources-inspector || fail 'the inspector is enabled'
wait_until_live web-01 shop-01
quiet on hub resources host list
printed '^web-01 *192.0.2.2$' || fail "web-01 is not listed: $(cat "$output")"

step 'finding what is wrong'
quiet on hub resources doctor
printed 'resources-observer/health: is running' || fail 'doctor does not see the observer'
[ "$BROKER" = nats ] || printed 'iB of disk space is left' ||
  fail 'doctor does not see the disk of the broker'
! on hub sudo -u nobody resources doctor >"$output" 2>&1 || fail 'doctor succeeds without rights'
if ! printed 'as root' || [ "$(wc -l <"$output")" != 1 ]; then
  fail "doctor without rights says: $(cat "$output")"
fi
quiet on hub systemctl enable resources-inspector
on hub systemctl stop resources-inspector
quiet reports 'resources-inspector is enabled, but is not running'
on hub systemctl start resources-inspector
quiet reports 'resources-inspector is running'
on hub systemctl stop resources-observer
quiet reports 'resources-observer/health does not exist'
on hub systemctl start resources-observer
quiet on hub resources host add db-01 --print
quiet reports 'db-01 was added, but is not in the dashboard'
quiet on hub resources host remove db-01

step 'renaming and removing a machine'
paste_line shop-01 rename shop-01 store-01
wait_until_live store-01
wait_for 60 lacks shop-01
wait_for_all_samples web-01 1
broker_has web-01 || fail 'the login of web-01 is not found'
quiet on hub resources host remove web-01
wait_for 60 lacks web-01
! broker_has web-01 || fail 'the login of web-01 is still there'

step 'renewing the certificate'
quiet on hub openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=hub -days 10 \
  -keyout /dev/null -out /etc/resources/tls/issued.pem
wait_for 180 answers 'alerts?resource=hub-certificate' '.alerts | length == 1'
serial=$(stored_serial)
broker=$(on hub systemctl show --property MainPID $broker_unit)
quiet on hub systemctl start resources-certificates.service
[ "$serial" = "$(stored_serial)" ] || fail 'a new certificate was renewed'
reloads=$(nats_reloads)
quiet on hub resources certificate renew
[ "$serial" != "$(stored_serial)" ] || fail 'the certificate was not renewed'
wait_for 180 offers_stored_certificate
wait_for 180 answers 'alerts?resource=hub-certificate' '.alerts | length == 0'
[ "$broker" = "$(on hub systemctl show --property MainPID $broker_unit)" ] || fail 'the broker restarted'

step 'rebooting'
url=$(cat "$settings/broker-url")
# As on many rented servers, the hostname leads to no loopback address.
resolve hub 192.0.2.1
reboot hub
# One run is from before it was renamed. The other one connects with the new certificate.
wait_for_all_samples store-01 2
wait_for_all_samples hub 2
if [ "$BROKER" = rabbitmq ]; then
  check_erlang_ports
  step "leaving Erlang's ports to an operator who sets them"
  echo 'distribution.listener.interface = 0.0.0.0' >"$machines/hub/etc/rabbitmq/conf.d/20-cluster.conf"
  quiet on hub resources hub prepare
  reaches web-01 4369 && reaches web-01 25672 || fail 'the nodes of a cluster cannot connect'
  rm "$machines/hub/etc/rabbitmq/conf.d/20-cluster.conf"
  quiet on hub resources hub prepare
  check_erlang_ports
fi

step 'installing the package again'
# As in an installation by hand.
cp "$machines/hub"/{usr/lib,etc}/systemd/system/resources-web.service
apt_install hub --reinstall "$(package hub resources)"
printed '/etc/systemd/system/resources-web.service is used' ||
  fail 'it does not name the unit that is used instead of its own'
rm "$machines/hub/etc/systemd/system/resources-web.service"
on hub systemctl daemon-reload
wait_for_all_samples hub 3
if [ "$BROKER" = rabbitmq ]; then
  mv "$settings"/{,analyzer-}broker-url
  quiet on hub systemctl restart resources-broker-login
  [ "$url" = "$(cat "$settings/broker-url")" ] || fail 'the login of the analyzer is not used'
  mv "$settings"/{analyzer-,}broker-url
  quiet on hub rabbitmqctl delete_user resources-services
  quiet on hub systemctl restart resources-broker-login
  broker_has resources-services || fail 'the login of the services was not made again'
fi
[ "$url" = "$(cat "$settings/broker-url")" ] || fail 'the login changed'

step 'removing the package, and installing it again'
quiet on hub apt-get remove --yes resources
! on hub pgrep --full '^/usr/bin/resources' || fail 'a service still runs'
# Settings and data stay.
quiet files hub
! grep -vE -e '^etc/(resources|systemd/system/resources-web.service.d)$' \
  -e '^var/lib/(private/|systemd/timers/stamp-)?resources-' "$output" || fail 'these files are still there'
[ -e "$machines/hub/var/lib/private/resources-web/history.sqlite" ] || fail 'history is gone'
[ -e "$settings/tls/broker/certificate.pem" ] || fail 'the certificate is gone'
if [ "$BROKER" = rabbitmq ]; then
  ! broker_has resources-services || fail 'the login is still there'
  has_virtual_host || fail 'the queues are gone'
fi
install_hub
[ "$BROKER" = rabbitmq ] || [ "$url" = "$(cat "$settings/broker-url")" ] || fail 'the login changed'
wait_for_all_samples hub 4
wait_for_all_samples store-01 2

step 'purging the package'
quiet on hub apt-get purge --yes resources
# The settings of the page stay, so it must not open without a login after a new install.
state=/var/lib/private/resources-web
[ "$(on hub ls $state)" = login-required ] || fail 'a purge must keep only the record of the login'
on hub rm -r $state /var/lib/resources-web /etc/resources/web.env
on hub rmdir /etc/resources
prints_nothing files hub
! broker_has tracker- || fail 'logins of machines are still there'
if [ "$BROKER" = rabbitmq ]; then
  ! has_virtual_host || fail 'the queues are still there'
  quiet on hub systemctl restart rabbitmq-server
  reaches web-01 5672 && reaches web-01 25672 || fail 'the broker is not as it was before'
fi
