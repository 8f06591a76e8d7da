# Installs the programs as services of the host.

check_machine() {
  check base64 gzip sha256sum
  ! has_package || [ -n "$has_units" ] ||
    fail 'the package resources-tracker is installed, and its services need a running systemd'
  [ "$init" != none ] || check setsid
}

install_service() { mv "$bin/$1.next" "$bin/$1" && write_service "$1"; }

install_inspector() {
  [ "$init" != launchd ] || return 0
  was_on=
  ! remove_inspector_container || was_on=yes
  if has_package; then
    path=/usr/bin/resources-inspector
    missing='upgrade the package resources-tracker'
  else
    path=$bin/resources-inspector
    missing='the hub has no resources-inspector for this host next to its tracker'
    if [ -z "$has_units" ] && ! command -v unshare >/dev/null; then
      missing='this host has no unshare, which keeps it from the network'
    elif [ -n "$hub_inspector" ] && ! inspector_is_masked; then
      # Install it even if it stays disabled, so that the operator only has to enable it later.
      stage_program resources-inspector && install_service resources-inspector || return
    fi
  fi
  if [ ! -e "$path" ] && ! inspector_is_masked; then
    rm -rf "$inspector_lists"
    without_inspector "$missing"
  elif [ "$init" = systemd ]; then
    set_up_inspector "$path" systemctl "$was_on"
  else
    ! service_is_on resources-inspector || was_on=yes
    if choose_inspector "$was_on" 'add this host again with --no-inspector' "$path" --detect; then
      start_service resources-inspector && started="$started resources-inspector"
    else
      disable_service resources-inspector
      rm -rf "$inspector_lists"
    fi
  fi
}

install_checker() {
  add_user resources-checker && write_checks resources-checker || return
  has_package || { stage_program resources-checker && install_service resources-checker; } || return
  remove_checker_container
  rm -rf "$container_checker"
  start_service resources-checker && started="$started resources-checker"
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

# Whether the tracker supports `--send-every auto`. An older one would refuse to start with that value.
knows_auto() {
  tracker_path=$bin/resources-tracker
  ! has_package || tracker_path=/usr/bin/resources-tracker
  "$tracker_path" --send-every auto --version >/dev/null 2>&1
}

write_drop_in() {
  mkdir -p "${drop_in%/*}"
  write 644 "$drop_in" <<END
[Service]
EnvironmentFile=$folder/hub.env
EnvironmentFile=-$folder/proxy.env
END
  # Set this in the unit, so that tracker.env can override it.
  ! knows_auto || echo 'Environment=RESOURCES_SEND_EVERY=auto' >>"$drop_in"
  systemctl daemon-reload
}

show_log() { service_log resources-tracker; }

main() {
  add_user resources-tracker
  # A package has its own program and unit.
  if has_package; then
    check_package
    mkdir -p "$folder"
  else
    stage_program resources-tracker || fail_without_static_tracker
    mkdir -p "$folder"
    install_service resources-tracker
  fi
  write_uninstaller
  begin
  write_login resources-tracker
  # Use a separate file, as tracker.env would override variables that are set in the unit.
  write 644 "$folder/hub.env" <<END
RESOURCES_HOST=$host
RESOURCES_BROKER_CA_FILE=$folder/hub-ca.pem
END
  [ -n "$hub_checker" ] || [ ! -d "$container_checker" ] ||
    echo "RESOURCES_CHECKER_DIR=$container_checker/results" >>"$folder/hub.env"
  if [ -n "$has_units" ]; then
    write_drop_in
  else
    chown resources-tracker "$folder/tracker-broker-url"
    # Elsewhere root reads it, so the tracker must not be able to change it.
    [ "$init" != launchd ] || [ ! -e "$folder/proxy.env" ] || chown resources-tracker "$folder/proxy.env"
  fi
  stop_container
  start_service resources-tracker
  started=resources-tracker
  finish
  [ "$init" = none ] || return 0
  echo 'resources: this host has neither systemd nor OpenRC. Have it run this as root at each boot:'
  for name in $started; do echo "    $launcher $name >>/var/log/$name.log 2>&1 &"; done
}
