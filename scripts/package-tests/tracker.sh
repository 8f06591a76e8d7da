#!/usr/bin/env bash
# The package resources-tracker, as deb and as RPM, runs its service and leaves nothing behind.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

runs_as_its_user() { on web-01 pgrep --full --euid resources-tracker '^/usr/bin/resources-tracker'; }

# Does what the package has just printed.
start_tracker() {
  printed "^resources-tracker: write the broker's URL" || fail 'it does not say what to do next'
  quiet on web-01 systemd-analyze verify resources-tracker.service
  quiet on web-01 resources-tracker --once
  # No broker listens there, so the tracker spools.
  echo 'amqp://tracker:secret@localhost/resources' >"$machines/web-01/etc/resources/tracker-broker-url"
  quiet on web-01 systemctl enable --now resources-tracker
  wait_for 30 runs_as_its_user
}

# The running tracker notices a script's file, and cannot change the folder.
check_textfile() {
  local folder=/var/lib/resources-textfile
  on web-01 sh -c "echo 'mail 3' >$folder/queue.txt && chmod 600 $folder/queue.txt"
  wait_for 30 on web-01 journalctl --unit resources-tracker --grep 'queue.txt: .* may not read'
  on web-01 chmod 644 $folder/queue.txt
  wait_for 30 on web-01 journalctl --unit resources-tracker --grep 'list queue is complete'
  [ "$(on web-01 stat --format '%U %a' $folder)" = 'root 755' ] || fail 'others can write the folder'
  on web-01 rm $folder/queue.txt
}

boot web-01 192.0.2.2

step 'installing and purging the deb'
apt_install web-01 "$(package web-01 resources-tracker)"
start_tracker
check_textfile
on web-01 rm /etc/resources/tracker-broker-url
quiet on web-01 apt-get purge --yes resources-tracker
! runs_as_its_user || fail 'the tracker still runs'
prints_nothing files web-01

step 'installing and erasing the RPM'
apt_install web-01 rpm
on web-01 userdel resources-tracker
cp "$PACKAGES"/resources-tracker-*."$(uname -m)".rpm "$machines/web-01/var/tmp/tracker.rpm"
# Debian has no packages that an RPM could depend on.
quiet on web-01 rpm --nodeps --install /var/tmp/tracker.rpm
start_tracker
on web-01 rm /etc/resources/tracker-broker-url
quiet on web-01 rpm --erase resources-tracker
! runs_as_its_user || fail 'the tracker still runs'
# An RPM has no purge, so the spool stays.
on web-01 rm -r /var/lib/resources-tracker
prints_nothing files web-01
