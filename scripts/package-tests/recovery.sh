#!/usr/bin/env bash
# A hub survives bad days and a move, and nobody has to visit its machines. web-01 sends to the broker's
# port. shop-01 is in a company's network: it reaches only the gateway, whose proxy allows port 443.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

public_page=https://$hub_name/monitor
page=http://localhost:8888/monitor
rules=/etc/resources/rules.toml
proxy=http://198.51.100.1:8888

# The gateway also has the web hook, which logs what it is sent.
set_up_gateway() {
  apt_install gateway tinyproxy nginx-light
  printf '%s\n' 'User tinyproxy' 'Port 8888' 'Allow 198.51.100.0/24' 'ConnectPort 443' \
    'PidFile "/run/tinyproxy/tinyproxy.pid"' >"$machines/gateway/etc/tinyproxy/tinyproxy.conf"
  cat >"$machines/gateway/etc/nginx/conf.d/hook.conf" <<'END'
log_format body escape=none $request_body;
server {
    listen 8080;
    # nginx reads a body only to pass it on.
    location /hook { access_log /var/log/nginx/hook body; proxy_pass http://127.0.0.1:8080/ok; }
    location /ok { return 204; }
}
END
  quiet on gateway systemctl restart tinyproxy nginx
  echo "export HTTPS_PROXY=$proxy" >"$machines/shop-01/etc/profile.d/proxy.sh"
}

# Stands in for a public authority, which signs the certificate of nginx.
make_public_certificate() {
  local request=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc)
  quiet "${request[@]}" -subj /CN=public -keyout "$machines/public.key" -out "$machines/public.crt"
  quiet "${request[@]}" -subj /CN=$hub_name -CA "$machines/public.crt" -CAkey "$machines/public.key" \
    -addext subjectAltName=DNS:$hub_name -addext basicConstraints=CA:FALSE \
    -keyout "$machines/dashboard-key.pem" -out "$machines/dashboard-cert.pem"
}

trust_public_authority() {
  cp "$machines/public.crt" "$machines/$1/usr/local/share/ca-certificates/"
  quiet on "$1" update-ca-certificates
}

# With the example of the package.
set_up_nginx() {
  local folder=$machines/$hub/etc/nginx
  trust_public_authority $hub
  apt_install $hub nginx-light
  cp "$machines"/dashboard-*.pem "$folder/"
  echo 'staff:{PLAIN}door' >"$folder/resources-users"
  sed "s/dashboard.example.com/$hub_name/" "$machines/$hub/usr/share/doc/resources/examples/nginx.conf" \
    >"$folder/conf.d/resources.conf"
  quiet on $hub systemctl restart nginx
}

signs_in_through_proxies() { signs_in shop-01 "$public_page" --proxy $proxy --user staff:door; }

# notifications UNIT: how often the web hook was told that the unit failed.
notifications() {
  jq --slurp --exit-status "[.[].alerts[] | select(.resource == \"service:$1.service\")] |
    length | select(. > 0)" "$machines/gateway/var/log/nginx/hook"
}

backups=$machines/backups
# take FILE: moves a file from the hub to a safe place.
take() { mv "$machines/$hub/root/$1" "$backups/"; }

mkdir "$backups"
boot hub 192.0.2.1
boot web-01 192.0.2.2
boot gateway 192.0.2.3 198.51.100.1
boot shop-01 198.51.100.2
resolve $hub_name 192.0.2.1
set_up_gateway
make_public_certificate
trust_public_authority shop-01

step 'installing the hub'
install_hub
page=http://localhost:8888 wait_until_live hub
prints_nothing warnings hub

step 'opening its page behind nginx'
set_up_nginx
quiet on hub resources setup --address $hub_name --admin anna --certificate proxy --relay \
  --base-path /monitor <<<"$password"
printed "$public_page/" || fail 'the setup does not print the URL'
make_token
quiet signs_in_through_proxies

step 'adding two machines'
! reaches shop-01 443 || fail 'shop-01 needs no proxy'
on shop-01 curl -sS --proxy $proxy https://$hub_name:$broker_port >"$output" 2>&1 || true
printed 403 || fail "the proxy allows the broker's port"
paste_line web-01 add web-01
paste_line shop-01 add shop-01 --via "$public_page"
wait_until_live web-01 shop-01
prints_nothing warnings web-01
prints_nothing warnings shop-01

step 'failing a unit'
cat >"$machines/hub$rules" <<'END'
[default.services]
hold = "1s"

[reaction.hook]
type = "webhook"
url = "http://192.0.2.3:8080/hook"

[[route]]
to = ["hook"]
group = "0s"
END
wait_for 60 answers alerting 'any(.targets[]?; .name == "hook")'
fail_unit shop-01 first
wait_for 60 notifications first
alert=$(alert_id shop-01 first)

step 'breaking the rules file'
cp "$machines/hub$rules" "$backups/"
echo 'repeat = 4 hours' >>"$machines/hub$rules"
wait_for 60 reports "rules.toml.*line $(wc -l <"$machines/hub$rules")\b"
quiet on hub systemctl reload resources-observer
fail_unit web-01 second
wait_for 60 notifications second
quiet on hub systemctl restart resources-observer
fail_unit hub third
wait_for 60 notifications third
[ "$(alert_id shop-01 first)" = "$alert" ] || fail 'the alert was raised again'
cp "$backups/rules.toml" "$machines/hub$rules"
on hub systemctl reset-failed third
wait_for 60 on hub resources doctor

step 'filling the disk'
# It takes what is free, and then fails.
on hub fallocate --length $disk_size /filler 2>/dev/null || true
on hub dd if=/dev/zero of=/rest bs=1k 2>/dev/null || true
[ "$(stat --file-system --format %a "$machines/hub")" -lt 256 ] || fail 'the disk is not full'
quiet signs_in_through_proxies
quiet on hub systemctl restart resources-{analyzer,observer,web}
wait_for 60 signs_in_through_proxies
wait_for 60 reports 'disk.* full'
on hub rm /filler /rest
wait_for_all_samples web-01 1
wait_for_all_samples shop-01 1
wait_for 180 on hub resources doctor

step "losing the broker's data"
lose_broker_data
wait_until_live hub web-01 shop-01
# Samples that only the broker had are lost with it. No later one may be missing.
declare -A returned=([web-01]=$(sequence web-01) [shop-01]=$(sequence shop-01))

step 'backing up under load'
on hub systemd-run --quiet --unit load --remain-after-exit resources simulate \
  --broker-url-file /etc/resources/broker-url --hosts 50 --interval 500ms --ledger /root/ledger --drain 2m
wait_for 120 answers hosts/sim-0050/runs '.counted >= 20'
quiet on hub timeout 300 resources backup plain.backup
[ "$(on hub stat --format '%U %a' plain.backup)" = 'root 600' ] || fail 'others can read the backup'
wait_until_live sim-0050
take plain.backup

step 'making the last backup, and destroying the hub'
on hub systemctl stop load
! on hub systemctl --quiet is-failed load || fail 'the broker did not confirm all of the load'
quiet on hub timeout 600 resources backup --move last.backup
take last.backup
take ledger
destroy hub

step 'refusing a damaged backup on a new machine'
hub=successor
boot $hub 192.0.2.4
install_hub
set_up_nginx
cp -p "$backups"/{*.backup,ledger} "$machines/$hub/root/"
damaged=$machines/$hub/root/plain.backup
printf 'damage' | dd of="$damaged" bs=1 seek=$(($(stat --format %s "$damaged") / 2)) conv=notrunc status=none
settings() { on $hub find /etc/resources -type f -exec sha256sum {} + | sort; }
before=$(settings)
! on $hub resources restore plain.backup >"$output" 2>&1 || fail 'a damaged backup was restored'
printed damaged || fail "restore does not say that the backup is damaged: $(cat "$output")"
[ "$before" = "$(settings)" ] || fail 'a damaged backup changed the settings'

step 'restoring the hub there'
quiet on $hub resources restore last.backup
resolve $hub_name 192.0.2.4
# The page goes on calling the new machine hub.
wait_until_live hub web-01 shop-01
quiet signs_in_through_proxies
cmp "$backups/rules.toml" "$machines/$hub$rules"
[ "$(alert_id shop-01 first)" = "$alert" ] || fail 'the alert was raised again'
fail_unit $hub fourth
wait_for 60 notifications fourth
[ "$(notifications first)" = 1 ] || fail 'a notification was sent again'

step 'counting the samples'
echo "$token" >"$machines/$hub/root/token"
quiet on $hub resources audit --web "$page/" --token-file token ledger
# One run each, so their trackers never started again.
for host in web-01 shop-01; do wait_for_all_samples $host 1 "${returned[$host]}"; done

step 'going back to the backup that was made under load'
cp -p "$backups/plain.backup" "$machines/$hub/root/"
! on $hub resources restore plain.backup >"$output" 2>&1 || fail 'a hub in use was replaced unasked'
quiet on $hub resources restore plain.backup --replace
quiet on $hub resources repair --check
wait_for 60 answers hosts/sim-0050/runs '.counted >= 20'
wait_until_live hub web-01 shop-01

step 'taking the trackers off'
for host in web-01 shop-01; do
  quiet on $host /etc/resources/uninstall-tracker
  ! on $host pgrep --full bin/resources-tracker || fail "the tracker of $host still runs"
  prints_nothing files $host
done
