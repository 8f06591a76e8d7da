#!/usr/bin/env bash
# After `resources setup`, a hub is run from its page: a notification, a second machine, a limit and its
# alert. The settings are closed to others, and outlast a reboot and a restore.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh
. scripts/page.sh
. scripts/phone.sh

settings=/etc/resources/settings
parts=(checks hosts levels machines rules status)
page=https://$hub_name:8888

# The browser is on the second machine.
browser() { on web-01 curl --cacert authority.pem --cookie cookies --cookie-jar cookies "$@"; }

# as_service NAME COMMAND…: runs it with the user, the groups and the view of files of that service.
as_service() {
  local process status
  process=$(on $hub systemctl show --value --property MainPID "resources-$1")
  status=$(on $hub cat "/proc/$process/status")
  ids() { awk -v key="$1:" '$1 == key { $1 = ""; print }' <<<"$status" | xargs | tr ' ' ,; }
  local user group groups
  user=$(ids Uid) group=$(ids Gid) groups=$(ids Groups)
  on $hub nsenter --target "$process" --mount setpriv --reuid "${user%%,*}" --regid "${group%%,*}" \
    --groups "${groups:-${group%%,*}}" "${@:2}"
}

# uses_only SERVICE PART…: the service can write the folders of these parts, and cannot enter the others.
uses_only() {
  local part
  for part in "${parts[@]}"; do
    if [[ " ${*:2} " = *" $part "* ]]; then
      as_service "$1" test -w "$settings/$part" || fail "the $1 cannot write $part"
    else
      ! as_service "$1" test -x "$settings/$part" || fail "the $1 can enter $part"
    fi
  done
}

check_rights() {
  local file
  uses_only web "${parts[@]}"
  uses_only observer rules
  uses_only checker checks
  uses_only analyzer hosts levels
  uses_only tracker
  prints_nothing on $hub find $settings -mindepth 1 -perm /007
  for file in broker-url checks.toml rules.toml tls/authority-key.pem; do
    quiet on $hub test -e /etc/resources/$file
    ! as_service web test -r /etc/resources/$file || fail "the web server can read $file"
  done
  prints_nothing on $hub find /etc/resources -maxdepth 1 '(' -name '*.toml' -o -name '*.env' ')' -perm /007
  as_service observer test -r /etc/resources/rules.toml || fail 'the observer cannot read its rules'
  as_service analyzer test -r /etc/resources/hosts.toml || fail 'the analyzer cannot read its hosts'
  as_service web test -r /etc/resources/status.toml || fail 'the web server cannot read its status pages'
  for file in . rules.toml settings hub; do
    ! as_service web test -w /etc/resources/$file || fail "the web server can write $file"
  done
}

boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1
start_phone

step 'installing the package, and opening its page'
install_hub
quiet on hub resources setup --address $hub_name --admin anna --certificate hub <<<"$password"
tail -n 1 "$output" | grep -q "$page/.*first steps" || fail "the setup ends with: $(tail -n 1 "$output")"
cp "$machines/hub/etc/resources/tls/authority.pem" "$machines/web-01/root/"

run_from_page web-01

step 'checking who can use the folders'
check_rights
! on hub journalctl | grep -F "$phone_token" || fail "the journal has the phone's token"
wait_for 60 reports 'ok +editing +the dashboard can change rules, checks, levels, hosts, status'

step 'finding what is wrong'
on hub chmod 750 $settings/rules
quiet reports "wrong +editing +$settings/rules is closed to the services"
quiet on hub systemd-tmpfiles --create resources.conf
on hub cp $settings/hosts/hosts.toml /root/
echo 'no TOML' >>"$machines/hub$settings/hosts/hosts.toml"
wait_for 60 reports 'wrong .*hosts/hosts.toml'
on hub cp /root/hosts.toml $settings/hosts/
on hub systemctl stop resources-hub
quiet reports 'wrong +hub +resources-hub is enabled, but is not running'

step 'rebooting'
reboot hub
check_settings web-01

step 'restoring a backup on a new machine'
quiet on hub resources backup hub.backup
quiet on hub tar --list --file hub.backup
printed 'settings/rules/changes.json' || fail 'the backup lacks the log of changes'
! printed 'settings/.*/\.' || fail 'the backup has requests or locks'
mv "$machines/hub/root/hub.backup" "$machines/"
destroy hub
hub=successor
boot $hub 192.0.2.3
# So the groups have other numbers than on the first machine.
quiet on $hub groupadd --system other
start_phone
install_hub
mv "$machines/hub.backup" "$machines/$hub/root/"
quiet on $hub resources restore hub.backup
resolve $hub_name 192.0.2.3
check_settings web-01
check_rights

step 'removing the machine on the page'
quiet api POST machines/removals '{"host": "web-01"}'
wait_for 60 shows hosts 'all(.hosts[]; .host != "web-01")'
quiet on $hub resources host list
! printed web-01 || fail 'the login of web-01 is still there'

step 'restoring a backup without the folders, as older versions made it'
on $hub mv $settings /etc/resources/hosts.toml /root/
on $hub find /var/lib/resources-analyzer/ -type f -delete
quiet on $hub resources backup old.backup
quiet on $hub resources restore old.backup --replace
wait_for 60 shows settings '.present | length == 5'
quiet shows settings/rules '.page == {}'
change hosts '["host", "hub", "note"]' '"Restored"'

step 'locking the page'
echo RESOURCES_EDITING=off >>"$machines/$hub/etc/resources/web.env"
quiet on $hub systemctl restart resources-web
wait_for 60 shows settings '.editing == "locked"'
! api POST machines/offers '{}' >"$output" 2>&1 || fail 'a locked page offers a line'
printed 423 || fail "a locked page answers: $(cat "$output")"
