#!/bin/sh
# Takes the tracker of Resources off this machine, with its inspector, checker, login, settings and unsent
# samples. Run it as root. On the hub, `resources host remove` deletes the history of this machine.
set -eu

folder=/etc/resources
name=resources-tracker
inspector=resources-inspector
checker=resources-checker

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
  for container in $checker $inspector $name; do
    ! docker container inspect $container >/dev/null 2>&1 || docker rm --force $container >/dev/null
  done
  docker rmi $name >/dev/null 2>&1 || true
}

# stop_launched NAME: a program that OpenRC, launchd or the administrator starts.
stop_launched() {
  if [ -e "/etc/init.d/$1" ]; then
    rc-service "$1" stop || true
    rc-update del "$1" default || true
  fi
  [ ! -e "/Library/LaunchDaemons/$1.plist" ] || launchctl bootout "system/$1" || true
  # It writes to its directory until it ends.
  for _ in $(seq 20); do
    launchctl print "system/$1" ||
      { pid=$(cat "/run/$1.pid") && grep -q "$1" "/proc/$pid/cmdline" && kill "$pid"; } || return 0
    sleep 1
  done
}

remove_service() {
  for service in $checker $inspector $name; do
    systemctl disable --now $service.service >/dev/null 2>&1 || true
    [ ! -e $folder/start ] || stop_launched $service >/dev/null 2>&1 </dev/null || true
  done
  if dpkg-query --status $name >/dev/null 2>&1; then
    dpkg --purge $name >/dev/null
  elif rpm --query $name >/dev/null 2>&1; then
    rpm --erase $name
  fi
  for service in $checker $inspector $name; do
    # A machine with only Docker may have a read-only /usr.
    [ ! -e /usr/local/bin/$service ] || rm /usr/local/bin/$service
    rm -rf /etc/systemd/system/$service.service /etc/systemd/system/$service.service.d /run/$service \
      /etc/init.d/$service /Library/LaunchDaemons/$service.plist /run/$service.pid /var/log/$service.log
  done
  if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    systemctl reset-failed $checker.service $inspector.service $name.service 2>/dev/null || true
  fi
  # The package `resources` has these programs, too, which need the users.
  for user in $checker $name; do
    [ -e /usr/bin/$user ] || userdel $user 2>/dev/null || deluser $user 2>/dev/null ||
      { dscl . -delete /Users/$user && dscl . -delete /Groups/$user; } 2>/dev/null || true
  done
}

remove_container
remove_service
rm -rf /var/lib/$name /var/lib/private/$name /var/lib/resources/tracker /var/lib/$inspector \
  /var/lib/resources-textfile/inspector /var/lib/$checker /var/lib/resources/checker
if grep -qs '^[[:space:]]*[^#[:space:]]' $folder/checks.toml; then
  # Another group may get the number of the checker's.
  [ -e /usr/bin/$checker ] || chmod 600 $folder/checks.toml
  echo "resources: your checks stay in $folder/checks.toml"
else
  rm -f $folder/checks.toml
fi
# This script is the last file, so that it can be run again after an error.
for file in tracker-broker-url hub-ca.pem hub.env proxy.env relay-headers tracker.env inspector.env \
  checker.env start uninstall-tracker; do
  rm -f "$folder/$file"
done
rmdir $folder /var/lib/resources /var/lib/resources-textfile 2>/dev/null || true
echo 'resources: removed the tracker'
