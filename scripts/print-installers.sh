#!/usr/bin/env bash
# Prints the installers for macOS and Windows from a temporary hub: `print-installers.sh RESOURCES DIRECTORY`.
# Needs nats-server. Their trackers look for the hub on their own host, find none, and so fill their spools.
set -euo pipefail

resources=$1
mkdir -p "${2:?usage: $0 RESOURCES DIRECTORY}"
hub=$(mktemp -d)
"$resources" hub nats 4222 "$hub" --group "$(id -g)"
sed "s|/var/lib/resources-nats|$hub|; s|/etc/resources|$hub|" \
  "$(dirname "${BASH_SOURCE[0]}")/../deploy/nats/server.conf" >"$hub/nats/server.conf"
nats-server --config "$hub/nats/server.conf" --addr 127.0.0.1 &
trap 'kill $! && wait; rm -rf "$hub"' EXIT
timeout 30 bash -c 'until : </dev/tcp/127.0.0.1/4222; do sleep 0.2; done' 2>/dev/null

for installer in macos-arm64.sh windows-amd64.ps1; do
  platform=${installer%.*}
  RESOURCES_BROKER_URL_FILE=$hub/nats/services-url "$resources" host --certificates "$hub/tls" \
    add "$platform" --print --platform "$platform" --address 127.0.0.1 >"$2/$installer"
done
