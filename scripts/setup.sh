#!/usr/bin/env bash
# Installs what is missing on this machine: `setup.sh build` for building and running,
# `setup.sh package` for packages as well, `setup.sh measure` for benchmarks and chaos,
# `setup.sh check` for lints and unit tests, `setup.sh databases` for the tests of database checks,
# `setup.sh test` (the default) for all other tests.
# On Debian as root by apt; elsewhere it names what is missing and exits with 1. Quick when
# nothing is missing.
set -euo pipefail

what=${1:-test}
case $what in
  build | check | databases | package | measure | test) ;;
  *) echo "usage: $0 [build|check|databases|package|measure|test]" >&2; exit 2 ;;
esac

# The oldest Node that builds the page. It is also the one installed when apt has only older ones.
node_oldest=26

# The oldest NATS server that the programs accept, the release of Debian that it is taken from when
# apt has only older ones, and where it is installed.
nats_oldest=2.10
nats_release=trixie
nats_installed=/usr/local/bin/nats-server

has() { command -v "$1" >/dev/null 2>&1; }

# Whether the version $1 is $2 or newer.
is_at_least() { [ "$(printf '%s\n' "$2" "$1" | sort -V | head -n 1)" = "$2" ]; }

node_fits() {
  local have
  has node && has npm || return 1
  have=$(node --version) && is_at_least "${have#v}" "$node_oldest"
}

has_font() { has fc-list && fc-list --quiet "$1"; }
has_browser() { [ -n "${CHROMIUM:-}" ] || has chromium-headless-shell || has chromium || has chromium-browser; }

has_broker() { [ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || has rabbitmq-server; }

# The NATS server that tests would start. Debian keeps it where only root's PATH leads.
find_nats() {
  command -v "$nats_installed" || command -v nats-server || command -v /usr/sbin/nats-server
}

nats_fits() {
  local have
  have=$("$1" --version 2>/dev/null) && is_at_least "${have##*v}" "$nats_oldest"
}

has_nats() { [ -n "${RESOURCES_TEST_NATS:-}" ] || nats_fits "$(find_nats)"; }

has_venv() { python3 -c 'import ensurepip' 2>/dev/null; }

# Debian keeps it where only root's PATH leads.
has_nginx() { has nginx || [ -x /usr/sbin/nginx ]; }

name_missing_nats() {
  local found
  printf 'NATS (nats-server) %s or newer, ' "$nats_oldest"
  if found=$(find_nats); then
    printf 'but %s is older or does not run: replace it, or name another in ' "$found"
  else
    printf 'on PATH or named in '
  fi
  echo RESOURCES_TEST_NATS
}

# Sets `missing` to what people call it, `packages` to Debian's names, and `left_out` to what
# there are systems without: its tests leave themselves out there. NATS is not among `packages`, as
# Debian's may be too old.
look() {
  missing=() packages=() left_out=() lacks_nats=
  has cc || { missing+=('a C compiler'); packages+=(gcc libc6-dev); }
  node_fits || { missing+=("Node.js $node_oldest or newer, with npm"); packages+=(nodejs npm); }
  if [[ $what == @(check|package|test) ]]; then
    has_venv || { missing+=('Python 3 with venv'); packages+=(python3-venv); }
  fi
  if [[ $what == @(check|test) ]]; then
    has shellcheck || { missing+=(ShellCheck); packages+=(shellcheck); }
  fi
  if [ "$what" = package ]; then
    has dpkg-deb || { missing+=(dpkg-deb); packages+=(dpkg); }
    has rpmbuild || { missing+=(rpmbuild); packages+=(rpm); }
  elif [[ $what == @(measure|test) ]]; then
    has_broker || { missing+=('RabbitMQ (rabbitmq-server)'); packages+=(rabbitmq-server); }
    has_nats || { missing+=("$(name_missing_nats)"); lacks_nats=1; }
    has_browser || { missing+=('Chromium'); packages+=(chromium chromium-headless-shell fonts-dejavu-core); }
  fi
  if [ "$what" = databases ]; then
    has initdb || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null ||
      { missing+=(PostgreSQL); packages+=(postgresql); }
    has pgbouncer || [ -x /usr/sbin/pgbouncer ] || { missing+=(PgBouncer); packages+=(pgbouncer); }
    has mariadb-install-db || { missing+=(MariaDB); packages+=(mariadb-server); }
    has redis-server || { missing+=(Redis); packages+=(redis-server); }
  fi
  if [ "$what" = measure ]; then
    has prometheus || { left_out+=('Prometheus'); packages+=(prometheus); }
  fi
  if [ "$what" = test ]; then
    has_font 'DejaVu Sans' && has_font 'Liberation Sans' ||
      { left_out+=('the fonts DejaVu Sans and Liberation Sans'); packages+=(fontconfig fonts-dejavu-core fonts-liberation); }
    has curl || { missing+=(curl); packages+=(curl); }
    has openssl || { left_out+=('openssl'); packages+=(openssl); }
    has certtool || { left_out+=('certtool'); packages+=(gnutls-bin); }
    has javac || { left_out+=('a JDK'); packages+=(default-jdk-headless); }
    has_nginx || { left_out+=('nginx'); packages+=(nginx-light); }
    has caddy || { left_out+=('Caddy'); packages+=(caddy); }
    has ip || [ -x /usr/sbin/ip ] || { left_out+=('ip'); packages+=(iproute2); }
    has nft || [ -x /usr/sbin/nft ] || { left_out+=('nft'); packages+=(nftables); }
    has promtool || { left_out+=('promtool'); packages+=(prometheus); }
  fi
}

# apt would start the broker and the proxies it installs. The tests start their own, and the ports
# of those may be wanted for others.
install_packages() {
  local policy=/usr/sbin/policy-rc.d
  if [ ! -e "$policy" ]; then
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 755 "$policy"
  fi
  # One name that a release does not know would keep apt from installing the others.
  local package known=()
  for package in "$@"; do
    if apt-cache show "$package" >/dev/null 2>&1; then
      known+=("$package")
    else
      echo "setup: this release has no package $package" >&2
    fi
  done
  ((!${#known[@]})) ||
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "${known[@]}"
}

# Downloads the package of NATS from `nats_release` into the current folder. The lists of that release
# are kept in the folder $1, so apt never installs anything else from it.
download_newer_nats() {
  local mirror keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  # shellcheck disable=SC2016 # apt replaces it
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
  if [ -z "$mirror" ]; then
    echo "setup: apt has no nats-server $nats_oldest or newer, and no mirror of Debian" >&2
    return 1
  fi
  # The address of a mirror may have a password.
  (umask 077 && echo "deb [signed-by=$keyring target=Packages] $mirror $nats_release main" >"$1/sources.list")
  mkdir "$1/lists" "$1/cache"
  local apt=(
    apt-get -q -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=/dev/null
    -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1/cache" -o APT::Default-Release=
  )
  if ! "${apt[@]}" update; then
    echo "setup: updating Debian's keyring, which may lack the key of $nats_release" >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -q -y debian-archive-keyring &&
      "${apt[@]}" update || return 1
  fi
  "${apt[@]}" download "nats-server/$nats_release"
}

# Installs only the program of Debian's package, without its service. Needs current lists of apt.
install_nats() (
  folder=$(mktemp -d) || return 1
  trap 'rm -rf "$folder"' EXIT
  # apt downloads as the user _apt.
  chmod 755 "$folder" && install -d -o _apt "$folder/package" && cd "$folder/package" || return 1
  offered=$(LC_ALL=C apt-cache policy nats-server | sed -n 's/^ *Candidate: \([0-9]\)/\1/p')
  if is_at_least "$offered" "$nats_oldest"; then
    apt-get -q download nats-server || return 1
  else
    download_newer_nats "$folder" || return 1
  fi
  dpkg-deb --extract nats-server_*.deb "$folder/files" &&
    install -D "$folder"/files/usr/*bin/nats-server "$nats_installed" || return 1
  # It may need a newer libc. The message of the failure is shown.
  "$nats_installed" --version >&2 || { rm "$nats_installed" && return 1; }
)

# Rust is the user's own choice of toolchain: named, never installed.
rust_missing=()
has cargo || rust_missing+=('cargo: install Rust with rustup')
if has cargo && [[ $what == @(check|test) ]]; then
  cargo fmt --version >/dev/null 2>&1 || rust_missing+=('rustfmt: rustup component add rustfmt')
  cargo clippy --version >/dev/null 2>&1 || rust_missing+=('clippy: rustup component add clippy')
fi

look
# A program that is there already may be the user's own, and is never replaced.
[ ! -e "$nats_installed" ] || lacks_nats=
if [ -n "${packages[*]}$lacks_nats" ] && [ "$(id -u)" = 0 ] && has apt-get; then
  apt-get update -q
  if ((${#packages[@]})); then
    echo "setup: installing ${packages[*]}" >&2
    install_packages "${packages[@]}"
  fi
  if [ -n "$lacks_nats" ]; then
    echo "setup: installing $nats_installed" >&2
    install_nats || echo "setup: cannot install $nats_installed" >&2
  fi
  # Debian 12 has Node 18. Its npm fetches a newer one, beside it in /usr/local.
  # It refuses to install npm 11, which does not run on Node 18.
  if ! node_fits && has npm; then
    echo "setup: installing Node.js $node_oldest by npm" >&2
    npm install --global --no-fund --no-audit "node@$node_oldest" npm@10
    hash -r
  fi
  look
fi

if ((${#left_out[@]})); then
  echo "setup: not on this machine, so not tested here: ${left_out[*]}" >&2
fi
if ((${#missing[@]} + ${#rust_missing[@]})); then
  echo 'setup: missing on this machine:' >&2
  printf '  %s\n' "${rust_missing[@]}" "${missing[@]}" | sed '/^ *$/d' >&2
  ((!${#packages[@]})) || echo "On Debian, as root: apt install ${packages[*]}" >&2
  [ -z "$lacks_nats" ] || echo "Debian has such a NATS since $nats_release: apt install nats-server" >&2
  exit 1
fi
