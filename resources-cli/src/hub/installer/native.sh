check_machine() {
  check base64 gzip sha256sum
  [ -d /run/systemd/system ] || fail 'systemd does not run here; the hub also prints an install command for Docker'
  version=$(systemctl --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')
  [ "${version:-0}" -ge 247 ] ||
    fail "systemd ${version:-} is too old, 247 is needed; the hub also prints an install command for Docker"
  check systemd-sysusers
}

# Before the program, which takes long to arrive.
check_machine

program() {
  base64 -d <<'END' | gzip -d
@PROGRAM@
END
}

unit() {
  cat <<'END'
@UNIT@
END
}

inspector_program() {
  base64 -d <<'END' | gzip -d
@INSPECTOR@
END
}

inspector_unit_file() {
  cat <<'END'
@INSPECTOR_UNIT@
END
}

checker_program() {
  base64 -d <<'END' | gzip -d
@CHECKER@
END
}

checker_unit_file() {
  cat <<'END'
@CHECKER_UNIT@
END
}

has_package() { [ -e /usr/lib/systemd/system/resources-tracker.service ]; }

install_inspector() {
  was_container=
  ! remove_inspector_container || was_container=yes
  if has_package; then
    path=/usr/bin/resources-inspector
    missing='upgrade the package resources-tracker'
  else
    path=/usr/local/bin/resources-inspector
    missing='the hub has no resources-inspector for this host next to its tracker'
    [ -z "$hub_inspector" ] || inspector_is_masked || write_inspector || return
  fi
  if [ -e "$path" ] || inspector_is_masked; then
    set_up_inspector "$path" systemctl "$was_container"
  else
    rm -rf "$inspector_lists"
    without_inspector "$missing"
  fi
}

# Also where it is not enabled, so that `systemctl enable` suffices later.
write_inspector() {
  inspector_program | write 755 "$path.next" || return
  [ -n "$("$path.next" --version)" ] || {
    rm "$path.next"
    return
  }
  mv "$path.next" "$path" &&
    inspector_unit_file | write 644 "/etc/systemd/system/$inspector_unit" &&
    systemctl daemon-reload
}

install_checker() {
  add_checker_user && write_checks resources-checker || return
  has_package || write_checker || return
  remove_checker_container
  rm -rf $container_checker
  systemctl --quiet enable resources-checker.service && systemctl restart resources-checker.service
}

write_checker() {
  path=/usr/local/bin/resources-checker
  checker_program | write 755 "$path.next" || return
  [ -n "$("$path.next" --version)" ] || {
    rm "$path.next"
    return 1
  }
  mv "$path.next" "$path" &&
    checker_unit_file | write 644 /etc/systemd/system/resources-checker.service &&
    systemctl daemon-reload
}

install_program() {
  path=/usr/local/bin/resources-tracker
  program | write 755 "$path.next"
  # Before it replaces one that works. An empty file runs, too, but prints nothing.
  [ -n "$("$path.next" --version)" ] || {
    rm "$path.next"
    fail 'the tracker of the hub does not run here, probably because glibc is too old; install the' \
      'package resources-tracker, then add this host again'
  }
  mv "$path.next" "$path"
  unit | write 644 /etc/systemd/system/resources-tracker.service
}

check_package() {
  [ -z "$hub_checker" ] || [ -e /usr/bin/resources-checker ] ||
    fail 'the installed package has no checker; upgrade the package first'
  [ -n "$via" ] || return 0
  case $(/usr/bin/resources-tracker --help) in
  *via_headers*) ;;
  *) fail 'the tracker of the installed package is too old for a relay; upgrade the package first' ;;
  esac
}

# The tracker of an older package or archive would refuse to start with it.
knows_auto() {
  tracker_path=/usr/local/bin/resources-tracker
  ! has_package || tracker_path=/usr/bin/resources-tracker
  "$tracker_path" --send-every auto --version >/dev/null 2>&1
}

show_log() {
  journalctl --unit resources-tracker.service --lines 3 --output cat --no-pager
}

main() {
  add_user
  # A package has its own program and unit.
  if has_package; then
    check_package
  else
    install_program
  fi
  mkdir -p "$folder"
  write_uninstaller
  begin
  write_login resources-tracker
  # A file of its own, as variables in the unit would lose to those in tracker.env.
  write 644 "$folder/hub.env" <<END
RESOURCES_HOST=$host
RESOURCES_BROKER_CA_FILE=$folder/hub-ca.pem
END
  [ -n "$hub_checker" ] || [ ! -d $container_checker ] ||
    echo "RESOURCES_CHECKER_DIR=$container_checker/results" >>"$folder/hub.env"
  mkdir -p "${drop_in%/*}"
  write 644 "$drop_in" <<END
[Service]
EnvironmentFile=$folder/hub.env
EnvironmentFile=-$folder/proxy.env
END
  # In the unit, so that tracker.env can override it.
  ! knows_auto || echo 'Environment=RESOURCES_SEND_EVERY=auto' >>"$drop_in"
  stop_container
  systemctl daemon-reload
  systemctl --quiet enable resources-tracker.service
  systemctl restart resources-tracker.service
  finish
}

main
