#!/bin/sh
# Takes the tracker of Resources off this machine, with its login, its settings and its unsent samples.
# Run it as root. On the hub, `resources host remove` deletes the history of this machine.
set -eu

folder=/etc/resources
name=resources-tracker

[ "$(id -u)" = 0 ] || {
  echo 'resources: only root can remove the tracker' >&2
  exit 1
}

remove_container() {
  docker ps >/dev/null 2>&1 || {
    # The container would start again with Docker.
    [ -d /var/lib/resources/tracker ] && command -v docker >/dev/null || return 0
    echo 'resources: Docker does not run, so its tracker cannot be removed; start Docker first' >&2
    exit 1
  }
  ! docker container inspect $name >/dev/null 2>&1 || docker rm --force $name >/dev/null
  docker rmi $name >/dev/null 2>&1 || true
}

remove_service() {
  systemctl disable --now $name.service >/dev/null 2>&1 || true
  if dpkg-query --status $name >/dev/null 2>&1; then
    dpkg --purge $name >/dev/null
  elif rpm --query $name >/dev/null 2>&1; then
    rpm --erase $name
  fi
  # A machine with only Docker may have a read-only /usr.
  [ ! -e /usr/local/bin/$name ] || rm /usr/local/bin/$name
  rm -rf /etc/systemd/system/$name.service /etc/systemd/system/$name.service.d /run/$name
  if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    systemctl reset-failed $name.service 2>/dev/null || true
  fi
  # The package `resources` has a tracker of its own, which needs the user.
  [ -e /usr/bin/$name ] || userdel $name 2>/dev/null || true
}

remove_container
remove_service
rm -rf /var/lib/$name /var/lib/private/$name /var/lib/resources/tracker
# This script is the last file, so that it can be run again after an error.
for file in tracker-broker-url hub-ca.pem hub.env proxy.env relay-headers tracker.env uninstall-tracker; do
  rm -f "$folder/$file"
done
rmdir $folder /var/lib/resources /var/lib/resources-textfile 2>/dev/null || true
echo 'resources: removed the tracker'
