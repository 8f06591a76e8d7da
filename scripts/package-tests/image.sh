#!/usr/bin/env bash
# A hub that is installed without a running systemd, as into an image, works at its first boot.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

step 'installing the package on a machine that is off'
make_machine hub 192.0.2.1
# Builders of images keep packages from starting services.
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$machines/hub/usr/sbin/policy-rc.d"
quiet offline hub apt-get install --yes --no-install-recommends "$BROKER-server" \
  "$(package hub resources)"
printed '^resources: .*systemd does not run here' || fail 'it says nothing of systemd'
rm "$machines/hub/usr/sbin/policy-rc.d"

step 'booting it'
power_on hub
wait_until_live hub
prints_nothing warnings hub
