# Starts and stops the programs in /usr/local/bin with the host's init system. NAME is a program's name.

bin=/usr/local/bin
launcher=$folder/start
# Whether systemd is new enough for the units that confine the programs. Otherwise the launcher runs them.
has_units=
if [ -d /run/systemd/system ]; then
  init=systemd
  systemd_version=$(systemctl --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')
  [ "${systemd_version:-0}" -lt 247 ] || ! command -v systemd-sysusers >/dev/null || has_units=yes
elif [ -d /run/openrc ]; then
  init=openrc
elif [ -d /Library/LaunchDaemons ]; then
  init=launchd
else
  init=none
fi

has_package() { [ -e /usr/lib/systemd/system/resources-tracker.service ]; }

# add_user NAME: a system user, with a group of the same name.
add_user() {
  if [ -n "$has_units" ]; then
    # Without the variable, the dynamic user of a running older tracker would count as this user.
    output=$(user_file "$1" | SYSTEMD_NSS_DYNAMIC_BYPASS=1 systemd-sysusers - 2>&1)
  elif id "$1" >/dev/null 2>&1; then
    return 0
  elif [ $init = launchd ]; then
    output=$(add_macos_user "$1" 2>&1)
  elif command -v useradd >/dev/null; then
    output=$(useradd --system --user-group --no-create-home --home-dir / --shell /sbin/nologin "$1" 2>&1)
  else
    output=$({ addgroup -S "$1" || true; adduser -S -D -H -h / -s /sbin/nologin -G "$1" "$1"; } 2>&1)
  fi || {
    echo "resources: cannot create the user and group $1: $output" >&2
    return 1
  }
}

# The login window hides users below 500.
add_macos_user() {
  taken=$(dscl . -list /Users UniqueID && dscl . -list /Groups PrimaryGroupID) || return
  number=499
  while echo "$taken" | grep -q " $number\$"; do number=$((number - 1)); done
  dscl . -create "/Groups/$1" PrimaryGroupID $number || return
  for field in "UniqueID $number" "PrimaryGroupID $number" 'UserShell /usr/bin/false' \
    'NFSHomeDirectory /var/empty' 'IsHidden 1' 'Password *'; do
    dscl . -create "/Users/$1" "${field% *}" "${field#* }" || return
  done
}

# service_file NAME: prints the path of the file that starts the service.
service_file() {
  case $init in
  systemd) echo "/etc/systemd/system/$1.service" ;;
  openrc) echo "/etc/init.d/$1" ;;
  launchd) echo "/Library/LaunchDaemons/$1.plist" ;;
  none) echo "$launcher" ;;
  esac
}

# write_service NAME
write_service() {
  [ -n "$has_units" ] || launcher_file | write 755 "$launcher" || return
  case $init in
  systemd)
    if [ -n "$has_units" ]; then unit_file "$1"; else plain_unit_file "$1"; fi |
      write 644 "$(service_file "$1")" && systemctl daemon-reload
    ;;
  openrc) openrc_file "$1" | write 755 "$(service_file "$1")" ;;
  launchd)
    # launchd starts the launcher without root.
    mkdir -p "/var/lib/$1" /var/lib/resources-textfile && touch "/var/log/$1.log" && chmod 700 "/var/lib/$1" &&
      chown "$1" "/var/lib/$1" "/var/log/$1.log" && launchd_file "$1" | write 644 "$(service_file "$1")"
    ;;
  esac
}

# start_service NAME: starts or restarts it now, and enables it at boot.
start_service() {
  case $init in
  systemd) systemctl --quiet enable "$1.service" ;;
  openrc) rc-update add "$1" default >/dev/null ;;
  launchd) launchctl enable "system/$1" ;;
  esac && restart_service "$1"
}

restart_service() {
  case $init in
  systemd) systemctl restart "$1.service" ;;
  openrc) rc-service "$1" restart >/dev/null ;;
  launchd)
    unload "$1"
    launchctl bootstrap system "$(service_file "$1")"
    ;;
  none)
    # A supervisor that the administrator has set up starts it again.
    [ -z "$(process "$1")" ] || { end_process "$1" && sleep 2; } || return
    # It must not inherit the signals that this script ignores.
    [ -n "$(process "$1")" ] || (
      trap - HUP INT TERM PIPE
      setsid "$launcher" "$1" >>"/var/log/$1.log" 2>&1 &
    )
    ;;
  esac </dev/null
}

# disable_service NAME: stops it, also for the next boot. It need not exist.
disable_service() {
  case $init in
  systemd) systemctl disable --now "$1.service" ;;
  openrc) rc-service "$1" stop || true; rc-update del "$1" default ;;
  launchd) unload "$1"; launchctl disable "system/$1" ;;
  none) end_process "$1" ;;
  esac </dev/null >/dev/null 2>&1 || true
}

# service_is_on NAME: whether it runs, or would after a boot.
service_is_on() {
  case $init in
  systemd) systemctl --quiet is-enabled "$1.service" || systemctl --quiet is-active "$1.service" ;;
  openrc) [ -e "/etc/runlevels/default/$1" ] || [ -n "$(process "$1")" ] ;;
  launchd) launchctl print "system/$1" >/dev/null ;;
  none) [ -n "$(process "$1")" ] ;;
  esac 2>/dev/null
}

# process NAME: prints its process id, if it runs.
process() {
  case $init in
  systemd) systemctl show --property MainPID "$1.service" | sed -n 's/^MainPID=\([1-9].*\)/\1/p' ;;
  launchd) launchctl print "system/$1" | sed -n 's/^[[:space:]]*pid = //p' ;;
  *) pid=$(cat "/run/$1.pid") && grep -q "$1" "/proc/$pid/cmdline" && echo "$pid" ;;
  esac 2>/dev/null || true
}

# wait_while COMMAND…: waits up to 20 s. A tracker stores its samples before it ends.
wait_while() {
  for _ in $(seq 20); do
    "$@" >/dev/null 2>&1 || return 0
    sleep 1
  done
}

end_process() {
  pid=$(process "$1")
  [ -n "$pid" ] || return 0
  kill "$pid" && wait_while grep "$1" "/proc/$pid/cmdline"
  [ "$(process "$1")" != "$pid" ] || { echo "resources: $1 does not stop" >&2 && false; }
}

# launchd may still be stopping the job when `bootout` returns, and refuses to load it meanwhile.
unload() {
  launchctl bootout "system/$1" 2>/dev/null || true
  wait_while launchctl print "system/$1"
}

service_log() {
  case $init in
  systemd) journalctl --unit "$1.service" --lines 3 --output cat --no-pager ;;
  *) tail -n 3 "/var/log/$1.log" ;;
  esac
}

# stage_program NAME: unpacks it next to its destination, and tests it. An empty file also runs, but prints
# nothing.
stage_program() {
  mkdir -p $bin && program "$1" | write 755 "$bin/$1.next" && [ -n "$("$bin/$1.next" --version)" ] && return
  rm -f "$bin/$1.next"
  echo "resources: the hub's $1 does not run here" >&2
  return 1
}

fail_without_static_tracker() {
  fail "nothing was changed. If this host's C library is too old or is musl, it needs a static tracker:" \
    "$static_trackers_advice"
}
