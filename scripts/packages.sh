#!/usr/bin/env bash
# Builds packages and archives with checksums into target/packages: `packages.sh [amd64|arm64|armv6]…`, by
# default for this machine's processor. armv6 has only those of the tracker. `packages.sh --version` prints
# their version. Needs the page in static/dist; `make packages` builds that first.
#
# A hub carries the trackers for all of Linux, and those for macOS and Windows if their archives are
# unpacked in target/trackers. The same source gives the same files, as far as compilers do.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. scripts/release-tools.sh

# The oldest glibc that a hub runs with, which is that of Debian 10 and RHEL 8.
glibc=2.28

if [ "${1-}" = --version ]; then
  echo "$VERSION"
  exit
fi

out=$target_dir/packages
trackers=$target_dir/trackers/resources-tracker-$VERSION
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || stat -c %Y Cargo.toml)}
# 1.0.0~rc.1 is older than 1.0.0, for both kinds of packages.
PACKAGE_VERSION=${VERSION/-/\~}
export PACKAGE_VERSION SOURCE_DATE_EPOCH

archive() {
  tar -C "${1%/*}" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
    -c "${1##*/}" | gzip -9 -n >"$out/${1##*/}.tar.gz"
}

# deb NAME: makes a package of the folder of that name in $work.
deb() {
  local name=$1 root=$work/$1 script
  install -d "$root/DEBIAN"
  for script in postinst prerm postrm; do
    install -m 755 "deploy/packages/$name.$script" "$root/DEBIAN/$script"
  done
  (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  {
    cat "deploy/packages/$name.control"
    echo "Version: $PACKAGE_VERSION"
    echo "Architecture: ${arch/armv6/armhf}"
    echo "Installed-Size: $(du -k --apparent-size --summarize "$root/usr" | cut -f 1)"
  } >"$root/DEBIAN/control"
  # Debian 11 cannot read what Ubuntu's dpkg-deb makes by default.
  dpkg-deb --root-owner-group -Zxz --build "$root" "$out"
}

# put_tracker NAME: adds the tracker, the inspector and the checker to the folder of that package.
put_tracker() {
  local root=$work/$1 user
  put 755 "$trackers-linux-$arch"/resources-{tracker,inspector,checker} "$root/usr/bin"
  put 644 deploy/resources-{tracker,inspector,checker}.service "$root/$units"
  sed -i 's,/usr/local/bin/,/usr/bin/,' "$root/$units"/*.service
  for user in resources-{tracker,checker}; do
    install -D -m 644 "deploy/$user.sysusers" "$root/usr/lib/sysusers.d/$user.conf"
  done
  put 644 deploy/packages/{inspector.sh,checker.sh,checks.toml} "$root/usr/lib/resources"
  install -d "$root"/{etc/resources,"usr/share/doc/$1"}
  cat LICENSE LICENSE-MIT LICENSE-APACHE >"$root/usr/share/doc/$1/copyright"
}

# put_other_trackers FOLDER: the programs for hosts that are not like the hub.
put_other_trackers() {
  local folder files
  for folder in "$trackers"-{linux,macos,windows}-*; do
    [[ -d $folder && $folder != *-linux-$arch ]] || continue
    mapfile -t files < <(find "$folder" -name 'resources-*' -type f ! -name '*.service' ! -name '*.sysusers')
    put 755 "${files[@]}" "$1/${folder##*/}"
  done
}

build_tracker() {
  archive "$trackers-linux-$arch"
  put_tracker resources-tracker
  deb resources-tracker
  # Distributions with RPM have ended their support of 32-bit ARM.
  [ -z "$processor" ] || ROOT=$work/resources-tracker rpmbuild -bb --quiet --target "$processor" \
    --define "_topdir $work/rpm" --define "_rpmdir $out" deploy/packages/resources-tracker.spec
}

build_hub() {
  local target=$processor-unknown-linux-gnu service
  cross_build "$target.$glibc" --package=resources-{cli,analyzer,observer,web}
  local programs=("$target_dir/$target"/release/resources{,-analyzer,-observer,-web})
  local examples=(deploy/{rules.toml,packages/checks.toml,nginx.conf,Caddyfile,rabbitmq-tls.conf} resources-*/*.example.toml)

  local root=$work/resources-$VERSION-linux-$arch
  put 755 "${programs[@]}" "$trackers-linux-$arch"/resources-{tracker,inspector,checker} \
    deploy/add-tracker-user.sh "$root"
  put_other_trackers "$root/trackers"
  put 644 deploy/*.{service,sysusers} "${examples[@]}" LICENSE* CHANGELOG.md "$root"
  put 755 deploy/nats/nats-setup "$root/nats"
  put 644 deploy/nats/server.conf "$root/nats"
  archive "$root"

  root=$work/resources
  put 755 "${programs[@]}" "$root/usr/bin"
  put_other_trackers "$root/usr/lib/resources/trackers"
  put 755 deploy/packages/broker-tls deploy/nats/nats-setup deploy/add-tracker-user.sh \
    "$root/usr/lib/resources"
  put 644 deploy/nats/server.conf "$root/usr/lib/resources"
  install -D -m 644 deploy/packages/resources.sysusers "$root/usr/lib/sysusers.d/resources.conf"
  install -D -m 644 deploy/packages/resources.tmpfiles "$root/usr/lib/tmpfiles.d/resources.conf"
  put 644 deploy/*.service deploy/packages/*.{service,timer} "$root/$units"
  put 644 deploy/packages/{hosts,rules,status}.toml "$root/usr/lib/resources"
  for service in analyzer checker observer web; do
    install -D -m 644 "deploy/packages/hub/$service.conf" "$root/$units/resources-$service.service.d/hub.conf"
  done
  put 644 "${examples[@]}" "$root/usr/share/doc/resources/examples"
  # These ask the installed program for its completions, as a cross-compiled one cannot run here.
  install -D -m 644 deploy/packages/completions/resources.bash "$root/usr/share/bash-completion/completions/resources"
  put 644 deploy/packages/completions/_resources "$root/usr/share/zsh/vendor-completions"
  put 644 deploy/packages/completions/resources.fish "$root/usr/share/fish/vendor_completions.d"
  put_tracker resources
  deb resources
}

[ $# != 0 ] || set -- "$(uname -m)"
for machine; do
  [[ $machine =~ ^(amd64|x86_64|arm64|aarch64|armv6)$ ]] ||
    { echo "$0: no packages for '$machine', only for amd64, arm64 and armv6" >&2; exit 2; }
done
scripts/setup.sh package
scripts/trackers.sh
rm -rf "$out"
mkdir -p "$out"
units=usr/lib/systemd/system
for machine; do
  case $machine in
    amd64 | x86_64) arch=amd64 processor=x86_64 ;;
    arm64 | aarch64) arch=arm64 processor=aarch64 ;;
    armv6) arch=armv6 processor= ;;
  esac
  work=$target_dir/package-files/$arch
  rm -rf "$work"
  build_tracker
  [ -z "$processor" ] || build_hub
done
cd "$out"
sha256sum -- * >SHA256SUMS
ls -l
