check_machine() {
  check base64 gzip
  [ -d /run/systemd/system ] || fail 'systemd does not run here; the hub also prints a line for Docker'
  version=$(systemctl --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')
  [ "${version:-0}" -ge 247 ] ||
    fail "systemd ${version:-} is too old, 247 is needed; the hub also prints a line for Docker"
  check systemd-sysusers
}

# Before the program: the hub's lines work until it has sent all of this.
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

install_program() {
  path=/usr/local/bin/resources-tracker
  program | write 755 "$path.next"
  # Before it replaces one that works. An empty file runs, too, but prints nothing.
  [ -n "$("$path.next" --version)" ] || {
    rm "$path.next"
    fail 'the tracker of the hub does not run here, probably because glibc is too old; install the' \
      'package resources-tracker, then add this machine again'
  }
  mv "$path.next" "$path"
  unit | write 644 /etc/systemd/system/resources-tracker.service
}

main() {
  add_user
  # A package has its own program and unit.
  [ -e /usr/lib/systemd/system/resources-tracker.service ] || install_program
  write_login
  write_uninstaller
  # A file of its own, as variables in the unit would lose to those in tracker.env.
  write 644 "$folder/hub.env" <<END
RESOURCES_HOST=$host
RESOURCES_BROKER_CA_FILE=$folder/hub-ca.pem
END
  mkdir -p /etc/systemd/system/resources-tracker.service.d
  write 644 /etc/systemd/system/resources-tracker.service.d/hub.conf <<END
[Service]
EnvironmentFile=$folder/hub.env
END
  remove_container
  systemctl daemon-reload
  systemctl --quiet enable resources-tracker.service
  systemctl restart resources-tracker.service
  echo "resources: started the tracker of $host"
}

main
