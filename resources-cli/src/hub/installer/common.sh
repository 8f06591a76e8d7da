#!/bin/sh
# Installs the tracker of Resources, which sends the state of this machine to its hub. Run it as root.
# It has the login of this machine inside: keep it secret.
set -eu
# The tracker has a user of its own, and must be able to read what is no secret.
umask 022

host='@HOST@'
broker_url='@BROKER_URL@'
folder=/etc/resources

fail() {
  echo "resources: $*" >&2
  exit 1
}

# check PROGRAM…: ends unless root runs this on a machine that has these programs.
check() {
  [ "$(id -u)" = 0 ] || fail 'only root can install the tracker'
  for needed; do
    command -v "$needed" >/dev/null || fail "this machine has no $needed; install it first"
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

# The tracker of a machine that was added with Docker.
remove_container() {
  docker stop resources-tracker >/dev/null 2>&1 || true
  docker rm resources-tracker >/dev/null 2>&1 || true
}

# Without the variable, the dynamic user of a running older tracker would count as this user.
add_user() {
  output=$(SYSTEMD_NSS_DYNAMIC_BYPASS=1 systemd-sysusers - 2>&1 <<'END'
@USER@
END
  ) || fail "cannot create the user resources-tracker: $output"
}

write_uninstaller() {
  write 755 '@UNINSTALLER_PATH@' <<'END_OF_UNINSTALLER'
@UNINSTALLER@
END_OF_UNINSTALLER
}

write_login() {
  mkdir -p "$folder"
  printf '%s\n' "$broker_url" | write 600 "$folder/tracker-broker-url"
  authority | write 644 "$folder/hub-ca.pem"
}

