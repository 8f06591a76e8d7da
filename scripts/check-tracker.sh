#!/usr/bin/env bash
# Runs a tracker with --once and checks what it prints: `check-tracker.sh linux|macos|windows COMMAND…`.
# Needs jq, and runs with the bash of macOS and of Git for Windows.
set -euo pipefail

if [[ $# -lt 2 || ! $1 =~ ^(linux|macos|windows)$ ]]; then
  echo "usage: $0 linux|macos|windows COMMAND…" >&2
  exit 2
fi
system=$1
shift

measure=$("$@" --once --host checked --networks-exclude none)
wrong=$(jq --join-output --arg system "$system" '
  def share: type == "number" and . >= 0 and . <= 100;
  def usage: .used_bytes > 0 and .used_bytes <= .total_bytes;
  {
    host: (.host == "checked"),
    cpu: (.cpu_percentage | share),
    cores: (.system.cores > 0 and (.cores_percentage | length) == .system.cores),
    memory: (.memory | usage and .total_bytes >= 128 * 1024 * 1024),
    swap: ($system == "linux" or .swap == null),
    load: ((.load_average | length) == (if $system == "windows" then 0 else 3 end)),
    disks: any(.disks[]?; usage),
    networks: any(.networks[]?; .received_bytes_per_second >= 0),
    processes: any(.processes[]?; .name != "" and .memory_bytes > 0),
    uptime: (.uptime_seconds > 0),
    system: (.system | .os and .kernel and .tracker_version),
    lists: ($system == "linux" or all(.lists[]?; .error == null))
  } | [to_entries[] | select(.value | not) | .key] | join(", ")' <<<"${measure:-null}")

if [ -n "$wrong" ]; then
  printf '%s\n%s: wrong or missing: %s\n' "$measure" "$*" "$wrong" >&2
  exit 1
fi
echo "$*: ok"
