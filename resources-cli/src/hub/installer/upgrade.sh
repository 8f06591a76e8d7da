# Replaces the installed programs. It rolls back unless the new ones keep running and the hub gets a sample
# from the new tracker. It changes no credentials, settings or spool.

# How long the programs must keep running, and how long the hub may take, in seconds.
steady=5
patience=120
swapped=

check_machine() {
  check base64 gzip sha256sum
  if has_container resources-tracker; then
    runner=container
    check tar
    host=$(container_setting RESOURCES_HOST)
  elif has_package; then
    fail 'this tracker comes from a package; install the new package with apt or dnf'
  else
    runner=service
    host=$(sed -n 's/^RESOURCES_HOST=//p' "$folder/hub.env" 2>/dev/null) || true
    [ -e "$bin/resources-tracker" ] || host=
    # A host that was added with an older systemd keeps using the launcher, which reads its settings.
    [ -e "$drop_in" ] || has_units=
  fi
  [ -e "$folder/hub-ca.pem" ] || host=
  [ -n "$host" ] ||
    fail 'no install command has put a tracker on this host; add the host, or replace its programs by hand'
  [ "$(authority | sed '/END CERT/q')" = "$(sed '/END CERT/q' "$folder/hub-ca.pem")" ] ||
    fail "$host belongs to another hub; get the upgrade command there"
}

# The functions that differ for services and containers. NAME is a program's name.

has_service() { [ -e "$bin/$1" ]; }

stage_service() {
  add_user resources-tracker
  for name in $names; do stage_program "$name" || fail_without_static_tracker; done
}

try_service() { "$bin/resources-tracker.next" "$1"; }
version_of_service() { "$bin/resources-tracker" --version; }

# An inspector or checker that is off stays off, and a masked unit stays masked.
swap_service() {
  file=$(service_file "$1") was_running=$(process "$1")
  [ ! -f "$file" ] || cp -p "$file" "$work/$1"
  [ ! -e "$launcher" ] || [ -e "$work/start" ] || cp -p "$launcher" "$work/start"
  ln -f "$bin/$1" "$bin/$1.before"
  swapped="$1 $swapped"
  mv "$bin/$1.next" "$bin/$1"
  [ -L "$file" ] || write_service "$1"
  [ "$1" = resources-tracker ] || [ -n "$was_running" ] || return 0
  running="$running $1"
  restart_service "$1"
}

restore_service() {
  mv "$bin/$1.before" "$bin/$1"
  [ ! -e "$work/$1" ] || cp -p "$work/$1" "$(service_file "$1")"
  [ ! -e "$work/start" ] || cp -p "$work/start" "$launcher"
  [ "$init" != systemd ] || systemctl daemon-reload
  case "$running " in *" $1 "*) restart_service "$1" ;; esac
}

process_of_service() { process "$1"; }
log_of_service() { service_log "$1"; }

clean_service() {
  for name in $names; do rm -f "$bin/$name.next" "$bin/$name.before"; done
}

container_setting() {
  docker container inspect --format '{{range .Config.Env}}{{println .}}{{end}}' resources-tracker |
    sed -n "s/^$1=//p"
}

stage_container() {
  old_image=$(docker container inspect --format '{{.Image}}' resources-tracker)
  user=$(docker container inspect --format '{{.Config.User}}' resources-tracker)
  results=$(container_setting RESOURCES_CHECKER_DIR)
  stage_image
  new_image=$(docker image inspect --format '{{.Id}}' "$next_image")
}

try_container() { try_in_image resources-tracker "$1"; }
version_of_container() { docker run --rm --network none "$old_image" --version; }

swap_container() {
  [ "$1" = resources-tracker ] || [ -n "$(process_of_container "$1")" ] || return 0
  [ "$1" != resources-tracker ] || use_image
  own_user=$(docker container inspect --format '{{.Config.User}}' "$1")
  swapped="$1 $swapped"
  set_aside "$1"
  running="$running $1"
  case $1 in
  resources-tracker) results=${results#/host} && run_tracker "$user" "${results:-/run/resources-checker}" ;;
  resources-inspector) run_inspector "${user#*:}" ;;
  resources-checker) run_checker "$own_user" ;;
  esac
}

restore_container() {
  [ "$1" != resources-tracker ] || docker tag "$old_image" resources-tracker
  has_container "$1-before" || return 0
  # Stop it first, so that a tracker stores its samples.
  ! has_container "$1" || { docker stop "$1"; docker rm "$1"; } >/dev/null
  bring_back "$1"
}

process_of_container() { docker container inspect --format '{{.State.Pid}}' "$1" | grep -vx 0 || true; }
log_of_container() { docker logs --tail 3 "$1"; }

clean_container() {
  for name in $names; do docker rm "$name-before" || true; done
  # Docker keeps an image that a container uses.
  for image in "$next_image" "${new_image:-}" "${old_image:-}"; do docker rmi "$image" || true; done
} >/dev/null 2>&1

# is_older VERSION OTHER
is_older() {
  [ "${1%%-*}" != "${2%%-*}" ] &&
    [ "$(printf '%s\n' "$1" "$2" | sort -t . -k 1,1n -k 2,2n -k 3,3n | head -n 1)" = "$1" ]
}

wait_until_up() {
  sleep 1
  for name in $running; do "process_of_$runner" "$name" >"$work/$name.pid"; done
  is_live='' seconds=0 end=$(($(date +%s) + patience))
  until [ -n "$is_live" ] && [ $seconds -ge $steady ]; do
    for name in $running; do
      [ -s "$work/$name.pid" ] && [ "$("process_of_$runner" "$name")" = "$(cat "$work/$name.pid")" ] && continue
      "log_of_$runner" "$name" >&2 || true
      fail "the new $name does not keep running"
    done
    [ -n "$is_live" ] || ! report started 2>/dev/null || is_live=yes
    [ -n "$is_live" ] || [ "$(date +%s)" -lt $end ] || {
      "log_of_$runner" resources-tracker >&2 || true
      fail 'the hub got no sample from the new tracker'
    }
    sleep 1
    seconds=$((seconds + 1))
  done
}

clean_up() {
  "clean_$runner"
  rm -rf "$work"
}

roll_back() {
  set +e
  for name in $swapped; do "restore_$runner" "$name"; done
  clean_up
  echo "resources: rolled back to $before" >&2
  exit 1
}

main() {
  names=resources-tracker running=
  for name in ${hub_inspector:+resources-inspector} ${hub_checker:+resources-checker}; do
    ! "has_$runner" "$name" || names="$names $name"
  done
  work=$(mktemp -d)
  trap clean_up EXIT
  "stage_$runner"
  [ -n "$("try_$runner" --once)" ] || fail 'the new tracker cannot sample this host; nothing was changed'
  version=$("try_$runner" --version | sed 's/.* //')
  before=$("version_of_$runner" 2>/dev/null | sed 's/.* //')
  ! is_older "$version" "${before:=0}" || fail "this tracker has $before, and the hub only $version; upgrade the hub first"
  # Both sides prove each step with the key, so the relay's certificate need not be trusted here.
  [ -n "$headers" ] || is_any_trusted=yes
  nonce=$host/$version/$(date +%s).$$
  about=/$nonce
  report ready || fail "$(reason 'the hub does not respond; get a new upgrade command')"
  # A lost terminal must not leave a tracker that nobody has checked.
  trap '' HUP INT TERM PIPE
  trap roll_back EXIT
  for name in $names; do "swap_$runner" "$name"; done
  wait_until_up
  trap clean_up EXIT
  write_uninstaller
  echo "resources: upgraded $host from $before to $version"
  case $runner in service) other=container ;; *) other=service ;; esac
  [ -z "$("process_of_$other" resources-checker 2>/dev/null)" ] ||
    echo "resources: the checker runs as a $other, unlike the tracker; to upgrade it, add this host again with --checker"
}
