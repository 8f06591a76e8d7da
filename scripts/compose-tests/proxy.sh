#!/usr/bin/env bash
# A hub with NATS behind a reverse proxy, first on its host and then in a container. Both go on working when
# Docker gives the hub's network other addresses.
set -euo pipefail
. scripts/machines.sh
. scripts/compose.sh

name=dashboard.example.com
url=https://$name/

# configure_nginx UPSTREAM: prints the guide's configuration.
configure_nginx() { code_blocks docs/reverse-proxy.md nginx | sed "s/127.0.0.1:8888/$1/"; }

# Another network takes the addresses that the hub had.
move_network() {
  quiet anna "docker compose down && docker network create $1 && docker compose up -d --wait"
  wait_for 60 signs_in web-01 "${url%/}" --insecure
}

boot_hub
boot web-01 192.0.2.2
start_phone
resolve $name 192.0.2.1
check_out HEAD "${PROGRAMS-}"
apt_install hub nginx-light
quiet on hub openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=$name \
  -keyout /etc/nginx/dashboard-key.pem -out /etc/nginx/dashboard-cert.pem
configure_nginx 127.0.0.1:8888 >"$machines/hub/etc/nginx/conf.d/resources.conf"
quiet on hub systemctl restart nginx
grep -h '^#COMPOSE_FILE=' "$clone/.env.example" | cut -c 2- | quiet anna 'cat >.env'
quiet anna 'docker compose up -d --wait'

step 'the remedies before the hub is set up'
quiet phone read "$url" 'does not know this name'
expect "./open-hub.sh $name --trusted-proxy local-subnets"
quiet anna "echo RESOURCES_ALLOWED_HOST=$name >>.env && echo RESOURCES_LOGIN=required >>.env && docker compose up -d --wait"
quiet phone read "$url" "./open-hub.sh $name --trusted-proxy local-subnets"
expect 'reverse proxy at 172\.'

follow docs/reverse-proxy.md ./open-hub.sh
expect "^Open $url\$"
quiet phone create-admin "$url" "$(printed_code)"
! reaches web-01 8888 || fail 'the dashboard can be reached without the proxy'
! grep RABBITMQ "$clone/.env" || fail 'NATS got a password for RabbitMQ'
make_token
add_host web-01 "$url"
fail_unit hub nightly-backup
wait_for 120 alert_id hub nightly-backup
move_network first

step 'the proxy in a container'
quiet on hub systemctl disable --now nginx
configure_nginx resources-web:8888 >"$machines/hub/etc/nginx/conf.d/resources.conf"
code_blocks docs/reverse-proxy.md yaml >"$clone/docker-compose.override.yml"
quiet anna "sed -i 's/^COMPOSE_FILE=.*/&:docker-compose.override.yml/' .env && docker network create proxy"
quiet anna 'docker compose up -d --wait'
# It runs the hub's nginx.
quiet on hub docker run --detach --network proxy --publish 443:443 --tmpfs /var/lib/nginx --tmpfs /var/log/nginx \
  --volume /usr:/usr:ro --volume /etc/nginx:/etc/nginx:ro debian:bookworm-slim nginx -g 'daemon off;'
wait_for 60 signs_in web-01 "${url%/}" --insecure
move_network second
wait_until_live hub web-01
