#!/bin/sh
# Installs or upgrades the tracker of Resources, which sends the state of this machine to its hub. Run it
# as root. An installer has the login of this machine inside, or a part of it: keep it secret.
set -eu
# The tracker has a user of its own, and must be able to read what is no secret.
umask 022

# Older versions of macOS lack it.
command -v sha256sum >/dev/null || sha256sum() { shasum -a 256; }

# Only this machine and the hub have the key. So no proxy can derive the password, or answer for the hub.
derive() {
  printf %s "$key:$1:$nonce" | sha256sum | cut -c 1-64
}

host='@HOST@'
@VARIABLES@
broker_url='@BROKER_URL@'
proxy=${https_proxy:-${HTTPS_PROXY:-}}
folder=/etc/resources
# Empty if the script does not have them.
hub_inspector='@HAS_INSPECTOR@'
hub_checker='@HAS_CHECKER@'
hub_libraries='@HAS_LIBRARIES@'
sends_logs=
static_trackers_advice=@STATIC_TRACKERS_ADVICE@

fail() {
  echo "resources: $*" >&2
  exit 1
}

# check PROGRAM…: ends unless root runs this on a machine that has these programs.
check() {
  [ "$(id -u)" = 0 ] || fail 'only root can install the tracker'
  for needed; do
    command -v "$needed" >/dev/null || fail "this host has no $needed; install it first"
  done
}

authority() {
  cat <<'END'
@AUTHORITY@
END
}

# write MODE FILE: from standard input, as a whole.
write() {
  (umask 077 && cat >"$2.new")
  chmod "$1" "$2.new"
  mv "$2.new" "$2"
}

write_uninstaller() {
  write 755 '@UNINSTALLER_PATH@' <<'END_OF_UNINSTALLER'
@UNINSTALLER@
END_OF_UNINSTALLER
}

# Removes the inspector of a machine that was added with Docker. Fails if it has none.
remove_inspector_container() {
  has_container resources-inspector && docker rm --force resources-inspector >/dev/null
}

has_failure_logs() { grep -qsx RESOURCES_FAILURE_LOGS=true "$folder/inspector.env"; }

# The choice stays in that file for later upgrades.
choose_failure_logs() {
  [ -n "$sends_logs" ] || return 0
  { grep -sv '^RESOURCES_FAILURE_LOGS=' "$folder/inspector.env" || true; echo RESOURCES_FAILURE_LOGS=true; } >"$work/inspector.env"
  write 644 "$folder/inspector.env" <"$work/inspector.env"
  echo "resources: the last log lines of failures are sent to the hub; $folder/inspector.env has the setting"
}

# without_inspector REASON: for a machine that cannot get one. A refusal is recorded all the same.
without_inspector() {
  ! choose_inspector '' '' false >/dev/null || rm -rf "$inspector_state"
  echo "resources: the inspector is not installed: $*"
}

# write_login OWNER: the user of the tracker.
write_login() {
  printf '%s\n' "$broker_url" | write 600 "$folder/tracker-broker-url"
  authority | write 644 "$folder/hub-ca.pem"
  rm -f "$folder/relay-headers"
  if [ -n "$headers" ]; then
    printf '%b\n' "$headers" | write 600 "$folder/relay-headers"
    chown "$1" "$folder/relay-headers"
  fi
  if [ -n "$via" ] && [ -n "$proxy" ]; then
    # It may have a password. systemd would remove backslashes and quotes from it, and Docker not.
    write 600 "$folder/proxy.env" <<END
HTTPS_PROXY=$(printf %s "$proxy" | sed 's/\\/%5C/g; s/"/%22/g; s/'\''/%27/g')
NO_PROXY=${no_proxy:-${NO_PROXY:-}}
END
  # Under sudo, a printed installer does not see the proxy that the machine still needs.
  elif [ -z "$via" ] || [ -n "$hub_url" ]; then
    rm -f "$folder/proxy.env"
  fi
}

