#!/usr/bin/env bash
# Makes the logins and the certificate of NATS, gives the services their URL, and starts the server
# without the rights of root.
set -euo pipefail

folder=/etc/resources/nats
# A volume that the containers of the services read.
shared=/etc/resources/broker

# share FILE ADDRESS: writes the URL of the services for a container that reaches NATS at ADDRESS.
share() {
  sed "s,@.*,@$2," "$folder/services-url" | install -o resources -m 400 /dev/stdin "$shared/$1.new"
  mv "$shared/$1.new" "$shared/$1"
}

if [ "$1" = nats-server ]; then
  /usr/lib/resources/nats-setup 4222
  [ -e "$folder/server.conf" ] || install -m 640 /usr/lib/resources/server.conf "$folder"
  share url nats:4222
  share url-of-machine "${NATS_PUBLISHED:-127.0.0.1:4222}"
  while sleep 1d; do resources certificate renew --due || true; done &
  exec setpriv --reuid nats --regid nats --clear-groups "$@"
fi
exec "$@"
