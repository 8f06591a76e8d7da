#!/bin/sh
# Runs a program of Resources in the foreground, with its settings and as its own user. As root:
#
#   /etc/resources/start resources-tracker
set -eu
PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
name=${1:?name resources-tracker, resources-inspector or resources-checker}
program=/usr/local/bin/$name
folder=/etc/resources

# settings FILE…: exports their NAME=VALUE lines. As in systemd, quotes around a value are optional, and
# nothing in it is expanded.
settings() {
  for file; do
    [ -e "$folder/$file" ] || continue
    while read -r line || [ -n "$line" ]; do
      value=${line#*=}
      case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
      case $line in
      '' | [#\;]*) ;;
      *) (export "${line%%=*}=" && [ "$value" != "$line" ]) 2>/dev/null && export "${line%%=*}=$value" ||
        echo "resources: skipped a line of $folder/$file that is not NAME=VALUE" >&2 ;;
      esac
    done <"$folder/$file"
  done
}

# own MODE DIRECTORY: creates a directory that belongs to the program's user.
own() { mkdir -p "$2" && chmod "$1" "$2" && chown "$name:$name" "$2"; }

case $name in
resources-tracker)
  export RESOURCES_BROKER_URL_FILE=$folder/tracker-broker-url RESOURCES_SEND_EVERY=auto
  export RESOURCES_SPOOL_DIR="/var/lib/$name" RESOURCES_INSPECTOR_DIR=/var/lib/resources-textfile/inspector
  settings tracker.env hub.env proxy.env
  ;;
resources-inspector)
  export RESOURCES_INSPECTOR_STATE_DIR="/var/lib/$name"
  settings inspector.env
  ;;
resources-checker)
  export STATE_DIRECTORY="/var/lib/$name"
  settings checker.env
  ;;
*) echo "resources: $name is not a Resources program" >&2 && exit 2 ;;
esac

# A program that fails at each start must not fill the disk.
log=/var/log/$name.log
[ ! -f "$log" ] || [ "$(wc -c <"$log")" -lt 1000000 ] || : >"$log"

umask 022
# launchd has changed the user already.
[ "$(id -u)" = 0 ] || { umask 077 && exec "$program"; }

mkdir -p /run /var/lib/resources-textfile
echo $$ >"/run/$name.pid"
if [ "$name" = resources-inspector ]; then
  mkdir -p /var/lib/resources-textfile/inspector
  umask 077
  exec unshare -n "$program"
fi
own 700 "/var/lib/$name"
if [ "$name" = resources-checker ]; then
  own 755 "/run/$name"
  # shellcheck disable=SC3045 # The shells of Linux have it.
  ulimit -n 16384 2>/dev/null || true
fi
umask 077
# Each of these commands executes the program without forking, so signals reach it. BusyBox's su does so
# too, but other versions of su fork.
if setpriv --help 2>&1 | grep -q reuid; then
  exec setpriv --reuid "$(id -u "$name")" --regid "$(id -g "$name")" --clear-groups --no-new-privs "$program"
elif chroot --help 2>&1 | grep -q userspec; then
  exec chroot --userspec="$name:$name" --groups="$name" / "$program"
fi
exec su -s /bin/sh -c "exec $program" "$name"
