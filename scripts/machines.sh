# shellcheck shell=bash
# Debian machines with systemd as PID 1, for scripts that source this. Each is a container of
# systemd-nspawn with a disk of its own. The machines reach each other and nothing else.
#
#   make_image FILE RELEASE PACKAGE…   makes the disk that all machines begin with
#   with_machines FILE SCRIPT          runs a script whose machines vanish when it ends
#
# In that script:
#
#   boot hub 192.0.2.1                 makes and starts a machine
#   on hub systemctl status            runs a command there as root
#   $machines/hub/etc/hostname         a file on its disk
#   resolve hub.example.com 192.0.2.1  tells all machines the address of a name
#   reboot hub, destroy hub

machines=${TEST_MACHINES-}
# The output of the last command that ran quietly.
output=$machines/output
# A sparse file. A broker wants some gigabytes to be free.
disk_size=12G
# More options for systemd-nspawn, which a script may set.
nspawn_options=()
clean_environment=(env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
  DEBIAN_FRONTEND=noninteractive)

step() { printf '%s %3d s: %s\n' "${0##*/}" $SECONDS "$*"; }

fail() {
  echo "${0##*/}: failed: $*" >&2
  exit 1
}

quiet() { "$@" >"$output" 2>&1 || fail "$*"$'\n'"$(tail -n 30 "$output")"; }

# printed PATTERN: whether the output of the last quiet command has it.
printed() { grep -q -- "$1" "$output"; }

# printed_after PATTERN: the rest of the last line of that output that has it.
printed_after() { sed -n "s/.*$1//p" "$output" | tail -n 1 | grep .; }

# wait_for SECONDS COMMAND…
wait_for() {
  local end=$((SECONDS + $1))
  until "${@:2}" >"$output" 2>&1; do
    ((SECONDS < end)) || fail "not true after $1 s: ${*:2}"$'\n'"$(tail -n 30 "$output")"
    sleep 1
  done
}

check_tools() {
  local tool
  [ "$(id -u)" = 0 ] || fail 'only root can start machines'
  for tool in debootstrap systemd-nspawn ip mkfs.ext4 jq openssl; do
    command -v $tool >/dev/null || fail "$tool is missing; run:" \
      'apt install debootstrap systemd-container iproute2 e2fsprogs jq openssl'
  done
}

# make_image FILE RELEASE PACKAGE…: the machines reach no mirror, so the PACKAGEs are put into the cache
# of apt, from where a test can install them. The image is kept until its recipe changes.
make_image() {
  local image=$1 release=$2 root=$1.root output=$1.log recipe
  recipe="$disk_size ${*:2} $(declare -f make_image)"
  [ "$(cat "$image.recipe" 2>/dev/null)" != "$recipe" ] || return 0
  step "making the disk of a clean Debian $release"
  rm -rf --one-file-system "$root" "$image" "$image.recipe"
  quiet unshare --mount debootstrap --variant=minbase \
    --include=ca-certificates,curl,dbus,iproute2,procps,sudo,systemd-sysv "$release" "$root"
  quiet chroot "$root" apt-get clean
  quiet chroot "$root" apt-get update
  quiet chroot "$root" apt-get install --yes --download-only --no-install-recommends "${@:3}"
  # It conflicts with systemd, so a test can only unpack it.
  quiet chroot "$root" apt-get install --yes --download-only --no-install-recommends openrc systemd-sysv-
  # Each machine then makes an id of its own.
  truncate --size 0 "$root/etc/machine-id"
  echo 'nameserver 127.0.0.1' >"$root/etc/resolv.conf"
  quiet mkfs.ext4 -m 0 -d "$root" "$image" $disk_size
  rm -rf --one-file-system "$root"
  echo "$recipe" >"$image.recipe"
}

# with_machines IMAGE SCRIPT: processes, mounts and networks end with the namespaces of the script.
with_machines() (
  folder=$(mktemp -d "${1%/*}/run-XXXXXX")
  cgroups=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) ||
    fail 'the machines need cgroups of version 2; mount them'
  cgroups+=/resources-${folder##*/}
  # shellcheck disable=SC2317
  clean_up() {
    local cgroup
    for cgroup in "$cgroups"-*; do delete_cgroup "$cgroup"; done
    rm -rf --one-file-system "$folder"
  }
  trap clean_up EXIT
  output=$folder/output
  TEST_MACHINES=$folder TEST_IMAGE=$1 TEST_CGROUPS=$cgroups \
    unshare --mount --net --pid --mount-proc --kill-child "$2"
)

# delete_cgroup FOLDER: kills its processes first.
delete_cgroup() {
  [ -d "$1" ] || return 0
  echo 1 >"$1/cgroup.kill"
  wait_for 60 grep -qx 'populated 0' "$1/cgroup.events"
  find "$1" -depth -type d -delete
}

# resolve NAME ADDRESS: all machines share one /etc/hosts, which stands in for the DNS.
resolve() {
  local others
  others=$(grep -v " $1\$" "$machines/hosts")
  # In place, as the file is mounted.
  printf '%s\n%s %s\n' "$others" "$2" "$1" >"$machines/hosts"
}

# make_machine MACHINE ADDRESS…: addresses that differ only in their last number share a network.
make_machine() {
  local machine=$1 address network count=0
  cp --reflink=auto --sparse=always "$TEST_IMAGE" "$machines/$machine.disk"
  mkdir "$machines/$machine"
  mount -o loop "$machines/$machine.disk" "$machines/$machine"
  rm "$machines/$machine.disk"
  echo "$machine" >"$machines/$machine/etc/hostname"
  # Debian's installer writes it, and `su` logs a warning without it.
  chroot "$machines/$machine" touch /etc/default/locale
  resolve "$machine" 127.0.1.1
  ip netns add "$machine"
  ip -n "$machine" link set lo up
  for address in "${@:2}"; do
    network=${address%.*}
    ip link show dev "$network" >/dev/null 2>&1 || ip link add name "$network" up type bridge
    ip link add name "$address" master "$network" up type veth peer name eth$count netns "$machine"
    ip -n "$machine" address add "$address/24" dev eth$count
    ip -n "$machine" link set eth$((count++)) up
  done
  ip -n "$machine" route add default dev eth0
}

# power_on MACHINE
power_on() {
  local cgroup=$TEST_CGROUPS-$1
  mkdir "$cgroup"
  # The network outlasts a reboot, and a kernel begins with this.
  ip netns exec "$1" sh -c 'echo 1 0 >/proc/sys/net/ipv4/ping_group_range'
  # This machine may have cgroups of version 1, which a new systemd refuses. In namespaces of its own,
  # nspawn sees only the machine's cgroup of version 2.
  # shellcheck disable=SC2016
  setsid --fork sh -ec 'echo 0 >"$0/cgroup.procs"; exec "$@"' "$cgroup" \
    unshare --cgroup --mount --pid --mount-proc --fork \
    sh -ec 'umount --lazy /sys/fs/cgroup; mount -t cgroup2 cgroup2 /sys/fs/cgroup; exec "$@"' - \
    env SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 SYSTEMD_NSPAWN_API_VFS_WRITABLE=network systemd-nspawn --boot --machine="$1" \
    --directory="$machines/$1" --network-namespace-path="/run/netns/$1" \
    --bind-ro="$machines/hosts:/etc/hosts" --resolv-conf=off --timezone=off \
    --register=no --keep-unit --link-journal=no --console=read-only "${nspawn_options[@]}" \
    </dev/null >>"$machines/$1.console" 2>&1
  wait_for 180 has_booted "$1"
}

has_booted() {
  tail -n 20 "$machines/$1.console"
  [[ $(on "$1" systemctl is-system-running) =~ running|degraded ]]
}

# boot MACHINE ADDRESS…
boot() {
  make_machine "$@"
  power_on "$1"
}

reboot() {
  on "$1" systemctl poweroff --no-block || true
  wait_for 180 grep -qx 'populated 0' "$TEST_CGROUPS-$1/cgroup.events"
  delete_cgroup "$TEST_CGROUPS-$1"
  power_on "$1"
}

# destroy MACHINE: cuts its power and deletes its disk.
destroy() {
  save_journal "$1"
  delete_cgroup "$TEST_CGROUPS-$1"
  ip netns delete "$1"
  umount "$machines/$1"
}

# on MACHINE COMMAND…
on() (
  cgroup=$TEST_CGROUPS-$1/payload
  read -r init <"$cgroup/init.scope/cgroup.procs" || exit
  # A command outside the machine's cgroups would be a stranger to its systemd.
  mkdir -p "$cgroup/commands"
  echo 0 >"$cgroup/commands/cgroup.procs"
  exec nsenter --target "$init" --all --wdns=/root "${clean_environment[@]}" "${@:2}"
)

# offline MACHINE COMMAND…: runs it on the disk of a machine that is off, as a builder of images does.
offline() {
  unshare --mount --pid --fork --mount-proc="$machines/$1/proc" \
    chroot "$machines/$1" "${clean_environment[@]}" "${@:2}"
}

on_arm() { [ "$(uname -m)" = aarch64 ]; }

# pretend MACHINE PROCESSOR BITS
pretend() {
  # shellcheck disable=SC2016
  printf '#!/bin/sh\n[ "$*" = -m ] || exec /bin/uname "$@"\necho %s\n' "$2" |
    install /dev/stdin "$machines/$1/usr/local/bin/uname"
  printf '#!/bin/sh\necho %s\n' "$3" | install /dev/stdin "$machines/$1/usr/local/bin/getconf"
  # QEMU writes the code that it runs. The processor is that of the first Raspberry Pi.
  local settings=$'[Service]\nMemoryDenyWriteExecute=no\nMemoryMax=512M' name
  [ "$3" = 64 ] || settings+=$'\nEnvironment=QEMU_CPU=arm1176'
  for name in tracker checker; do
    install -D -m 644 /dev/stdin "$machines/$1/etc/systemd/system/resources-$name.service.d/qemu.conf" <<<"$settings"
  done
}

# is_built_for MACHINE PATTERN
is_built_for() {
  quiet readelf --file-header "$machines/$1/usr/local/bin/resources-tracker"
  printed "Machine: *$2\$" || fail "$1 has a tracker for another processor than $2"
}

check_qemu() {
  local name
  mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
  for name in aarch64 arm; do
    grep -qs '^flags:.*F' "/proc/sys/fs/binfmt_misc/qemu-$name" ||
      fail "this machine cannot run programs for $name; run: apt install qemu-user-static binfmt-support"
  done
}

save_journal() {
  on "$1" journalctl --no-pager --output short-precise >"$journals/$1.log" 2>&1 || true
}

# Saves the journals. After a failure it runs ON_FAILURE, such as `on hub bash`.
finish() {
  local status=$? machine
  for machine in $(ip netns list | cut -d ' ' -f 1); do save_journal "$machine"; done
  [ $status != 0 ] || { step ok; return; }
  echo "${0##*/}: the journals of the machines are in $journals" >&2
  eval "${ON_FAILURE-}"
}

if [ -n "$machines" ]; then
  journals=${TEST_IMAGE%.*}-journals/$(basename "$0" .sh)
  rm -rf "$journals"
  mkdir -p "$journals"
  # Hides this machine's systemd from nspawn, and keeps the names of the networks private.
  mount -t tmpfs tmpfs /run
  echo '127.0.0.1 localhost' >"$machines/hosts"
  set -E
  trap 'echo "${BASH_SOURCE[0]}:$LINENO: failed: $BASH_COMMAND" >&2' ERR
  trap finish EXIT
fi
