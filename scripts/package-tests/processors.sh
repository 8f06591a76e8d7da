#!/usr/bin/env bash
# The hub adds an arm64 and an ARMv6 host with the usual command, and both send right values. Their programs
# run under qemu-user.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

# All machines share a kernel, and have disks of one size. Memory and disks exceed 32 bits.
agrees_with_the_hub() {
  answers "hosts/$1" "$(get /api/v1/hosts/hub | jq -c .analysis) as \$hub | .analysis |
    def root: .disks[] | select(.mount_point == \"/\") | .total_bytes;
    def near(\$other; \$limit): . - \$other | fabs < \$limit;
    .memory.total_bytes == \$hub.memory.total_bytes and root == (\$hub | root) and root > 4294967296 and
    (.memory.used_bytes | near(\$hub.memory.used_bytes; 200000000)) and
    (.uptime_seconds | near(\$hub.uptime_seconds; 600)) and (.timestamp_ms | near(\$hub.timestamp_ms; 10000)) and
    (.cpu_percentage | near(\$hub.cpu_percentage; 20))"
}

# An ARM server may lack the 32-bit instructions, and QEMU is not registered for its own family.
if on_arm; then
  step 'skipped on arm64'
  exit
fi
check_qemu

boot hub 192.0.2.1
boot pi-64 192.0.2.2
boot pi-1 192.0.2.3
resolve "$hub_name" 192.0.2.1
install_hub "$PACKAGES"
wait_until_live hub

step 'sampling this machine with each tracker'
for tracker in "$machines"/hub/usr/lib/resources/trackers/*-linux-*/resources-tracker; do
  for reader in native sysinfo; do
    quiet scripts/check-tracker.sh linux "$tracker" --collector $reader
  done
done

step 'adding the hosts'
pretend pi-64 aarch64 64
pretend pi-1 armv6l 32
for machine in pi-64 pi-1; do
  paste_line $machine add $machine --address "$hub_name" --checker
  printf '[check.from-%s]\nurl = "tcp://%s:%s"\n' $machine "$hub_name" "$broker_port" \
    >"$machines/$machine/etc/resources/checks.toml"
done
is_built_for pi-64 AArch64
is_built_for pi-1 ARM
for machine in pi-64 pi-1; do
  wait_for 120 agrees_with_the_hub $machine
  wait_for 120 answers checks "any(.checks[]; .name == \"from-$machine\" and .verdict == \"up\")"
  fail_unit $machine broken
  wait_for 120 alert_id $machine broken
done

step 'spooling'
on hub systemctl stop "$broker_unit"
for machine in pi-64 pi-1; do
  wait_for 60 on $machine sh -c 'find /var/lib/resources-tracker/ -type f -size +1 | grep .'
  on $machine systemctl restart resources-tracker
done
on hub systemctl start "$broker_unit"
for machine in pi-64 pi-1; do wait_for_all_samples $machine 2; done

step 'upgrading a 32-bit system that has got a 64-bit kernel'
pretend pi-1 aarch64 32
serve_upgrade
quiet upgrade pi-1
is_built_for pi-1 ARM
wait_for_all_samples pi-1 3
