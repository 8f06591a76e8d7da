#!/usr/bin/env bash
# A hub comes back with all samples after RabbitMQ has died in the middle of restarting its streams, or of
# rewriting its configuration files. A full disk does both by chance; this test does them every time.
set -euo pipefail
. scripts/machines.sh
. scripts/hub.sh

[ "$BROKER" = rabbitmq ] || exit 0

boot hub 192.0.2.1
install_hub "$PACKAGES"
wait_for_all_samples hub 1

step 'killing the broker while it registers the new writers of its streams'
# The lock holds the registrations up.
quiet on hub rabbitmqctl eval '
  Test = self(),
  spawn(fun() -> mnesia:transaction(fun() ->
    mnesia:lock({table, rabbit_queue}, write), Test ! locked, timer:sleep(infinity) end) end),
  receive locked -> ok end,
  [exit(Writer, kill) || {_, Writer, _, _} <- supervisor:which_children(osiris_server_sup)].'
is_registering() { on hub rabbitmqctl eval 'rabbit_stream_coordinator:state().' | grep -F '{updating,'; }
wait_for 60 is_registering
# This saves how far the coordinator has come, so that the next start does not repeat its last steps.
quiet on hub rabbitmqctl eval 'application:stop(ra).'
quiet on hub systemctl kill --signal KILL "$broker_unit"

wait_for_all_samples hub 1
wait_for 180 on hub resources doctor

# Version 4 replaces those files atomically.
[[ $(on hub rabbitmqctl version) == 3.* ]] || exit 0

step 'emptying the configuration files of the stream coordinator and the quorum queues'
limits() {
  on hub rabbitmqctl eval '
    lists:sort([{amqqueue:get_name(Q), maps:with([max_bytes, dead_lettering_enabled, delivery_limit], Config)}
      || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) == rabbit_quorum_queue,
      {ok, {_, #{config := Config}}, _} <- [ra:local_query(amqqueue:get_pid(Q), fun rabbit_fifo:overview/1)]]).'
}
before=$(limits)
[[ $before == *max_bytes* ]] || fail "no quorum queue has a limit: $before"
on hub systemctl stop "$broker_unit"
truncate --size 0 "$machines"/hub/var/lib/rabbitmq/mnesia/*/{coordination,quorum}/*/*/config
on hub systemctl start "$broker_unit"

wait_for_all_samples hub 1
wait_for 180 on hub resources doctor
[ "$(limits)" = "$before" ] || fail 'the quorum queues have lost their limits'
