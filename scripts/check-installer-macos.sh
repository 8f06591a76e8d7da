#!/usr/bin/env bash
# Installs, checks and removes the tracker on a disposable Mac. As root: `check-installer-macos.sh INSTALLER`,
# with an installer from print-installers.sh.
set -euxo pipefail

name=resources-tracker
credentials=/etc/resources/tracker-broker-url
trap 'cat /var/log/$name.log 2>/dev/null || true' EXIT

not() { ! "$@"; }
is_running() { pgrep -u $name -f "^/usr/local/bin/$name"; }
has_spooled() { grep -aq '"cpu_percentage":[0-9]' /var/lib/$name/*.segment; }
wait_for() {
  for _ in $(seq 60); do
    "$@" && return
    sleep 1
  done
  return 1
}

sh <"$1"
wait_for is_running
wait_for has_spooled
sudo -u $name test -r $credentials
not sudo -u nobody test -r $credentials
not sudo -u nobody test -r /var/lib/$name

# A second run replaces the running tracker, which keeps its samples.
sh <"$1"
wait_for grep -q 'samples of an earlier run' /var/log/$name.log
grep -q 'stopping on SIGTERM' /var/log/$name.log

/etc/resources/uninstall-tracker
not is_running
not launchctl print system/$name
for path in /etc/resources /var/lib/$name /usr/local/bin/$name /Library/LaunchDaemons/$name.plist; do
  test ! -e "$path"
done
