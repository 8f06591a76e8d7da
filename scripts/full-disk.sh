# shellcheck shell=bash disable=SC2154
# Fills the disk of a hub, for scripts that source this after machines.sh and hub.sh.

# Leaves no byte free for 20 s, and also takes the space that the hub frees meanwhile.
fill_disk() {
  local root=$machines/$hub end=$((SECONDS + 20))
  # These take what is free, and then fail.
  fallocate --length "$disk_size" "$root/filler" 2>/dev/null || true
  while ((SECONDS < end)); do
    dd if=/dev/zero bs=4k 2>/dev/null >>"$root/rest" || sleep 0.2
  done
  [ "$(stat --file-system --format %a "$root")" -lt 8192 ] || fail 'the disk is not full'
  rm -f "$root/filler" "$root/rest"
}

# survives_full_disks HOST: after each of three, the host is live and has all its samples.
survives_full_disks() {
  local round
  wait_for_all_samples "$1" 1
  for round in 1 2 3; do
    step "filling the disk, $round of 3"
    fill_disk
    wait_for_all_samples "$1" 1
    wait_for 180 answers alerting '.state == "on"'
  done
}
