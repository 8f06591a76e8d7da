# shellcheck shell=bash disable=SC2034,SC2154
# Sets up and checks a hub with the broker in BROKER, for scripts that source this after machines.sh.

# The machine that is the hub now, its name in the DNS, and its page as it reaches that itself.
hub=hub
hub_name=hub.example.com
page=http://localhost:8888
token=
password='a long password of anna'

case $BROKER in
  rabbitmq) broker_unit=rabbitmq-server broker_port=5671 broker_data=/var/lib/rabbitmq/mnesia ;;
  nats) broker_unit=resources-nats broker_port=4223 broker_data=/var/lib/resources-nats ;;
esac

# Packages

# package MACHINE NAME [FOLDER]: copies a deb to the machine and prints its path there.
package() {
  cp "${3:-$PACKAGES}/$2"_*_"$(dpkg --print-architecture)".deb "$machines/$1/var/tmp/$2.deb"
  echo "/var/tmp/$2.deb"
}

# apt_install MACHINE PACKAGE…
apt_install() { quiet on "$1" apt-get install --yes --no-install-recommends "${@:2}"; }

# install_hub [FOLDER]
install_hub() { apt_install "$hub" "$BROKER-server" "$(package "$hub" resources "$@")"; }

# files MACHINE: the files of Resources, without the data of dpkg and RabbitMQ.
files() {
  (cd "$machines/$1" && find etc usr/{bin,lib,local,share/doc} var/lib -name '*resources*' \
    ! -path 'var/lib/dpkg/*' ! -path 'var/lib/rabbitmq/*' ! -path '*/python3*')
}

# prints_nothing COMMAND…
prints_nothing() {
  quiet "$@"
  [ ! -s "$output" ] || fail "$* prints:"$'\n'"$(cat "$output")"
}

# The page

# get PATH: the answer of the page's server.
get() { on "$hub" curl -fsS --max-time 20 ${token:+--oauth2-bearer "$token"} "$page$1"; }

# answers PATH FILTER: whether jq finds the FILTER true for the answer.
answers() {
  local answer
  answer=$(get "/api/v1/$1") && echo "${answer:0:2000}" && jq -e "$2" <<<"$answer"
}

make_token() { token=$(on "$hub" resources user token tests 2>/dev/null); }

# signs_in MACHINE URL CURL_ARGUMENT…
signs_in() {
  on "$1" curl -fsS --max-time 20 --json "{\"name\":\"anna\",\"password\":\"$password\"}" "${@:3}" \
    "$2/api/v1/session" | jq -e '.name == "anna" and .role == "admin"'
}

# download_ca MACHINE URL FINGERPRINT: saves the CA certificate for browsers there, as downloaded.pem.
download_ca() {
  wait_for 60 on "$1" curl -fsS --insecure -o downloaded.pem "${2%/}/resources-ca.crt"
  quiet openssl x509 -noout -fingerprint -sha256 -ext nameConstraints -in "$machines/$1/root/downloaded.pem"
  printed "=$3\$" || fail 'the printed fingerprint is not that of the downloaded certificate'
  printed 'Name Constraints: critical' || fail 'the downloaded certificate has no constraints'
}

# A job for a rules file.
job=$'[job.nightly]\ntoken = "token-of-the-tests"\nevery = "1d"'

# pings MACHINE URL: reports a run of that job, and trusts only downloaded.pem.
pings() { on "$1" curl -fsS --max-time 20 --cacert downloaded.pem "${2%/}/ping/token-of-the-tests"; }

lacks() { answers hosts "all(.hosts[]; .host != \"$1\")"; }

# wait_until_live HOST…: waits for samples that are taken from now on.
wait_until_live() {
  local host now
  now=$(date +%s%3N)
  for host; do
    wait_for 180 answers hosts "any(.hosts[]; .host == \"$host\" and .timestamp_ms > $now)"
  done
}

# sequence HOST: the number of its newest sample.
sequence() { get /api/v1/hosts | jq -e ".hosts[] | select(.host == \"$1\") | .sequence"; }

# wait_for_all_samples HOST RUNS [FIRST]: history has so many runs of the host's tracker. They have no
# gap from the sample FIRST on, and the last one reaches to the present.
wait_for_all_samples() {
  local newest
  wait_until_live "$1"
  newest=$(sequence "$1")
  wait_for 180 answers "hosts/$1/runs" "[.runs[].sequences[-1]] |
    length == $2 and all(.[0] <= ${3:-0}) and .[0][1] >= $newest"
}

# alert_id HOST UNIT: the active alert about a failed unit.
alert_id() { get "/api/v1/alerts?host=$1&resource=service:$2.service" | jq -er '.alerts[0].id'; }

# fail_unit MACHINE UNIT
fail_unit() { quiet on "$1" systemd-run --unit "$2" false; }

# The hub

# reports PATTERN: whether `resources doctor` prints it. Its exit code is not looked at.
reports() {
  local report
  report=$(on "$hub" resources doctor 2>&1) || true
  echo "$report"
  grep -qE -- "$1" <<<"$report"
}

# warnings MACHINE: all but the code for the first admin, which each new hub logs.
warnings() {
  on "$1" journalctl --quiet --priority warning --unit 'resources-*' | sed '/add the first admin/d'
}

# reaches MACHINE PORT: whether the hub accepts connections of that machine.
reaches() { on "$1" timeout 5 bash -c "exec 3<>/dev/tcp/$hub_name/$2" 2>/dev/null; }

# paste_line MACHINE ARGUMENT…: runs `resources host ARGUMENT…` on the hub, and on the machine the line
# that it prints.
paste_line() {
  local printed=$machines/printed hub_command
  : >"$printed"
  on "$hub" timeout 300 resources host "${@:2}" >"$printed" 2>&1 &
  hub_command=$!
  wait_for 120 has_line "$printed"
  # A login shell reads the machine's proxy from /etc/profile.d.
  quiet on "$1" bash -lo pipefail -c "$(grep -m 1 '^ *curl ' "$printed")"
  wait $hub_command || fail "resources host ${*:2}"$'\n'"$(cat "$printed")"
}

# serve_upgrade ARGUMENT…: starts `resources host upgrade ARGUMENT…`, whose line `upgrade MACHINE` then runs.
serve_upgrade() {
  on "$hub" systemctl stop upgrade 2>/dev/null || true
  : >"$machines/$hub/root/upgrade"
  quiet on "$hub" systemd-run --collect --unit upgrade --property StandardOutput=append:/root/upgrade \
    resources host upgrade --address $hub_name "$@"
  wait_for 120 has_line "$machines/$hub/root/upgrade"
}
upgrade() { on "$1" bash -lo pipefail -c "$(grep -m 1 '^ *curl ' "$machines/$hub/root/upgrade")"; }

# upgrade_fails MACHINE PATTERN
upgrade_fails() {
  ! upgrade "$1" >"$output" 2>&1 || fail "$1 was upgraded"
  printed "$2" || fail "the upgrade of $1 prints:"$'\n'"$(cat "$output")"
}

# Serves a tracker that passes the self-test, and then crashes.
serve_broken_upgrade() {
  # shellcheck disable=SC2016
  printf '#!/bin/sh\n[ $# != 0 ] && echo resources-tracker 99.0.0\n' |
    install /dev/stdin "$machines/$hub/root/resources-tracker"
  serve_upgrade --tracker /root/resources-tracker
}

has_line() { cat "$1" && grep -q '^ *curl ' "$1"; }

lose_broker_data() {
  quiet on "$hub" systemctl stop "$broker_unit"
  quiet on "$hub" find "$broker_data" -mindepth 1 -delete
  quiet on "$hub" systemctl start "$broker_unit"
}

# has_queue TYPE: whether RabbitMQ's queue of measures has that type.
has_queue() {
  [ "$BROKER" != rabbitmq ] || on "$hub" rabbitmqctl list_queues --vhost resources name type | grep "measures.$1"
}
