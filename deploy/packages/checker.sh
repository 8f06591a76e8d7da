# shellcheck shell=sh
# The checker's part of the packages' scripts.

checker_unit=resources-checker.service

# add_example NAME MODE GROUP: no conffile, so that no upgrade asks about the file of an administrator.
add_example() {
  [ -e "/etc/resources/$1" ] || [ -L "/etc/resources/$1" ] ||
    install -D -m "$2" -g "$3" "/usr/lib/resources/$1" "/etc/resources/$1"
}

# remove_example NAME: a file that an administrator wrote stays.
remove_example() {
  ! cmp -s "/usr/lib/resources/$1" "/etc/resources/$1" || rm "/etc/resources/$1"
}

# The file is made here so that it has the right mode before anybody writes a secret into it.
prepare_checker() {
  systemd-sysusers resources-checker.conf
  add_example checks.toml 640 resources-checker
}

# Before the unit is removed. Old results would raise an alert.
remove_checker() {
  systemctl disable $checker_unit >/dev/null 2>&1 || true
  systemctl stop $checker_unit >/dev/null 2>&1 || true
  rm -rf /run/resources-checker
  remove_example checks.toml
}
