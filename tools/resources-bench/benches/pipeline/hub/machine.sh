#!/usr/bin/env bash
# Makes new namespaces look like the containers of Compose, and runs a command in them:
# `machine.sh DIRECTORY COMMAND…`. All state goes to a new ext4 file system at /var/lib, whose image is in
# the empty DIRECTORY. The host's own files stay as they are.
set -euo pipefail
if [ "$1" != --inside ]; then
  exec unshare --mount --net --uts --pid --mount-proc --kill-child bash "$0" --inside "$@"
fi
scratch=$2
shift 2

mkdir "$scratch"/{etc,work}
mount -t overlay -o "lowerdir=/etc,upperdir=$scratch/etc,workdir=$scratch/work" overlay /etc
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /dev/shm
truncate --size 20G "$scratch/disk"
# Otherwise the kernel would initialise the file system during the measurement.
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$scratch/disk"
mount -o loop,noatime "$scratch/disk" /var/lib

ip link set lo up
hostname hub
echo '127.0.0.1 localhost hub' >/etc/hosts
rm -rf /etc/{rabbitmq,resources}
for user in rabbitmq nats resources resources-page; do
  groupadd --system --force $user
  id $user &>/dev/null || useradd --system --no-log-init --gid $user $user
done
mkdir -p /etc/rabbitmq/conf.d /etc/resources/{broker,settings/machines} /var/lib/{rabbitmq,resources}
install -d -o nats -g nats /var/lib/resources-nats

PATH=${RESOURCES_TEST_RABBITMQ:-/usr/lib/rabbitmq/bin}:$PATH
unset "${!RESOURCES_@}"

# What RabbitMQ's image and docker-compose.yml set.
echo '[].' >/etc/rabbitmq/enabled_plugins
printf 'loopback_users.guest = false\nlog.console = true\n' >/etc/rabbitmq/conf.d/10-defaults.conf
export HOME=/var/lib/rabbitmq LANG=C.UTF-8
export RABBITMQ_CONFIG_FILES=/etc/rabbitmq/conf.d RABBITMQ_ENABLED_PLUGINS_FILE=/etc/rabbitmq/enabled_plugins
export RABBITMQ_MNESIA_BASE=$HOME/mnesia RABBITMQ_LOG_BASE=$HOME/log RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+Q 65536'
exec "$@"
