#!/usr/bin/env bash
# Installs the packages of target/packages on clean Debian machines, as an operator would, and checks
# files, rights, ports, the page, adding, renaming and removing machines, `resources doctor`, renewed
# certificates, an upgrade and the removal: `test-packages.sh [RELEASE]`, by default bookworm. As root on
# Debian; needs its package mirror.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/machines.sh
in_namespaces "$@"
. scripts/hub.sh

certificate=/etc/resources/tls/broker/certificate.pem
# The serial number of the certificate that the broker has for new connections, if it is valid.
offered() {
  on hub openssl s_client -connect 192.0.2.1:5671 -CAfile /etc/resources/tls/authority.pem \
    -verify_return_error </dev/null 2>/dev/null | on hub openssl x509 -noout -serial 2>/dev/null
}
stored() { on hub openssl x509 -noout -serial -in "$certificate"; }
offers_stored() { [ "$(offered)" = "$(stored)" ]; }

step "making clean machines with Debian ${1:-bookworm}"
debian "${1:-bookworm}"
boot hub 192.0.2.1
boot web-01 192.0.2.2
boot shop-01 192.0.2.3
# As where systemd runs. In a chroot, systemctl enables services and starts none.
install -d "$machines"/{web,shop}-01/run/systemd/system

step 'installing the package resources'
hub=$(package resources)
quiet online hub apt-get install -y --no-install-recommends "$hub"
[ "$(grep -c '^resources: ' "$output")" = 1 ] || fail 'the package did not print one line'
grep 'systemd does not run here' "$output" >/dev/null || fail 'it says nothing of systemd'
for program in resources resources-tracker resources-analyzer resources-observer resources-web; do
  quiet on hub "$program" --version
  newest=$(grep -ao 'GLIBC_2\.[0-9]*' "$machines/hub/usr/bin/$program" | sort -uV | tail -n 1)
  [ "$(printf '%s\nGLIBC_2.28\n' "$newest" | sort -V | tail -n 1)" = GLIBC_2.28 ] ||
    fail "$program needs $newest"
done
units=$(cd "$machines/hub/usr/lib/systemd/system" && echo resources-*.{service,timer})
for unit in $units; do
  # Its program is not installed; test-packages-nats.sh checks it.
  [ "$unit" = resources-nats.service ] ||
    quiet on hub systemd-analyze verify "/usr/lib/systemd/system/$unit"
  # The timer starts this one.
  [ "$unit" = resources-certificates.service ] ||
    compgen -G "$machines/hub/etc/systemd/system/*.wants/$unit" >/dev/null || fail "$unit is not enabled"
done

setting hub resources-web.service Environment | grep 'resources host add' >/dev/null ||
  fail 'the page offers no way to add a machine'

step 'starting the broker and the services'
quiet on hub service rabbitmq-server start
read -ra login < <(setting hub resources-broker-login.service ExecStart)
quiet on hub "${login[@]}"
url_file=$machines/hub/etc/resources/broker-url
[ "$(stat -c '%U %a' "$url_file")" = 'root 600' ] || fail 'others can read the login'
grep '^amqp://resources-services:[^@]\{32\}@localhost:5672/resources$' "$url_file" >/dev/null ||
  fail 'the URL of the broker is wrong'
reaches web-01 5671 || fail 'the broker is closed to other machines'
! reaches web-01 5672 || fail 'the broker accepts plain text from other machines'
limit=$(on hub rabbitmqctl eval 'rabbit_disk_monitor:get_disk_free_limit().')
[ "$limit" -ge 1000000000 ] || fail 'the broker may fill its disk'
for service in $services; do start hub "$service"; done
wait_for 60 shows hub
get / | grep '<script' >/dev/null || fail 'the page is missing'

step 'adding machines'
# One had a tracker in a container, the other one that was set up by hand.
printf '#!/bin/sh\necho "$*" >>/tmp/docker\n' >"$machines/web-01/usr/bin/docker"
chmod 755 "$machines/web-01/usr/bin/docker"
install -d "$machines/shop-01/etc/resources"
echo 'RESOURCES_HOST=by-hand' >"$machines/shop-01/etc/resources/tracker.env"
paste web-01 add web-01
grep -x 'rm resources-tracker' "$machines/web-01/tmp/docker" >/dev/null ||
  fail 'the tracker in the container still runs'
paste shop-01 add shop-01
wait_for 60 shows web-01
wait_for 60 shows shop-01

step 'finding what is wrong'
reports 'MB of disk space are left' || fail 'doctor does not see the disk of the broker'
reports 'resources-observer/health: works' || fail 'doctor does not see the observer'
stop hub observer
reports 'resources-observer/health does not exist' || fail 'doctor misses a stopped observer'
start hub observer
quiet on hub resources host add db-01 --print
reports 'db-01 has a login, but is not on the page' || fail 'doctor misses a machine that never sent'
quiet on hub resources host remove db-01

step 'renaming and removing a machine'
paste shop-01 rename shop-01 store-01
wait_for 60 shows store-01
wait_for 60 lacks shop-01
wait_for 60 has_all_samples web-01 1
quiet on hub resources host remove web-01
wait_for 60 lacks web-01
! on hub rabbitmqctl list_users --silent | grep web-01 || fail 'the login of web-01 is still there'

step 'renewing the certificate'
read -ra renewal < <(setting hub resources-certificates.service ExecStart)
before=$(stored)
broker=$(on hub rabbitmqctl eval 'os:getpid().')
quiet on hub "${renewal[@]}"
[ "$before" = "$(stored)" ] || fail 'a new certificate was renewed'
quiet on hub resources certificate renew
[ "$before" != "$(stored)" ] || fail 'the certificate was not renewed'
wait_for 180 offers_stored
[ "$broker" = "$(on hub rabbitmqctl eval 'os:getpid().')" ] || fail 'the broker restarted'

step 'upgrading'
before=$(cat "$url_file")
# shellcheck disable=SC2086
stop hub $services
# As in an installation by hand.
cp "$machines/hub"/{usr/lib,etc}/systemd/system/resources-web.service
quiet on hub apt-get install -y --no-install-recommends --reinstall "$hub"
grep '/etc/systemd/system/resources-web.service is used' "$output" >/dev/null ||
  fail 'it does not name the unit that is used instead of its own'
rm "$machines/hub/etc/systemd/system/resources-web.service"
mv "$url_file" "${url_file%/*}/analyzer-broker-url"
quiet on hub "${login[@]}"
[ "$before" = "$(cat "$url_file")" ] || fail 'the login of the analyzer is not used'
mv "${url_file%/*}/analyzer-broker-url" "$url_file"
# As after a change of the host name, which makes the broker forget its users.
quiet on hub rabbitmqctl delete_user resources-services
quiet on hub "${login[@]}"
[ "$before" = "$(cat "$url_file")" ] || fail 'the login changed'
for service in $services; do start hub "$service"; done
# Its tracker connects with the new certificate.
stop shop-01 tracker
start shop-01 tracker
wait_for 60 has_all_samples hub 2
# One run from before it was renamed.
wait_for 60 has_all_samples store-01 3

step 'removing the package'
stop shop-01 tracker
# shellcheck disable=SC2086
stop hub $services
quiet on hub apt-get remove -y resources
left=$(files | grep -v '^etc/resources$\|^var/lib/private\|^var/lib/resources-' || true)
[ -z "$left" ] || fail "still there: $left"
[ -e "$machines/hub/var/lib/private/resources-web/history.sqlite" ] || fail 'history is gone'
[ -e "$machines/hub$certificate" ] || fail 'the certificate is gone'
! on hub rabbitmqctl list_users --silent | grep resources || fail 'the login is still there'
on hub rabbitmqctl list_vhosts --silent | grep -x resources >/dev/null || fail 'the queues are gone'
# A page that had users and keeps its settings must not open after a new install.
state=/var/lib/private/resources-web
on hub touch "$state/login-required" /etc/resources/web.env
quiet on hub apt-get purge -y resources
[ "$(ls "$machines/hub$state")" = login-required ] || fail 'a purge must keep only the record of the login'
on hub rm -r "$state" /var/lib/resources-web /etc/resources/web.env
on hub rmdir /etc/resources
[ -z "$(files)" ] || fail "still there: $(files)"
! on hub rabbitmqctl list_vhosts --silent | grep resources || fail 'the queues are still there'
! on hub rabbitmqctl list_users --silent | grep tracker- || fail 'logins of machines are still there'
quiet on hub service rabbitmq-server restart
reaches web-01 5672 || fail 'the broker is not as it was before'

step 'installing and removing the package resources-tracker'
tracker=$(package resources-tracker)
quiet on hub apt-get install -y --no-install-recommends "$tracker"
grep '^resources-tracker: write the broker.s URL' "$output" >/dev/null ||
  fail 'it does not say what to do next'
quiet on hub systemd-analyze verify /usr/lib/systemd/system/resources-tracker.service
quiet on hub resources-tracker --once
quiet on hub apt-get purge -y resources-tracker
[ -z "$(files)" ] || fail "still there: $(files)"
# Debian has no packages that an RPM could depend on.
quiet rpm --root "$machines/hub" --nodeps --install "$packages"/resources-tracker-*."$(uname -m)".rpm
quiet on hub resources-tracker --once
quiet rpm --root "$machines/hub" --erase resources-tracker
[ -z "$(files)" ] || fail "still there: $(files)"
step ok
