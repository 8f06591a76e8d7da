#!/usr/bin/env bash
# Unpacks the tracker archives of a release for a hub to hand out: `unpack-trackers.sh ARCHIVES DESTINATION`.
# There may be none, as a release does not depend on the experimental trackers.
set -euo pipefail

mkdir -p "${2:?usage: $0 ARCHIVES DESTINATION}"
for archive in "$1"/resources-tracker-*; do
  case $archive in
    *.tar.gz) tar -xzf "$archive" -C "$2" ;;
    *.zip) unzip -q -o "$archive" -d "$2" ;;
  esac
done
