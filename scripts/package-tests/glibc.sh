#!/usr/bin/env bash
# The hub needs no newer glibc than that of Debian 10 and RHEL 8, and the programs for hosts need none.
set -euo pipefail
. scripts/machines.sh

dpkg-deb --extract "$PACKAGES"/resources_*_"$(dpkg --print-architecture)".deb "$machines/package"
for program in "$machines"/package/usr/bin/resources{,-analyzer,-observer,-web}; do
  newest=$(grep -ao 'GLIBC_2\.[0-9]*' "$program" | sort -uV | tail -n 1)
  printf '%s\nGLIBC_2.28\n' "$newest" | sort -VC || fail "${program##*/} needs $newest"
done
for program in "$machines"/package/usr/{bin,lib/resources/trackers/*-linux-*}/resources-{tracker,inspector,checker}; do
  quiet readelf --program-headers "$program"
  ! printed INTERP || fail "$program is not static"
done
