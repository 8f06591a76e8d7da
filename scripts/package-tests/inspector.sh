#!/usr/bin/env bash
# The tracker's deb and RPM enable the inspector where it is needed, a refusal lasts, and both units keep
# to their limits.
# shellcheck disable=SC2016,SC2031,SC2119,SC2120
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

unit=resources-inspector
lists=/var/lib/resources-textfile/inspector
rootless=/run/user/1500/podman/podman.sock

is_on() { on web-01 systemctl --quiet is-enabled $unit && on web-01 systemctl --quiet is-active $unit; }
lists_container() { on web-01 grep -q "\"name\":\"$1\"" $lists/container.json; }
main_pid() { on web-01 systemctl show --value --property MainPID $unit; }
has_restarted() { is_on && [ "$(main_pid)" != "$1" ]; }

check_off() {
  ! on web-01 systemctl --quiet is-enabled $unit 2>/dev/null || fail 'the inspector is enabled'
  ! on web-01 systemctl --quiet is-active $unit || fail 'the inspector runs'
  [ ! -e "$machines/web-01$lists/container.json" ] || fail 'its lists are left'
}

# reported FILTER: whether jq finds it true for the lists of the tracker, by their kind.
reported() { on web-01 resources-tracker --once | jq -ce "INDEX(.lists[]; .kind) | ., ($1)"; }

# as_service NAME SCRIPT: runs bash with the user and all limits of that service.
as_service() {
  local units=$machines/web-01/etc/systemd/system
  echo "$2" >"$machines/web-01/opt/probe"
  { cat "$machines/web-01/usr/lib/systemd/system/resources-$1.service"
    printf '%s\n' '[Service]' Type=oneshot Restart=no RestartPreventExitStatus= ExecStopPost= ExecStart= \
      'ExecStart=bash -e /opt/probe'
  } >"$units/probe.service"
  on web-01 sh -c 'systemctl daemon-reload && systemctl start probe' 2>/dev/null
}

# cannot NAME SCRIPT: root can run it, and that service cannot.
cannot() {
  quiet on web-01 bash -ec "$2"
  ! as_service "$1" "$2" || fail "the $1 can run: $2"
}

connect() { echo "perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(\"$1\") or die'"; }

# The files of the outer machine's disks and cards are hidden, so that only engines are found.
hide_devices() {
  on web-01 sh -c 'for folder in /sys/block /sys/class/nvme /sys/bus/pci /proc/driver /proc/spl; do
    [ ! -d $folder ] || mount -t tmpfs tmpfs $folder; done'
}

# engine_units NAME SOCKET
engine_units() {
  local file=$machines/web-01/etc/systemd/system/$1
  printf '%s\n' '[Socket]' "ListenStream=$2" SocketMode=0660 >"$file.socket"
  printf '%s\n' '[Unit]' "Requires=$1.socket" '[Service]' ExecStart=/opt/engine >"$file.service"
}

start_engines() {
  install -m 755 scripts/package-tests/engine.pl "$machines/web-01/opt/engine"
  engine_units docker /run/docker.sock
  # Left to the inspector's unit.
  engine_units podman /run/podman/podman.sock
  quiet on web-01 systemctl start docker
  on web-01 useradd --uid 1500 anna
  on web-01 install -d -m 700 -o anna /run/user/1500 ${rootless%/*}
  quiet on web-01 systemd-run --uid anna --property UMask=0077 /opt/engine $rootless
}

# deb [VARIABLE] and rpm [VARIABLE] install or upgrade.
deb() { quiet on web-01 env "$@" dpkg --install "$(package web-01 resources-tracker)"; }
rpm() { quiet on web-01 env "$@" rpm --nodeps --upgrade --force /var/tmp/tracker.rpm; }

# check_choices deb|rpm: begins without the package, and ends with an enabled inspector.
check_choices() {
  local before
  "$1" RESOURCES_INSPECTOR=off
  printed 'inspector is declined' || fail 'it does not confirm the refusal'
  check_off
  "$1"
  check_off
  quiet on web-01 systemctl enable --now $unit
  wait_for 60 lists_container web
  before=$(main_pid)
  "$1"
  has_restarted "$before" || fail 'an upgrade does not restart the inspector'
  quiet on web-01 systemctl disable --now $unit
  check_off
  "$1"
  check_off
  "$1" RESOURCES_INSPECTOR=on
  wait_for 60 lists_container web
}

# Without these, its systemd skips PrivateNetwork= and the limits on devices.
nspawn_options=(--capability=CAP_NET_ADMIN --system-call-filter=bpf)
boot web-01 192.0.2.2
hide_devices

step 'a machine without and with something to inspect'
deb
printed 'nothing to inspect' || fail "it does not say why the inspector is off: $(cat "$output")"
check_off
prints_nothing on web-01 systemd-analyze verify $unit.service
start_engines
deb
printed 'enabled the inspector.*Docker' || fail 'it does not say that it enabled the inspector'
wait_for 60 lists_container web
wait_for 60 lists_container podman/web
wait_for 60 lists_container anna/web
wait_for 30 reported '.inspector.items[0].state == "ok"'

step 'the limits of both units'
echo 'amqp://tracker:secret@localhost/resources' >"$machines/web-01/etc/resources/tracker-broker-url"
quiet on web-01 systemd-run --socket-property ListenStream=9000 --socket-property Accept=no sleep 600
# The machine's own disk.
read -r major minor < <(stat --format '%Hd %Ld' "$machines/web-01")
on web-01 mknod -m 660 /dev/own-disk b "$major" "$minor"
quiet as_service tracker "cat $lists/container.json; : >/dev/tcp/127.0.0.1/9000"
cannot tracker "$(connect /run/docker.sock)"
cannot tracker "$(connect $rootless)"
cannot tracker ': </dev/own-disk'
cannot tracker ": >>$lists/container.json"
quiet as_service inspector "$(connect /run/docker.sock); : <>/dev/own-disk; cat /etc/passwd
  mknod /dev/own-node c 1 3; : <>/dev/own-node"
cannot inspector ': >/dev/tcp/127.0.0.1/9000'
cannot inspector ': >/dev/udp/192.0.2.2/9000'
cannot inspector 'grep -q eth0 /proc/self/net/dev'
cannot inspector 'cat /etc/resources/tracker-broker-url'
cannot inspector "touch ${lists%/*}/other; rm ${lists%/*}/other"
cannot inspector 'unshare --mount true'
on web-01 rm /etc/resources/tracker-broker-url

step 'a stopped Docker and a dead inspector'
quiet on web-01 systemctl stop docker
before=$(main_pid)
on web-01 systemctl kill --signal KILL $unit
wait_for 60 has_restarted "$before"
wait_for 60 lists_container 'Docker engine'
! on web-01 systemctl --quiet is-active docker || fail 'the inspector has started Docker'
quiet on web-01 systemctl start docker
wait_for 60 lists_container podman/web
quiet on web-01 systemctl stop $unit
wait_for 90 reported '.inspector.items[0].state == "failed" and
  all(.container.items[]?; .state != "ok")'

step 'declining, upgrading and purging the deb'
quiet on web-01 dpkg --purge resources-tracker
check_off
check_choices deb
quiet on web-01 dpkg --remove resources-tracker
check_off
deb
is_on || fail 'a removal counts as a refusal'
quiet on web-01 dpkg --purge resources-tracker
prints_nothing files web-01

step 'the same with the RPM'
apt_install web-01 rpm
cp "$PACKAGES"/resources-tracker-*."$(uname -m)".rpm "$machines/web-01/var/tmp/tracker.rpm"
check_choices rpm
quiet on web-01 rpm --erase resources-tracker
check_off
prints_nothing files web-01
