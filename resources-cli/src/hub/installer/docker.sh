# Installs the programs as containers.

check_machine() {
  check base64 gzip sha256sum tar docker
  docker ps >/dev/null || fail 'Docker does not run here'
  case $(command -v docker) in
  /snap/*) fail 'Docker from the snap cannot run the tracker; use the install command for Linux instead' ;;
  esac
}

show_log() {
  docker logs --tail 3 resources-tracker
}

has_users() { [ "$init" = systemd ] && command -v systemd-sysusers >/dev/null; }

# It has another user than the tracker, so that neither can read the secrets of the other.
install_checker() {
  checker_user=10003:10003
  if has_users; then
    add_user resources-checker || return
    checker_user=$(id -u resources-checker):$(id -g resources-checker)
  fi
  write_checks "${checker_user#*:}" || return
  [ -e "$folder/checker.env" ] || write 600 "$folder/checker.env" </dev/null
  disable_service resources-checker
  remove_checker_container
  mkdir -p $container_checker/results $container_checker/state &&
    chmod 700 $container_checker/state && chown -hR "$checker_user" $container_checker || return
  run_checker "$checker_user"
}

install_inspector() {
  was_on=
  ! service_is_on resources-inspector || was_on=yes
  ! remove_inspector_container || was_on=yes
  disable_service resources-inspector
  rm -rf "$inspector_lists"
  [ -n "$hub_inspector" ] || {
    without_inspector 'the hub has no resources-inspector beside its tracker'
    return
  }
  choose_inspector "$was_on" 'add this host again with --no-inspector' echo Docker || return 0
  run_inspector "${user#*:}"
}

main() {
  user=10001:10001
  # D-Bus names failed units only to a user that this machine knows.
  if has_users; then
    add_user resources-tracker
    user=$(id -u resources-tracker):$(id -g resources-tracker)
  fi
  stage_image
  use_image
  mkdir -p "$folder"
  write_uninstaller
  begin
  write_login "$user"
  # Settings of this machine, as for systemd.
  [ -e "$folder/tracker.env" ] || write 644 "$folder/tracker.env" </dev/null
  # What a tracker could not send, such as after its login was replaced, is sent by the next one.
  mkdir -p "$spool" "$textfile"
  chmod 700 "$spool"
  disable_service resources-tracker
  stop_container
  chown -hR "$user" "$folder/tracker-broker-url" "$spool"
  results=/run/resources-checker
  [ -z "$hub_checker" ] && [ ! -d $container_checker ] || results=$container_checker/results
  has_started=container
  run_tracker "$user" $results
  finish
}
