# shellcheck shell=bash disable=SC2034,SC2154
# Uses and checks the machine `hub`, for scripts that source this after machines.sh.

packages=$(realpath "${CARGO_TARGET_DIR:-target}")/packages
services='analyzer observer tracker web'

# package NAME: copies it to the hub and prints its path there.
package() {
  cp "$packages/$1"_*_"$(dpkg --print-architecture)".deb "$machines/hub/var/tmp/$1.deb"
  echo "/var/tmp/$1.deb"
}

# get PATH: what the page's server answers.
get() { on hub curl -fsS "http://localhost:8888$1" 2>/dev/null; }
shows() { get /api/v1/hosts | grep -F "\"host\":\"$1\"" >/dev/null; }
lacks() { get /api/v1/hosts >/dev/null && ! shows "$1"; }
# has_all_samples HOST RUNS: history has so many runs of the host's tracker, none with a gap.
has_all_samples() {
  local runs
  runs=$(get "/api/v1/hosts/$1/runs")
  [ "$(grep -o '"run":' <<<"$runs" | wc -l)" = "$2" ] &&
    [ "$(grep -Eo '"sequences":\[\[0,[0-9]+\]\]' <<<"$runs" | wc -l)" = "$2" ]
}

# reports TEXT: whether `resources doctor` prints it on the hub. Its exit code is not looked at.
reports() {
  on hub resources doctor --web http://localhost:8888 >"$machines/doctor.log" 2>&1 || true
  grep -F "$1" "$machines/doctor.log" >/dev/null
}

# reaches MACHINE PORT: whether the hub accepts connections of that machine.
reaches() {
  # shellcheck disable=SC2016
  on "$1" timeout 5 bash -c 'exec 3<>"/dev/tcp/192.0.2.1/$0"' "$2" 2>/dev/null
}

# paste MACHINE ARGUMENT…: runs `resources host ARGUMENT…` on the hub, and there the line it prints.
paste() {
  local machine=$1 printed=$machines/printed hub_command
  : >"$printed"
  on hub timeout 120 resources host "${@:2}" >"$printed" 2>&1 &
  hub_command=$!
  wait_for 30 grep -q '^ *curl ' "$printed"
  quiet on "$machine" sh -c "$(grep -m 1 '^ *curl ' "$printed")"
  [ -z "${started[$machine/tracker]-}" ] || stop "$machine" tracker
  start "$machine" tracker
  wait "$hub_command" || { cat "$printed" >&2; fail "resources host ${*:2}"; }
}

# Files of the packages on the hub, without the data of dpkg and the broker.
files() {
  (cd "$machines/hub" && find etc usr/bin usr/lib/resources usr/lib/systemd usr/share/doc var/lib \
    -name '*resources*' ! -path 'var/lib/dpkg/*' ! -path 'var/lib/rabbitmq/*' 2>/dev/null) || true
}
