# The exchange with `resources host add`. The hub replaces this machine's login only after `begin`, and
# keeps the new one only after `finish`. A printed installer has no $hub_url: its login is valid already.

# The files of $folder that an installer replaces.
replaced='tracker-broker-url hub-ca.pem hub.env proxy.env relay-headers'
drop_in=/etc/systemd/system/resources-tracker.service.d/hub.conf
trust=
is_any_trusted=
# What a report has behind its proof.
about=
answer=
had_service=
had_container=
has_started=

# request QUERY
request() {
  if [ -n "$via" ]; then
    printf %b "$headers" |
      curl -fsS ${is_any_trusted:+-k} --max-time 110 ${headers:+-H @-} ${trust:+--cacert "$trust"} "$hub_url?$1"
  else
    curl -fsSk --max-time 110 --noproxy '*' --pinnedpubkey "$pin" "$hub_url?$1" </dev/null
  fi
}

# report STEP: whether the hub consents. Its answer is in $answer.
report() {
  answer=$(request "step=$(derive "$1")$about") && [ "$answer" = "$(derive "after-$1")" ]
}

# reason DEFAULT: why the hub did not consent.
reason() {
  text=$(printf %.200s "$answer" | tr -cd '[:print:]')
  printf '%s\n' "${text:-$1}"
}

# Checks what the tracker needs for the relay. It trusts the system's authorities and the hub's.
check_relay() {
  case $proxy in
  http://* | HTTP://*) ;;
  *://*) fail 'the tracker needs a proxy that speaks plain HTTP; write HTTPS_PROXY=http://proxy:3128' ;;
  esac
  [ -n "$hub_url" ] || return 0
  request start >/dev/null 2>&1 && return
  trust=$work/authority.pem
  authority >"$trust"
  request start >/dev/null ||
    fail "the tracker could not use $via; if curl does not trust the certificate, add its CA certificate" \
      'to the trust store of this host, and run the install command again'
}

# The last check has passed: from here on the running tracker is changed.
begin() {
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  [ -z "$via" ] || check_relay
  for file in $replaced; do
    [ ! -e "$folder/$file" ] || cp -p "$folder/$file" "$work"
  done
  ! service_is_on resources-tracker || had_service=yes
  [ -n "$hub_url" ] || return 0
  # A lost terminal must not leave the machine with another login than the hub.
  trap '' HUP INT TERM PIPE
  report ready || {
    why=$(reason 'the hub does not respond; run `resources host add` there again')
    report failed 2>/dev/null || true
    fail "$why"
  }
  trap undo EXIT
}

# Stops the tracker of a machine that was added with Docker, and keeps its container for `undo`.
stop_container() {
  has_container resources-tracker || return 0
  had_container=yes
  set_aside resources-tracker
}

wait_until_live() {
  errors=0
  # The hub answers within 20 s, and gives up after 2 minutes.
  for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do
    report started && return
    [ "$answer" = wait ] && continue
    errors=$((errors + 1))
    [ "$errors" -lt 3 ] || break
    sleep 1
  done
  show_log >&2 || true
  fail "the hub did not report $host as live; its dashboard or terminal says why"
}

finish() {
  echo "resources: started the tracker of $host"
  [ -z "$hub_url" ] || wait_until_live
  trap 'rm -rf "$work"' EXIT
  [ -z "$had_container" ] || docker rm resources-tracker-before >/dev/null
  # Only now, so that `undo` need not know it. The tracker works without it.
  choose_failure_logs
  install_inspector || echo 'resources: the inspector could not be started; the lines above say why' >&2
  set_up_checker || fail "$host sends, but its checker could not be started; the lines above say why"
  [ -z "$hub_url" ] || echo "resources: $host is live"
}

undo() {
  set +e
  report failed 2>/dev/null
  for file in $replaced; do
    rm -f "$folder/$file" "$folder/$file.new"
    [ ! -e "$work/$file" ] || cp -p "$work/$file" "$folder"
  done
  [ -e "$folder/hub.env" ] || rm -f "$drop_in"
  [ "$has_started" != container ] || docker rm --force resources-tracker >/dev/null
  systemctl daemon-reload 2>/dev/null
  if [ -n "$had_service" ]; then
    start_service resources-tracker
  else
    disable_service resources-tracker
  fi
  if [ -n "$had_container" ]; then
    chown -hR "$(stat -c %u:%g "$folder/tracker-broker-url")" /var/lib/resources/tracker
    bring_back resources-tracker
  fi
  rm -rf "$work"
  [ -z "$had_service$had_container" ] || echo 'resources: the tracker runs with its previous credentials' >&2
  exit 1
}

