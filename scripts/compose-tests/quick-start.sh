#!/usr/bin/env bash
# From a clone to notifications on a phone, with the commands of the README and the quick start. Then an arm64
# host, a host with Docker, a restart with the flash storage setting, a restore and a reboot.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh

url=https://$hub_name:8888/
log=$machines/up.log

# has_started_or_ended PROCESS
has_started_or_ended() { grep -q 'The hub \(is\|gets\)' "$log" || ! kill -0 "$1"; }

is_healthy() { anna 'docker compose ps --all' | awk '{ print } /Created|Exited|starting|unhealthy/ { exit 1 }'; }

check_ping() { answers checks "any(.checks[]; .name == \"router\" and .verdict == \"$1\")"; }

shown_remedy() { get /api/v1/checks | jq -er '[.. | strings | capture("run on the host: (?<it>.*)").it][0]'; }

on_arm || check_qemu
boot_hub
boot web-01 192.0.2.2
start_phone
check_out HEAD "${PROGRAMS-}"
changes=$(anna 'git status --porcelain')

up=$(documented README.md 'docker compose up')
step "$up"
started=$SECONDS
anna "$up" </dev/null &>"$log" &
attached=$!
wait_for 3600 has_started_or_ended $attached
quiet cat "$log"
expect 'The hub is ready'
step "the first start took $((SECONDS - started)) s"
wait_for 120 is_healthy
quiet tail -n 4 "$log"
expect 'The hub is ready'
expect 'Open http://localhost:8888/$'
expect 'Create the first admin in Settings > Users, with the code'
wait_until_live hub
! grep -iE 'rabbitmq-1 .*(error|deprecat|BOOT FAILED|broker ended)' "$log" || fail 'the broker did not start cleanly'
refused anna 'docker compose exec -T rabbitmq rabbitmqctl authenticate_user guest guest'
refused anna 'docker compose exec -T rabbitmq bash -c "exec 3<>/dev/tcp/127.0.0.1/15672"'
quiet on web-01 openssl s_client -tls1_3 -connect 192.0.2.1:5671 </dev/null
refused on web-01 openssl s_client -tls1_2 -connect 192.0.2.1:5671 </dev/null
broker_url=$(anna 'docker compose exec -T rabbitmq resources hub url')
quiet anna "docker compose exec -T resources-tracker env -u RESOURCES_BROKER_URL_FILE resources doctor --broker-url $broker_url || true"
expect 'accepts the credentials'
! reaches web-01 8888 || fail 'the dashboard is open to other hosts by default'
quiet anna "echo 'waiting 3 jobs' >textfile/queue.txt"
wait_for 120 answers hosts/hub 'any(.. | strings; . == "waiting")'

step 'a hung service, and Ctrl-C'
quiet anna 'docker compose kill --signal STOP resources-analyzer'
started=$SECONDS
wait_for 75 anna "docker compose ps resources-analyzer | grep '(unhealthy)'"
step "it was unhealthy after $((SECONDS - started)) s"
quiet anna 'docker compose kill --signal CONT resources-analyzer'
wait_for 30 is_healthy
started=$SECONDS
quiet on hub pkill --signal INT --exact docker-compose
wait $attached || true
# Compose sometimes counts one signal twice, and kills everything at once. It kills a service that does not
# stop only after 10 s. So stop them again in that case.
if ((SECONDS - started < 10)) && anna 'docker compose ps --all rabbitmq' | grep -q 'Exited (137)'; then
  quiet anna 'docker compose up -d --wait && docker compose stop'
fi
# Compose 2.26 panics if the last attached container ends before its own stop does. That is certain with a
# detached broker, which stops last. Otherwise it is a race in Compose, so the log is not searched for it.
grep -q 'rabbitmq-1 *|' "$log" || fail 'the broker is not attached'
# Only the inspector is killed on purpose.
! anna 'docker compose ps --all' | grep -v inspector | grep -E ' Up |Exited \(137\)' || fail 'a service did not stop by itself'

follow docs/quick-start.md ./open-hub.sh
expect "^Open $url\$"
code=$(printed_code)
fingerprint=$(printed_after 'SHA-256 ')
[ "$(anna 'stat -c "%U %a" .env')" = 'anna 600' ] || fail '.env has another owner or mode'
[ "$(anna 'git status --porcelain')" = "$changes" ] || fail 'git shows new files'
quiet anna 'docker compose exec -T rabbitmq resources doctor || true'
expect 'is ready and connected'
refused anna 'docker compose exec -T rabbitmq resources user add eve --role admin' <<<'correct horse'
expect 'docker compose exec resources-web resources user add eve'
phone download-ca "$url" >"$machines/authority.pem"
quiet openssl x509 -noout -fingerprint -sha256 -in "$machines/authority.pem"
printed "=$fingerprint\$" || fail 'the fingerprint is not that of the certificate authority'
refused on_phone curl -fsS --cacert "$machines/authority.pem" "${url}api/v1/hosts"
expect 'error: 401'
for service in web observer; do
  for key in authority-key.pem broker/key.pem; do
    refused anna "docker compose exec -T resources-$service cat /etc/resources/tls/$key"
    expect 'Permission denied'
  done
done

step 'the phone'
quiet phone read https://192.0.2.1:8888/ './open-hub.sh 192.0.2.1'
printed $phone_address || fail 'the refusal does not name the peer'
quiet phone create-admin "http://$hub_name:8888/" "$code"
printed "^$url" || fail 'the browser was not sent to HTTPS'
make_token
add_host web-01 "$url"
wait_until_live web-01
quiet phone add-channel "$url" "$topic"

step 'failed services, on the hub through its D-Bus'
fail_unit hub nightly-backup
fail_unit web-01 shop
wait_for 180 phone_has 'nightly-backup.service failed on hub'
wait_for 180 phone_has 'shop.service failed on web-01'

step 'a host with Docker'
boot shop-01 192.0.2.4
apt_install shop-01 docker.io
add_host shop-01 "$url" Docker
fail_unit shop-01 cart
wait_for 120 alert_id shop-01 cart

if ! on_arm; then
  step 'an arm64 host'
  boot pi 192.0.2.3
  pretend pi aarch64 64
  install_command=$(phone add-host "$url" Linux)
  refused on pi bash -o pipefail -c "$install_command"
  expect "in the hub's clone, run .$(documented docs/systems.md RESOURCES_BUILD_ARCH=arm64)"
  started=$SECONDS
  follow docs/systems.md RESOURCES_BUILD_ARCH=arm64
  step "the trackers took $((SECONDS - started)) s"
  quiet on pi bash -o pipefail -c "$install_command"
  is_built_for pi AArch64
  wait_until_live pi
fi

step 'down and up with the flash storage setting'
quiet anna 'echo RESOURCES_FLASH_STORAGE=true >>.env && docker compose up -d --wait'
wait_until_live hub
since_ms=$(date +%s%3N)
for _ in 1 2; do
  quiet anna 'docker compose down && docker compose up -d --wait'
  wait_until_live hub web-01
done
has_restarted() { answers 'alerts?kind=restarted&host=hub' ".alerts | any(.since_ms >= $since_ms) == $1"; }
quiet has_restarted false
quiet anna 'docker compose kill resources-tracker && docker compose up -d --wait'
wait_for 120 has_restarted true

step 'a certificate that is no longer renewed'
quiet openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=hub -days 10 \
  -keyout /dev/null -out "$machines/expiring.pem"
quiet anna 'docker compose exec -T rabbitmq tee /etc/resources/tls/issued.pem' <"$machines/expiring.pem"
wait_for 180 phone_has 'certificate needs renewal'
quiet anna 'docker compose exec -T rabbitmq resources certificate renew'
wait_for 180 phone_has 'certificate no longer needs renewal'

step 'the relay, and a ping URL'
quiet anna "./open-hub.sh $hub_name --relay"
boot db-01 192.0.2.5
anna "docker compose exec -T rabbitmq resources host add db-01 --via $url --print" >"$machines/installer"
quiet on db-01 sh <"$machines/installer"
wait_until_live db-01
download_ca db-01 "$url" "$fingerprint"
quiet anna "$(code_blocks docs/compose.md sh | sed -n '/^install -d/,/^docker compose up/p')"
echo "$job" >>"$clone/private/rules.toml"
wait_for 60 pings db-01 "$url"

step 'a backup, the loss of all volumes, and a restore'
follow docs/backup.md '(umask 077; docker compose run'
quiet anna 'docker compose down --volumes && docker compose up -d --wait && docker compose down && rm -r private'
follow docs/backup.md 'docker compose run --rm -T hub restore'
follow docs/backup.md 'docker compose up'
wait_until_live hub web-01 db-01
[ "$(anna 'stat -c "%U %a" private')" = 'anna 700' ] || fail 'the restored settings files are not private'
[ "$(anna 'docker compose exec -T rabbitmq resources hub url')" = "$broker_url" ] || fail 'the restore changed the password'
wait_for 60 pings db-01 "$url"
quiet on_phone curl -fsS --cacert "$machines/authority.pem" "$url"
[ "$(anna 'git status --porcelain')" = "$changes" ] || fail 'git shows new files'

step 'ping, with the remedy that the check shows, and a reboot'
printf '[check.router]\nurl = "ping://192.0.2.2"\nevery = "1s"\n' >>"$clone/deploy/checks.toml"
wait_for 120 check_ping unknown
# A check is also unknown before its first result.
wait_for 120 shown_remedy
remedy=$(shown_remedy)
quiet on hub bash -c "$remedy"
wait_for 120 check_ping up
reboot hub
wait_until_live hub web-01
quiet on hub grep -x '0.2147483647' /proc/sys/net/ipv4/ping_group_range
wait_for 120 check_ping up
