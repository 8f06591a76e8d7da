#!/usr/bin/env bash
# The checker runs on the hub, and comes to other machines with the pasted line, the deb and the RPM. Its
# file stays secret, is followed, and is in the backup.
# shellcheck disable=SC2016,SC2031,SC2119
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

unit=resources-checker
file=/etc/resources/checks.toml
results=/run/resources-checker/check.json

is_on() { on "$1" systemctl --quiet is-enabled $unit && on "$1" systemctl --quiet is-active $unit; }
main_pid() { on "$1" systemctl show --value --property MainPID $unit; }
has_restarted() { is_on "$1" && [ "$(main_pid "$1")" != "$2" ]; }

# has_state MACHINE CHECK STATE: as the checker writes it.
has_state() { on "$1" cat $results | jq -ce "., any(.items[]; .name == \"$2\" and .state == \"$3\")"; }

# arrives HOST CHECK: whether the hub has it as passed. So the tracker's user can read the results.
arrives() { get /metrics | grep 'check' | grep "host=\"$1\"" | grep "\"$2\""; }

# add_check MACHINE NAME URL [LINE]
add_check() { printf '%s\n' "[check.$2]" "url = \"$3\"" 'every = "1s"' "${4-}" >>"$machines/$1$file"; }

check_secret() {
  [ "$(on "$1" stat --format '%U %G %a' $file)" = "root $unit 640" ] || fail "$file has other rights"
  ! on "$1" sudo -u resources-tracker cat $file 2>/dev/null || fail 'the tracker can read the checks'
}

check_off() {
  ! on "$1" systemctl --quiet is-enabled $unit 2>/dev/null || fail 'the checker is enabled'
  ! on "$1" systemctl --quiet is-active $unit || fail 'the checker runs'
  ! on "$1" test -e $results || fail 'its results are left'
}

ping_range() { on "$1" xargs -a /proc/sys/net/ipv4/ping_group_range; }

boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1

step 'the checker of the hub'
install_hub
apt_install hub nginx-light
is_on hub || fail 'the checker does not run'
prints_nothing on hub systemd-analyze verify $unit.service
check_secret hub
wait_until_live hub
! get /status/ >/dev/null 2>&1 || fail 'the status page is on'
add_check hub shop "http://$hub_name/" 'contains = "nginx"'
add_check hub router ping://192.0.2.2
wait_for 60 has_state hub shop ok
wait_for 60 arrives hub shop
wait_for 60 has_state hub router ok
group=$(on hub id -g $unit)
[ "$(ping_range hub)" = "$group $group" ] || fail 'other groups may ping, too'
reboot hub
wait_for 60 has_state hub router ok
for range in '0 2147483647:0 2147483647' "0 5:0 $group" "2000 3000:$group 3000"; do
  quiet on hub sh -c "sysctl 'net.ipv4.ping_group_range=${range%:*}' && systemctl restart $unit"
  [ "$(ping_range hub)" = "${range#*:}" ] || fail "the range ${range%:*} became $(ping_range hub)"
done
fail_unit hub nightly-backup
wait_for 180 alert_id hub nightly-backup
grep -qx 'CapEff:.0*' <(on hub cat "/proc/$(main_pid hub)/status") || fail 'the checker has capabilities'

step 'a replaced file, secrets, and a reload'
before=$(main_pid hub)
on hub sed -i 's/check.shop/check.store/' $file
wait_for 60 has_state hub store ok
quiet on hub systemctl reload $unit
wait_for 60 has_state hub store ok
[ "$(main_pid hub)" = "$before" ] || fail 'the checker was restarted'
echo 'KEY=first' | install -m 600 /dev/stdin "$machines/hub/etc/resources/checker.env"
echo second | on hub install -m 640 -g $unit /dev/stdin /opt/key
echo third | on hub install -m 600 /dev/stdin /etc/resources/credential
mkdir "$machines/hub/etc/systemd/system/$unit.service.d"
printf '%s\n' '[Service]' LoadCredential=key:/etc/resources/credential \
  >"$machines/hub/etc/systemd/system/$unit.service.d/key.conf"
add_check hub api http://localhost/ "headers = { A = { env = 'KEY' }, B = { file = '/opt/key' }, \
  C = { file = '/run/credentials/$unit.service/key' } }"
quiet on hub sh -c "systemctl daemon-reload && systemctl restart $unit"
wait_for 60 has_state hub api ok

step 'finding what is wrong'
quiet reports "^ok .*$unit is running"
cp "$machines/hub$file" "$machines/checks.toml"
echo 'evry = "1s"' >>"$machines/hub$file"
wait_for 60 reports "^wrong  *checker .*line $(wc -l <"$machines/hub$file")\b"
quiet on hub systemctl restart $unit
wait_for 60 has_state hub store ok
cat "$machines/checks.toml" >"$machines/hub$file"
on hub chmod 600 $file
wait_for 60 reports '^wrong  *checker .*[Pp]ermission denied'
on hub chmod 640 $file
wait_for 60 eval '! reports "^wrong  *checker"'
quiet on hub systemctl stop $unit
quiet reports "$unit is enabled, but is not running"
quiet on hub test -e $results
quiet on hub systemctl start $unit

step 'the status page, a backup and an upgrade'
printf '%s\n' '[[show]]' 'check = "store"' 'name = "Our store"' >>"$machines/hub/etc/resources/status.toml"
wait_for 60 eval 'get /status/ | grep "Our store"'
quiet on hub resources backup /root/hub.tar.gz
on hub rm /opt/key /etc/resources/{credential,checker.env,checks.toml,status.toml}
quiet on hub resources restore /root/hub.tar.gz --replace
check_secret hub
wait_for 60 has_state hub api ok
wait_for 60 eval '! reports "^wrong  *checker"'
wait_for 60 eval 'get /status/ | grep "Our store"'
before=$(main_pid hub)
quiet on hub dpkg --install "$(package hub resources)"
has_restarted hub "$before" || fail 'an upgrade does not restart the checker'
cmp "$machines/checks.toml" "$machines/hub$file"

step 'the pasted line'
paste_line web-01 add web-01 --address $hub_name --no-inspector
[ ! -e "$machines/web-01/usr/local/bin/$unit" ] || fail 'the checker came without its flag'
paste_line web-01 add web-01 --address $hub_name --replace --checker
is_on web-01 || fail 'the checker does not run'
check_secret web-01
! grep -v -e '^#' -e '^$' "$machines/web-01$file" || fail 'the installer brought targets'
add_check web-01 store "http://$hub_name/"
add_check web-01 gateway ping://192.0.2.1
wait_for 60 arrives web-01 store
reboot web-01
wait_for 60 has_state web-01 store ok
wait_for 60 has_state web-01 gateway ok
quiet on web-01 /etc/resources/uninstall-tracker
printed "checks stay in $file" || fail 'the uninstaller does not name the checks'
check_off web-01
on web-01 sh -c "rm $file && rmdir /etc/resources"
prints_nothing files web-01

# check_package INSTALL REMOVE
check_package() {
  local before
  quiet on web-01 sh -c "$1"
  check_off web-01
  check_secret web-01
  quiet on web-01 systemctl enable --now $unit
  add_check web-01 store "http://$hub_name/"
  wait_for 60 has_state web-01 store ok
  before=$(main_pid web-01)
  quiet on web-01 sh -c "$1"
  has_restarted web-01 "$before" || fail 'an upgrade does not restart the checker'
  wait_for 60 has_state web-01 store ok
  quiet on web-01 systemctl disable --now $unit
  check_off web-01
  quiet on web-01 sh -c "$1"
  check_off web-01
  quiet on web-01 systemctl enable --now $unit
  cat "$machines/web-01/usr/lib/resources/checks.toml" >"$machines/web-01$file"
  quiet on web-01 sh -c "$2"
  check_off web-01
  prints_nothing files web-01
}

step "the tracker's deb and RPM"
check_package "RESOURCES_INSPECTOR=on dpkg --install $(package web-01 resources-tracker)" \
  'dpkg --purge resources-tracker'
apt_install web-01 rpm
cp "$PACKAGES"/resources-tracker-*."$(uname -m)".rpm "$machines/web-01/var/tmp/tracker.rpm"
check_package 'RESOURCES_INSPECTOR=on rpm --nodeps --upgrade --force /var/tmp/tracker.rpm' \
  'rpm --erase resources-tracker'

step 'purging the hub'
quiet on hub dpkg --purge resources
check_off hub
cmp "$machines/checks.toml" "$machines/hub$file"
[ ! -e "$machines/hub/var/lib/$unit" ] || fail 'the copy of the checks is left'
