#!/bin/sh
# Opens the hub of Docker Compose to your network: `./open-hub.sh ADDRESS [OPTION…]`.
#
# ADDRESS is the name or IP address at which browsers and hosts reach this one. `resources setup` writes
# HTTPS and required sign-in into .env, and the hub restarts with them.
set -eu
cd "$(dirname "$0")"

case ${1:--} in
  -*)
    echo "usage: $0 ADDRESS [--port PORT] [--certificate hub|proxy] [--trusted-proxy NETWORK]" \
      '[--base-path PATH] [--relay]' >&2
    echo 'ADDRESS is the name or IP address at which others reach this host, such as hub.example.com.' >&2
    exit 2
    ;;
esac

# The file keeps its owner, and may get secrets later.
[ -e .env ] || (umask 077 && : >.env)
summary=$(docker compose run --rm -T hub setup --address "$@" </dev/null) || {
  [ ! -e Dockerfile ] || echo 'If you have updated this clone, first run: docker compose build' >&2
  exit 1
}
# A new container prints the URL and a valid code even if no setting has changed.
docker compose rm --stop --force resources-web >/dev/null
docker compose up --detach --wait

# The web server's log is on standard error. Within 35 s it prints what to do next on standard output.
web=$(docker compose ps --quiet resources-web)
for _ in $(seq 40); do
  docker logs "$web" 2>/dev/null | grep . >/dev/null && break
  sleep 1
done
printf '\n%s\n' "$summary"
docker logs "$web" 2>/dev/null
