#!/usr/bin/env bash
# Hosts with a recent and an old systemd, with OpenRC and with neither are added, upgraded, rolled back and
# cleaned up, and lose no sample. All have booted with systemd, which the last three then hide.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

hosts=(recent old openrc plain)
# Without it, systemd gives the inspector no network of its own.
nspawn_options=(--capability=CAP_NET_ADMIN)

runs_as() { on "$1" pgrep --full --euid "$3" "^/usr/local/bin/$2"; }

boot hub 192.0.2.1
resolve "$hub_name" 192.0.2.1
for number in "${!hosts[@]}"; do boot "${hosts[number]}" "192.0.2.$((number + 2))"; done
install_hub "$PACKAGES"
wait_until_live hub

# shellcheck disable=SC2016
printf '#!/bin/sh\n[ "$*" = --version ] || exec /bin/systemctl "$@"\necho systemd 219\n' |
  install /dev/stdin "$machines/old/usr/local/bin/systemctl"
quiet on openrc sh -c 'cd /var/cache/apt/archives && dpkg --force-all --unpack openrc_* librc1* libeinfo1*'
for host in openrc plain; do on $host mv /run/systemd/system /run/systemd/hidden; done
# What OpenRC's boot would have done.
on openrc sh -ec 'mkdir -p /run/openrc; echo default >/run/openrc/softlevel
  printf "#!/sbin/openrc-run\n" >/etc/init.d/localmount; chmod 755 /etc/init.d/localmount
  rc-update --update >/dev/null 2>&1'

for host in "${hosts[@]}"; do
  step "adding $host"
  install -D -m 644 /dev/stdin "$machines/$host/etc/resources/tracker.env" <<<"RESOURCES_LABELS=\"init=$host\""
  paste_line "$host" add "$host" --address "$hub_name" --checker --failure-logs
  [ "$host" != plain ] || printed '^    /etc/resources/start resources-tracker ' || fail 'it does not say what to run'
  wait_for 30 runs_as "$host" resources-tracker resources-tracker
  wait_for 30 runs_as "$host" resources-checker resources-checker
  wait_for 30 runs_as "$host" resources-inspector root
  inspector=$(runs_as "$host" resources-inspector root)
  [ "$(on "$host" grep -c eth0 "/proc/$inspector/net/dev")" = 0 ] ||
    fail 'the inspector has a network'
  printf '[check.from-%s]\nurl = "tcp://%s:%s"\n' "$host" "$hub_name" "$broker_port" \
    >"$machines/$host/etc/resources/checks.toml"
  wait_for 60 answers checks "any(.checks[]; .name == \"from-$host\" and .verdict == \"up\")"
  quiet on "$host" grep -zx "RESOURCES_LABELS=init=$host" "/proc/$(runs_as "$host" resources-tracker resources-tracker)/environ"
done

step 'upgrading all with one command'
serve_upgrade
for host in "${hosts[@]}"; do
  quiet upgrade "$host"
  wait_for_all_samples "$host" 2
done

step 'rolling back a broken upgrade'
serve_broken_upgrade
for host in "${hosts[@]}"; do
  upgrade_fails "$host" 'rolled back to'
  wait_for_all_samples "$host" 3
done

step 'restarting a tracker that was killed'
for host in old openrc; do
  on $host kill -9 "$(runs_as $host resources-tracker resources-tracker)"
  wait_until_live $host
done

step 'uninstalling'
for host in "${hosts[@]}"; do
  : >"$machines/$host/etc/resources/checks.toml"
  quiet on "$host" /etc/resources/uninstall-tracker
  ! on "$host" pgrep --full '^/usr/local/bin/resources-' || fail "a program still runs on $host"
  prints_nothing files "$host"
done
