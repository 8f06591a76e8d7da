#!/usr/bin/env bash
# A hub comes through a full disk by itself, and loses no sample.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh
. scripts/full-disk.sh

boot hub 192.0.2.1
boot web-01 192.0.2.2
resolve $hub_name 192.0.2.1
install_hub "$PACKAGES"
paste_line web-01 add web-01 --address $hub_name
survives_full_disks web-01
wait_for 180 on hub resources doctor
step "restarts of the broker: $(warnings hub | grep -c 'restarting the broker' || true)"
