#!/usr/bin/env bash
# The hub in one container, built from a clone. Then behind a reverse proxy with a private certificate.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh

url=https://192.0.2.1:8888/

is_ready() { anna 'docker logs resources 2>&1' | tee /dev/stderr | grep 'The hub is ready' >/dev/null; }

# restart_behind_proxy OPTION…
restart_behind_proxy() {
  quiet anna "docker rm --force resources && docker run -d --name resources -v resources:/data \
    -p 127.0.0.1:8888:8888 --add-host $hub_name:192.0.2.1 -e RESOURCES_HUB_URL=https://$hub_name $* resources-all-in-one"
  wait_for 120 is_ready
}

boot_hub
boot web-01 192.0.2.2
start_phone
check_out HEAD "${PROGRAMS-}"
follow docs/docker.md 'docker compose build'
follow docs/docker.md 'docker run'
wait_for 120 is_ready
fingerprint=$(printed_after 'SHA-256 ')
quiet phone create-admin $url "$(printed_code)"
add_host web-01 $url
[ "$(on hub docker inspect --format '{{index .HostConfig.LogConfig.Config "max-size"}}' resources)" ] ||
  fail 'the log has no limit'

step 'a ping URL, a backup, the loss of the volume, and a restore'
download_ca web-01 $url "$fingerprint"
quiet anna 'docker exec -i resources tee -a /etc/resources/rules.toml' <<<"$job"
wait_for 60 pings web-01 $url
token=$(anna 'docker exec resources resources user token tests' 2>/dev/null)
follow docs/backup.md '(umask 077; docker exec'
quiet anna 'docker rm --force resources && docker volume rm resources'
follow docs/docker.md 'docker run'
wait_for 120 is_ready
follow docs/backup.md 'docker exec -i resources resources restore'
follow docs/backup.md 'docker restart'
wait_for 120 pings web-01 $url
cp "$machines/web-01/root/downloaded.pem" "$machines/hub/root/"
echo 'cacert = downloaded.pem' >"$machines/hub/root/.curlrc"
page=${url%/} wait_until_live hub web-01

step 'a reverse proxy with a private certificate'
apt_install hub nginx-light
quiet on hub sh -ec "cd /etc/nginx; new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc'
  \$new -subj /CN=private -keyout ca.key -out ca.pem
  \$new -subj /CN=$hub_name -addext subjectAltName=DNS:$hub_name -addext basicConstraints=CA:FALSE \
    -CA ca.pem -CAkey ca.key -keyout dashboard-key.pem -out dashboard-cert.pem"
code_blocks docs/reverse-proxy.md nginx >"$machines/hub/etc/nginx/conf.d/resources.conf"
quiet on hub systemctl restart nginx
restart_behind_proxy
quiet phone read "https://$hub_name/" 'add local-subnets to'
trusted=(-e RESOURCES_TRUSTED_PROXY=local-subnets)
restart_behind_proxy "${trusted[@]}"
print_installer='docker exec resources resources host add db-01 --print >/dev/null'
refused anna "$print_installer"
expect 'mounted in /etc/ssl/certs'
! printed RESOURCES_HUB_URL || fail 'the error asks for a variable that is set'
restart_behind_proxy "${trusted[@]}" -v /etc/nginx/ca.pem:/etc/ssl/certs/proxy-ca.pem:ro
quiet anna "$print_installer"
quiet signs_in web-01 "https://$hub_name" --insecure
